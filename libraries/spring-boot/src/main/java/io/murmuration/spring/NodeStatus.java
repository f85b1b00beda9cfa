package io.murmuration.spring;

import akka.actor.typed.ActorSystem;
import io.murmuration.management.internal.node.ObservedNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What operators see of the node: its health and its cluster. Thread-safe. */
final class NodeStatus implements AutoCloseable {

    private final NodeLifecycle lifecycle;
    private final LeaderGates gates;
    private final ObservedNode node;

    NodeStatus(ActorSystem<?> system, NodeLifecycle lifecycle, LeaderGates gates) {
        this.lifecycle = lifecycle;
        this.gates = gates;
        this.node = new ObservedNode(system);
    }

    /**
     * Returns why the node cannot be used; empty if it is a member, the store has a leader with a
     * majority, this node is up to date and votes if it is needed, and its ports serve. Asks the
     * leader, for up to 6 s.
     */
    Optional<String> problem() {
        if (!lifecycle.isRunning()) {
            return Optional.of("the node does not run");
        }
        node.joined();
        try {
            return node.report().notReady();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("interrupted");
        }
    }

    /** Returns members, replicas and elections, as the management endpoint of a node has them. */
    Map<String, Object> report() throws InterruptedException {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("members", node.report().members());
        report.put("store", node.report().raft());
        report.put("leads", gates.led());
        return report;
    }

    @Override
    public void close() {
        node.close();
    }
}
