package io.murmuration.benchmarks.store;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures how late nodes see a change of configuration: from before its publication until each
 * reader was called. All processes are on one machine, whose monotonic clock they share.
 */
public final class ConfigRounds {

    private static final int PORTS = 2;
    private static final int CHANGES = 200;
    private static final int PAUSE_MILLIS = 50;
    private static final int WARM_UP = 100;
    /** After so long without another call, no change is under way. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    private final Load load;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();
    private double publicationMillis;

    /**
     * The load.
     *
     * @param processes each a node
     * @param watchers in all processes together
     * @param documents that each node follows in the second part
     */
    public record Load(int rounds, int processes, int watchers, int documents) {}

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public ConfigRounds(Load load, Home home, Consumer<String> progress) {
        this.load = load;
        this.home = home;
        this.progress = progress;
    }

    /**
     * Runs all rounds, each with new nodes, and returns the values of each measure in
     * milliseconds.
     *
     * @throws IOException if a node does not respond as expected
     */
    public Map<String, List<Double>> run() throws IOException, InterruptedException {
        Map<String, List<Double>> values = new LinkedHashMap<>();
        for (int round = 1; round <= load.rounds(); round++) {
            progress.accept("config: round " + round + " of " + load.rounds());
            Path folder = Rota.fresh(home.work("config").resolve("round-" + round));
            try (Children children = new Children()) {
                List<Node> nodes = start(folder, children);
                for (Node node : nodes) {
                    node.ask("watch " + load.watchers() / load.processes(), "watching");
                }
                changes(nodes, WARM_UP);
                measure("", nodes, values);
                add(values, "publish all documents", nodes.get(0).millis("fill " + load.documents(), "filled"));
                for (Node node : nodes) {
                    add(values, "a node reads all documents", node.millis("follow " + load.documents(), "following"));
                }
                measure(", with all documents", nodes, values);
                nodes.forEach(node -> children.kill(node.process));
            }
            Rota.remove(folder);
        }
        return values;
    }

    private void measure(String when, List<Node> nodes, Map<String, List<Double>> values) throws IOException {
        List<Long> delays = changes(nodes, CHANGES);
        add(values, "publication, p50" + when, publicationMillis);
        add(values, "change seen, p50" + when, delays.get(delays.size() / 2) / 1e6);
        add(values, "change seen, p99" + when, delays.get(delays.size() * 99 / 100) / 1e6);
        add(values, "change seen, last" + when, delays.get(delays.size() - 1) / 1e6);
    }

    private static void add(Map<String, List<Double>> values, String measure, double value) {
        values.computeIfAbsent(measure, first -> new ArrayList<>()).add(value);
    }

    /** Publishes changes through one node, and returns the delays of all readers, sorted. */
    private List<Long> changes(List<Node> nodes, int count) throws IOException {
        for (Node node : nodes) {
            node.ask("delays", "delays");
        }
        publicationMillis =
                nodes.get(nodes.size() - 1).millis("publish " + count + " " + PAUSE_MILLIS, "published") / 1e6;
        int expected = count * (load.watchers() / load.processes()) * nodes.size();
        List<Long> delays = new ArrayList<>();
        long last = System.nanoTime();
        int known = 0;
        // A reader that is busy gets several changes in one call.
        while (delays.size() < expected && System.nanoTime() - last < QUIET.toNanos()) {
            if (delays.size() > known) {
                known = delays.size();
                last = System.nanoTime();
            }
            for (Node node : nodes) {
                String all = node.ask("delays", "delays").trim();
                for (String delay : all.isEmpty() ? new String[0] : all.split(" ")) {
                    delays.add(Long.parseLong(delay));
                }
            }
        }
        if (delays.isEmpty()) {
            throw new IOException("no reader has seen a change");
        }
        return delays.stream().sorted().toList();
    }

    private List<Node> start(Path folder, Children children) throws IOException {
        List<Integer> taken = ports.take(load.processes() * PORTS);
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < load.processes(); i++) {
            List<String> options = new ArrayList<>(List.of(
                    "-XX:+UseSerialGC",
                    "-Xmx256m",
                    "-Dakka.loglevel=WARNING",
                    "-Dmurmuration.membership.name=n" + (i + 1),
                    "-Dmurmuration.membership.cluster-name=bench",
                    "-Dmurmuration.membership.bind.port=" + taken.get(i * PORTS),
                    "-Dmurmuration.consensus.expect=" + load.processes(),
                    "-Dmurmuration.consensus.bind.port=" + taken.get(i * PORTS + 1),
                    "-Dmurmuration.consensus.data-dir="
                            + folder.resolve("n" + i).resolve("data")));
            for (int seed = 0; seed < load.processes(); seed++) {
                options.add("-Dmurmuration.membership.seeds." + seed + "=" + Site.HOST + ":" + taken.get(seed * PORTS));
            }
            List<String> command = home.ownJvm(options, "io.murmuration.benchmarks.coordination.ConfigHost");
            nodes.add(new Node(children.start(command, folder.resolve("n" + i), true)));
        }
        for (Node node : nodes) {
            node.expect("ready");
        }
        return nodes;
    }

    /** One process. */
    private static final class Node {

        private final Process process;
        private final BufferedWriter commands;
        private final BufferedReader answers;

        Node(Process process) {
            this.process = process;
            commands = process.outputWriter(StandardCharsets.UTF_8);
            answers = process.inputReader(StandardCharsets.UTF_8);
        }

        String ask(String command, String first) throws IOException {
            commands.write(command + "\n");
            commands.flush();
            return expect(first);
        }

        double millis(String command, String first) throws IOException {
            return Double.parseDouble(ask(command, first).trim());
        }

        private String expect(String first) throws IOException {
            String answer = answers.readLine();
            if (answer == null || !answer.startsWith(first)) {
                throw new IOException("a node should have said \"" + first + "\": " + answer + ", see " + Children.LOG);
            }
            return answer.substring(first.length());
        }
    }
}
