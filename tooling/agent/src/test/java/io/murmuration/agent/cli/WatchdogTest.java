package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class WatchdogTest {

    /** Runs a program as the commands do, and prints its process id. */
    static final class Holder {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (Watchdog watchdog = Watchdog.start()) {
                ProcessBuilder program = new ProcessBuilder(arguments);
                watchdog.mark(program.environment());
                Process process = program.start();
                System.out.println(process.pid());
                process.waitFor();
            }
        }
    }

    @BeforeEach
    void onLinux() {
        Assumptions.assumeTrue(Files.exists(Path.of("/proc/self/environ")), "only Linux has /proc");
    }

    private static Process holder(String... program) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder holder = new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Holder.class.getName());
        holder.command().addAll(List.of(program));
        return holder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    @Test
    void theProgramOfAKilledCommandIsKilled() throws Exception {
        Process holder = holder("sh", "-c", "sleep 600; true");
        ProcessHandle program = ProcessHandle.of(
                        Long.parseLong(holder.inputReader().readLine()))
                .orElseThrow();

        holder.destroyForcibly();

        program.onExit().get(60, TimeUnit.SECONDS);
        assertThat(program.isAlive()).isFalse();
    }

    @Test
    void backgroundProcessesSurviveANormalEndOfTheCommand() throws Exception {
        Process holder = holder("sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $! >&2");
        List<ProcessHandle> shells = holder.children().toList();
        assertThat(holder.waitFor(60, TimeUnit.SECONDS)).isTrue();
        for (ProcessHandle shell : shells) {
            shell.onExit().get(60, TimeUnit.SECONDS);
        }
        assertThat(holder.exitValue()).isZero();
    }
}
