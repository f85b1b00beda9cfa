package io.murmuration.lab.scenario;

import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Step;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The election restriction (§5.4.1): a replica without an entry that may be committed must not
 * become leader. One of three voters is down, and one of the other two is a candidate. Tries all
 * pairs of logs with last terms 1 to 4 and 1 to 6 entries. The vote must be granted exactly if the
 * candidate's last term is greater, or equal and its log at least as long. Otherwise the other
 * voter must become leader.
 */
final class AheadRefuses implements Scenario {

    private static final int VOTERS = 3;
    private static final int CANDIDATE = 1;
    private static final int VOTER = 2;
    private static final int TERMS = 4;
    private static final int LENGTHS = 6;
    private static final int ENDS = TERMS * LENGTHS;
    private static final Duration LIMIT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "a-voter-that-is-ahead-refuses";
    }

    @Override
    public String question() {
        return "Does a voter reject exactly the candidates that lack entries of its log, and does the better "
                + "log survive?";
    }

    /** The end of a log. */
    private record End(int term, int length) {

        static End of(int number) {
            return new End(1 + number / LENGTHS, 1 + number % LENGTHS);
        }

        /** Returns whether the log can have an entry of each term. */
        boolean isPossible() {
            return length >= term;
        }

        /**
         * Returns a log with one entry of each earlier term and the rest of the last term, so that
         * any two logs are possible together.
         */
        int[] terms() {
            return IntStream.rangeClosed(1, length)
                    .map(index -> Math.min(index, term))
                    .toArray();
        }

        boolean atLeast(End other) {
            return term != other.term ? term > other.term : length >= other.length;
        }
    }

    private record Outcome(boolean granted, boolean led, boolean otherLed, boolean kept, List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        int granted = 0;
        int refused = 0;
        int pairs = 0;
        for (int one = 0; one < ENDS; one++) {
            for (int other = 0; other < ENDS; other++) {
                End own = End.of(one);
                End theirs = End.of(other);
                if (!own.isPossible() || !theirs.isPossible()) {
                    continue;
                }
                pairs++;
                Outcome outcome = play(own, theirs, options.seed(one * ENDS + other));
                boolean mustBeGranted = own.atLeast(theirs);
                String where = ": candidate " + own + ", voter " + theirs;
                granted += outcome.granted ? 1 : 0;
                refused += outcome.granted ? 0 : 1;
                result.require(outcome.granted == mustBeGranted && outcome.led == mustBeGranted, "wrong vote" + where)
                        .require(mustBeGranted || outcome.otherLed, "no leader after the rejection" + where)
                        .require(outcome.kept, "entries of the better log were lost" + where);
                if (own.equals(new End(2, LENGTHS)) && theirs.equals(new End(TERMS, TERMS))) {
                    result.timeline(outcome.timeline);
                }
            }
        }
        return result.figure("pairs-of-logs", pairs)
                .figure("granted", granted)
                .figure("refused", refused)
                .build();
    }

    private static Outcome play(End own, End theirs, long seed) {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(VOTERS), seed, 1, own.terms(), theirs.terms(), new int[] {1});
        group.crash(VOTERS);
        group.note("n1", "ends in term " + own.term + " at " + own.length);
        group.note("n2", "ends in term " + theirs.term + " at " + theirs.length);
        boolean[] granted = {false};
        group.watch((replica, step, what) -> {
            if (step == Step.SEND && what instanceof VoteReply reply && reply.to() == CANDIDATE) {
                granted[0] |= !reply.reject();
                group.note(
                        "n2",
                        (reply.reject() ? "rejects" : "grants") + (reply.preVote() ? " a pre-vote" : " its vote"));
            }
        });
        group.campaign(CANDIDATE);
        group.run(Duration.ofMillis(10));
        boolean led = group.leads(CANDIDATE);
        boolean grantedAtOnce = granted[0];
        group.runUntil(() -> group.leader() != 0, LIMIT);
        int leader = group.leader();
        boolean even = group.writeWithin(LIMIT) && group.runUntil(group::isReplicated, LIMIT);
        End better = own.atLeast(theirs) ? own : theirs;
        boolean kept = even && group.log(leader).term(better.length) == better.term;
        return new Outcome(grantedAtOnce, led, leader == VOTER, kept, group.timeline());
    }
}
