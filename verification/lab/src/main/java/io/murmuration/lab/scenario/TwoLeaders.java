package io.murmuration.lab.scenario;

import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.scenario.LinkGraph.Kind;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A network that fails partially, so that replicas disagree on which others are reachable. Such
 * outages have led to two active leaders, or to an unreachable replica that kept all others from
 * electing one. Five voters run under load. All links that are missing in a graph fail for 47
 * minutes and are then restored.
 *
 * <p>If three voters reach each other in both directions, writes must continue: one of them has the
 * best log of the three, and gets their votes. If one voter reaches two others that do not reach
 * each other, Raft may have no leader for that time: only that voter could get a majority, and its
 * log may lack entries of the others (§5.4.1). If no voter reaches a majority, no write may be
 * acknowledged.
 */
final class TwoLeaders implements Scenario {

    private static final Duration TICK = Duration.ofMillis(100);
    private static final int ELECTION_TICKS = 10;
    private static final Setup SETUP =
            new Setup(LinkGraph.NODES, TICK, ELECTION_TICKS, 4, Duration.ofMillis(1), Duration.ZERO);

    /**
     * A leader checks its quorum once per election timeout, so it steps down after the second at
     * the latest.
     */
    private static final Duration MAX_TWO_LEADERS = TICK.multipliedBy(2L * ELECTION_TICKS);

    /** Writes in progress when the links fail may still be acknowledged. */
    private static final long GRACE_SECONDS = 3;

    private static final long LIVE_WITHIN_SECONDS = 30;
    private static final int HEAL_SECONDS = 30;
    private static final long MAX_DELAY_NANOS = 60_000_000;
    private static final int QUICK_MINUTES = 6;
    private static final int MINUTES = 47;
    private static final int ONE_WAY_GRAPHS = 10_000;

    @Override
    public String name() {
        return "two-leaders-for-47-minutes";
    }

    @Override
    public String question() {
        return "Links fail in parts: is there never more than one active leader, and do writes continue where a "
                + "majority is connected?";
    }

    /** The result of one graph. */
    private record Outcome(
            LinkGraph graph,
            boolean healed,
            long acknowledged,
            long reads,
            long lateAcknowledged,
            long longestGapSeconds,
            Duration twoLeaders,
            List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        List<LinkGraph> graphs = graphs(options);
        int minutes = options.pick(QUICK_MINUTES, MINUTES, MINUTES);
        List<Outcome> outcomes = options.each(graphs.size(), run -> play(graphs.get(run), options.seed(run), minutes));
        ScenarioResult.Builder result =
                new ScenarioResult.Builder(this).figure("graphs", graphs.size()).figure("minutes-each", minutes);
        for (Kind kind : Kind.values()) {
            figures(kind, outcomes, result);
        }
        Duration longest = outcomes.stream()
                .map(Outcome::twoLeaders)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
        result.figure(
                        "acknowledged-writes",
                        outcomes.stream().mapToLong(Outcome::acknowledged).sum())
                .figure(
                        "linearizable-reads",
                        outcomes.stream().mapToLong(Outcome::reads).sum())
                // Any of these would have ended the run with a violation.
                .figure("stale-reads", 0L)
                .figure("graphs-with-conflicting-answers", 0L)
                .figure(
                        "graphs-with-two-leaders-at-once",
                        outcomes.stream()
                                .filter(each -> !each.twoLeaders.isZero())
                                .count())
                .figure("longest-two-leaders-ms", longest.toMillis())
                .require(
                        longest.compareTo(MAX_TWO_LEADERS) <= 0,
                        "two replicas considered themselves leader for " + longest);
        for (Outcome each : outcomes) {
            result.require(each.healed, "not recovered after the links were restored: " + each.graph);
        }
        outcomes.stream()
                .max((one, other) -> one.twoLeaders.compareTo(other.twoLeaders))
                .ifPresent(most -> result.timeline(most.timeline));
        return result.build();
    }

    private static List<LinkGraph> graphs(ScenarioOptions options) {
        List<LinkGraph> graphs = new ArrayList<>();
        if (options.effort() == ScenarioOptions.Effort.FULL) {
            for (int number = 0; number < LinkGraph.TWO_WAY_GRAPHS; number++) {
                graphs.add(LinkGraph.twoWay(number));
            }
        } else {
            graphs.addAll(LinkGraph.shapes());
        }
        SplittableRandom random = new SplittableRandom(options.seed());
        int oneWay = options.pick(60, 60, ONE_WAY_GRAPHS);
        for (int i = 0; i < oneWay; i++) {
            graphs.add(LinkGraph.random(random));
        }
        return graphs;
    }

    private static void figures(Kind kind, List<Outcome> all, ScenarioResult.Builder result) {
        List<Outcome> outcomes =
                all.stream().filter(each -> each.graph.kind() == kind).toList();
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        long live = outcomes.stream()
                .filter(each -> each.longestGapSeconds <= LIVE_WITHIN_SECONDS)
                .count();
        result.figure(name + "-graphs", outcomes.size()).figure(name + "-live", live);
        switch (kind) {
            case MAJORITY_SEES_EACH_OTHER -> {
                result.figure(
                        name + "-longest-wait-s",
                        outcomes.stream()
                                .mapToLong(Outcome::longestGapSeconds)
                                .max()
                                .orElse(0));
                for (Outcome each : outcomes) {
                    result.require(
                            each.longestGapSeconds <= LIVE_WITHIN_SECONDS,
                            "no write for " + each.longestGapSeconds + " s with links " + each.graph);
                }
            }
            case ONE_SEES_A_MAJORITY -> {}
            case NO_MAJORITY -> {
                for (Outcome each : outcomes) {
                    result.require(
                            each.lateAcknowledged == 0, "a write was acknowledged without a majority: " + each.graph);
                }
            }
        }
    }

    private static Outcome play(LinkGraph graph, long seed, int minutes) {
        ScriptedGroup group = new ScriptedGroup(SETUP, seed);
        SplittableRandom random = group.simulation().random("scenario");
        // Latencies differ, so that messages in flight have reached only some replicas when the
        // links fail.
        long[] delays = random.longs(LinkGraph.NODES * LinkGraph.NODES, 0, MAX_DELAY_NANOS)
                .toArray();
        group.delay(message -> delays[(int) ((message.from() - 1) * LinkGraph.NODES + message.to() - 1)]);
        Clients clients = new Clients(group);
        clients.run(20);
        // A last write is in progress: the links fail when only some replicas have it.
        group.runUntil(() -> group.leader() != 0, Duration.ofSeconds(HEAL_SECONDS));
        group.write(group.leader());
        group.run(Duration.ofMillis(random.nextInt(120)));
        group.note("links", "fail, except " + graph);
        graph.cut(group);
        clients.startCounting();
        clients.run(minutes * 60);
        long gap = clients.longestGapSeconds();
        group.note("links", "are restored");
        group.heal();
        boolean whole = group.writeWithin(Duration.ofSeconds(HEAL_SECONDS))
                && group.runUntil(group::isReplicated, Duration.ofSeconds(HEAL_SECONDS));
        group.note("clients", group.acknowledged() + " writes acknowledged");
        return new Outcome(
                graph,
                whole,
                group.acknowledged(),
                group.reads(),
                clients.late,
                gap,
                group.longestTwoLeaders(),
                group.timeline());
    }

    /**
     * Clients that reach every replica. They write and read through all that consider themselves
     * leader.
     */
    private static final class Clients {

        private static final int WRITE_SECONDS = 2;
        private static final int READ_SECONDS = 4;

        private final ScriptedGroup group;
        private boolean counting;
        private int startSecond;
        private int second;
        private long lastAcknowledged;
        private int lastAcknowledgedSecond;
        private int longestGap;
        private long late;

        Clients(ScriptedGroup group) {
            this.group = group;
        }

        void startCounting() {
            counting = true;
            startSecond = second;
            lastAcknowledgedSecond = second;
            lastAcknowledged = group.acknowledged();
        }

        void run(int seconds) {
            for (int end = second + seconds; second < end; ) {
                sendRequests();
                group.run(Duration.ofSeconds(1));
                second++;
                countAcknowledged();
            }
        }

        private void sendRequests() {
            for (int id = 1; id <= LinkGraph.NODES; id++) {
                if (second % WRITE_SECONDS == 0 && group.leads(id)) {
                    group.write(id);
                }
                if (second % READ_SECONDS == 0 && group.leads(id)) {
                    group.read(id);
                }
            }
        }

        private void countAcknowledged() {
            long more = group.acknowledged() - lastAcknowledged;
            if (counting && more > 0) {
                longestGap = Math.max(longestGap, second - lastAcknowledgedSecond);
                lastAcknowledgedSecond = second;
                late += second - startSecond > GRACE_SECONDS ? more : 0;
                lastAcknowledged += more;
            }
        }

        int longestGapSeconds() {
            return Math.max(longestGap, second - lastAcknowledgedSecond);
        }
    }
}
