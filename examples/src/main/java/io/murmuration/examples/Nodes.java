package io.murmuration.examples;

import io.murmuration.consensus.Murmuration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The nodes of an example. They share one process and listen on loopback, so that one command
 * starts them all. A real service has one node in each process, and these settings in its {@code
 * application.conf}.
 */
public final class Nodes implements AutoCloseable {

    /** How long an example waits for anything. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<Murmuration> running = new ArrayList<>();

    private final Map<String, Object> store;

    /** The first three nodes found the cluster. A real node has a data-dir in place of memory. */
    public Nodes() {
        this(Map.of("murmuration.consensus.expect", 3, "murmuration.consensus.storage", "memory"));
    }

    private Nodes(Map<String, Object> store) {
        this.store = store;
    }

    /** Returns transient instances. Their store outlives them in this folder. */
    public static Nodes transientWith(Path arbiter) {
        return new Nodes(Map.of(
                "murmuration.consensus.transient", "on", "murmuration.consensus.arbiter.url", arbiter.toString()));
    }

    /** Starts a node, which finds all others through the address of one of them. */
    public Murmuration start(String name) {
        Map<String, Object> settings = new HashMap<>(store);
        settings.put("murmuration.membership.name", name);
        settings.put("murmuration.membership.bind.port", 0); // any free port
        settings.put("murmuration.membership.seeds", running.isEmpty() ? "" : addressOf(running.get(0)));
        Murmuration node = Murmuration.start(settings);
        running.add(node);
        return node;
    }

    private static String addressOf(Murmuration node) {
        return node.membership()
                .view()
                .member(node.name())
                .orElseThrow()
                .address()
                .toString();
    }

    /** Starts alpha, beta and gamma, and waits until they have formed a cluster. */
    public List<Murmuration> startThree() throws InterruptedException {
        List<Murmuration> three = List.of(start("alpha"), start("beta"), start("gamma"));
        for (Murmuration node : three) {
            node.awaitCluster(PATIENCE);
        }
        return three;
    }

    /** Stops a node in an orderly way. */
    public void stop(Murmuration node) {
        running.remove(node);
        node.close();
    }

    @Override
    public void close() {
        List.copyOf(running).forEach(this::stop);
    }
}
