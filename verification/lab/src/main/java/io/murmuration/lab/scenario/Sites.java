package io.murmuration.lab.scenario;

import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Seven voters at three sites: 3, 2 and 2. Any one site may be cut off or lose power. If two do,
 * the third waits, and continues without intervention when one is back.
 */
final class Sites implements Scenario {

    private static final int[][] SITES = {{1, 2, 3}, {4, 5}, {6, 7}};
    private static final int VOTERS = 7;
    private static final Duration BETWEEN = Duration.ofMillis(5);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    @Override
    public String name() {
        return "seven-over-three-sites";
    }

    @Override
    public String question() {
        return "Seven voters at three sites: do writes continue without any one site, and resume when one of "
                + "two is back?";
    }

    /**
     * The sites that fail, how, and the leader before.
     *
     * @param first index of the site that fails first
     * @param second index of the site that fails later
     * @param leader the leader before the failures
     * @param cut whether the sites are cut off; otherwise they lose power
     */
    private record Case(int first, int second, int leader, boolean cut) {}

    private record Outcome(
            Case of, boolean oneLost, boolean twoLost, boolean back, long worstMs, List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        List<Case> cases = new ArrayList<>();
        for (int first = 0; first < SITES.length; first++) {
            for (int second = 0; second < SITES.length; second++) {
                for (int leader = 1; first != second && leader <= VOTERS; leader++) {
                    cases.add(new Case(first, second, leader, false));
                    cases.add(new Case(first, second, leader, true));
                }
            }
        }
        List<Outcome> outcomes =
                options.each(cases.size(), run -> play(cases.get(run), waitOf(options), options.seed(run)));
        ScenarioResult.Builder result = new ScenarioResult.Builder(this)
                .figure("cases", cases.size())
                .figure(
                        "one-site-lost-commits",
                        outcomes.stream().filter(Outcome::oneLost).count())
                .figure(
                        "two-sites-lost-refuses",
                        outcomes.stream().filter(Outcome::twoLost).count())
                .figure(
                        "recovers-unaided",
                        outcomes.stream().filter(Outcome::back).count())
                .figure(
                        "longest-wait-ms",
                        outcomes.stream().mapToLong(Outcome::worstMs).max().orElse(0));
        for (Outcome each : outcomes) {
            result.require(each.oneLost, "no write with one site lost: " + each.of)
                    .require(each.twoLost, "a write with two sites lost: " + each.of)
                    .require(each.back, "no write with the sites back: " + each.of);
        }
        return result.timeline(outcomes.get(0).timeline).build();
    }

    /** Returns how long two sites stay down. */
    private static Duration waitOf(ScenarioOptions options) {
        return Duration.ofSeconds(options.pick(10, 120, 1_200));
    }

    private static Outcome play(Case of, Duration wait, long seed) {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(VOTERS), seed);
        group.delay(message -> siteOf(message.from()) == siteOf(message.to()) ? 0 : BETWEEN.toNanos());
        group.campaign(of.leader);
        boolean began = group.writeWithin(LIMIT) && group.leads(of.leader);
        lose(group, of, of.first);
        long worst = group.nowNanos();
        boolean oneLost = began && group.writeWithin(LIMIT);
        worst = group.nowNanos() - worst;
        group.note("clients", "write with one site lost: " + oneLost);
        lose(group, of, of.second);
        group.run(LIMIT);
        long before = group.acknowledged();
        boolean wrote = group.writeWithin(wait);
        boolean twoLost = !wrote && group.acknowledged() == before && group.leader() == 0;
        group.note("clients", "write with two sites lost: " + wrote);
        restore(group, of, of.first);
        long from = group.nowNanos();
        boolean back = group.writeWithin(LIMIT);
        worst = Math.max(worst, group.nowNanos() - from);
        group.note("clients", "write with one site back: " + back);
        restore(group, of, of.second);
        back &= group.writeWithin(LIMIT) && group.runUntil(group::isReplicated, LIMIT);
        return new Outcome(of, oneLost, twoLost, back, worst / 1_000_000, group.timeline());
    }

    private static int siteOf(long id) {
        for (int site = 0; site < SITES.length; site++) {
            if (Arrays.stream(SITES[site]).anyMatch(each -> each == id)) {
                return site;
            }
        }
        throw new IllegalArgumentException("no site has " + id);
    }

    private static void lose(ScriptedGroup group, Case of, int site) {
        group.note("site " + (char) ('A' + site), of.cut ? "is cut off" : "loses power");
        if (of.cut) {
            group.isolate(SITES[site]);
        } else {
            Arrays.stream(SITES[site]).forEach(group::crash);
        }
    }

    private static void restore(ScriptedGroup group, Case of, int site) {
        group.note("site " + (char) ('A' + site), "is back");
        if (!of.cut) {
            Arrays.stream(SITES[site]).forEach(group::restart);
            return;
        }
        group.heal();
        if (site == of.first) {
            group.isolate(SITES[of.second]);
        }
    }
}
