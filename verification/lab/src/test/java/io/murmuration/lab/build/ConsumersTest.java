package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.consensus.Config;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.lab.faults.PostgresServer;
import io.murmuration.lab.faults.WholeMachine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds a release into a folder and checks it, then builds and runs the applications in {@code
 * verification/consumers} with it.
 */
@Tag("release")
@Tag("process")
@ExtendWith(WholeMachine.class)
class ConsumersTest {

    private static final Path TOP = Programs.top();
    private static final Path CONSUMERS = TOP.resolve("verification/consumers");
    private static final String SPRING_BOOT =
            CONSUMERS.resolve("spring-boot/target/app.jar").toString();

    private static TrialRelease release;

    @BeforeAll
    static void build(@TempDir Path temporary) throws Exception {
        Maven.forgetLibraries();
        release = TrialRelease.build(temporary, "-pl", "!verification/lab,!verification/benchmarks");
        maven(
                "clean",
                "package",
                "-DskipTests",
                "-f",
                CONSUMERS.resolve("pom.xml").toString());
    }

    private static void maven(String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("-Dmurmuration.repository=" + release.folder().toUri());
        all.add("-Dmurmuration.version=" + TrialRelease.VERSION);
        Maven.run(all);
    }

    @Test
    void theReleaseHasTheLibrariesAndTheCommandLineAndNothingElse() throws IOException {
        String bom = Files.readString(TOP.resolve("libraries/bom/pom.xml"));
        // The agent needs the sample for its command `chat`.
        List<String> wanted = new ArrayList<>(List.of("murmuration-agent", "murmuration-sample-app"));
        Pattern.compile("<artifactId>(murmuration-[^<]+)<")
                .matcher(bom)
                .results()
                .forEach(name -> wanted.add(name.group(1)));

        assertThat(release.artifacts()).containsExactlyInAnyOrderElementsOf(wanted);
    }

    @Test
    void theReleaseHasWhatMavenCentralAsksFor() throws Exception {
        for (String artifact : release.artifacts()) {
            CentralRequirements.assertFiles(release, artifact);
            CentralRequirements.assertPom(release, artifact);
        }
    }

    @Test
    void theReleaseDocumentsTheApiAndListsWhatAShadedJarContains() throws IOException {
        try (ZipFile javadoc = new ZipFile(
                release.file("murmuration-consensus-actors", "-javadoc.jar").toFile())) {
            assertThat(javadoc.getEntry("io/murmuration/consensus/Coordination.html"))
                    .isNotNull();
        }
        assertThat(release.file("murmuration-etcd", "-cyclonedx.json"))
                .content()
                .contains("pkg:maven/io.netty/netty-codec-http2@", "pkg:maven/com.google.protobuf/protobuf-java@")
                .doesNotContain("pkg:maven/org.assertj/");
    }

    @Test
    void aSecondReleaseOfAShadedLibraryAndWhatItNeedsHasTheSameBytes(@TempDir Path temporary) throws Exception {
        // Javadoc would take most of the time.
        TrialRelease again = TrialRelease.build(temporary, "-pl", "ports/etcd", "-am", "-Dmaven.javadoc.skip");

        assertThat(again.artifacts()).contains("murmuration-etcd", "murmuration-consensus-actors");
        for (String artifact : again.artifacts()) {
            for (Path file : again.files(artifact)) {
                Path first = release.folder().resolve(again.folder().relativize(file));
                assertThat(Files.mismatch(first, file)).as("%s", first).isEqualTo(-1);
            }
        }
    }

    @Test
    void anApplicationInKotlinStartsANodeAndUsesIt() throws Exception {
        assertOk(java("-cp", classPath("kotlin"), "com.example.MainKt"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "own-jackson", "agent"})
    void anApplicationStartsANodeAndUsesIt(String application) throws Exception {
        assertOk(java("-cp", classPath(application), "com.example.Main"));
    }

    @Test
    void aSpringBootApplicationHasANode() throws Exception {
        assertOk(java("-jar", SPRING_BOOT, "--check=true"));
    }

    @Test
    void theWorkOfAKilledSpringBootApplicationMovesToAnother() throws Exception {
        try (SpringBootNodes nodes = SpringBootNodes.start(SPRING_BOOT, "alpha", "beta", "gamma")) {
            String first = nodes.awaitReport();
            nodes.kill(first);

            assertThat(nodes.awaitReport()).isNotEqualTo(first);
        }
    }

    /** {@code -Dmurmuration.updates=10} plays more rolling updates. */
    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void aShopKeepsItsRowAndItsItemsThroughUpdatesAndAScaleToZero(@TempDir Path folder, TestReporter reporter)
            throws Exception {
        Optional<Path> postgres = PostgresServer.programs();
        assumeTrue(postgres.isPresent(), "PostgreSQL is not installed");
        Path jar = CONSUMERS.resolve("spring-boot-shop/target/app.jar");

        try (PostgresServer database = PostgresServer.start(postgres.get());
                ShopInstances instances = new ShopInstances(jar, database.url(), folder)) {
            ShopScenario scenario = new ShopScenario(instances, database);
            reporter.publishEntry("shop", scenario.play(Integer.getInteger("murmuration.updates", 1)));
        }
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void twoShopsWithNothingButTheirDatabaseOutliveEachOtherTenTimes(@TempDir Path folder, TestReporter reporter)
            throws Exception {
        Optional<Path> postgres = PostgresServer.programs();
        assumeTrue(postgres.isPresent(), "PostgreSQL is not installed");
        Path jar = CONSUMERS.resolve("spring-boot-shop/target/app.jar");

        try (PostgresServer database = PostgresServer.start(postgres.get());
                ShopInstances instances = new ShopInstances(jar, database.url(), folder)) {
            reporter.publishEntry("two shops", new ShopScenario(instances, database).playLosses(10));
        }
    }

    @Test
    void theTestsOfTheSpringModulePassWithSpringBoot3() throws Exception {
        maven("test", "-f", CONSUMERS.resolve("spring-boot-3/pom.xml").toString(), "-Dmurmuration.pool.runs=1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring-cloud", "spring-cloud-3"})
    void instancesOfASpringCloudApplicationFindEachOtherAndOneOutlivesTheOther(String application) throws Exception {
        String jar = CONSUMERS.resolve(application).resolve("target/app.jar").toString();
        try (SpringBootNodes nodes = SpringBootNodes.start(jar, "alpha", "beta");
                Murmuration voter = nodes.thirdVoter()) {
            Config config = voter.coordination().config();
            nodes.awaitLine("alpha hears [hello from alpha, hello from beta]");
            config.publish(ConfigEdit.set("application.yml", "greeting: hi"))
                    .toCompletableFuture()
                    .join();
            nodes.awaitLine("alpha hears [hi from alpha, hi from beta]");

            nodes.kill("beta");

            config.publish(ConfigEdit.set("greeter.yml", "greeting: bye"))
                    .toCompletableFuture()
                    .join();
            nodes.awaitLine("alpha hears [bye from alpha]");
        }
    }

    @Test
    void theTestsOfTheSpringCloudModulePassWithSpringBoot3() throws Exception {
        maven("test", "-f", CONSUMERS.resolve("spring-cloud-3/pom.xml").toString());
    }

    @Test
    void theCommandLineRunsAsALibrary() throws Exception {
        assertThat(java("-cp", classPath("agent"), "io.murmuration.agent.AgentMain", "--help"))
                .contains("murmuration");
    }

    @Test
    void anApplicationGetsTheVersionsThatTheTestsRunWith() throws IOException {
        List<String> tested = names(System.getProperty("java.class.path"));
        List<String> libraries = names(classPath("plain"));
        libraries.removeIf(name -> name.startsWith("murmuration-") || name.startsWith("slf4j-simple-"));

        assertThat(libraries).hasSizeGreaterThan(20);
        assertThat(tested).containsAll(libraries);
    }

    private static String java(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx512m"));
        command.addAll(List.of(arguments));
        return Programs.run(CONSUMERS, command, "the application failed");
    }

    private static void assertOk(String printed) {
        assertThat(printed.lines()).contains("ok");
        assertThat(printed).doesNotContain("ERROR");
    }

    private static String classPath(String application) throws IOException {
        Path target = CONSUMERS.resolve(application).resolve("target");
        return target.resolve("classes") + File.pathSeparator + Files.readString(target.resolve("class-path.txt"));
    }

    private static List<String> names(String classPath) {
        List<String> names = new ArrayList<>();
        Arrays.stream(classPath.split(File.pathSeparator, -1))
                .filter(entry -> entry.endsWith(".jar"))
                .forEach(entry -> names.add(Path.of(entry).getFileName().toString()));
        return names;
    }
}
