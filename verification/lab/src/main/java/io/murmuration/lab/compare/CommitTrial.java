package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.TwoPhaseCommit;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Participant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One transaction. All participants must reach the same outcome: commit only if all voted yes, and
 * abort only if one did not, or after a fault.
 */
final class CommitTrial extends Trial {

    private static final long PATIENCE = 10_000;

    private final Map<Integer, Boolean> votes = new TreeMap<>();
    private final Map<Integer, String> outcomes = new TreeMap<>();
    private final Set<String> announced = new TreeSet<>();
    private boolean begun;
    private boolean mayAbort;

    CommitTrial(Setup setup) {
        super(setup, 0, setup.algorithm()::replica);
    }

    private Participant participant(int id) {
        return (Participant) network.node(id);
    }

    @Override
    void play(Scenario scenario, Runnable strike) {
        mayAbort = scenario != Scenario.CALM;
        boolean early =
                scenario == Scenario.SLOW_NODE || scenario == Scenario.SLOW_LEADER || scenario == Scenario.LOSSY;
        int leader = leader();
        if (early) {
            strike.run();
        }
        network.input(leader, participant(leader)::begin);
        if (!early) {
            await(() -> votes.size() == n, Node.TIMEOUT);
            strike.run();
        }
    }

    @Override
    void request(SplittableRandom random) {
        if (!begun && random.nextInt(60) == 0) {
            begun = true;
            // A Raft group that has no leader yet may need all the time that there is for voting.
            mayAbort |= network.leaderOf(leader()) != leader();
            if (random.nextInt(4) == 0) {
                participant(random.nextInt(n)).willVoteNo();
            }
        }
        if (begun && honest().noneMatch(votes::containsKey)) {
            int leader = leader();
            network.input(leader, participant(leader)::begin);
        }
    }

    @Override
    void disturbed(ModelFault fault, int id) {
        mayAbort = true;
    }

    @Override
    void on(int id, Effect effect) {
        if (effect instanceof Effect.Voted vote) {
            note(id, vote.yes() ? "votes yes" : "votes no");
            Property.INTEGRITY.require(votes.put(id, vote.yes()) == null, () -> name(id) + " votes again");
            Property.INTEGRITY.require(!outcomes.containsKey(id), () -> name(id) + " votes after the outcome");
            mayAbort |= !vote.yes();
        } else if (effect instanceof Effect.Send send && send.message() instanceof TwoPhaseCommit.Decision decision) {
            announced.add(decision.outcome());
            Property.AGREEMENT.require(announced.size() == 1, () -> "the coordinator changes its decision");
        } else if (effect instanceof Effect.Decided decided) {
            String outcome = decided.value();
            note(id, outcome + "s");
            Property.INTEGRITY.require(outcomes.put(id, outcome) == null, () -> name(id) + " decides again");
            Property.AGREEMENT.require(
                    outcomes.values().stream().allMatch(outcome::equals), () -> "the outcomes are " + outcomes);
            boolean allYes = votes.size() == n && !votes.containsValue(false);
            Property.VALIDITY.require(
                    outcome.equals(Participant.COMMIT) ? allYes : mayAbort,
                    () -> name(id) + " " + outcome + "s after the votes " + votes);
            if (outcomes.size() <= f + 1) {
                reached(id);
            }
        }
    }

    @Override
    void terminate() {
        Property.TERMINATION.require(
                await(() -> honest().allMatch(outcomes::containsKey), PATIENCE),
                () -> "only " + outcomes.keySet() + " have decided");
    }

    @Override
    Liar liar(List<Integer> liars) {
        return new TwoFaced(n, liars);
    }

    @Override
    String result() {
        long blocked = honest().filter(id -> !outcomes.containsKey(id)).count();
        if (blocked == honest().count()) {
            return "all block";
        }
        String outcome = outcomes.values().iterator().next();
        return outcome + "s in " + Outcome.TIME + (blocked == 0 ? "" : "; " + blocked + " blocked");
    }

    @Override
    String failure(Property violated) {
        return "COMMIT AND ABORT";
    }
}
