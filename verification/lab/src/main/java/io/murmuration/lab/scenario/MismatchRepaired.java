package io.murmuration.lab.scenario;

import io.murmuration.consensus.raft.RaftMessage.AppendReply;
import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Step;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Followers whose logs are too short, too long, or both (§5.3, figure 7) adopt the leader's log.
 * Their rejections contain a hint (page 8), so that a whole term is skipped at a time. Tests first
 * the seven logs of the figure, then long logs that diverge at random.
 */
final class MismatchRepaired implements Scenario {

    /** The leader of term 8, and the followers a to f: the terms of their entries. */
    private static final int[][] FIGURE_7 = {
        {1, 1, 1, 4, 4, 5, 5, 6, 6, 6},
        {1, 1, 1, 4, 4, 5, 5, 6, 6},
        {1, 1, 1, 4},
        {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6},
        {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7},
        {1, 1, 1, 4, 4, 4, 4},
        {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3},
    };

    private static final int COMMITTED = 3;
    private static final int LEADER = 1;
    private static final int FORKED_VOTERS = 5;
    private static final int FORKED_LENGTH = 2_000;
    private static final int FORKED_RUN = 200;
    private static final Duration LIMIT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "mismatch-repaired-backwards";
    }

    @Override
    public String question() {
        return "Do followers with diverged logs adopt the leader's in few steps, without changing committed entries?";
    }

    private record Outcome(boolean repaired, int mostRefusals, int refusals, List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(FIGURE_7.length), options.seed(), COMMITTED, FIGURE_7);
        List<String> picture = new ArrayList<>(show("the logs of figure 7, by the terms of their entries", group));
        Outcome figure = play(group, FIGURE_7.length, FIGURE_7[0].length);
        picture.addAll(show("after the election of n1 in term 8", group));
        int forks = options.pick(50, 500, 2_000);
        List<Outcome> forked = options.each(forks, run -> playForked(options.seed(run)));
        int most = forked.stream().mapToInt(Outcome::mostRefusals).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("figure-7-refusals-most", figure.mostRefusals)
                .figure("figure-7-refusals-all", figure.refusals)
                .figure("forked-groups", forks)
                .figure("forked-entries-each", FORKED_LENGTH)
                .figure("forked-refusals-most", most)
                .figure(
                        "forked-repaired",
                        forked.stream().filter(Outcome::repaired).count())
                .require(figure.repaired, "the logs of figure 7 were not repaired")
                .require(forked.stream().allMatch(each -> each.repaired), "a forked log was not repaired")
                .require(most <= FORKED_LENGTH / 10, "a repair took " + most + " rejections")
                .timeline(figure.timeline)
                .picture(picture)
                .build();
    }

    /** Makes n1 the leader, and waits until all have its log. */
    private static Outcome play(ScriptedGroup group, int voters, int leaderLength) {
        int[] refusals = new int[voters + 1];
        List<Long> before = terms(group, LEADER).subList(0, leaderLength);
        group.watch((replica, step, what) -> {
            if (step == Step.SEND && what instanceof AppendReply reply && reply.reject()) {
                refusals[(int) reply.from()]++;
                group.note(
                        ScriptedGroup.name(reply.from()),
                        "rejects entries after " + reply.index() + "; hint: " + reply.hintIndex());
            }
        });
        group.campaign(LEADER);
        boolean won = group.runUntil(() -> group.leads(LEADER), LIMIT);
        boolean replicated = won && group.writeWithin(LIMIT) && group.runUntil(group::isReplicated, LIMIT);
        group.run(Duration.ofSeconds(1));
        boolean same =
                replicated && terms(group, LEADER).subList(0, leaderLength).equals(before);
        for (int id = 2; id <= voters; id++) {
            same &= terms(group, id).equals(terms(group, LEADER));
        }
        group.note("all", same ? "have the log of n1" : "do not have the log of n1");
        int most = Arrays.stream(refusals).max().orElse(0);
        return new Outcome(same, most, Arrays.stream(refusals).sum(), group.timeline());
    }

    /** Logs that are equal up to some point, and then have terms that no other log has. */
    private static Outcome playForked(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int[][] terms = new int[FORKED_VOTERS][];
        int agreed = FORKED_LENGTH;
        for (int voter = 1; voter < FORKED_VOTERS; voter++) {
            int fork = random.nextInt(FORKED_LENGTH / 2, FORKED_LENGTH);
            agreed = Math.min(agreed, fork);
            terms[voter] = fork(fork, voter, random);
        }
        // The leader's last term is the greatest, so that it wins the election.
        terms[0] = fork(FORKED_LENGTH - 1, FORKED_VOTERS * (2 + FORKED_LENGTH), random);
        return play(new ScriptedGroup(Setup.lan(FORKED_VOTERS), seed, agreed, terms), FORKED_VOTERS, FORKED_LENGTH);
    }

    private static int[] fork(int from, int residue, SplittableRandom random) {
        int[] terms = new int[FORKED_LENGTH];
        int term = FORKED_VOTERS + residue;
        int left = 0;
        for (int i = 0; i < FORKED_LENGTH; i++) {
            if (i < from) {
                terms[i] = 1;
                continue;
            }
            if (left-- == 0) {
                term += FORKED_VOTERS;
                left = random.nextInt(FORKED_RUN);
            }
            terms[i] = term;
        }
        return terms;
    }

    private static List<Long> terms(ScriptedGroup group, int id) {
        List<Long> terms = new ArrayList<>();
        for (long index = 1; index <= group.log(id).lastIndex(); index++) {
            terms.add(group.log(id).term(index));
        }
        return terms;
    }

    private static List<String> show(String title, ScriptedGroup group) {
        List<String> lines = new ArrayList<>();
        lines.add(title);
        for (int id = 1; id <= FIGURE_7.length; id++) {
            String name = id == LEADER ? "leader" : (char) ('a' + id - 2) + "     ";
            lines.add("  " + ScriptedGroup.name(id) + " " + name + "  "
                    + terms(group, id).stream().map(String::valueOf).collect(Collectors.joining(" ")));
        }
        return lines;
    }
}
