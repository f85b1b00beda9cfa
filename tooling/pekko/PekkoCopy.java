import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Copies the project to {@code target/pekko}, with the names of Apache Pekko in place of Akka's. It
 * writes only files that have changed, and deletes those whose source is gone.
 *
 * <p>Packages, settings, loggers, actor addresses and artifacts are renamed. Identifiers such as
 * {@code Attributes.AKKA} are not, nor is the bare word {@code akka}: nodes gossip and store it.
 * Outside of POMs, a line that mentions Pekko stays as it is.
 */
public final class PekkoCopy {

    /** What is not copied: modules that are no libraries, and what a checkout collects. */
    private static final List<String> LEFT_OUT =
            List.of("verification/lab", "verification/benchmarks", "examples", ".git", ".idea", "run", "data");

    private static final Pattern RENAMED_FILE = Pattern.compile(".*\\.(java|kt|conf|xml|ya?ml|properties|md)");
    private static final Map<String, String> FILE_NAMES =
            Map.of("built-for-akka", "built-for-pekko", "AkkaVariantCheck.java", "PekkoVariantCheck.java");
    private static final String PACKAGE = "org.apache.pekko";
    private static final String WORD = "(?:(?<![\\w./])|(?<=\\\\n)|(?<=-D))akka";

    /** The parts of a Java file. Other files are strings throughout. */
    private enum Part {
        CODE,
        COMMENT,
        STRING
    }

    /**
     * Replaces the four letters at which {@code pattern} matches, in {@code from} and later parts.
     */
    private record Rule(Part from, Pattern pattern, String replacement) {

        Rule(Part from, String pattern, String replacement) {
            this(from, Pattern.compile(pattern, Pattern.MULTILINE), replacement);
        }
    }

    /** The first rule that matches applies. */
    private static final List<Rule> RULES = List.of(
            // Classes: akka.actor.ActorRef, akka.actor.@Nullable Address
            new Rule(Part.CODE, WORD + "\\.([a-z0-9]+\\.)*@?[A-Z]", PACKAGE),
            new Rule(Part.CODE, "Akka((Typed|Stream)?JacksonModule|VariantCheck)", "Pekko"),
            // Loggers have the names of packages.
            new Rule(Part.STRING, "(?<=<logger name=\"|getLogger\\(\"|logging\\.level\\.)akka\\b", PACKAGE),
            // Settings and addresses: akka.loglevel, akka { … }, akka: in YAML, akka://shop@host:1
            new Rule(Part.COMMENT, WORD + "(\\.| \\{|:$|://)", "pekko"),
            new Rule(Part.STRING, "\\bAKKA_", "PEKKO"),
            // Logs and errors.
            new Rule(Part.STRING, "\\bAkka\\b(?! \\d)", "Pekko"));

    private static final Pattern AKKA = Pattern.compile("akka|Akka|AKKA");
    private static final Pattern JAVA_TEXT = Pattern.compile(
            String.join(
                    "|",
                    "//[^\\n]*+",
                    "/\\*.*?\\*/",
                    "\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\"",
                    "\"(?:[^\"\\\\]++|\\\\.)*+\"",
                    "'(?:[^'\\\\]++|\\\\.)*+'"),
            Pattern.DOTALL);

    private PekkoCopy() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 1) {
            throw new IllegalArgumentException("usage: java PekkoCopy.java PROJECT");
        }
        Path from = Path.of(arguments[0]).toRealPath();
        Path to = Files.createDirectories(from.resolve("target/pekko")).toRealPath();
        Set<Path> gone = sources(to);
        for (Path file : sources(from)) {
            String name = file.getFileName().toString();
            Path copy = file.resolveSibling(FILE_NAMES.getOrDefault(name, name));
            gone.remove(copy);
            write(to.resolve(copy), renamed(name, Files.readAllBytes(from.resolve(file))));
            if (Files.isExecutable(from.resolve(file))) {
                to.resolve(copy).toFile().setExecutable(true, false);
            }
        }
        for (Path file : gone) {
            Files.delete(to.resolve(file));
        }
    }

    /** Returns the files below {@code top}, relative to it, without what builds have written. */
    private static Set<Path> sources(Path top) throws IOException {
        Set<Path> files = new TreeSet<>();
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean built = folder.endsWith("target") && Files.exists(folder.resolveSibling("pom.xml"));
                return built || isLeftOut(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (Files.isRegularFile(file) && !isLeftOut(file)) {
                    files.add(top.relativize(file));
                }
                return FileVisitResult.CONTINUE;
            }

            private boolean isLeftOut(Path path) {
                return LEFT_OUT.stream().map(top::resolve).anyMatch(path::equals);
            }
        });
        return files;
    }

    private static void write(Path file, byte[] content) throws IOException {
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            Files.createDirectories(file.getParent());
            Files.write(file, content);
        }
    }

    private static byte[] renamed(String name, byte[] content) {
        if (!RENAMED_FILE.matcher(name).matches()) {
            return content;
        }
        // One character for each byte: all other bytes stay, whatever their encoding is.
        String text = new String(content, StandardCharsets.ISO_8859_1);
        String renamed = name.equals("pom.xml") ? pom(text) : source(text, name.endsWith(".java"));
        return renamed.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String pom(String text) {
        return text.replaceAll(" *<module>(" + String.join("|", LEFT_OUT) + ")</module>\n", "")
                .replaceAll("(<artifactId>murmuration[a-z0-9-]*)<", "$1-pekko<")
                .replaceAll("(murmuration-[a-z-]+)(?=(,[a-z,-]+)?</skippedModules>)", "$1-pekko")
                .replaceAll("<name>(Murmuration)", "<name>$1 for Pekko")
                .replaceAll("Akka(?=.*</(name|description)>)", "Pekko")
                .replace("<groupId>com.typesafe.akka<", "<groupId>" + PACKAGE + "<")
                .replace("<artifactId>akka-", "<artifactId>pekko-")
                .replace("${akka.version}", "${pekko.version}")
                .replace("-Dakka.", "-Dpekko.")
                // Only Akka needs it.
                .replaceAll(" *<dependency>.*scala-java8-compat.*</dependency>\n", "");
    }

    private static String source(String text, boolean isJava) {
        Matcher found = AKKA.matcher(text);
        if (!found.find()) {
            return text;
        }
        BitSet comments = new BitSet();
        BitSet strings = new BitSet();
        if (isJava) {
            JAVA_TEXT
                    .matcher(text)
                    .results()
                    .forEach(part -> (text.charAt(part.start()) == '/' ? comments : strings)
                            .set(part.start(), part.end()));
        } else {
            strings.set(0, text.length());
        }
        return found.replaceAll(word -> {
            int at = word.start();
            Part part = strings.get(at) ? Part.STRING : comments.get(at) ? Part.COMMENT : Part.CODE;
            return mentionsPekko(text, at) ? word.group() : replacement(text, at, part);
        });
    }

    private static boolean mentionsPekko(String text, int at) {
        int end = text.indexOf('\n', at);
        return text.substring(text.lastIndexOf('\n', at) + 1, end < 0 ? text.length() : end)
                .toLowerCase(Locale.ROOT)
                .contains("pekko");
    }

    private static String replacement(String text, int at, Part part) {
        for (Rule rule : RULES) {
            Matcher matcher = rule.pattern().matcher(text).useTransparentBounds(true);
            if (part.compareTo(rule.from()) >= 0
                    && matcher.region(at, text.length()).lookingAt()) {
                return rule.replacement();
            }
        }
        return text.substring(at, at + "akka".length());
    }
}
