package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.List;

/**
 * The lock of a stopped holder is granted to the next client when its session of 30 s ends. Permits
 * that were acquired for 30 s are revoked after 30 s although their holder runs. Both happen
 * neither earlier nor much later.
 */
final class LockExpires implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final int HOLDER = 1;
    private static final int NEXT = 2;

    /** How many seconds it took until the next client had the lock, and the permits. */
    private record End(double lock, double permits, boolean knewInTime) {}

    @Override
    public String name() {
        return "lock-expires-after-30-s";
    }

    @Override
    public String question() {
        return "Is a lock free 30 s after its holder's last message, and a permit after the 30 s for which it "
                + "was taken?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 100, 1_000);
        List<End> ends = options.each(runs, i -> play(options.seed(i)));
        double sooner = ends.stream().mapToDouble(End::lock).min().orElse(0);
        double later = ends.stream().mapToDouble(End::lock).max().orElse(0);
        double back = ends.stream().mapToDouble(End::permits).min().orElse(0);
        double backLater = ends.stream().mapToDouble(End::permits).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("lock-free-after-s", sooner + " to " + later)
                .figure("permits-back-after-s", back + " to " + backLater)
                .require(sooner >= 29.2 && later <= 31.2, "the lock is free after " + sooner + " to " + later + " s")
                .require(
                        back >= 29.2 && backLater <= 31.2, "permits are back after " + back + " to " + backLater + " s")
                .require(
                        ends.stream().allMatch(End::knewInTime),
                        "a holder learned of its loss after the next one had the lock")
                .build();
    }

    private static End play(long seed) {
        LockPlay play = new LockPlay(2, TTL, seed);
        ScriptedLock first = play.claim(HOLDER, permits(play, HOLDER));
        ScriptedLock second = play.claim(NEXT, permits(play, NEXT));
        play.await(second::wasHeld, "the permits are not revoked");
        double permits = play.secondsSince(first.heldNanos(), second.heldNanos());

        ScriptedLock held = play.lock(HOLDER, "lock");
        ScriptedLock next = play.lock(NEXT, "lock");
        play.awaitRenewal(HOLDER);
        long start = play.cluster.nowNanos();
        play.cluster.cutOff(List.of(), List.of(HOLDER));
        play.await(next::wasHeld, "the lock is not free");
        boolean knewInTime = held.endedNanos() >= 0 && held.endedNanos() <= next.heldNanos();
        return new End(play.secondsSince(start, next.heldNanos()), permits, knewInTime);
    }

    private static Acquire permits(LockPlay play, int client) {
        return Acquire.permits("permits", 2, 3, play.session(client), play.owner())
                .heldFor(TTL.toNanos());
    }
}
