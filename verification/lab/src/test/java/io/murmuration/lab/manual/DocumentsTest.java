package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.LabMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks of the documents: links, commands, snippets and tables. */
@Tag("lab")
class DocumentsTest {

    private static final int PROSE_COLUMNS = 100;
    private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+Test)\\.(\\w+)`");

    private static final Pattern DEPENDENCY =
            Pattern.compile("<artifactId>([\\w-]+)</artifactId>\\s*<version>([^<]+)</version>\\s*(?:<scope>|</dep)");
    private static final Pattern JAVA = Pattern.compile("(?m)^```java$");

    /** Blocks of Java that leave something out, by page. */
    private static final Map<String, Integer> SKETCHES = Map.of("docs/guides/akka.md", 1);

    private final Documents documents = Documents.ofProject();

    @Test
    void everyRelativeLinkHasATarget() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : documents.files()) {
            for (String link : Documents.relativeLinks(Files.readString(file))) {
                if (!hasTarget(file, link)) {
                    broken.add(documents.name(file) + ": " + link);
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    private static boolean hasTarget(Path file, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
        if (!Files.exists(target)) {
            return false;
        }
        return parts.length == 1 || Documents.anchors(Files.readString(target)).contains(parts[1]);
    }

    @Test
    void everyShownCommandIsValid() throws IOException {
        List<String> refused = new ArrayList<>();
        int shown = 0;
        for (Path file : documents.files()) {
            for (List<String> arguments : Documents.commands(Files.readString(file))) {
                shown++;
                try {
                    if (!arguments.isEmpty()) {
                        String[] words = arguments.toArray(String[]::new);
                        LabMain.commandLine(words).parseArgs(words);
                    }
                } catch (CommandLine.ParameterException e) {
                    refused.add(documents.name(file) + ": ./murmuration " + String.join(" ", arguments) + ": "
                            + e.getMessage());
                }
            }
        }

        assertThat(shown).isGreaterThan(10);
        assertThat(refused).isEmpty();
    }

    @Test
    void everySnippetIsPartOfATest() throws IOException {
        Map<String, String> shown = new TreeMap<>();
        for (Path file : documents.files()) {
            shown.putAll(Documents.snippets(Files.readString(file)));
        }
        Map<String, String> run = new TreeMap<>();
        for (Path test : documents.tests()) {
            String source = Files.readString(test);
            Documents.tagged(source).forEach((name, text) -> {
                boolean lacks = shown.getOrDefault(name, "").startsWith("import ") && !text.startsWith("import ");
                assertThat(run.put(name, lacks ? Documents.withImports(source, text) : text))
                        .as("another " + name)
                        .isNull();
            });
        }

        assertThat(run).isNotEmpty();
        assertThat(shown).isEqualTo(run);
    }

    @Test
    void allShownJavaIsPartOfATest() throws IOException {
        Map<String, Integer> loose = new TreeMap<>();
        for (Path file : documents.files()) {
            String text = Files.readString(file);
            int held = 0;
            for (Map<String, String> blocks : List.of(Documents.snippets(text), Documents.files(text))) {
                held += (int) blocks.keySet().stream()
                        .filter(name -> text.contains(name + " -->\n```java\n"))
                        .count();
            }
            int free = (int) JAVA.matcher(text).results().count() - held;
            if (free != 0) {
                loose.put(documents.name(file), free);
            }
        }

        assertThat(loose).isEqualTo(SKETCHES);
    }

    @Test
    void everyDependencyThatIsShownHasTheVersionOfThisProject() throws IOException {
        String project = documents.read("pom.xml");
        List<String> other = new ArrayList<>();
        int shown = 0;
        for (Path file : documents.files()) {
            Matcher dependency = DEPENDENCY.matcher(Files.readString(file));
            while (dependency.find()) {
                shown++;
                String name = dependency.group(1);
                String version = dependency.group(2);
                String here = name.startsWith("murmuration-")
                        ? "<revision>" + version + "</revision>"
                        : "<" + name.replaceFirst("-.*", "") + ".version>" + version + "<";
                if (!project.contains(here)) {
                    other.add(documents.name(file) + ": " + name + " " + version);
                }
            }
        }

        assertThat(shown).isGreaterThan(4);
        assertThat(other).isEmpty();
    }

    @Test
    void theDiagramOfTheModulesMatchesThePoms() throws IOException {
        List<String> wanted = new ArrayList<>();
        for (String module : documents.modules()) {
            Matcher needs = Pattern.compile("<dependency><groupId>io\\.murmuration</groupId><artifactId>murmuration-"
                            + "([\\w-]+)</artifactId>"
                            + "(?:<scope>provided</scope>|(?<=-http</artifactId>)<optional>true</optional>)?"
                            + "</dependency>")
                    .matcher(documents.read(module + "/pom.xml"));
            while (needs.find()) {
                wanted.add(artifact(module) + " --> " + needs.group(1));
            }
        }
        List<String> direct = withoutDetours(wanted);

        assertThat(direct).isNotEmpty();
        assertThat(Documents.arrows(documents.read("docs/internals/architecture.md")))
                .containsExactlyInAnyOrderElementsOf(direct);
    }

    private String artifact(String module) throws IOException {
        Matcher own = Pattern.compile("(?m)^  <artifactId>murmuration-([\\w-]+)<")
                .matcher(documents.read(module + "/pom.xml"));
        assertThat(own.find()).as(module).isTrue();
        return own.group(1);
    }

    /** Leaves out arrows that a longer way makes too, as a picture does. */
    private static List<String> withoutDetours(List<String> arrows) {
        Map<String, Set<String>> next = new TreeMap<>();
        for (String arrow : arrows) {
            String[] ends = arrow.split(" --> ", 2);
            next.computeIfAbsent(ends[0], from -> new TreeSet<>()).add(ends[1]);
        }
        List<String> direct = new ArrayList<>();
        next.forEach((from, all) -> {
            for (String to : all) {
                boolean detour = all.stream().anyMatch(via -> !via.equals(to) && reaches(next, via, to));
                if (!detour) {
                    direct.add(from + " --> " + to);
                }
            }
        });
        return direct;
    }

    private static boolean reaches(Map<String, Set<String>> next, String from, String to) {
        return next.getOrDefault(from, Collections.emptySet()).stream()
                .anyMatch(via -> via.equals(to) || reaches(next, via, to));
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<String> missing = new ArrayList<>();
        List<Path> tests = documents.tests();
        int named = 0;
        for (Path file : documents.files()) {
            Matcher name = NAMED_TEST.matcher(Files.readString(file));
            while (name.find()) {
                named++;
                if (!isTest(tests, name.group(1), name.group(2))) {
                    missing.add(documents.name(file) + ": " + name.group());
                }
            }
        }

        assertThat(named).isGreaterThan(5);
        assertThat(missing).isEmpty();
    }

    private static boolean isTest(List<Path> tests, String type, String method) throws IOException {
        for (Path source : tests) {
            boolean named = source.endsWith(type + ".java");
            if (named && Files.readString(source).contains("    void " + method + "(")) {
                return true;
            }
        }
        return false;
    }

    @Test
    void everyRowAndPointOfTheGuaranteesNamesATest() throws IOException {
        String[] blocks = documents
                .read("docs/internals/testing.md")
                .split("\n## Guarantees\n", 2)[1]
                .split("\n## ", 2)[0]
                .split("\n\n|\n(?=\\||- )", -1);
        List<String> statements = Stream.of(blocks)
                .filter(block -> block.startsWith("| ") || block.startsWith("- "))
                .filter(block -> !block.endsWith("| shown by |"))
                .toList();

        assertThat(statements)
                .hasSizeGreaterThan(10)
                .allMatch(statement -> NAMED_TEST.matcher(statement).find());
    }

    @Test
    void proseIsNotTooWide() throws IOException {
        List<String> wide = new ArrayList<>();
        for (Path file : documents.files()) {
            boolean block = false;
            for (String line : Files.readString(file).lines().toList()) {
                block ^= line.startsWith("```");
                boolean prose = !block && !line.startsWith("|") && !line.contains("://");
                if (prose && line.codePointCount(0, line.length()) > PROSE_COLUMNS) {
                    wide.add(documents.name(file) + ": " + line);
                }
            }
        }

        assertThat(wide).isEmpty();
    }
}
