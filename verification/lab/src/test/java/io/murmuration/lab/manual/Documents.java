package io.murmuration.lab.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the project's documents, and extracts snippets, files, links and commands. */
record Documents(Path top) {

    private static final List<String> FOLDERS = List.of(
            "",
            "docs",
            "docs/start",
            "docs/guides",
            "docs/operation",
            "docs/reference",
            "docs/internals",
            "examples",
            "sample-app",
            "verification",
            "verification/benchmarks",
            "verification/floor",
            "verification/conformance/consul-clients",
            "verification/conformance/deployments",
            "verification/conformance/etcd-clients",
            "verification/conformance/etcdctl",
            "verification/conformance/zookeeper-clients");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
    private static final Pattern SNIPPET = Pattern.compile("(?ms)^<!-- snippet: ([\\w-]+) -->\\n```\\w*\\n(.*?)^```$");
    private static final Pattern FILE = Pattern.compile("(?ms)^<!-- file: (\\S+) -->\\n```\\w*\\n(.*?)^```$");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern COMMAND = Pattern.compile("(?:^|[`\\s(])\\./murmuration((?: +[^\\s`|#&;)]+)*)");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import [\\w.]+\\.(\\w+);$");
    private static final Pattern ARROW = Pattern.compile("(?m)^ *([\\w-]+) --> ([\\w-]+)$");

    /** Finds the root of the project: set by the build, else above the working directory. */
    static Documents ofProject() {
        String root = System.getProperty("murmuration.root");
        Path top = Path.of(root == null ? "" : root).toAbsolutePath();
        while (!Files.exists(top.resolve("mvnw"))) {
            Path parent = top.getParent();
            if (parent == null) {
                throw new IllegalStateException("no mvnw in the working folder or above it: set -Dmurmuration.root");
            }
            top = parent;
        }
        return new Documents(top);
    }

    /** Returns the paths of all documents. */
    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String folder : FOLDERS) {
            try (Stream<Path> found = Files.list(top.resolve(folder))) {
                found.filter(file -> file.toString().endsWith(".md")).sorted().forEach(files::add);
            }
        }
        return files;
    }

    /**
     * Returns the paths of all sources of tests and examples. It does not look into the folders
     * {@code target}, where other tests build an earlier release at the same time.
     */
    List<Path> tests() throws IOException {
        List<Path> tests = new ArrayList<>();
        for (String folder :
                List.of("", "foundation", "consensus-actors", "libraries", "ports", "tooling", "verification")) {
            try (Stream<Path> modules = Files.list(top.resolve(folder))) {
                for (Path sources : modules.map(module -> module.resolve("src/test"))
                        .filter(Files::isDirectory)
                        .toList()) {
                    addTests(sources, tests);
                }
            }
        }
        addTests(top.resolve("examples/src/main"), tests);
        return tests.stream().sorted().toList();
    }

    private void addTests(Path sources, List<Path> tests) throws IOException {
        try (Stream<Path> found = Files.walk(sources)) {
            found.filter(file -> name(file).matches(".*(Test|Snippets|/examples/[\\w/]+)\\.java"))
                    .forEach(tests::add);
        }
    }

    /** Returns the folders of all modules. */
    List<String> modules() throws IOException {
        List<String> modules = new ArrayList<>();
        Matcher module = Pattern.compile("<module>([^<]+)</module>").matcher(read("pom.xml"));
        while (module.find()) {
            modules.add(module.group(1));
        }
        return modules;
    }

    String read(String name) throws IOException {
        return Files.readString(top.resolve(name));
    }

    String name(Path file) {
        return top.relativize(file).toString().replace('\\', '/');
    }

    /** Returns the fenced blocks that say which snippet they show, by its name. */
    static Map<String, String> snippets(String document) {
        return blocks(SNIPPET, document);
    }

    /** Returns the fenced blocks that say which file a reader shall create of them, by its path. */
    static Map<String, String> files(String document) {
        return blocks(FILE, document);
    }

    private static Map<String, String> blocks(Pattern marked, String document) {
        Map<String, String> blocks = new TreeMap<>();
        Matcher found = marked.matcher(document);
        while (found.find()) {
            blocks.put(found.group(1), found.group(2));
        }
        return blocks;
    }

    /** Returns what stands between {@code tag::name} and its end, without its indentation. */
    static Map<String, String> tagged(String source) {
        Map<String, String> tagged = new TreeMap<>();
        Matcher found = Pattern.compile("(?ms)^ *// tag::([\\w-]+)$\\n(.*?)^ *// end::\\1$")
                .matcher(source);
        while (found.find()) {
            // The last line counts for the indentation, even if it is empty.
            tagged.put(found.group(1), found.group(2).stripTrailing().stripIndent() + "\n");
        }
        return tagged;
    }

    /** Returns a part of a source with the imports that it needs before it. */
    static String withImports(String source, String part) {
        StringBuilder whole = new StringBuilder();
        Matcher line = IMPORT.matcher(source);
        while (line.find()) {
            if (Pattern.compile("\\b" + line.group(1) + "\\b").matcher(part).find()) {
                whole.append(line.group()).append('\n');
            }
        }
        return whole.append('\n').append(part).toString();
    }

    /** Returns the links to files of the project. */
    static List<String> relativeLinks(String document) {
        List<String> links = new ArrayList<>();
        Matcher found = LINK.matcher(BLOCK.matcher(document).replaceAll(""));
        while (found.find()) {
            if (!found.group(1).contains("://") && !found.group(1).startsWith("mailto:")) {
                links.add(found.group(1));
            }
        }
        return links;
    }

    /** Returns the anchors that the headings of a document make. */
    static List<String> anchors(String document) {
        return BLOCK.matcher(document)
                .replaceAll("")
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ +", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    /** Returns the arguments of each {@code ./murmuration} that a document shows. */
    static List<List<String>> commands(String document) {
        List<List<String>> commands = new ArrayList<>();
        for (String line : document.lines().toList()) {
            Matcher found = COMMAND.matcher(line);
            while (found.find()) {
                String arguments = found.group(1).strip();
                commands.add(arguments.isEmpty() ? List.of() : List.of(arguments.split(" +", -1)));
            }
        }
        return commands;
    }

    /** Returns the arrows of a picture, as {@code from --> to}. */
    static List<String> arrows(String document) {
        List<String> arrows = new ArrayList<>();
        Matcher found = ARROW.matcher(document);
        while (found.find()) {
            arrows.add(found.group(1) + " --> " + found.group(2));
        }
        return arrows;
    }
}
