package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.TrafficNode.Target;
import io.murmuration.lab.faults.TrafficNodes.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares what one target has handled with what the nodes have sent to it. Each message must be
 * handled once, by its actor, and in the order of its sender. No ask may fail, and no node may
 * report a message as dropped or unknown.
 *
 * <p>Workers of milestone 4 promise less. They lose what comes while they stop, a node loses what
 * it has buffered when it stops, and what it forwards is out of order. So a worker's message that
 * has met such a node may be late, and those that follow it may be lost. Nothing else is excused.
 */
final class TrafficJudge {

    /**
     * A message that an actor has handled.
     *
     * @param time orders the messages of one actor, or those of its lives
     * @param node that has handled it; -1 if that is not known
     * @param metOld whether a node of milestone 4 has sent, forwarded or handled it
     */
    record Handled(int actor, long time, int node, int sender, int number, boolean metOld) {}

    private static final int SHOWN = 5;

    private final TrafficNodes nodes;
    private final Target target;
    private final IntPredicate isOld;
    private final List<Handled> handled;
    private final Map<String, List<String>> breaches = new TreeMap<>();
    private int excused;

    /** @param isOld says whether the node with a number runs milestone 4 */
    TrafficJudge(TrafficNodes nodes, Target target, List<Handled> handled, IntPredicate isOld) {
        this.nodes = nodes;
        this.target = target;
        this.isOld = isOld;
        this.handled =
                handled.stream().sorted(Comparator.comparingLong(Handled::time)).toList();
    }

    /** Returns what the actors have noted, with their tokens as the time. */
    static List<Handled> noted(List<Node> nodes, Target target) {
        List<Handled> all = new ArrayList<>();
        for (Node node : nodes) {
            for (String line : node.lines(TrafficNode.HANDLED, target)) {
                String[] parts = line.split(",", -1);
                all.add(new Handled(
                        Integer.parseInt(parts[0]),
                        Long.parseLong(parts[1]),
                        node.number(),
                        Integer.parseInt(parts[2]),
                        Integer.parseInt(parts[3]),
                        Boolean.parseBoolean(parts[4])));
            }
        }
        return all;
    }

    /** Fails with the first breaches of each kind, or returns a summary. */
    String check() {
        nodes.all.forEach(this::checkSender);
        long actors = handled.stream().mapToInt(Handled::actor).distinct().count();
        if (actors != target.actors(nodes.traffic.entities())) {
            breach("actors without a message", "only " + actors + " have one");
        }
        assertThat(breaches.entrySet().stream()
                        .map(kind -> kind.getValue().size() + " " + kind.getKey() + ": "
                                + kind.getValue().stream().limit(SHOWN).toList()))
                .as("%s (logs in %s)", target, nodes.folder)
                .isEmpty();
        return handled.size() + " messages of " + nodes.all.size() + " nodes to " + actors + " actors"
                + (excused == 0 ? "" : "; milestone 4 has lost " + excused);
    }

    private void checkSender(Node sender) {
        Handled[] byNumber = new Handled[sender.sent(target)];
        Map<Integer, Handled> latest = new HashMap<>();
        for (Handled each : handled) {
            if (each.sender() != sender.number()) {
                continue;
            }
            if (each.number() >= byNumber.length || each.actor() != actor(sender, each.number())) {
                breach("were not sent to that actor", each);
            } else if (byNumber[each.number()] != null) {
                breach("were handled twice", byNumber[each.number()] + " and " + each);
            } else {
                byNumber[each.number()] = each;
                Handled before = target.isWorker() && each.metOld() ? null : latest.put(each.actor(), each);
                if (before != null && before.number() > each.number()) {
                    breach("were overtaken", each + " after " + before);
                }
            }
        }
        checkReports(sender, checkLosses(sender, byNumber));
    }

    /** Returns the numbers of the messages whose loss is excused. */
    private BitSet checkLosses(Node sender, Handled[] byNumber) {
        BitSet lost = new BitSet();
        Map<Integer, Handled> latest = new HashMap<>();
        for (int number = 0; number < byNumber.length; number++) {
            int actor = actor(sender, number);
            if (byNumber[number] != null) {
                latest.put(actor, byNumber[number]);
            } else if (mayHaveMetOldWorker(sender, latest.get(actor))) {
                lost.set(number);
            } else {
                breach("were lost", number + " of n" + sender.number() + " after " + latest.get(actor));
            }
        }
        excused += lost.cardinality();
        return lost;
    }

    /**
     * A message takes the way of the one before it. The first may meet the node that is replaced.
     */
    private boolean mayHaveMetOldWorker(Node sender, @Nullable Handled before) {
        return before == null ? isOfOldWorker(sender.number() - 3) : target.isWorker() && before.metOld();
    }

    private void checkReports(Node sender, BitSet lost) {
        for (String failure : sender.lines(TrafficNode.FAILED, target)) {
            if (!lost.get(Integer.parseInt(failure.substring(0, failure.indexOf(','))))) {
                breach("asks have failed", "n" + sender.number() + ": " + failure);
            }
        }
        if (!isOfOldWorker(sender.number())) {
            sender.lines(TrafficNode.REPORTED, target)
                    .forEach(event -> breach("losses were reported", "n" + sender.number() + ": " + event));
        }
    }

    private boolean isOfOldWorker(int node) {
        return target.isWorker() && isOld.test(node);
    }

    private int actor(Node sender, int number) {
        return target.actor(sender.number(), number, nodes.traffic.entities());
    }

    private void breach(String kind, Object example) {
        breaches.computeIfAbsent(kind, first -> new ArrayList<>()).add(example.toString());
    }
}
