package io.murmuration.consensus.recovery;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the replicas of one cluster have answered when they were asked for their status.
 *
 * @param answers one for each endpoint that has answered
 * @param hanging the endpoints whose replicas have refused, as their disks hang
 */
public record Survey(List<Answer> answers, List<String> hanging) {

    /** Raft's order of logs. Among equal logs, every node chooses the same. */
    private static final Comparator<GroupStatus> BY_LOG = Comparator.<GroupStatus>comparingLong(
                    status -> status.account().lastTerm())
            .thenComparingLong(GroupStatus::lastIndex)
            .thenComparing(status -> !status.role().equals("learner"))
            .thenComparingLong(GroupStatus::replica);

    public Survey {
        answers = List.copyOf(answers);
        hanging = List.copyOf(hanging);
    }

    public Survey(List<Answer> answers) {
        this(answers, List.of());
    }

    /** The status of the replica at an endpoint. */
    public record Answer(String endpoint, GroupStatus status) {}

    /** Returns the status with the newest configuration; empty if no replica knows one. */
    public Optional<GroupStatus> bestInformed() {
        return answers.stream()
                .map(Answer::status)
                .filter(status -> !votersOf(status).isEmpty())
                .max(Comparator.comparingLong(GroupStatus::appliedIndex));
    }

    /** Returns the voters that a status names. */
    public static List<ReplicaAddress> votersOf(GroupStatus status) {
        return status.replicas().stream()
                .filter(replica -> !replica.role().equals("learner"))
                .map(ReplicaStatus::address)
                .toList();
    }

    /** Returns whether this replica has answered, and takes part in the group. */
    public boolean hasAnswered(long replica) {
        return answers.stream()
                .map(Answer::status)
                .anyMatch(status ->
                        status.replica() == replica && status.account().active());
    }

    /** Returns whether a replica knows a leader that a majority follows. */
    public boolean hasLeader() {
        return answers.stream().map(Answer::status).anyMatch(status -> status.quorum() && status.leader() != 0);
    }

    /** Returns whether a majority answers a leader, or has answered here and can elect one. */
    public boolean hasMajority() {
        Predicate<GroupStatus> elects = status -> isMajority(status, voter -> hasAnswered(voter.replica()));
        // Only a voter stands for election, by what it knows. A learner may know more.
        Optional<GroupStatus> candidate = answers.stream()
                .map(Answer::status)
                .filter(status -> votersOf(status).stream().anyMatch(voter -> voter.replica() == status.replica()))
                .max(Comparator.comparingLong(GroupStatus::appliedIndex));
        return hasLeader()
                || (bestInformed().filter(elects).isPresent()
                        && candidate.stream().allMatch(elects));
    }

    /** Returns whether such voters are a majority, in both halves of a joint configuration. */
    public static boolean isMajority(GroupStatus status, Predicate<ReplicaAddress> counts) {
        return Stream.of("incoming", "outgoing").allMatch(other -> {
            List<ReplicaAddress> half = status.replicas().stream()
                    .filter(each ->
                            !each.role().equals("learner") && !each.state().equals(other))
                    .map(ReplicaStatus::address)
                    .toList();
            return half.stream().filter(counts).count() > half.size() / 2;
        });
    }

    /** Returns the ids of the replicas that have a log, the most advanced first. */
    public List<Long> byLog() {
        return answers.stream()
                .map(Answer::status)
                .filter(status -> status.lastIndex() > 0)
                .sorted(BY_LOG.reversed())
                .map(GroupStatus::replica)
                .toList();
    }

    /** Returns the replica with the most advanced log, voter or not; empty if all are empty. */
    public Optional<Answer> mostAdvanced() {
        return answers.stream()
                .filter(answer -> answer.status().lastIndex() > 0)
                .max(Comparator.comparing(Answer::status, BY_LOG));
    }
}
