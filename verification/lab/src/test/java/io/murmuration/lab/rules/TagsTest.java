package io.murmuration.lab.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tags decide which command runs a test. CONTRIBUTING.md explains them. */
@Tag("lab")
class TagsTest {

    private static final List<String> NEEDS = List.of("real-time", "process", "cluster", "lab");

    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern TAGGED_CLASS = Pattern.compile("(?m)^@Tag\\(");
    private static final Pattern TAGGED_METHOD = Pattern.compile("(?ms)^ {4}@Tag\\(.*?^ {4}}$");
    private static final Pattern NO_CODE = Pattern.compile(
            "(?ms)^import [^\\n]*|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|/\\*.*?\\*/|//[^\\n]*");

    /** What makes a test depend on the speed of its machine. */
    private static final Pattern REAL_TIME = Pattern.compile(String.join(
            "|",
            "\\b(ProcessBuilder|(Server|Datagram|SSL)?Socket(Channel)?|DatagramChannel|HttpClient|HttpServer)\\b",
            "\\b(ActorTestKit|ActorSystem\\.create|Murmuration\\.start|SpringApplication|ApplicationContextRunner)\\b",
            "\\b(Cluster\\.start|VirtualTimeLoop)\\b|@MurmurationTest",
            "\\b(new Thread|Executors|runAsync|supplyAsync|System\\.nanoTime|System\\.currentTimeMillis)\\b",
            "\\b(Awaitility|assertTimeout\\w*|succeedsWithin|failsWithin|parkNanos)\\b|@Timeout",
            "\\bawait\\(\\)\\s*\\.|\\.(get|await|poll)\\([^()]*(SECONDS|MINUTES)"));

    private static final Path TOP = SourceTree.projectTop();

    /** The sources of all tests and their helpers, by their paths. */
    private static final Map<String, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        SourceTree tree = SourceTree.at(TOP);
        for (Path file : tree.files()) {
            if (tree.name(file).matches(".*/src/test/java/.*\\.java")) {
                SOURCES.put(tree.name(file), Files.readString(file));
            }
        }
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(result -> result.group(1));
    }

    private static String module(String path) {
        return path.substring(0, path.indexOf("/src/"));
    }

    private static Stream<String> untagged(Map<String, String> sources) {
        return sources.keySet().stream()
                .filter(path -> path.endsWith("Test.java"))
                .filter(path -> !TAGGED_CLASS.matcher(sources.get(path)).find());
    }

    /** Looks at the methods without a tag, and at the helpers that they name. */
    private static List<String> usesOfRealTime(String test, Map<String, String> sources) {
        List<String> uses = new ArrayList<>();
        Set<String> seen = new HashSet<>(Set.of(test));
        for (Deque<String> left = new ArrayDeque<>(seen); !left.isEmpty(); ) {
            String path = left.remove();
            String source = sources.get(path);
            String code = NO_CODE.matcher(TAGGED_METHOD.matcher(source).replaceAll(""))
                    .replaceAll("");
            Matcher use = REAL_TIME.matcher(code);
            if (use.find()) {
                uses.add(test + " needs a tag, as " + Path.of(path).getFileName() + " has " + use.group());
            }
            Set<String> words = new HashSet<>(List.of(code.split("\\W+", -1)));
            sources.keySet().stream()
                    .filter(helper -> module(helper).equals(module(test)) && names(path, source, words, helper))
                    .filter(seen::add)
                    .forEach(left::add);
        }
        return uses;
    }

    private static boolean names(String path, String source, Set<String> words, String helper) {
        String type = helper.substring(helper.indexOf("/java/") + "/java/".length(), helper.lastIndexOf('.'));
        return words.contains(type.substring(type.lastIndexOf('/') + 1))
                && (Path.of(helper).resolveSibling("x").equals(Path.of(path).resolveSibling("x"))
                        || source.contains(type.replace('/', '.')));
    }

    @Test
    void onlyOneTestWithoutATagNeedsRealTime() {
        assertThat(untagged(SOURCES).flatMap(test -> usesOfRealTime(test, SOURCES).stream()))
                .singleElement()
                .asString()
                .contains("/ThreeRealNodesTest.java needs a tag");
    }

    @Test
    void realTimeIsFoundInAHelperButNotInAMethodWithATag() {
        String test = "m/src/test/java/p/ATest.java";
        String helper = "m/src/test/java/p/Port.java";
        String method = "    void a() {\n        new Port();\n    }\n";

        assertThat(usesOfRealTime(test, Map.of(test, method, helper, "new ServerSocket(0);")))
                .containsExactly(test + " needs a tag, as Port.java has ServerSocket");
        assertThat(usesOfRealTime(test, Map.of(test, "    @Tag(\"x\")\n" + method, helper, "new ServerSocket(0);")))
                .isEmpty();
    }

    @Test
    void eachLibraryHasTestsWithoutATagAndTheLabHasNone() {
        assertThat(untagged(SOURCES).map(TagsTest::module).distinct())
                .containsExactlyInAnyOrderElementsOf(SOURCES.keySet().stream()
                        .map(TagsTest::module)
                        .filter(module -> !module.startsWith("verification/") && !module.equals("examples"))
                        .distinct()
                        .toList());
    }

    @Test
    void aTagNamesANeedOrASuiteThatVerifyLeavesOutAndCiPlays() throws IOException {
        List<String> suites = found(Pattern.compile("<excludedGroups>(.*)</"), Files.readString(TOP.resolve("pom.xml")))
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .toList();

        assertThat(SOURCES.values().stream().flatMap(text -> found(TAG, text)).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(NEEDS.stream(), suites.stream()).toList());
        assertThat(found(
                        Pattern.compile("(?m)^(?:\\w+=')?([a-z0-9-]+) {2,}\\w"),
                        Files.readString(TOP.resolve(".ci/suite"))))
                .containsAll(suites);
    }
}
