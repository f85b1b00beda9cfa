package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedClient.Answer;
import io.murmuration.lab.stack.ScriptedLock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * An account has 1,000, and two clients withdraw 100 each under a lock: read, then write. 800
 * remain. If the first is paused between read and write for longer than its session, the second
 * gets the lock meanwhile. The late write of the first would then overwrite that of the second, and
 * 900 would remain, unless the write is guarded by the lock's token.
 */
final class BankUnderLock implements Scenario {

    private static final Bytes ACCOUNT = Bytes.of("bank/account");
    private static final String LOCK = "bank";
    private static final Duration TTL = Duration.ofSeconds(4);

    private enum Case {
        LOCKED(800),
        PAUSED_UNGUARDED(900),
        PAUSED_GUARDED(800);

        final long left;

        Case(long left) {
            this.left = left;
        }
    }

    @Override
    public String name() {
        return "bank-balance-under-a-lock";
    }

    @Override
    public String question() {
        return "Two clients withdraw 100 each from 1,000 under a lock: are 800 left, even if one is paused and "
                + "loses it?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        int runs = options.pick(3, 60, 600);
        for (Case mode : Case.values()) {
            List<Long> left = options.each(runs, i -> play(mode, options.seed(i)));
            String name = mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
            result.figure(name + "-balance", left.get(0))
                    .require(
                            left.stream().allMatch(each -> each == mode.left),
                            name + " does not end at " + mode.left + ": " + left);
        }
        return result.figure("runs-each", runs).build();
    }

    private static long play(Case mode, long seed) {
        LockPlay play = new LockPlay(2, TTL, seed);
        put(play, 1, List.of(), 1_000);
        ScriptedLock first = play.lock(1, LOCK);
        ScriptedLock second = play.lock(2, LOCK);
        play.await(first::wasHeld, "the lock is not granted");
        long read = read(play, 1);
        if (mode == Case.LOCKED) {
            put(play, 1, List.of(), read - 100);
            play.release(1, first);
            withdraw(play, 2, second);
            return read(play, 1);
        }
        play.cluster.client(1).pause(TTL.multipliedBy(3));
        withdraw(play, 2, second);
        play.cluster.run(TTL.multipliedBy(3));
        boolean guarded = mode == Case.PAUSED_GUARDED;
        List<Compare> guards = guarded ? List.of(Compare.holds(LOCK, first.token())) : List.of();
        if (!put(play, 1, guards, read - 100)) {
            play.cluster.run(Duration.ofSeconds(1));
            long session = play.cluster.client(1).openSession(TTL, LockPlay.PATIENCE);
            ScriptedLock again = play.cluster.client(1).claim(Acquire.exclusive(LOCK, session, play.owner()));
            withdraw(play, 1, again);
        }
        return read(play, 2);
    }

    private static void withdraw(LockPlay play, int client, ScriptedLock claim) {
        play.await(claim::wasHeld, "the lock is not handed over");
        put(play, client, List.of(Compare.holds(LOCK, claim.token())), read(play, client) - 100);
        play.release(client, claim);
    }

    private static long read(LockPlay play, int client) {
        Answer answer =
                play.cluster.client(client).read(Op.Range.of(ACCOUNT), ReadMode.LINEARIZABLE, LockPlay.PATIENCE);
        play.await(answer::hasEnded, "a read has no response");
        return Long.parseLong(answer.found().entries().get(0).value().utf8());
    }

    private static boolean put(LockPlay play, int client, List<Compare> guards, long sum) {
        Op pay = new Op.Put(ACCOUNT, Bytes.of(Long.toString(sum)), 0, false);
        ScriptedClient.Answer answer =
                play.cluster.client(client).command(new Txn(guards, List.of(pay), List.of()), LockPlay.PATIENCE);
        play.await(answer::hasEnded, "a write has no response");
        return answer.result() != null && answer.result().succeeded();
    }
}
