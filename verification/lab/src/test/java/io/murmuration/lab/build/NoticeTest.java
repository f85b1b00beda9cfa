package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code NOTICE} names what the built jars and the packages contain of other projects, and nothing
 * else. It has a list for each of them, whose lines begin with two spaces and a name.
 */
@Tag("lab")
class NoticeTest {

    private static final Pattern LISTED = Pattern.compile("(?m)^  (\\S+)  ");
    private static final Pattern WRITTEN_BY_MAVEN =
            Pattern.compile(".*/|META-INF/(MANIFEST\\.MF|maven/io\\.murmuration/.*)");

    /** The jars of all published modules but the starter, which has only dependencies. */
    private final List<Path> jars = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .filter(path -> path.startsWith(Programs.top()) && path.toString().matches(".*\\btarget\\b.*\\.jar"))
            .toList();

    @BeforeEach
    void jarsAreBuilt() {
        assumeTrue(!jars.isEmpty(), "this build has made no jars: run it with `verify`");
    }

    @Test
    void itNamesWhatEachJarContains() throws IOException {
        for (Path jar : jars) {
            assertListed("The jar " + withoutVersion(jar) + " contains", foreignFiles(jar), "/");
        }
    }

    @Test
    void itNamesTheLibrariesInThePackages() throws IOException {
        Path program = jars.stream().filter(NoticeTest::isProgram).findFirst().orElseThrow();
        try (Stream<Path> files = Files.walk(program.resolveSibling("lib"))) {
            List<String> libraries = files.filter(Files::isRegularFile)
                    .map(NoticeTest::withoutVersion)
                    .filter(name -> !name.startsWith("murmuration-"))
                    .map(name -> name.replace("awssdk.", "awssdk-"))
                    .toList();

            assertListed("The archive, the Debian package and the image contain", libraries, "-");
        }
    }

    /** A name in the list stands for itself, and for all that continues it after the separator. */
    private static void assertListed(String heading, List<String> contents, String separator) throws IOException {
        List<String> listed = Stream.of(
                        Files.readString(Programs.top().resolve("NOTICE")).split("\n\n"))
                .filter(paragraph -> paragraph.startsWith(heading))
                .flatMap(paragraph -> LISTED.matcher(paragraph).results())
                .map(line -> line.group(1))
                .toList();
        Set<String> found = new TreeSet<>();
        for (String content : contents) {
            found.add(listed.stream()
                    .filter(name -> (content + separator).startsWith(name + separator))
                    .findFirst()
                    .orElse(content));
        }
        assertThat(found).as("the list \"%s\" in NOTICE", heading).containsExactlyInAnyOrderElementsOf(listed);
    }

    /**
     * Returns the files that the module has not compiled or copied itself, and its classes in
     * packages of others. A renamed file has the name that follows its last folder {@code shaded}.
     */
    private static List<String> foreignFiles(Path jar) throws IOException {
        Path own = jar.resolveSibling(isProgram(jar) ? "../classes" : "classes");
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> !WRITTEN_BY_MAVEN.matcher(name).matches())
                    .filter(name -> !Files.exists(own.resolve(name))
                            || (name.endsWith(".class") && !name.startsWith("io/murmuration/")))
                    .map(name -> name.replaceFirst(".*/shaded/", ""))
                    .toList();
        }
    }

    private static boolean isProgram(Path jar) {
        return jar.endsWith("app/murmuration.jar");
    }

    private static String withoutVersion(Path jar) {
        return String.valueOf(jar.getFileName()).replaceFirst("(-\\d.*)?\\.jar$", "");
    }
}
