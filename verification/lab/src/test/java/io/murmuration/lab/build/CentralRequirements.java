package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** What Maven Central asks of each artifact of a release. */
final class CentralRequirements {

    private CentralRequirements() {}

    static void assertFiles(TrialRelease release, String artifact) throws Exception {
        List<String> endings = artifact.equals("murmuration-bom")
                ? List.of(".pom", "-cyclonedx.json")
                : List.of(".pom", "-cyclonedx.json", ".jar", "-sources.jar", "-javadoc.jar");
        assertThat(release.files(artifact))
                .containsExactlyInAnyOrderElementsOf(endings.stream()
                        .map(ending -> release.file(artifact, ending))
                        .toList());

        for (Path file : release.files(artifact)) {
            byte[] content = Files.readAllBytes(file);
            assertThat(Path.of(file + ".md5")).hasContent(digest("MD5", content));
            assertThat(Path.of(file + ".sha1")).hasContent(digest("SHA-1", content));
            Path signature = Path.of(file + ".asc");
            assertThat(release.key().signed(content, signature))
                    .as("%s", signature)
                    .isTrue();
            content[0]++;
            assertThat(release.key().signed(content, signature))
                    .as("%s of other bytes", signature)
                    .isFalse();
        }
    }

    static void assertPom(TrialRelease release, String artifact) throws Exception {
        Path file = release.file(artifact, ".pom");
        Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
        XPath path = XPathFactory.newInstance().newXPath();
        Map<String, String> given = Map.of(
                "version", TrialRelease.VERSION,
                "url", TrialRelease.URL,
                "scm/url", TrialRelease.URL,
                "scm/connection", "scm:git:" + TrialRelease.SCM,
                "scm/developerConnection", "scm:git:" + TrialRelease.SCM,
                "developers/developer/name", TrialRelease.MAINTAINER,
                "developers/developer/email", TrialRelease.EMAIL);
        for (Map.Entry<String, String> element : given.entrySet()) {
            assertThat(path.evaluate("/project/" + element.getKey(), pom))
                    .as("%s of %s", element.getKey(), artifact)
                    .isEqualTo(element.getValue());
        }
        for (String element : List.of("name", "description", "licenses/license/name", "licenses/license/url")) {
            assertThat(path.evaluate("/project/" + element, pom))
                    .as("%s of %s", element, artifact)
                    .isNotBlank();
        }
        assertThat(Files.readString(file).replace("${project.version}", ""))
                .doesNotContain("${", "SNAPSHOT", "<parent>", "<repositories>", "<scope>test");

        NodeList ours =
                (NodeList) path.evaluate("//*[groupId='io.murmuration']/artifactId", pom, XPathConstants.NODESET);
        for (int i = 0; i < ours.getLength(); i++) {
            assertThat(release.file(ours.item(i).getTextContent(), ".pom"))
                    .as("named by %s", artifact)
                    .exists();
        }
    }

    private static String digest(String algorithm, byte[] content) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(content));
    }
}
