package io.murmuration.lab.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A client of etcd in its own process, one of the resources in {@code etcd-clients}. It reads a
 * command from each line, and answers with {@code ok} and the following, or with {@code failed}:
 *
 * <pre>
 * put KEY VALUE                    REVISION
 * get KEY                          REVISION [ENTRY]
 * cas KEY MOD_REVISION VALUE       REVISION true|false
 * move KEY OTHER VALUE             REVISION DELETED     deletes one key and puts another
 * </pre>
 *
 * <p>An entry is key, value or a dash, revisions of creation and modification, and version. {@code
 * watch NUMBER PREFIX FROM} replaces its watch. That prints {@code events NUMBER ENTRY...} for each
 * response, and {@code unwatched NUMBER} after an error.
 */
final class EtcdClient implements AutoCloseable {

    static final String PYTHON = "/usr/bin/python3";

    private static final long PATIENCE_SECONDS = 60;

    private final BlockingQueue<List<String>> answers = new LinkedBlockingQueue<>();
    private final Process process;
    private final PrintWriter commands;
    private final Path log;
    private volatile Consumer<List<String>> watcher = words -> {};

    /** Starts the process, whose errors go to {@code log}. */
    EtcdClient(List<String> command, Path log) throws IOException {
        this.log = log;
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::read, "etcd-client-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    static boolean hasPython(String module) throws IOException, InterruptedException {
        return Files.exists(Path.of(PYTHON))
                && new ProcessBuilder(PYTHON, "-c", "import " + module).start().waitFor() == 0;
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                if (words.get(0).equals("events") || words.get(0).equals("unwatched")) {
                    watcher.accept(words);
                } else {
                    answers.add(words);
                }
            }
        } catch (IOException closed) {
            // The process has ended.
        }
    }

    /** Passes the lines of its watches to {@code listener}, on one thread. */
    void onWatch(Consumer<List<String>> listener) {
        watcher = listener;
    }

    /** Sends a command that has no answer. Thread-safe. */
    void tell(String command) {
        commands.println(command);
    }

    /** Returns the words after {@code ok}; empty if the request failed. One thread at a time. */
    Optional<List<String>> ask(String command) throws InterruptedException {
        tell(command);
        List<String> answer = answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (answer == null) {
            throw new IllegalStateException("a client does not answer '" + command + "': see " + log);
        }
        return answer.get(0).equals("ok") ? Optional.of(answer.subList(1, answer.size())) : Optional.empty();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
