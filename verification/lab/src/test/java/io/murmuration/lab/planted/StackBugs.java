package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of what stands above the Raft core: sessions, reads, the store, watches, clients. */
final class StackBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("sessions", "a retried command is executed again")
                    .at(
                            "group.GroupState",
                            "case REPEATED -> answer = sessions.answer(session, sequence);",
                            "case REPEATED -> answer = machine.apply(at, envelope.body());")
                    .foundBy("EXACTLY_ONCE", "TRUE_OUTCOME"),
            Bug.of("sessions", "a snapshot lacks the results of commands")
                    .at(
                            "session.SessionSnapshot",
                            "session.remember(ackedBelow + offset, length < 0 ? Session.DONE : bytes(length));",
                            "if (length > 0) { bytes(length); }")
                    .foundBy("EXACTLY_ONCE", "SAME_STATE"),
            Bug.of("sessions", "a new leader does not extend sessions by a full TTL")
                    .at(
                            "session.SessionExpiry",
                            "long leftMillis = Math.max(0, ttlMillis - silentMillis);",
                            "long leftMillis = Math.max(1, ttlMillis / 8);")
                    .foundBy("SESSION_TIME", "LOST_IS_TOLD"),
            Bug.of("sessions", "a client measures its session from the response, not from the request")
                    .at(
                            "session.SessionValidity",
                            "if (requestSentNanos - confirmedNanos > 0) { confirmedNanos = requestSentNanos; }",
                            "confirmedNanos = nowNanos;")
                    .foundBy("JOBS", "SESSION_TIME"),
            Bug.of("time", "the log's time follows the wall clock")
                    .at("group.ReplicaContext", "return latestLogNanos;", "return latestLogNanos + wallMillis * 1_000;")
                    .foundBy("LOG_TIME", "SAME_STATE"),
            Bug.of("reads", "a leader confirms reads without a majority")
                    .at(
                            "group.ReadIndexHandler",
                            "asked.add(batch); context.raft().read(batch.context, lease, now);",
                            "batch.grant = new ReadGrant(batch.context, context.state.index(), false, 0); "
                                    + "granted.add(batch); answers.confirmed();")
                    .foundBy("STRICTLY_SERIALIZABLE", "SESSION_TIME"),
            Bug.of("reads", "a replica considers its own state fresh")
                    .at(
                            "group.ReplicaContext",
                            "return confirmed ? Math.max(0, nowNanos - freshAtNanos) : UNKNOWN_AGE;",
                            "return 0;")
                    .foundBy("STRICTLY_SERIALIZABLE"),
            Bug.of("clients", "a command with an unknown outcome is reported as not executed")
                    .at(
                            "client.RequestRetrier",
                            "call.mayBeDone() ? Outcome.UNKNOWN : Outcome.NOT_DONE,",
                            "Outcome.NOT_DONE,")
                    .foundBy("TRUE_OUTCOME"),
            Bug.of("watches", "a watch resumes one revision too late")
                    .at("client.Call", "spec.from(delivered + 1)", "spec.from(delivered + 2)")
                    .foundBy("WATCHED", "PROGRESS"),
            Bug.of("store", "the guards of a transaction are not checked")
                    .at("store.Comparisons", "if (!holds(guard, view, locks, level)) {", "if (false) {")
                    .foundBy("JOBS", "CONFIG", "STRICTLY_SERIALIZABLE"),
            Bug.of("store", "a snapshot lacks the counters")
                    .at(
                            "store.StoreSnapshot",
                            "beginRecord(COUNTER).key(counter.prefix()).i8(ahead.number(counter.next()));",
                            "beginRecord(COUNTER).key(counter.prefix()).i8(1);")
                    .foundBy("STRICTLY_SERIALIZABLE", "SAME_STATE"));

    private StackBugs() {}
}
