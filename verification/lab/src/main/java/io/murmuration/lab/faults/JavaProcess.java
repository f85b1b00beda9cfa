package io.murmuration.lab.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A main class in its own process, which can be killed, paused and restarted, also with another
 * {@link Program}. Its standard input stays open while this process is running.
 */
final class JavaProcess {

    private static final long ENDING_SECONDS = 20;

    private final String name;
    private final Path folder;
    private final List<String> arguments;
    private volatile @Nullable Process process;

    /**
     * Describes a process. {@link #start()} starts it.
     *
     * @param folder working directory, which also gets its log
     * @param arguments the main class and its arguments
     */
    JavaProcess(String name, Path folder, List<String> arguments) {
        this.name = name;
        this.folder = folder;
        this.arguments = List.copyOf(arguments);
    }

    /** Returns the file with its standard and error output. */
    Path log() {
        return folder.resolve("node.log");
    }

    /** Starts it with the class path of this process. */
    void start() throws IOException {
        start(Program.ofThisProcess("this"), List.of());
    }

    /**
     * Starts it.
     *
     * @param further additional arguments for this start only
     */
    void start(Program program, List<String> further) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        // Akka waits 5 s for its logger, which is not enough where many JVMs start at once.
        command.add("-Dakka.logger-startup-timeout=60s");
        command.addAll(program.options());
        command.addAll(List.of("-cp", program.classPath()));
        command.addAll(arguments);
        command.addAll(further);
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    boolean isAlive() {
        Process now = process;
        return now != null && now.isAlive();
    }

    /** Returns the exit code, 137 after SIGKILL; -1 while it is running. */
    int exitCode() {
        Process now = process;
        return now == null || now.isAlive() ? -1 : now.exitValue();
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    void kill() throws InterruptedException {
        Process now = process;
        if (now != null) {
            now.destroyForcibly();
            if (!now.waitFor(ENDING_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("process " + now.pid() + " of " + name + " does not end");
            }
        }
    }

    /** Sends SIGTERM; returns whether the process has ended within that time. */
    boolean terminate(long withinMillis) throws InterruptedException {
        Process now = process;
        if (now == null) {
            return true;
        }
        // Process.destroy would close its standard input as well.
        now.toHandle().destroy();
        return now.waitFor(withinMillis, TimeUnit.MILLISECONDS);
    }

    /** Sends SIGKILL without waiting. */
    void destroy() {
        Process now = process;
        if (now != null) {
            now.destroyForcibly();
        }
    }

    /** Closes its standard input. */
    void hangUp() throws IOException {
        Process now = process;
        if (now != null) {
            now.getOutputStream().close();
        }
    }

    void pause() throws IOException, InterruptedException {
        signal("-STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    /**
     * Limits the size of the process's files until it ends; returns false if the system does not
     * have {@code prlimit}.
     */
    boolean limitFiles(long bytes) throws InterruptedException {
        Process now = process;
        if (now == null) {
            return false;
        }
        try {
            return new ProcessBuilder("prlimit", "--pid", Long.toString(now.pid()), "--fsize=" + bytes)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    private void signal(String signal) throws IOException, InterruptedException {
        Process now = process;
        if (now != null
                && new ProcessBuilder("kill", signal, Long.toString(now.pid()))
                                .start()
                                .waitFor()
                        != 0) {
            throw new IOException("kill " + signal + " " + now.pid() + " failed, of " + name);
        }
    }
}
