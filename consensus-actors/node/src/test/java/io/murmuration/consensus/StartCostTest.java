package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.membership.internal.variant.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts what a new JVM loads until the first write of its node: most of a start is spent on that.
 * The limits leave room for what timers load on a slow machine.
 */
@Tag("process")
class StartCostTest {

    private static final String UPDATE = "murmuration.start-classes.update";
    private static final String ADVICE = "; if that is intended, run this test with -D" + UPDATE + "=true";
    private static final int MAX_CLASSES = 2_300;
    private static final int MAX_CLASSES_WITH_REMOTING = 3_900;
    private static final int MAX_OWN_LAMBDAS = 570;
    private static final int MAX_DIFFERENCES = 120;

    /** These parts run before the first write only if the machine is slow. */
    private static final String OF_TIMERS = ".*([Aa]utopilot|[.]recovery[.]).*";

    @TempDir
    Path folder;

    /** Starts a node with storage on disk, and writes a key. */
    static final class FirstWrite {

        private FirstWrite() {}

        public static void main(String[] arguments) throws Exception {
            Murmuration node = Murmuration.start(Map.of(
                    "murmuration.membership.name",
                    "alone",
                    "murmuration.membership.bind.port",
                    0,
                    "murmuration.consensus.expect",
                    1,
                    "murmuration.consensus.data-dir",
                    arguments[0],
                    "akka.actor.provider",
                    arguments[1]));
            node.awaitCluster(Duration.ofMinutes(1));
            node.coordination().kv().put("first", "write").toCompletableFuture().get();
            Runtime.getRuntime().halt(0);
        }
    }

    @BeforeEach
    void theFiguresAreThoseOfAkka() {
        assumeTrue(Variant.NAME.equals("akka"), "the classes of a start are counted for one library only");
    }

    @Test
    void aStartLoadsFewClassesAndThePreloaderKnowsThem() throws Exception {
        List<String> loaded = loadedUntilFirstWrite("local", 1);
        List<String> classes = ofLibraries(loaded);

        assertThat(classes.size()).as("classes of libraries").isBetween(1_000, MAX_CLASSES);
        assertThat(loaded.stream().filter(name -> name.startsWith("io.murmuration.") && name.contains("$$Lambda")))
                .filteredOn(name -> !name.matches(OF_TIMERS))
                .hasSizeLessThan(MAX_OWN_LAMBDAS);
        assertThat(classes).noneMatch(name -> name.endsWith("LocalReceptionist$"));
        if (Boolean.getBoolean(UPDATE)) {
            writeList(classes);
            return;
        }
        Set<String> listed = new HashSet<>(ClassPreloader.names());
        assertThat(classes.stream().filter(name -> !listed.remove(name)).toList())
                .as("classes that " + ClassPreloader.LIST + " lacks" + ADVICE)
                .hasSizeLessThan(MAX_DIFFERENCES);
        assertThat(listed).as("classes that are loaded in vain" + ADVICE).hasSizeLessThan(MAX_DIFFERENCES);
    }

    @Test
    void remotingStartsNoDistributedDataAndASecondProcessorLoadsTheList() throws Exception {
        List<String> classes = ofLibraries(loadedUntilFirstWrite("cluster", 2));

        assertThat(classes.size()).as("classes of libraries").isBetween(2_000, MAX_CLASSES_WITH_REMOTING);
        assertThat(classes).noneMatch(name -> name.endsWith(".ddata.Replicator"));
        assertThat(Files.readString(folder.resolve("classes.log"))).contains(ClassPreloader.class.getName() + "$$");
    }

    /** @param processors with one, nothing is loaded ahead */
    private List<String> loadedUntilFirstWrite(String provider, int processors) throws Exception {
        Path log = folder.resolve("classes.log");
        Path output = folder.resolve("output.log");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:ActiveProcessorCount=" + processors,
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-Xlog:class+load:file=" + log + ":none:filecount=0",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FirstWrite.class.getName(),
                        folder.resolve("data").toString(),
                        provider)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(node.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            node.destroyForcibly();
        }
        return Files.readAllLines(log).stream()
                .map(line -> line.replaceFirst(" .*", ""))
                .toList();
    }

    /** Those that come from jars, without the ones for settings, which the first thread reads. */
    private static List<String> ofLibraries(List<String> loaded) {
        return loaded.stream()
                .dropWhile(name -> !name.endsWith(".SettingsReader"))
                .filter(name -> !name.matches("(java|javax|jdk|sun|com\\.sun|org\\.slf4j|com\\.typesafe)\\..*"))
                .filter(name -> !name.contains("$$Lambda") && !name.contains("Test$"))
                .toList();
    }

    private static void writeList(List<String> classes) throws IOException {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        String prefix = "";
        for (String name : classes) {
            String own = name.substring(0, name.lastIndexOf('.') + 1);
            String heading = own.replaceFirst("^" + Variant.PACKAGE, "~") + " ";
            String words = (own.equals(prefix) ? "" : heading) + name.substring(own.length());
            prefix = own;
            if (!line.isEmpty() && line.length() + words.length() >= 120) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(words);
        }
        lines.add(line.toString());
        Path resources = Files.createDirectories(Path.of("src/main/resources/io/murmuration/consensus"));
        Files.write(resources.resolve(ClassPreloader.LIST), lines);
    }
}
