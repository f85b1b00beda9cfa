package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script, with a fake {@code java} that prints its locale. */
@Tag("process")
class LauncherTest {

    @TempDir
    private Path top;

    private Path java;

    @BeforeEach
    void build() throws IOException {
        Path app = Files.createDirectories(top.resolve("tooling/agent/target/launcher/app"));
        Files.writeString(app.resolve("murmuration.jar"), "");
        Files.writeString(app.resolve("classes-25.jsa"), "");
        Files.writeString(app.resolveSibling("stamp"), "");
        Files.copy(Path.of(System.getProperty("murmuration.root", "../.."), "murmuration"), top.resolve("murmuration"));
        java = Files.createDirectories(top.resolve("jdk/bin")).resolve("java");
        Files.writeString(top.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.writeString(java, "#!/bin/sh\necho \"$LC_ALL, before '$MURMURATION_LC_ALL'\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        installed("UTF-8");
        processors(10_000);
    }

    /** Installs a fake {@code locale} that reports this character encoding. */
    private void installed(String characters) throws IOException {
        install("locale", "echo " + characters);
    }

    /** Installs a program that hides the system's. */
    private void install(String name, String script) throws IOException {
        Path program = Files.createDirectories(top.resolve("bin")).resolve(name);
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /**
     * Installs a fake {@code getconf} that reports this number of processors. With many, the
     * machine is idle; with -1, it is busy, whatever else runs.
     */
    private void processors(int number) throws IOException {
        install("getconf", "echo " + number);
    }

    private String localeWith(Map<String, String> locale) throws IOException, InterruptedException {
        ProcessBuilder launcher =
                new ProcessBuilder("bash", top.resolve("murmuration").toString(), "kv", "get", "k");
        launcher.environment().keySet().removeAll(List.of("LC_ALL", "LC_CTYPE", "LANG"));
        launcher.environment().putAll(locale);
        launcher.environment().merge("PATH", top.resolve("bin").toString(), (path, first) -> first + ":" + path);
        launcher.environment().put("JAVA_HOME", top.resolve("jdk").toString());
        Process process =
                launcher.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said.strip();
    }

    @Test
    void argumentsAreReadAsUtf8WithoutALocale() throws Exception {
        assertThat(localeWith(Map.of())).isEqualTo("C.UTF-8, before ''");
        assertThat(localeWith(Map.of("LANG", "POSIX"))).isEqualTo("C.UTF-8, before ''");
        assertThat(localeWith(Map.of("LANG", "de_DE.UTF-8", "LC_ALL", "C"))).isEqualTo("C.UTF-8, before 'C'");
    }

    @Test
    void argumentsAreReadAsUtf8IfTheLocaleIsNotInstalled() throws Exception {
        installed("ANSI_X3.4-1968");

        assertThat(localeWith(Map.of("LANG", "en_US.UTF-8"))).isEqualTo("C.UTF-8, before ''");
    }

    @Test
    void anOlderJavaIsNotStarted() throws Exception {
        Files.writeString(top.resolve("jdk/release"), "JAVA_VERSION=\"21.0.8\"\n");

        assertThat(localeWith(Map.of())).isEmpty();
    }

    @Test
    void theLocaleOfTheUserStays() throws Exception {
        assertThat(localeWith(Map.of("LANG", "de_DE.UTF-8"))).isEqualTo(", before ''");
        assertThat(localeWith(Map.of("LC_ALL", "de_DE.ISO-8859-1"))).isEqualTo("de_DE.ISO-8859-1, before ''");
    }

    @Test
    void theProgramThatMavenHasBuiltIsTakenUntilASourceChanges() throws Exception {
        Path app = top.resolve("tooling/agent/target/launcher/app");
        Path built = Files.createDirectories(top.resolve("verification/lab/target/quick/app/lib"));
        Files.move(app.resolve("murmuration.jar"), built.resolveSibling("murmuration.jar"));
        for (String module : List.of("gossip", "verification/lab")) {
            Files.createDirectories(top.resolve(module).resolve("src/main"));
            old(top.resolve(module).resolve("src/main"));
            old(Files.writeString(top.resolve(module).resolve("pom.xml"), ""));
        }
        old(Files.writeString(top.resolve("pom.xml"), ""));
        Path jar = Files.createDirectories(top.resolve("gossip/target/quick")).resolve("murmuration-gossip-1.jar");
        Files.writeString(jar, "gossip");
        Files.copy(jar, built.resolve("murmuration-gossip-1.jar"));
        Files.copy(jar, Files.createDirectory(built.resolve("etcd")).resolve("murmuration-gossip-1.jar"));

        assertThat(localeWith(Map.of())).startsWith("C.UTF-8");
        assertThat(app.resolve("murmuration.jar")).exists();

        Files.delete(app.resolve("murmuration.jar"));
        old(jar);
        Files.writeString(top.resolve("gossip/src/main/New.java"), "");
        assertThat(localeWith(Map.of())).isEmpty();
    }

    @Test
    void anArchiveThatCouldNotBeWrittenIsTriedAgainADayLaterWithoutAWord() throws Exception {
        Path archive = top.resolve("tooling/agent/target/launcher/app/classes-25.jsa");
        Path trained = training("kill -9 $$");
        Files.delete(archive);
        for (int i = 0; i < 2; i++) {
            assertThat(errors()).isEmpty();
            assertThat(Files.readAllLines(trained)).hasSize(1);
        }
        assertThat(archive).isEmptyFile();
        old(archive);
        assertThat(errors()).isEmpty();
        assertThat(Files.readAllLines(trained)).hasSize(2);
    }

    @Test
    void noMethodWaitsForACompilerWhenTheArchiveIsWritten() throws Exception {
        Path arguments = top.resolve("of-training");
        training("echo \"$*\" >" + arguments);
        Files.delete(top.resolve("tooling/agent/target/launcher/app/classes-25.jsa"));

        errors();

        assertThat(arguments).content().contains(" -Xbatch ");
    }

    @Test
    void anArchiveThatAnotherCommandHasWrittenMeanwhileStaysWhole() throws Exception {
        Path archive = top.resolve("tooling/agent/target/launcher/app/classes-25.jsa");
        training("echo classes >" + archive + "; kill -9 $$");
        Files.delete(archive);

        assertThat(errors()).isEmpty();

        assertThat(archive).hasContent("classes");
    }

    @Test
    void aBusyMachineWritesTheArchiveWhenItIsIdleAgain() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/loadavg")), "the system does not say how busy it is");
        Path archive = top.resolve("tooling/agent/target/launcher/app/classes-25.jsa");
        Path trained = training("kill -9 $$");
        Files.delete(archive);
        processors(-1);
        assertThat(errors()).isEmpty();
        assertThat(trained).doesNotExist();
        assertThat(archive).doesNotExist();

        processors(10_000);
        errors();
        assertThat(trained).exists();
    }

    /** The launcher ends the JVM after 300 pauses, which take no time once the machine is busy. */
    @Test
    void aMachineThatBecomesBusyMeanwhileTriesAgainWhenItIsIdle() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/loadavg")), "the system does not say how busy it is");
        Path archive = top.resolve("tooling/agent/target/launcher/app/classes-25.jsa");
        Path getconf = top.resolve("bin/getconf");
        Path busy = top.resolve("busy");
        install("sleep", "until [ -e " + busy + " ]; do /bin/sleep 0.01; done");
        Path trained = training("echo 'echo -1' >" + getconf + "; touch " + busy + "; exec /bin/sleep 60");
        Files.delete(archive);

        assertThat(errors()).isEmpty();

        assertThat(trained).exists();
        assertThat(archive).doesNotExist();
    }

    /**
     * Installs a fake {@code java} that does this instead of writing the archive. Returns a file
     * with a line for each time.
     */
    private Path training(String what) throws IOException {
        Path trained = top.resolve("trained");
        Files.writeString(
                java,
                "#!/bin/sh\ncase \"$*\" in *ArchiveClassesAtExit*) echo >>" + trained + "; " + what + " ;; esac\n");
        return trained;
    }

    @Test
    void aNodeWhoseHeapIsFullEnds() throws Exception {
        assertThat(argumentsOfJava("node"))
                .contains("-XX:+ExitOnOutOfMemoryError")
                .endsWith(" node\n");
    }

    @Test
    void onlyANodeWithEtcdGetsThatModule() throws Exception {
        for (String etcd : List.of("node --etcd 127.0.0.1:2379", "node --memory --etcd=127.0.0.1:2379")) {
            assertThat(argumentsOfJava(etcd))
                    .contains("/lib/etcd/* ", "-XX:+ExitOnOutOfMemoryError")
                    .endsWith("AgentMain " + etcd + "\n");
        }
        for (String other : List.of("node --name etcd", "kv put -- --etcd on")) {
            assertThat(argumentsOfJava(other)).contains(" -jar ").doesNotContain("lib/etcd");
        }
    }

    @Test
    void aNodeChoosesItsCollectorByItsHeapUnlessTheUserHasChosen() throws Exception {
        assertThat(argumentsOfJava("node")).containsPattern(" -Xmx\\d+m ").doesNotContain("TieredStopAtLevel");
        assertThat(argumentsOfJava("-Xmx4g -Xmx512M", "node"))
                .contains("UseSerialGC")
                .doesNotContain("G1");
        assertThat(argumentsOfJava("-Xmx1g", "node"))
                .contains("UseG1GC")
                .containsOnlyOnce("-Xmx")
                .doesNotContain("Serial");
        assertThat(argumentsOfJava("-XX:+UseZGC -Xmx1g", "node")).doesNotContain("G1", "Serial", "-Xmn");
        assertThat(argumentsOfJava("-XX:MaxRAMPercentage=50", "node")).doesNotContain("-Xmx");
    }

    @Test
    void theCollectorKeepsItsOwnThresholdIfTheNodeMayNotStartIt() throws Exception {
        assertThat(argumentsOfJava("-Xmx1g", "node")).contains("InitiatingHeapOccupancyPercent", "heap.trim=g1");
        assertThat(argumentsOfJava("-Xmx1g -XX:+DisableExplicitGC", "node"))
                .contains("UseG1GC")
                .doesNotContain("InitiatingHeapOccupancyPercent", "heap.trim");
    }

    @Test
    void aNodeWithEtcdHasAnArchiveOfItsOwn() throws Exception {
        Files.writeString(top.resolve("tooling/agent/target/launcher/app/classes-etcd-25.jsa"), "classes");
        assertThat(argumentsOfJava("node --etcd 127.0.0.1:2379")).contains("/classes-etcd-25.jsa ");
        assertThat(argumentsOfJava("node")).doesNotContain("classes-etcd");
    }

    private String argumentsOfJava(String words) throws IOException, InterruptedException {
        return argumentsOfJava("", words);
    }

    private String argumentsOfJava(String options, String words) throws IOException, InterruptedException {
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        Process process = command(
                        "bash",
                        "-c",
                        "MURMURATION_JAVA_OPTS='" + options + "' bash '" + top.resolve("murmuration") + "' " + words)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return said(process, process.getInputStream());
    }

    @Test
    void aTerminalShowsWhyTheFirstCommandTakesLonger() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/script")), "there is no program that opens a terminal");
        Files.delete(top.resolve("tooling/agent/target/launcher/app/classes-25.jsa"));

        assertThat(terminal()).contains("murmuration: preparing faster starts");
        assertThat(terminal()).doesNotContain("preparing");
    }

    /** Returns what a terminal shows. */
    private String terminal() throws IOException, InterruptedException {
        String launcher = "bash '" + top.resolve("murmuration") + "' --version";
        Process process = command("script", "-qec", launcher, "/dev/null").start();
        return said(process, process.getInputStream());
    }

    private String errors() throws IOException, InterruptedException {
        Process process = command("bash", top.resolve("murmuration").toString(), "--version")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return said(process, process.getErrorStream());
    }

    /** Prepares a command that finds the fake programs. */
    private ProcessBuilder command(String... command) {
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().put("JAVA_HOME", top.resolve("jdk").toString());
        process.environment().merge("PATH", top.resolve("bin").toString(), (path, first) -> first + ":" + path);
        return process;
    }

    private static String said(Process process, InputStream stream) throws IOException, InterruptedException {
        String said = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    private static void old(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000_000_000L));
    }
}
