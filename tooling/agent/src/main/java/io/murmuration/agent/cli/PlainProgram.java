package io.murmuration.agent.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program until it ends by itself, or this process ends. At a SIGTERM the program gets one
 * too, and is killed after {@value #STOP_SECONDS} seconds.
 */
final class PlainProgram {

    private static final long STOP_SECONDS = 10;

    private PlainProgram() {}

    /**
     * Runs it; returns its exit code.
     *
     * @param started called when it runs
     * @param beforeStop called at a SIGTERM, before the program gets the signal
     */
    static int run(NodeClient client, List<String> program, Runnable started, Runnable beforeStop) {
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
        ProgramLease.restoreLocale(builder.environment());
        client.tell(builder.environment());
        try (Watchdog watchdog = Watchdog.start()) {
            Process process = watchdog.run(builder);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                beforeStop.run();
                stop(process);
            }));
            started.run();
            return process.waitFor();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot run " + program.get(0) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }

    /** Sends a SIGTERM, and kills the program if it does not end in time. */
    static void stop(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
