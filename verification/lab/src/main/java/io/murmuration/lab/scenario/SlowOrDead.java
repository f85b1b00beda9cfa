package io.murmuration.lab.scenario;

import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import io.murmuration.consensus.raft.Role;
import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Step;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A slow network cannot be distinguished from a failed one (Fischer, Lynch and Paterson, 1985): if
 * only votes are delayed for longer than the timeouts, the group may elect no leader while that
 * lasts. This costs Raft time, but not safety (§5.6): votes that arrive late, reordered and twice
 * never elect a wrong leader, and there is a leader once they arrive in time. Any leader elected
 * meanwhile crashes at once or soon, so that elections never stop.
 */
final class SlowOrDead implements Scenario {

    private static final int VOTERS = 5;
    private static final Duration SLOW_PHASE = Duration.ofMinutes(5);
    private static final Duration LEADERSHIP = Duration.ofSeconds(1);
    private static final int MAX_DOWN_MS = 300;
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final long MIN_DELAY_NANOS = 20_000_000L;
    private static final long MAX_DELAY_NANOS = 5_000_000_000L;

    @Override
    public String name() {
        return "slow-or-dead";
    }

    @Override
    public String question() {
        return "Votes arrive seconds late: does no term have two leaders, and is there a leader once votes "
                + "arrive in time?";
    }

    private record Outcome(boolean live, int elected, long terms, long waitedMs, List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(8, 200, 2_000);
        List<Outcome> outcomes = options.each(runs, run -> play(options.seed(run)));
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("minutes-of-slow-votes-each", SLOW_PHASE.toMinutes())
                .figure(
                        "terms-begun",
                        outcomes.stream().mapToLong(Outcome::terms).sum())
                .figure(
                        "leaders-elected-meanwhile",
                        outcomes.stream().mapToInt(Outcome::elected).sum())
                // One would have ended with a violation.
                .figure("runs-not-safe", 0L)
                .figure(
                        "next-write-after-the-end-worst-ms",
                        outcomes.stream().mapToLong(Outcome::waitedMs).max().orElse(0))
                .require(outcomes.stream().allMatch(Outcome::live), "no write within " + LIMIT + " of prompt votes")
                .timeline(outcomes.get(0).timeline)
                .build();
    }

    private static Outcome play(long seed) {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(VOTERS), seed);
        SplittableRandom random = group.simulation().random("scenario");
        group.writeWithin(LIMIT);
        group.note("network", "votes are delayed from now on");
        group.delay(message -> isOfVotes(message) ? delayNanos(random) : 0);
        int[] elected = {0};
        group.watch((id, step, what) -> {
            if (step == Step.CHANGE_ROLE && what == Role.LEADER) {
                elected[0]++;
                if (random.nextBoolean()) {
                    // It crashes before any other replica learns of it, so that they continue
                    // counting votes of that term.
                    crash(group, id, random);
                } else {
                    group.simulation().after(LEADERSHIP, () -> crash(group, id, random));
                }
            }
        });
        long before = highestTerm(group);
        long end = group.nowNanos() + SLOW_PHASE.toNanos();
        crash(group, group.leader(), random);
        while (group.nowNanos() < end) {
            int leader = group.leader();
            if (leader != 0) {
                group.write(leader);
            }
            group.run(Duration.ofMillis(500));
        }
        group.watch((id, step, what) -> {});
        group.note("network", "votes are no longer delayed");
        group.delay(message -> 0);
        long from = group.nowNanos();
        boolean live = group.writeWithin(LIMIT);
        long waited = (group.nowNanos() - from) / 1_000_000;
        group.note("clients", "write: " + live);
        live &= group.runUntil(group::isReplicated, LIMIT);
        return new Outcome(live, elected[0], highestTerm(group) - before, waited, group.timeline());
    }

    /**
     * A delay of 20 to 40 ms is as likely as one of 2.5 to 5 s, so that some votes arrive just in
     * time.
     */
    private static long delayNanos(SplittableRandom random) {
        double ratio = (double) MAX_DELAY_NANOS / MIN_DELAY_NANOS;
        return (long) (MIN_DELAY_NANOS * StrictMath.pow(ratio, random.nextDouble()));
    }

    private static boolean isOfVotes(RaftMessage message) {
        return message instanceof RequestVote || message instanceof VoteReply;
    }

    private static long highestTerm(ScriptedGroup group) {
        long highest = 0;
        for (int id = 1; id <= VOTERS; id++) {
            highest = group.isUp(id) ? Math.max(highest, group.core(id).term()) : highest;
        }
        return highest;
    }

    private static void crash(ScriptedGroup group, int id, SplittableRandom random) {
        if (group.isUp(id)) {
            group.crash(id);
            Duration down = Duration.ofMillis(1 + random.nextInt(MAX_DOWN_MS));
            group.simulation().after(down, () -> group.restart(id));
        }
    }
}
