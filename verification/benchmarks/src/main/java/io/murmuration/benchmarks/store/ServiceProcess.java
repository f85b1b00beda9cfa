package io.murmuration.benchmarks.store;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process with a {@link io.murmuration.benchmarks.load.TinyService}. Not thread-safe. */
final class ServiceProcess {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Path folder;
    private final long begun = System.nanoTime();
    private final Process process;
    private final BufferedReader lines;

    ServiceProcess(Children children, List<String> command, Path folder) throws IOException {
        this.folder = folder;
        process = children.start(command, folder, true);
        lines = process.inputReader(StandardCharsets.UTF_8);
    }

    Process process() {
        return process;
    }

    /** Waits until the library has started, which may still wait for other members. */
    void awaitStarted() throws IOException {
        expect("started");
    }

    /** Waits for the first write, and returns the milliseconds since the process was started. */
    double awaitReady() throws IOException {
        expect("ready");
        return (System.nanoTime() - begun) / 1e6;
    }

    /** Collects garbage, and returns the bytes of heap in use and the number of live threads. */
    List<Long> footprint() throws IOException {
        BufferedWriter commands = process.outputWriter(StandardCharsets.UTF_8);
        commands.write("footprint\n");
        commands.flush();
        String[] words = expect("footprint").split(" ", -1);
        return List.of(Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    /** Ends the service as its user would, and waits until the JVM has ended. */
    void end() throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).close();
        process.onExit().join();
    }

    private String expect(String first) throws IOException {
        String line = new CompletableFuture<String>()
                .completeAsync(this::nextLine, Thread.ofPlatform().daemon()::start)
                .completeOnTimeout("nothing for " + PATIENCE.toSeconds() + " s", PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (!line.startsWith(first)) {
            throw new IOException("the service should have said \"" + first + "\", and said " + line + ": see "
                    + folder.resolve(Children.LOG));
        }
        return line;
    }

    private String nextLine() {
        try {
            String line = lines.readLine();
            return line == null ? "nothing before it ended" : line;
        } catch (IOException e) {
            return e.toString();
        }
    }
}
