package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.FencingGate;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.List;

/**
 * A holder is paused for 20 s, as by a long garbage collection, and its session lasts 15 s
 * (Kleppmann 2016). Another client gets the lock with a greater token. After the pause, the first
 * must learn of the loss before anything else, and its late write must be rejected: by the store,
 * which checks the token, and by a resource that remembers the greatest token.
 */
final class PauseUnderLock implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofSeconds(20);
    private static final String LOCK = "account";
    private static final int A = 1;
    private static final int B = 2;

    /** The result of one run. Times count from the start of the pause. */
    private record End(
            double heldAfterSeconds, boolean late, boolean lostFirst, boolean tokenGrows, boolean bothValid) {}

    @Override
    public String name() {
        return "pause-under-lock";
    }

    @Override
    public String question() {
        return "A holder is paused for 20 s with a session of 15 s: does it first learn of the loss, and is its "
                + "write rejected?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        int runs = options.pick(5, 100, 1_000);
        List<End> ends = options.each(runs, i -> play(new LockPlay(2, TTL, options.seed(i))));
        LockPlay sample = new LockPlay(2, TTL, options.seed(0));
        play(sample);
        double first = ends.stream().mapToDouble(End::heldAfterSeconds).min().orElse(0);
        double last = ends.stream().mapToDouble(End::heldAfterSeconds).max().orElse(0);
        return result.figure("runs", runs)
                .figure("next-holds-after-s", first + " to " + last)
                .figure("late-writes-accepted", ends.stream().filter(End::late).count())
                .require(first >= 14.6 && last <= 16, "the next holds after " + first + " to " + last + " s")
                .require(ends.stream().noneMatch(End::late), "a late write was accepted")
                .require(
                        ends.stream().allMatch(End::lostFirst),
                        "a holder got another event before the loss of its session")
                .require(ends.stream().allMatch(End::tokenGrows), "a token did not grow")
                .require(ends.stream().noneMatch(End::bothValid), "two clients relied on the lock at once")
                .timeline(sample.timeline)
                .build();
    }

    private static End play(LockPlay play) {
        ScriptedLock a = play.lock(A, LOCK);
        ScriptedLock b = play.lock(B, LOCK);
        play.await(a::isValid, "the lock is not granted");
        play.note("A", "has the lock under token " + a.token() + ", B waits");
        play.awaitRenewal(A);
        long start = play.cluster.nowNanos();
        play.cluster.client(A).read(Op.Range.of(Bytes.of("x")), ReadMode.LINEARIZABLE, PAUSE.plusSeconds(5));
        int eventsBefore = play.cluster.client(A).heard().size();
        play.cluster.client(A).pause(PAUSE);
        play.note("A", "is paused");
        play.await(b::wasHeld, "the lock is not handed over");
        boolean bothValid = a.isValid();
        play.note("B", "has the lock under token " + b.token());
        FencingGate gate = new FencingGate();
        gate.admit(a.token());
        boolean written = play.write(B, LOCK, b.token(), "balance", "900") && gate.admit(b.token());
        play.await(() -> play.cluster.client(A).heard().size() > eventsBefore, "the pause does not end");
        String first = play.cluster.client(A).heard().get(eventsBefore);
        play.note("A", "resumes, and first gets: " + first);
        boolean late = play.write(A, LOCK, a.token(), "balance", "950") || gate.admit(a.token());
        play.note("A", late ? "overwrites the value" : "writes, which is rejected");
        return new End(
                play.secondsSince(start, b.heldNanos()),
                late || !written,
                first.equals("session LOST"),
                b.token() > a.token(),
                bothValid);
    }
}
