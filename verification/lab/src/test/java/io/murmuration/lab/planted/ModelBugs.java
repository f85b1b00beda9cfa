package io.murmuration.lab.planted;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the models of other algorithms. The pitfall of each is the title of its algorithm. */
final class ModelBugs {

    private static final String AGREEMENT = "AGREEMENT";
    private static final String VALIDITY = "VALIDITY";
    private static final String INTEGRITY = "INTEGRITY";
    private static final String TERMINATION = "TERMINATION";

    private ModelBugs() {}

    static List<Bug> all() {
        return Stream.of(paxos(), pbft(), elections(), locks(), commits())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Bug> paxos() {
        return List.of(
                Bug.of("raft", "the adapter executes a command that nobody sent")
                        .at("RaftAdapter", "request.getBytes(UTF_8)", "(request + '!').getBytes(UTF_8)")
                        .foundBy(VALIDITY),
                Bug.of("raft", "the adapter executes its log again after a restart")
                        .at("RaftAdapter", "log, executed(),", "log, 0,")
                        .foundBy(AGREEMENT),
                Bug.of("paxos", "a proposer ignores what was accepted")
                        .at("Paxos", "new Proposal(number, highest.value)", "new Proposal(number, wanted)")
                        .foundBy(AGREEMENT),
                Bug.of("paxos", "an acceptor breaks its promise")
                        .at("Paxos", "if (proposal.number < promised)", "if (false)")
                        .foundBy(AGREEMENT),
                Bug.of("paxos", "a learner decides whenever it is told")
                        .at("Paxos", "if (chosen == null) { chosen = value;", "{ chosen = value;")
                        .foundBy(INTEGRITY),
                Bug.of("multi-paxos", "a new leader takes the lowest proposal")
                        .at("MultiPaxos", "one.number > other.number", "one.number < other.number")
                        .foundBy(AGREEMENT),
                Bug.of("multi-paxos", "an acceptor forgets its proposals in a crash")
                        .at("MultiPaxos", "protected void restart() {", "protected void restart() { accepted.clear();")
                        .foundBy(AGREEMENT, TERMINATION),
                Bug.of("multi-paxos", "a learner never catches up")
                        .at("MultiPaxos", "send(proposer, new Missing(executed()));", "")
                        .foundBy(TERMINATION),
                Bug.of("fast-paxos", "a majority is a fast quorum")
                        .at("FastPaxos", "(3 * n + 3) / 4", "majority()")
                        .foundBy(AGREEMENT),
                Bug.of("fast-paxos", "the coordinator picks the rarest vote")
                        .at("FastPaxos", "Collections.max(last", "Collections.min(last")
                        .foundBy(AGREEMENT));
    }

    private static List<Bug> pbft() {
        return List.of(
                Bug.of("pbft", "the client believes f replies")
                        .at("Pbft", "return faulty(n) + 1;", "return faulty(n);")
                        .foundBy(AGREEMENT, INTEGRITY),
                Bug.of("pbft", "a replica's stamp passes for a client's")
                        .at("Pbft", "return isClient(in.from()) &&", "return")
                        .foundBy(VALIDITY),
                Bug.of("pbft", "a backup believes the primary that a client has asked")
                        .at("Pbft", "if (fits && genuine", "if (fits")
                        .foundBy(VALIDITY, TERMINATION),
                Bug.of("pbft", "a backup accepts a second pre-prepare")
                        .at("Pbft", "&& !accepted.containsKey(sequence)", "")
                        .foundBy(AGREEMENT),
                Bug.of("pbft", "quorums have f + 1 replicas")
                        .at("Pbft", "prepares.size() < 2 * f", "prepares.size() < f")
                        .at("Pbft", "senders(commit).size() >= 2 * f + 1", "senders(commit).size() >= f + 1")
                        .at("Pbft", "count(ofBackups) >= 2 * f", "count(ofBackups) >= f")
                        .foundBy(AGREEMENT),
                Bug.of("pbft", "a prepared request is executed without commits")
                        .at("Pbft", "senders(commit).size() >= 2 * f + 1", "true")
                        .foundBy(AGREEMENT),
                Bug.of("pbft", "a view change tells nothing")
                        .at("Pbft", "List.copyOf(prepared.values())", "List.of()")
                        .foundBy(AGREEMENT, TERMINATION),
                Bug.of("pbft", "a proof may have one sender many times")
                        .at("Pbft", ".distinct().count()", ".count()")
                        .foundBy(AGREEMENT),
                Bug.of("pbft", "a proof needs no prepares")
                        .at("Pbft", "&& count(ofBackups) >= 2 * f", "")
                        .foundBy(AGREEMENT),
                Bug.of("pbft", "a backup lets the new primary replace what was prepared")
                        .at("Pbft", "offered.digest().equals(fromEarlierViews.get(sequence).digest())", "true")
                        .foundBy(AGREEMENT));
    }

    private static List<Bug> elections() {
        return List.of(
                Bug.of("raft-election", "the adapter gives each replica a group of its own")
                        .at("RaftAdapter", "LongStream.rangeClosed(1, n)", "LongStream.of(id + 1)")
                        .foundBy(AGREEMENT),
                Bug.of("bully", "the winner leads before the others know")
                        .at("Bully", "enter(State.ANNOUNCED, MAX_DELAY);", "enter(State.NORMAL, 0); coordinator = id;")
                        .foundBy(AGREEMENT),
                Bug.of("bully", "a node waits for a dead coordinator for ever")
                        .at("Bully", "else if (now > deadline) {", "else if (false) {")
                        .foundBy(TERMINATION),
                Bug.of("ring", "the lowest id wins")
                        .at("Ring", "if (candidate > id)", "if (candidate < id)")
                        .at("Ring", "candidate < id && leader", "candidate > id && leader")
                        .at("Ring", "candidate < id && !participant", "candidate > id && !participant")
                        .foundBy(VALIDITY),
                Bug.of("ring", "a dead successor is not skipped")
                        .at("Ring", "if (silent.to != silent.owner)", "if (false)")
                        .foundBy(TERMINATION),
                Bug.of("lease", "a candidate makes no allowance for other clocks")
                        .at("LeaseRegister", "now > known.expiry + MAX_SKEW", "now > known.expiry")
                        .foundBy(AGREEMENT),
                Bug.of("lease", "the register sets without comparing")
                        .at("LeaseRegister", "&& change.expected.equals(lease)", "")
                        .foundBy(AGREEMENT));
    }

    private static List<Bug> locks() {
        return List.of(
                Bug.of("raft-lock", "anybody may unlock")
                        .at("RaftLock", "request.equals(UNLOCK + holder)", "request.startsWith(UNLOCK)")
                        .foundBy(AGREEMENT),
                Bug.of("raft-lock", "a lock never expires")
                        .at("RaftLock", "propose(EXPIRE + holder);", "")
                        .foundBy(TERMINATION),
                Bug.of("redlock", "a client deletes the key of another")
                        .at("Redlock", "&& delete.value.equals(value)", "")
                        .foundBy(AGREEMENT),
                Bug.of("redlock", "a server restarts without delay")
                        .at("Redlock", "started ? now + TTL : 0", "0")
                        .foundBy(AGREEMENT),
                Bug.of("redlock-fenced", "a server forgets its counter")
                        .at("Redlock", "started = true;", "started = true; counter = 0;")
                        .foundBy(INTEGRITY));
    }

    private static List<Bug> commits() {
        return List.of(
                Bug.of("raft-commit", "a majority of votes commits")
                        .at("RaftCommit", "++yesVotes == n", "++yesVotes == majority()")
                        .foundBy(VALIDITY),
                Bug.of("two-phase-commit", "the coordinator forgets its decision")
                        .at("TwoPhaseCommit", "if (begun && decision == null) {", "if (begun) {")
                        .foundBy(AGREEMENT),
                Bug.of("two-phase-commit", "a participant in doubt aborts after a crash")
                        .at("TwoPhaseCommit", "void restart() {", "void restart() { if (voted) finish(ABORT);")
                        .foundBy(AGREEMENT),
                Bug.of("two-phase-commit", "a participant votes yes after an abort")
                        .at("TwoPhaseCommit", "&& (voted || !decided)", "")
                        .foundBy(INTEGRITY),
                Bug.of("two-phase-commit", "the coordinator always aborts")
                        .at("TwoPhaseCommit", "vote.yes ? COMMIT : ABORT", "ABORT")
                        .foundBy(VALIDITY));
    }
}
