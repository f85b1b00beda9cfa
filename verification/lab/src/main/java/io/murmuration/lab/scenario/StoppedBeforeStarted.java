package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.List;

/**
 * Leader election with the times of Kubernetes: a lease of 15 s that must be renewed within 10 s,
 * with a retry every 2 s. The leader is cut off at any moment of that. It must learn that it is no
 * longer leader before another client learns that it is. This must also hold if the replica that
 * measures the lease is cut off at the same time.
 */
final class StoppedBeforeStarted implements Scenario {

    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final int A = 1;
    private static final int B = 2;

    /**
     * Seconds from the cut until the old leader stopped and the new one started, and between the
     * two.
     */
    private record End(double stopped, double started, double between) {}

    @Override
    public String name() {
        return "lease-15-renew-10-retry-2";
    }

    @Override
    public String question() {
        return "Lease 15 s, renew 10 s, retry 2 s: does a leader learn that it lost before another learns that it won?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(8, 100, 1_000);
        List<End> clientOnly = options.each(runs, i -> play(options.seed(i), i, runs, false));
        List<End> both = options.each(runs, i -> play(options.seed(i), i, runs, true));
        double between = smallest(clientOnly);
        double betweenBoth = smallest(both);
        double started = clientOnly.stream().mapToDouble(End::started).max().orElse(0);
        double startedBoth = both.stream().mapToDouble(End::started).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", 2 * runs)
                .figure("stopped-at-least-so-long-before-ms", Math.round(1e3 * Math.min(between, betweenBoth)))
                .figure("another-leads-after-s-at-most", started)
                .figure("another-leads-after-s-at-most-with-a-new-replica-in-charge", startedBoth)
                .require(between > 0 && betweenBoth > 0, "a new leader started before the old one stopped")
                .require(started <= 16.5, "another leads only after " + started + " s")
                .require(startedBoth <= 2 * LEASE.toSeconds() + 5, "another leads only after " + startedBoth + " s")
                .build();
    }

    private static double smallest(List<End> ends) {
        return ends.stream().mapToDouble(End::between).min().orElse(0);
    }

    private static End play(long seed, int run, int runs, boolean leaderToo) {
        LockPlay play = new LockPlay(2, LEASE, seed);
        ScriptedLock a = play.claim(A, candidate(play, A));
        ScriptedLock b = play.claim(B, candidate(play, B));
        play.awaitRenewal(A);
        play.cluster.run(RETRY.multipliedBy(3).multipliedBy(run).dividedBy(runs));
        long cut = play.cluster.nowNanos();
        List<Integer> cutNodes = leaderToo ? List.of(Math.max(1, play.cluster.leader())) : List.of();
        play.cluster.cutOff(cutNodes, List.of(A));
        play.await(b::wasHeld, "there is no leader");
        play.await(() -> a.endedNanos() >= 0, "the old leader does not learn of its loss");
        return new End(
                play.secondsSince(cut, a.endedNanos()),
                play.secondsSince(cut, b.heldNanos()),
                (b.heldNanos() - a.endedNanos()) / LockPlay.SECOND);
    }

    private static Acquire candidate(LockPlay play, int client) {
        return Acquire.candidate("leader", 0, Bytes.of("client-" + client), play.session(client), play.owner());
    }
}
