package io.murmuration.lab.scenario;

import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The wall clocks of the nodes jump forward or back by an hour every second for a minute. In some
 * runs the leader is cut off meanwhile. No lock may be lost because of it, a lock must be granted
 * to the next client neither earlier nor later than without it, and two clients must never rely on
 * it at once.
 */
final class ClockJumps implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int A = 1;
    private static final int B = 2;

    /**
     * The result of a run. {@code freeAfter} is the time from the holder's last message to the next
     * grant, in seconds.
     */
    private record End(boolean lost, int bothValid, double freeAfter) {}

    @Override
    public String name() {
        return "clock-jumps";
    }

    @Override
    public String question() {
        return "Wall clocks jump by an hour: are there never two valid tokens at once, and is no lock lost "
                + "because of it?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 60, 600);
        List<End> ends = options.each(runs, i -> play(options.seed(i), i % 2 == 1));
        double sooner = ends.stream().mapToDouble(End::freeAfter).min().orElse(0);
        double later = ends.stream().mapToDouble(End::freeAfter).max().orElse(0);
        long both = ends.stream().mapToInt(End::bothValid).sum();
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("jumps", runs * 75L)
                .figure("two-valid-tokens", both)
                .figure("locks-lost", ends.stream().filter(End::lost).count())
                .figure("free-after-s", sooner + " to " + later)
                .require(both == 0, "two clients had valid tokens at once")
                .require(ends.stream().noneMatch(End::lost), "a running holder lost its lock")
                .require(sooner >= 14.6 && later <= 16, "the lock was free after " + sooner + " to " + later + " s")
                .build();
    }

    private static End play(long seed, boolean leaderChanges) {
        LockPlay play = new LockPlay(2, TTL, seed);
        SplittableRandom random = new SplittableRandom(seed);
        ScriptedLock a = play.lock(A, "lock");
        ScriptedLock b = play.lock(B, "lock");
        for (int second = 0; second < 60; second++) {
            if (leaderChanges && second % 20 == 10) {
                play.cluster.cutOff(List.of(Math.max(1, play.cluster.leader())), List.of());
            } else if (second % 20 == 14) {
                play.cluster.heal();
            }
            jumpAndRun(play, random);
        }
        boolean lost = !a.isValid() || b.wasHeld();
        play.awaitRenewal(A);
        long start = play.cluster.nowNanos();
        play.cluster.cutOff(List.of(), List.of(A));
        int both = 0;
        for (int i = 0; i < 18 && !b.wasHeld(); i++) {
            both += jumpWhile(play, random, a, b);
        }
        return new End(lost, both, play.secondsSince(start, b.heldNanos()));
    }

    private static void jumpAndRun(LockPlay play, SplittableRandom random) {
        int node = random.nextBoolean() ? Math.max(1, play.cluster.leader()) : 1 + random.nextInt(3);
        play.cluster.jumpWallClock(node, random.nextBoolean() ? HOUR : HOUR.negated());
        play.cluster.run(Duration.ofSeconds(1));
    }

    private static int jumpWhile(LockPlay play, SplittableRandom random, ScriptedLock a, ScriptedLock b) {
        int node = random.nextBoolean() ? Math.max(1, play.cluster.leader()) : 1 + random.nextInt(3);
        play.cluster.jumpWallClock(node, random.nextBoolean() ? HOUR : HOUR.negated());
        play.cluster.runUntil(b::wasHeld, Duration.ofSeconds(1));
        return a.isValid() && b.isValid() ? 1 : 0;
    }
}
