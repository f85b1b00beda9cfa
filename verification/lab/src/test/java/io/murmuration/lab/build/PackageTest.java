package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.agent.demo.FreePorts;
import io.murmuration.lab.faults.WholeMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The packages that {@code deploy/package/build} makes. */
@Tag("release")
@Tag("process")
@ExtendWith(WholeMachine.class)
class PackageTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path UNIT = Path.of("/usr/lib/systemd/system/murmuration.service");

    private static final Path DOCKERFILE = Programs.top().resolve("deploy/docker/Dockerfile");

    private static final Pattern OF_ETCD = Pattern.compile(" io\\.murmuration\\.etcd\\.");

    @TempDir
    private static Path folder;

    /** Builds where the archive of another version still lies, as after an upgrade. */
    @BeforeAll
    static void build() throws IOException, InterruptedException {
        Files.copy(DOCKERFILE, folder.resolve("Dockerfile"));
        Files.createFile(folder.resolve("murmuration-0.0.1.tar.gz"));
        run(Programs.top().resolve("deploy/package/build").toString(), folder.toString());
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return Programs.run(Programs.top(), List.of(command), "a command failed");
    }

    private static Path made(String ending) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns options for a node that nobody else uses. */
    private static List<String> options() throws IOException {
        List<Integer> ports = FreePorts.find(2, new SplittableRandom(System.nanoTime()));
        return List.of(
                "--name",
                "alpha",
                "--expect",
                "1",
                "--bind",
                "127.0.0.1:" + ports.get(0),
                "--http",
                "127.0.0.1:" + ports.get(1));
    }

    /** Starts a node, uses it, and ends it as systemd does. */
    private static void use(String program, ProcessBuilder node, Path runFolder) throws Exception {
        Path log = folder.resolve("node.log");
        Process process =
                node.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Awaitility.await("the node is up")
                    .atMost(PATIENCE)
                    .until(() -> !process.isAlive() || Files.exists(runFolder.resolve("alpha.json")));
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
            ProcessBuilder put = new ProcessBuilder(program, "kv", "put", "key", "value");
            put.environment().put("MURMURATION_RUN", runFolder.toString());
            Process done = put.redirectErrorStream(true).start();
            String printed = new String(done.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(done.waitFor()).as(printed).isZero();
        } finally {
            process.destroy();
        }
        assertThat(process.waitFor()).as("SuccessExitStatus of the unit").isEqualTo(143);
    }

    @Test
    void theArchiveRunsWhereItIsUnpackedAndLoadsClassesForEtcdOnlyIfAsked() throws Exception {
        run("tar", "-C", folder.toString(), "-xzf", made("murmuration.tar.gz").toString());
        Path program = made("SNAPSHOT").resolve("bin/murmuration");

        assertThat(run(program.toString(), "--version")).startsWith("murmuration 0.");
        Path runFolder = folder.resolve("run");
        List<String> command = new ArrayList<>(List.of(program.toString(), "node", "--run-dir", runFolder.toString()));
        command.addAll(List.of("--data", folder.resolve("data").toString()));
        command.addAll(options());
        ProcessBuilder node = new ProcessBuilder(command);
        Path classes = folder.resolve("classes.log");
        node.environment().put("MURMURATION_JAVA_OPTS", "-Xlog:class+load:file=" + classes + "::filecount=0");
        use(program.toString(), node, runFolder);
        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains("NodeProcess"))
                .noneMatch(OF_ETCD.asPredicate());

        use(program.toString(), node.command(with(command, "--etcd", "127.0.0.1:0")), runFolder);
        assertThat(Files.readAllLines(classes)).anyMatch(OF_ETCD.asPredicate());
        assertThat(Files.readString(folder.resolve("node.log"))).contains(", etcd 127.0.0.1:");
    }

    private static List<String> with(List<String> command, String... more) {
        return Stream.concat(command.stream(), Stream.of(more)).toList();
    }

    @Test
    void theSettingsFileNamesAPageThatIsInThePackage() throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        run(
                "tar",
                "-C",
                archive.toString(),
                "--strip-components=1",
                "-xzf",
                made("murmuration.tar.gz").toString());
        Path debian = Files.createDirectory(folder.resolve("debian"));
        run("dpkg-deb", "-x", made(".deb").toString(), debian.toString());

        assertThat(archive.resolve(page(archive.resolve("conf/murmuration.conf"))))
                .exists();
        String page = page(debian.resolve("etc/murmuration/murmuration.conf"));
        assertThat(page).startsWith("/usr/share/doc/murmuration/");
        assertThat(debian.resolve(page.substring(1))).exists();
    }

    private static String page(Path settings) throws IOException {
        Matcher page = Pattern.compile("All settings: (\\S+)").matcher(Files.readString(settings));
        assertThat(page.find()).isTrue();
        return page.group(1);
    }

    /** Without Docker: this machine stands in for the base images. */
    @Test
    void theImageRunsANodeThatLeavesOnSigterm() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount layers of an image");
        Dockerfile file = new Dockerfile(DOCKERFILE);
        String program = String.join(" ", file.last("ENTRYPOINT").words());
        String node = program + " " + String.join(" ", file.last("CMD").words());
        String health = String.join(" ", file.last("HEALTHCHECK").words());
        String use = "murmuration keys shop alpha=127.0.0.1 > /dev/null; " + node
                + " --keys alpha.keys --raft 127.0.0.1:7300 --etcd 127.0.0.1:2379 & until " + health
                + "; do kill -0 $!; sleep 1; done; murmuration kv put a b; "
                + "kill $!; wait $! || echo ended with $?";
        Path layers = Files.createDirectory(folder.resolve("layers"));
        Path java = Path.of(System.getProperty("java.home"));

        String printed = run("unshare", "-m", "-n", "bash", "-c", file.script(folder, layers, java, use));

        assertThat(printed).contains("alpha is up", "etcd 127.0.0.1:2379", "revision 1", "ended with 143");
    }

    /** Installs the package on this machine, so only CI does that. */
    @Test
    void theDebianPackageRunsItsUnitAsItsUser() throws Exception {
        assumeTrue(Boolean.getBoolean("murmuration.install"), "-Dmurmuration.install=true installs the Debian package");
        Path archive = Path.of("/usr/share/murmuration/lib/classes-of-an-earlier-version.jsa");
        Files.createDirectories(archive.getParent());
        Files.writeString(archive, "fits no class of this version");
        run("dpkg", "--force-depends", "-i", made(".deb").toString());
        Path state = Path.of("/var/lib/murmuration");
        Path runtime = Path.of("/run/murmuration");
        try {
            assertThat(archive).doesNotExist();
            run("systemd-analyze", "verify", UNIT.toString());
            Path backups = Path.of("/var/backups/murmuration");
            assertThat(Files.getOwner(backups).getName()).isEqualTo("murmuration");
            assertThat(Files.readString(UNIT)).contains("ReadWritePaths=-" + backups);
            Matcher start =
                    Pattern.compile("^ExecStart=(.*)$", Pattern.MULTILINE).matcher(Files.readString(UNIT));
            assertThat(start.find()).isTrue();
            run("install", "-d", "-o", "murmuration", "-m", "700", state.toString(), runtime.toString());
            List<String> command = new ArrayList<>(List.of(
                    "setpriv", "--reuid=murmuration", "--regid=murmuration", "--clear-groups", "--no-new-privs"));
            command.addAll(
                    Arrays.asList(start.group(1).replace(" $NODE_OPTIONS", "").split(" ", -1)));
            command.addAll(options());
            use("/usr/bin/murmuration", new ProcessBuilder(command).directory(state.toFile()), runtime);
            assertThat(state).isNotEmptyDirectory();
        } finally {
            run("dpkg", "--purge", "murmuration");
            run("rm", "-rf", state.toString(), runtime.toString(), "/etc/murmuration");
        }
    }
}
