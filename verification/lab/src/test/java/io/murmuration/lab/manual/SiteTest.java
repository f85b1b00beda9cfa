package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual as a site, and as the packages have it. */
@Tag("process")
class SiteTest {

    private static final Pattern LINK = Pattern.compile("(?:href|src)=\"([^\":]+)\"");

    private final Documents documents = Documents.ofProject();

    @TempDir
    private Path folder;

    private List<Path> filesWith(String ending) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(ending) && !file.endsWith("404.html"))
                    .toList();
        }
    }

    @Test
    void theCopyForThePackagesHasEveryPageAndNoDeadLink() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Programs.run(documents.top(), List.of(java, "tooling/site/ManualCopy.java", ".", folder.toString()), "no copy");

        for (Path page : filesWith(".md")) {
            assertThat(Documents.relativeLinks(Files.readString(page)))
                    .as(page.toString())
                    .allMatch(link -> Files.exists(page.resolveSibling(link.split("#", 2)[0])));
        }
        assertThat(documents.files().stream().map(documents::name).filter(name -> name.startsWith("docs/")))
                .as("pages that can be reached from the README")
                .allMatch(name -> Files.exists(folder.resolve(name)));
    }

    @Test
    @Tag("release")
    void theSiteHasASearchAndNoDeadLink() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/mkdocs")), "MkDocs is not installed");
        Programs.run(documents.top(), List.of("tooling/site/build", folder.toString()), "no site");

        List<String> dead = new ArrayList<>();
        for (Path page : filesWith(".html")) {
            for (String link : LINK.matcher(Files.readString(page))
                    .results()
                    .map(found -> found.group(1))
                    .toList()) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(target)
                        || (parts.length == 2 && !Files.readString(target).contains("id=\"" + parts[1] + "\""))) {
                    dead.add(folder.relativize(page) + ": " + link);
                }
            }
        }

        assertThat(dead).isEmpty();
        assertThat(folder.resolve("search/search_index.json")).content().contains("Durable entities");
    }
}
