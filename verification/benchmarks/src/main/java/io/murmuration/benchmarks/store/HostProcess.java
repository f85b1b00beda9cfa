package io.murmuration.benchmarks.store;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A node that may run a worker. Answers one request at a time. */
final class HostProcess {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String RUNNING = "running";

    private final int number;
    private final Process process;
    private final Queue<Running> runs;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final BufferedWriter commands;

    /**
     * A node reported that the worker runs there.
     *
     * @param host the number of the node
     * @param nanos when the report arrived, on the clock of this process
     */
    record Running(int host, long token, long nanos) {}

    HostProcess(int number, Process process, Queue<Running> runs) {
        this.number = number;
        this.process = process;
        this.runs = runs;
        commands = process.outputWriter(StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "host-" + number);
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                long now = System.nanoTime();
                List<String> words = List.of(line.split(" ", 2));
                if (words.get(0).equals(RUNNING)) {
                    runs.add(new Running(number, Long.parseLong(words.get(1)), now));
                } else if (!words.get(0).equals("stopped")) {
                    answers.add(line);
                }
            }
        } catch (IOException e) {
            answers.add("error " + e);
        }
        answers.add("error the process has ended");
    }

    Process process() {
        return process;
    }

    void awaitReady() throws IOException, InterruptedException {
        expect("ready");
    }

    boolean leads() throws IOException, InterruptedException {
        say("role");
        return expect("role").equals("leader");
    }

    /** Requests that it leads the group, which may take a moment. */
    void lead() throws IOException, InterruptedException {
        say("lead");
        expect("leading");
    }

    /** Requests that it leaves, without waiting for it. */
    void leave() throws IOException {
        say("leave");
    }

    private void say(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    private String expect(String first) throws IOException, InterruptedException {
        String answer = answers.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        if (answer == null) {
            throw new IOException(
                    "node " + (number + 1) + " did not say \"" + first + "\" within " + PATIENCE.toSeconds() + " s");
        }
        String[] words = answer.split(" ", 2);
        if (!words[0].equals(first)) {
            throw new IOException("node " + (number + 1) + " should have said \"" + first + "\": " + answer);
        }
        return words.length > 1 ? words[1] : "";
    }
}
