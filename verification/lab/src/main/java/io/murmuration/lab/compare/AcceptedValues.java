package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.FastPaxos;
import io.murmuration.lab.algorithms.MultiPaxos;
import io.murmuration.lab.algorithms.Paxos;
import io.murmuration.lab.model.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * In Paxos a value is chosen once a quorum has accepted it, even if nobody learns so. This class
 * counts what acceptors send, and requires that each instance has one such value.
 */
final class AcceptedValues {

    private record Proposal(int instance, int number, String value) {}

    private final int n;
    private final Map<Proposal, Set<Integer>> acceptors = new HashMap<>();
    private final Map<Integer, String> chosen = new HashMap<>();

    AcceptedValues(int n) {
        this.n = n;
    }

    void sent(int id, Message message) {
        int majority = n / 2 + 1;
        if (message instanceof Paxos.Accepted told) {
            add(id, new Proposal(0, told.proposal().number(), told.proposal().value()), majority);
        } else if (message instanceof MultiPaxos.Accepted told) {
            add(
                    id,
                    new Proposal(
                            told.instance(),
                            told.proposal().number(),
                            told.proposal().value()),
                    majority);
        } else if (message instanceof FastPaxos.Phase2b told) {
            int round = told.vote().round();
            add(id, new Proposal(0, round, told.vote().value()), round == 1 ? n - n / 4 : majority);
        }
    }

    private void add(int acceptor, Proposal proposal, int quorum) {
        Set<Integer> all = acceptors.computeIfAbsent(proposal, any -> new HashSet<>());
        if (all.add(acceptor) && all.size() == quorum) {
            String first = chosen.computeIfAbsent(proposal.instance, any -> proposal.value);
            Property.AGREEMENT.require(
                    first.equals(proposal.value),
                    () -> "a quorum accepts " + proposal + " after " + first + " was chosen");
        }
    }
}
