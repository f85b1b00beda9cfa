package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of reads, of leases, and of what they rest on. */
final class ReadBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("17", "a read index is returned before an entry of the current term is committed")
                    .at(
                            "Reads",
                            "(replica.hasCommittedInTerm() ? queued : early).add(new Waiting(Replica.NONE, "
                                    + "context));",
                            "queued.add(new Waiting(Replica.NONE, context));")
                    .foundBy("FRESH_READS"),
            Bug.of("17", "a lease read is answered before an entry of the current term is committed")
                    .at("Reads", "&& replica.hasCommittedInTerm() && replica.transferee", "&& replica.transferee")
                    .foundBy("FRESH_READS"),
            Bug.of("17", "a read joins a confirmation round that has already started")
                    .at(
                            "Reads",
                            "waiting++; (replica.hasCommittedInTerm() ? queued : early).add(new "
                                    + "Waiting(Replica.NONE, context));",
                            "waiting++; if (!rounds.isEmpty()) { rounds.peekLast().reads().add(new "
                                    + "Waiting(Replica.NONE, context)); return; }"
                                    + "(replica.hasCommittedInTerm() ? queued : early)"
                                    + ".add(new Waiting(Replica.NONE, context));")
                    .foundBy("FRESH_READS"),
            Bug.of("17", "a follower repeats a read request under the same id")
                    .at("Reads", "long id = nextForwardId++;", "long id = nextForwardId;")
                    .foundBy("FRESH_READS"),
            Bug.of("9", "a leader answers reads without a lease or a quorum")
                    .at(
                            "Reads",
                            "long confirmed = replica.tracker.confirmedRound(); lease",
                            "long confirmed = round; lease")
                    .foundBy("FRESH_READS", "LEASES_APART"),
            Bug.of("9", "a minority confirms a leader for a read")
                    .at(
                            "Tracker",
                            "return Quorum.committedIndex(configuration.voters(), configuration.outgoing(), "
                                    + "rounds, scratch);",
                            "long most = 0; for (Progress peer : peers) { most = Math.max(most, peer.learner "
                                    + "? 0 : peer.confirmedRound); } return most;")
                    .foundBy("FRESH_READS", "LEASES_APART"),
            Bug.of("25", "a leader that steps down keeps its pending reads")
                    .at("Reads", "rounds.forEach(each -> each.reads().forEach(this::refuse));", "")
                    .at("Reads", "rounds.clear();", "")
                    .foundBy("FRESH_READS"),
            Bug.of("18", "a hint makes a voter break a lease promise")
                    .at(
                            "Election",
                            "if (leaseGranted()) { replica.counters",
                            "if (leaseGranted() && replica.leader != hintedLeader) { replica.counters")
                    .at(
                            "Election",
                            "void campaign(Cause cause) { if (!mayCampaign()) {",
                            "void campaign(Cause cause) { if (!mayCampaign() && !(cause == Cause.HINT"
                                    + " && leaseGranted() && !replica.isLeader() && replica.isPromotable()"
                                    + " && !replica.outbox.isSilent())) {")
                    .foundBy("PROMISE_KEPT", "LEASES_APART", "FRESH_READS"),
            Bug.of("18", "a leadership transfer makes voters break lease promises")
                    .at(
                            "Election",
                            "if (leaseGranted()) { replica.counters",
                            "if (leaseGranted() && !request.transfer()) { replica.counters")
                    .at(
                            "Election",
                            "void campaign(Cause cause) { if (!mayCampaign()) {",
                            "void campaign(Cause cause) { if (!mayCampaign() && !(cause == Cause.TRANSFER"
                                    + " && leaseGranted() && !replica.isLeader() && replica.isPromotable()"
                                    + " && !replica.outbox.isSilent())) {")
                    .at("Election", "transferDue = leaseGranted();", "transferDue = false;")
                    .at(
                            "Transfer",
                            "&& !timeoutNowSent && !lease.grantsRunning(replica.nowNanos)",
                            "&& !timeoutNowSent")
                    .at("Transfer", "lease.revoke(); proceed(peer);", "proceed(peer);")
                    .foundBy("PROMISE_KEPT", "LEASES_APART", "FRESH_READS"),
            Bug.of("18", "voters ignore their lease promises")
                    .at("Election", "if (leaseGranted()) { replica.counters", "if (false) { replica.counters")
                    .foundBy("PROMISE_KEPT", "LEASES_APART", "FRESH_READS"),
            Bug.of("18", "a candidate ignores its own lease promise")
                    .at("Election", "replica.outbox.isSilent() || leaseGranted()) {", "replica.outbox.isSilent()) {")
                    .foundBy("PROMISE_KEPT", "LEASES_APART", "FRESH_READS"),
            Bug.of("18", "a lease is measured from the response, not from the request")
                    .at(
                            "Lease",
                            "long until = sentAt[slot] + settings.leaseNanos() - drift();",
                            "long until = lastInputNanos + settings.leaseNanos() - drift();")
                    .foundBy("LEASES_APART", "FRESH_READS"),
            Bug.of("18", "clock drift makes a lease longer instead of shorter")
                    .at(
                            "Lease",
                            "long until = sentAt[slot] + settings.leaseNanos() - drift();",
                            "long until = sentAt[slot] + settings.leaseNanos() + drift();")
                    .foundBy("LEASES_APART", "FRESH_READS"),
            Bug.of("18", "a lease promise is lost in a restart")
                    .at("Raft", "replica.leaseGrant.give(nowNanos, settings.reads().leaseNanos());", "")
                    .foundBy("PROMISE_KEPT", "LEASES_APART", "FRESH_READS"),
            Bug.of("18", "the clock is not read again before a lease read is answered")
                    .at("ReplicaReads", "!replica.core().leaseHolds(replica.localNanos())", "false")
                    .foundBy("LEASES_APART", "FRESH_READS"));

    private ReadBugs() {}
}
