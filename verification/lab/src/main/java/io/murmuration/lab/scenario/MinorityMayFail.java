package io.murmuration.lab.scenario;

import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The central guarantee of Raft (§5.1): a group works while a majority of its voters does. In
 * groups of 3, 4, 5 and 7, every possible minority crashes, then one more voter, and then one
 * restarts.
 */
final class MinorityMayFail implements Scenario {

    private static final int[] SIZES = {3, 4, 5, 7};

    /** Enough for an election, and another one after a split vote. */
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static final Duration LONG = Duration.ofSeconds(20);

    @Override
    public String name() {
        return "a-minority-may-fail";
    }

    @Override
    public String question() {
        return "Do writes continue while a minority is down, stop when too many are, and resume when one is back?";
    }

    /** A set of voters that crash, as bits, and the last of them. */
    private record Case(int voters, int down, int last) {

        static int mayFail(int voters) {
            return (voters - 1) / 2;
        }
    }

    /** The result of one case. */
    private record Outcome(
            Case of, boolean continued, boolean stopped, boolean resumed, long resumedMs, List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        List<Case> cases = cases();
        List<Outcome> outcomes = options.each(cases.size(), run -> play(cases.get(run), options.seed(run)));
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        for (int voters : SIZES) {
            List<Outcome> own =
                    outcomes.stream().filter(each -> each.of.voters == voters).toList();
            int minority = Case.mayFail(voters);
            String name = voters + "-voters-";
            String tooMany = name + (minority + 1);
            result.figure(
                            name + minority + "-down-commits",
                            own.stream().filter(Outcome::continued).count() + " of " + own.size())
                    .figure(
                            tooMany + "-down-refuses",
                            own.stream().filter(Outcome::stopped).count() + " of " + own.size())
                    .figure(
                            tooMany + "-down-one-back-commits",
                            own.stream().filter(Outcome::resumed).count() + " of " + own.size());
        }
        result.figure(
                "longest-wait-ms",
                outcomes.stream().mapToLong(Outcome::resumedMs).max().orElse(0));
        for (Outcome each : outcomes) {
            String where = " (" + each.of + ")";
            result.require(each.continued, "no write with a minority down" + where)
                    .require(each.stopped, "a write with a majority down" + where)
                    .require(each.resumed, "no write after one restarted" + where);
        }
        return result.timeline(outcomes.get(outcomes.size() - 1).timeline).build();
    }

    private static List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (int voters : SIZES) {
            for (int down = 1; down < 1 << voters; down++) {
                if (Integer.bitCount(down) == Case.mayFail(voters) + 1) {
                    for (int last = 1; last <= voters; last++) {
                        if ((down >> (last - 1) & 1) != 0) {
                            cases.add(new Case(voters, down, last));
                        }
                    }
                }
            }
        }
        return cases;
    }

    private static Outcome play(Case of, long seed) {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(of.voters), seed);
        boolean began = group.writeWithin(SHORT);
        for (int id = 1; id <= of.voters; id++) {
            if (id != of.last && (of.down >> (id - 1) & 1) != 0) {
                group.crash(id);
            }
        }
        long from = group.nowNanos();
        boolean continued = began && group.writeWithin(SHORT);
        long resumedAfterMs = (group.nowNanos() - from) / 1_000_000;
        group.note("clients", "write with " + Case.mayFail(of.voters) + " down: " + continued);
        group.crash(of.last);
        long before = group.acknowledged();
        boolean refused = !group.writeWithin(LONG);
        boolean nobodyLeads = group.leader() == 0;
        group.note("clients", "write with one more down: " + !refused);
        int back = Integer.numberOfTrailingZeros(of.down) + 1;
        group.restart(back);
        from = group.nowNanos();
        boolean resumed = group.writeWithin(SHORT);
        resumedAfterMs = Math.max(resumedAfterMs, (group.nowNanos() - from) / 1_000_000);
        group.note("clients", "write with one back: " + resumed);
        boolean stopped = refused && nobodyLeads && before > 0;
        return new Outcome(of, continued, stopped, resumed, resumedAfterMs, group.timeline());
    }
}
