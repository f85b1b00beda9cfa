package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class WatchdogTest {

    /** Runs a program as the commands do, with this shell and this folder for /proc. */
    static final class Holder {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (Watchdog watchdog = Watchdog.start(arguments[0], arguments[1])) {
                ProcessBuilder program = new ProcessBuilder(List.of(arguments).subList(2, arguments.length));
                Process process = watchdog.run(program);
                System.out.println(process.inputReader().readLine());
                process.waitFor();
            }
        }
    }

    @BeforeEach
    void onLinux() {
        Assumptions.assumeTrue(Files.exists(Path.of("/proc/self/environ")), "only Linux has /proc");
    }

    private static ProcessBuilder java(Class<?> main, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder process = new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName());
        process.command().addAll(List.of(arguments));
        return process;
    }

    private static Process holder(String... program) throws IOException {
        return java(Holder.class, program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static ProcessHandle printedBy(Process holder) throws IOException {
        return ProcessHandle.of(Long.parseLong(holder.inputReader().readLine())).orElseThrow();
    }

    private static void assertKilledWith(Process holder, ProcessHandle process) throws Exception {
        try {
            holder.destroyForcibly();
            process.onExit().get(60, TimeUnit.SECONDS);
        } finally {
            process.destroyForcibly();
        }
    }

    /** As on Linux, on another Unix, and on Windows. */
    @ParameterizedTest
    @CsvSource({"/bin/sh, /proc", "/bin/sh, /none", "/none, /none"})
    void theProgramOfAKilledCommandIsKilledWithItsChildren(String shell, String proc) throws Exception {
        Process holder = holder(shell, proc, "env", "-i", "/bin/sh", "-c", "(sleep 600 & echo $!; wait); sleep 600");
        ProcessHandle grandchild = printedBy(holder);
        ProcessHandle program =
                grandchild.parent().flatMap(ProcessHandle::parent).orElseThrow();

        assertKilledWith(holder, grandchild);
        assertKilledWith(holder, program);
    }

    @ParameterizedTest
    @CsvSource({"/bin/sh, /proc, 0", "/bin/sh, /none, 0", "/none, /none, 10"})
    @Tag("slow")
    void aProcessWhoseParentHasEndedIsKilledToo(String shell, String proc, int parentSeconds) throws Exception {
        String script = "echo $(sleep 600 >/dev/null & echo $!; sleep " + parentSeconds + "); sleep 600";
        Process holder = holder(shell, proc, "sh", "-c", script);

        assertKilledWith(holder, printedBy(holder));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/proc", "/none"})
    void soIsItsChildWithoutTheMark(String proc) throws Exception {
        String script = "( (env -i /bin/sh -c 'echo $$; exec sleep 600'; true) & ); exec sleep 600";
        Process holder = holder("/bin/sh", proc, "sh", "-c", script);

        assertKilledWith(holder, printedBy(holder));
    }

    /** The timer is older than the orphan, as when a command is paused between two renewals. */
    @ParameterizedTest
    @CsvSource({"/bin/sh, /proc", "/bin/sh, /none", "/bin/bash, /proc"})
    @Tag("slow")
    void theGuardKillsAnOrphanWithoutTheMarkThatTheCommandHasSeen(String shell, String proc) throws Exception {
        try (Watchdog watchdog = Watchdog.start(shell, proc)) {
            Process program =
                    watchdog.run(new ProcessBuilder("sh", "-c", "read go; env -i sleep 600 & echo $!; sleep 4"));
            watchdog.killAfter(Duration.ofSeconds(8));
            program.getOutputStream().close();
            ProcessHandle orphan = printedBy(program);
            try {
                watchdog.waitFor(program);

                orphan.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                orphan.destroyForcibly();
            }
        }
    }

    @Test
    @Tag("slow")
    void aLookAtAThousandOrphansTakesNoLongerThanSomeListsOfAllProcesses() throws Exception {
        String script = "for each in $(seq 1000); do sleep 600 >/dev/null & echo $!; done";
        Set<ProcessHandle> family = new HashSet<>();
        try {
            new ProcessBuilder("sh", "-c", script)
                    .start()
                    .inputReader()
                    .lines()
                    .forEach(id -> ProcessHandle.of(Long.parseLong(id)).ifPresent(family::add));
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            long began = threads.getCurrentThreadCpuTime();
            assertThat(ProcessHandle.allProcesses().count()).isGreaterThan(1_000);
            long listed = threads.getCurrentThreadCpuTime();

            JavaWatchdog.follow(family);

            assertThat(threads.getCurrentThreadCpuTime() - listed).isLessThan(50 * (listed - began));
        } finally {
            family.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void theMarginGrowsWithTheProcessesOfTheProgram() throws Exception {
        String script = "for each in $(seq 199); do sleep 600 >/dev/null & done; echo started; wait";
        try (Watchdog watchdog = Watchdog.start()) {
            Process program = watchdog.run(new ProcessBuilder("sh", "-c", "trap '' TERM; " + script));
            try {
                program.inputReader().readLine();
                watchdog.stop(false); // This looks for the children, which ignore the signal.

                assertThat(marginMillis(watchdog, 10_000)).isEqualTo(1_000);
                assertThat(marginMillis(watchdog, 1_000)).isEqualTo(200);
                assertThat(marginMillis(watchdog, 500)).isEqualTo(150);
            } finally {
                watchdog.stop(true);
            }
        }
    }

    private static long marginMillis(Watchdog watchdog, long millis) {
        return TimeUnit.NANOSECONDS.toMillis(watchdog.marginNanos(TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    /** One process for each would take longer than the rest of a lease. */
    @Test
    void theGuardStartsNoProcessForEachZombie(@TempDir Path folder) throws Exception {
        Path proc = Files.createDirectories(folder.resolve("proc/self")).getParent();
        Files.createFile(proc.resolve("self/environ"));
        // No system has ids as high as these.
        for (int id = 5_000_000; id < 5_000_100; id++) {
            Files.writeString(Files.createDirectory(proc.resolve("" + id)).resolve("status"), "State:\tZ\n");
        }
        Path shell = Files.writeString(folder.resolve("sh"), "#!/bin/sh\nexec /bin/sh -x \"$@\" 2>>\"$0.trace\"\n");
        assertThat(shell.toFile().setExecutable(true)).isTrue();

        try (Watchdog watchdog = Watchdog.start(shell.toString(), proc.toString())) {
            watchdog.stop(true);
        }

        assertThat(Files.readAllLines(folder.resolve("sh.trace")).stream()
                        .filter(line -> line.contains("grep"))
                        .count())
                .isBetween(1L, 99L);
    }

    @Test
    void soIsOneWhoseFirstThreadHasEnded(@TempDir Path folder) throws Exception {
        Assumptions.assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "it needs Python");
        Path worker = Files.writeString(folder.resolve("worker.py"), """
                import ctypes, os, threading, time
                def work():
                    while "State:\\tZ" not in open("/proc/self/status").read():
                        time.sleep(0.01)
                    print(os.getpid(), flush=True)
                    time.sleep(600)
                threading.Thread(target=work).start()
                ctypes.CDLL(None).pthread_exit(0)
                """);
        Process holder = holder("/bin/sh", "/proc", "sh", "-c", "(/usr/bin/python3 " + worker + " &); exec sleep 600");

        assertKilledWith(holder, printedBy(holder));
    }

    /** Ends its program as a command does that gets a SIGTERM. */
    static final class Ender {
        public static void main(String[] arguments) throws IOException {
            try (Watchdog watchdog = Watchdog.start()) {
                System.out.println(watchdog.run(new ProcessBuilder(arguments))
                        .inputReader()
                        .readLine());
                watchdog.end(Duration.ofMillis(100));
            }
        }
    }

    @Test
    void aCommandWaitsForAProgramThatItMayNotKill() throws Exception {
        List<String> unprivileged = List.of("/usr/bin/setpriv", "--bounding-set", "-kill", "--inh-caps", "-kill");
        Assumptions.assumeTrue(
                System.getProperty("user.name").equals("root") && Files.exists(Path.of(unprivileged.get(0))),
                "only root with setpriv can run a program as another user");
        ProcessBuilder command = java(
                Ender.class,
                unprivileged.get(0),
                "--reuid",
                "65534",
                "env",
                "-i",
                "sh",
                "-c",
                "echo $$; exec sleep 600");
        command.command().addAll(0, unprivileged);
        Process ender = command.start();
        ProcessHandle program = printedBy(ender);
        try {
            assertThat(ender.errorReader()
                            .lines()
                            .filter(line -> line.startsWith("murmuration"))
                            .findFirst())
                    .hasValueSatisfying(line -> assertThat(line).contains("may not kill process " + program.pid()));
            assertThat(ender.waitFor(2, TimeUnit.SECONDS)).isFalse();
        } finally {
            program.destroyForcibly();
        }
        assertThat(ender.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"/bin/sh, true", "/bin/sh, false", "/none, true"})
    void aChildThatOutlivesItsStoppedScriptIsKilled(String shell, boolean isChild) throws Exception {
        String worker = "sh -c 'trap \"\" TERM; echo $$; exec sleep 600'";
        String script = isChild ? worker + "; true" : "(" + worker + " &); exec sleep 600";
        try (Watchdog watchdog = Watchdog.start(shell, "/proc")) {
            Process program = watchdog.run(new ProcessBuilder("sh", "-c", script));
            ProcessHandle left = printedBy(program);
            try {
                watchdog.end(Duration.ofMillis(100));

                left.onExit().get(30, TimeUnit.SECONDS);
                assertThat(watchdog.waitFor(program)).isNotZero();
            } finally {
                left.destroyForcibly();
            }
        }
    }

    /** This process stands for one that is paused after its last renewal. */
    @ParameterizedTest
    @CsvSource({"/bin/sh", "/none"})
    void aProgramIsKilledWhenItsLastTimeHasRunOut(String shell) throws Exception {
        try (Watchdog watchdog = Watchdog.start(shell, "/proc")) {
            Process program = watchdog.run(new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; wait"));
            ProcessHandle child = printedBy(program);
            try {
                watchdog.killAfter(Duration.ofSeconds(1));
                watchdog.killAfter(Duration.ofMinutes(5));
                assertThat(program.waitFor(2, TimeUnit.SECONDS)).isFalse();

                watchdog.killAfter(Duration.ofMillis(50));

                child.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                child.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"HUP", "ABRT", "TERM"})
    void aScriptThatASignalEndsTakesItsChildWithIt(String signal) throws Exception {
        try (Watchdog watchdog = Watchdog.start()) {
            // Under nohup, a shell cannot stop ignoring SIGHUP.
            String script = "sleep 600 & echo $!; read go; ulimit -c 0; kill -s " + signal + " $$; exit 129";
            Process program = watchdog.run(new ProcessBuilder("sh", "-c", script));
            ProcessHandle child = printedBy(program);
            try {
                program.getOutputStream().close();
                watchdog.waitFor(program);

                child.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                child.destroyForcibly();
            }
        }
    }

    /** Only the look at the running script finds this child, as it does one of another user. */
    @Test
    @Tag("slow")
    void soDoesItWithAChildWithoutTheMark() throws Exception {
        try (Watchdog watchdog = Watchdog.start()) {
            Process program =
                    watchdog.run(new ProcessBuilder("sh", "-c", "env -i sleep 600 & echo $!; sleep 10; kill -9 $$"));
            ProcessHandle child = printedBy(program);
            try {
                watchdog.waitFor(program);

                child.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                child.destroyForcibly();
            }
        }
    }

    @Test
    void aScriptThatCatchesTheSignalOfItsJobTakesItsChildWithIt() throws Exception {
        try (Watchdog watchdog = Watchdog.start()) {
            String script = "trap 'exit 1' TERM; sleep 600 & echo $!; wait";
            Process program = watchdog.run(new ProcessBuilder("sh", "-c", script));
            ProcessHandle child = printedBy(program);
            try {
                ProcessHandle.current()
                        .children()
                        .filter(each -> each.info().commandLine().orElse("").endsWith("read -r line witness"))
                        .forEach(ProcessHandle::destroy);
                program.toHandle().destroy();

                assertThat(watchdog.waitFor(program)).isOne();
                child.onExit().get(30, TimeUnit.SECONDS);
            } finally {
                child.destroyForcibly();
            }
        }
    }

    @Test
    void theOrphanOfAnInnerCommandIsKilledWithTheOuterOne() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String script = "echo $(sleep 600 >/dev/null & echo $!); sleep 600";
        Process holder = holder(
                "/bin/sh",
                "/proc",
                java,
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                "/bin/sh",
                "/proc",
                "sh",
                "-c",
                script);

        assertKilledWith(holder, printedBy(holder));
    }

    @ParameterizedTest
    @CsvSource({"/bin/sh", "/none"})
    void backgroundProcessesSurviveANormalEndOfTheCommand(String shell) throws Exception {
        Process holder = holder(shell, "/proc", "sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $!");
        ProcessHandle background = printedBy(holder);
        try {
            List<ProcessHandle> guards = holder.children().toList();
            assertThat(holder.waitFor(60, TimeUnit.SECONDS)).isTrue();
            for (ProcessHandle guard : guards) {
                guard.onExit().get(60, TimeUnit.SECONDS);
            }
            assertThat(holder.exitValue()).isZero();
            assertThat(background.isAlive()).isTrue();
        } finally {
            background.destroyForcibly();
        }
    }
}
