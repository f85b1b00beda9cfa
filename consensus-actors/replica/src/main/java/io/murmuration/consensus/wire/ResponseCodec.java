package io.murmuration.consensus.wire;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.LogAccount;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.LogExtent;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.Autopilot;
import io.murmuration.consensus.exchange.Response.Done;
import io.murmuration.consensus.exchange.Response.Failed;
import io.murmuration.consensus.exchange.Response.Group;
import io.murmuration.consensus.exchange.Response.NotLeader;
import io.murmuration.consensus.exchange.Response.Renewed;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.exchange.Response.Sessions;
import io.murmuration.consensus.exchange.Response.Watched;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.exchange.SeenMembers.SeenMember;
import io.murmuration.consensus.machine.FeatureLevel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes the responses of replicas. */
final class ResponseCodec {

    private static final int CHANGED = 0;
    private static final int PROGRESS = 1;
    private static final int COMPACTED = 2;
    private static final int ENDED = 3;

    private static final int SESSION_BYTES = 25;
    private static final int EVENT_BYTES_LEAST = 3;
    private static final int CHANGE_BYTES_LEAST = 41;
    private static final int REPLICA_BYTES_LEAST = 25;
    private static final int TEXT_BYTES_LEAST = 2;
    private static final int ACCOUNT_BYTES_LEAST = 13;
    private static final int EXTENT_BYTES = 24;
    private static final int MEMBERS_BYTES_LEAST = 8;

    /** The numbers on the wire are ordinals, which both enums keep. */
    private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

    private static final List<Reason> REASONS = List.of(Reason.values());

    private ResponseCodec() {}

    static int kindOf(Response response) {
        if (response instanceof Done) {
            return WireNumbers.DONE;
        }
        if (response instanceof Failed) {
            return WireNumbers.FAILED;
        }
        if (response instanceof NotLeader) {
            return WireNumbers.NOT_LEADER;
        }
        if (response instanceof Renewed) {
            return WireNumbers.RENEWED;
        }
        if (response instanceof Watched) {
            return WireNumbers.WATCHED;
        }
        if (response instanceof Sessions) {
            return WireNumbers.SESSIONS;
        }
        return response instanceof Group ? WireNumbers.GROUP : WireNumbers.AUTOPILOT;
    }

    static void write(Response response, PacketWriter out) {
        out.i8(response.id());
        if (response instanceof Done done) {
            out.i8(done.index());
            out.i8(done.ageNanos());
            out.bytes(done.body());
        } else if (response instanceof Failed failed) {
            out.u1(OUTCOMES.indexOf(failed.outcome()));
            out.u1(REASONS.indexOf(failed.reason()));
            out.i8(failed.detail());
            out.text(failed.message());
        } else if (response instanceof NotLeader notLeader) {
            out.i8(notLeader.replica());
            out.text(notLeader.endpoint());
        } else if (response instanceof Renewed renewed) {
            out.longs(renewed.renewed());
            out.longs(renewed.unknown());
        } else if (response instanceof Watched watched) {
            writeEvents(watched.events(), out);
            if (!watched.others().isEmpty()) {
                out.i4(watched.others().size());
                watched.others().forEach(out::i8);
            }
        } else if (response instanceof Sessions sessions) {
            writeSessions(sessions.sessions(), out);
        } else if (response instanceof Group group) {
            writeStatus(group.status(), out);
        } else if (response instanceof Autopilot autopilot) {
            writeReport(autopilot.report(), out);
        }
    }

    static Response read(int kind, PacketReader in) {
        long id = in.i8();
        return switch (kind) {
            case WireNumbers.DONE -> new Done(id, in.i8(), in.i8(), in.bytes());
            case WireNumbers.FAILED -> readFailed(id, in);
            case WireNumbers.NOT_LEADER -> new NotLeader(id, in.i8(), in.text());
            case WireNumbers.RENEWED -> new Renewed(id, in.longs(), in.longs());
            case WireNumbers.WATCHED ->
                new Watched(
                        id,
                        readEvents(in),
                        in.hasMore() ? Arrays.stream(in.longs()).boxed().toList() : List.of());
            case WireNumbers.SESSIONS -> new Sessions(id, readSessions(in));
            case WireNumbers.GROUP -> new Group(id, readStatus(in));
            case WireNumbers.AUTOPILOT -> new Autopilot(id, readReport(in));
            default -> throw in.malformed("unknown kind of response: " + kind);
        };
    }

    private static Failed readFailed(long id, PacketReader in) {
        int outcome = in.u1();
        int reason = in.u1();
        long detail = in.i8();
        in.check(outcome < OUTCOMES.size(), "unknown outcome, probably of a newer release");
        // A newer release may know more reasons; the caller needs the outcome and the text.
        Reason known = reason < REASONS.size() ? REASONS.get(reason) : Reason.UNSUPPORTED;
        return new Failed(id, OUTCOMES.get(outcome), known, in.text(), detail);
    }

    private static void writeEvents(List<WatchEvent> events, PacketWriter out) {
        out.i4(events.size());
        for (WatchEvent event : events) {
            if (event instanceof WatchEvent.Changed changed) {
                out.u1(CHANGED);
                out.i8(changed.revision());
                out.i4(changed.changes().size());
                for (Change change : changed.changes()) {
                    write(change, out);
                }
            } else if (event instanceof WatchEvent.Progress progress) {
                out.u1(PROGRESS);
                out.i8(progress.revision());
            } else if (event instanceof WatchEvent.Compacted compacted) {
                out.u1(COMPACTED);
                out.i8(compacted.oldest());
            } else if (event instanceof WatchEvent.Ended end) {
                out.u1(ENDED);
                out.text(end.why());
            }
        }
    }

    private static List<WatchEvent> readEvents(PacketReader in) {
        int count = in.count(EVENT_BYTES_LEAST);
        List<WatchEvent> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int kind = in.u1();
            events.add(
                    switch (kind) {
                        case CHANGED -> new WatchEvent.Changed(in.i8(), readChanges(in));
                        case PROGRESS -> new WatchEvent.Progress(in.i8());
                        case COMPACTED -> new WatchEvent.Compacted(in.i8());
                        case ENDED -> new WatchEvent.Ended(in.text());
                        default -> throw in.malformed("unknown watch event " + kind + ": must be 0 to " + ENDED);
                    });
        }
        return events;
    }

    private static void write(Change change, PacketWriter out) {
        KeyValue previous = change.previous();
        ValueCodec.write(change.entry(), out);
        out.flag(previous != null);
        if (previous != null) {
            ValueCodec.write(previous, out);
        }
    }

    private static List<Change> readChanges(PacketReader in) {
        int count = in.count(CHANGE_BYTES_LEAST);
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(new Change(ValueCodec.readEntry(in), in.flag() ? ValueCodec.readEntry(in) : null));
        }
        return changes;
    }

    private static void writeSessions(List<SessionState> sessions, PacketWriter out) {
        out.i4(sessions.size());
        for (SessionState session : sessions) {
            out.i8(session.session());
            out.i8(session.ttlMillis());
            out.i8(session.remainingMillis());
            out.flag(session.lease());
        }
    }

    private static List<SessionState> readSessions(PacketReader in) {
        int count = in.count(SESSION_BYTES);
        List<SessionState> sessions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            sessions.add(new SessionState(in.i8(), in.i8(), in.i8(), in.flag()));
        }
        return sessions;
    }

    private static void writeStatus(GroupStatus status, PacketWriter out) {
        out.text(status.group());
        out.i8(status.clusterId());
        out.i8(status.replica());
        out.text(status.role());
        out.i8(status.leader());
        out.i8(status.term());
        out.i8(status.commitIndex());
        out.i8(status.appliedIndex());
        out.i8(status.firstIndex());
        out.i8(status.lastIndex());
        out.i8(status.machineHash());
        out.flag(status.quorum());
        out.i4(status.replicas().size());
        for (ReplicaStatus replica : status.replicas()) {
            ValueCodec.write(replica.address(), out);
            out.text(replica.role());
            out.i8(replica.matchIndex());
            out.flag(replica.active());
            out.text(replica.state());
        }
        List<ReplicaAddress> addresses = addresses(status);
        LogAccount account = status.account();
        SeenMembers members = status.members();
        // Each part at the end is written if it or a later one has a value.
        boolean waits = !account.whyNoCommands().isEmpty();
        boolean lives = waits || account.life() != 0;
        boolean seen = lives || !members.equals(SeenMembers.UNKNOWN);
        if (seen || !account.equals(LogAccount.NONE)) {
            out.u2(status.level());
            addresses.forEach(each -> out.u2(each.level()));
            out.flag(!account.active());
            out.i8(account.lastTerm());
            out.i4(account.known().size());
            account.known().forEach(each -> ValueCodec.write(each, out));
            if (seen) {
                out.i4(members.count());
                out.i4(members.listed().size());
                for (SeenMember each : members.listed()) {
                    out.text(each.name());
                    out.text(each.state());
                }
            }
            if (lives) {
                out.i8(account.life());
            }
            if (waits) {
                out.text(account.whyNoCommands());
            }
        } else if (status.level() != FeatureLevel.FIRST || ValueCodec.hasLevels(addresses)) {
            out.u2(status.level());
            ValueCodec.writeLevels(addresses, out);
        }
    }

    private static List<ReplicaAddress> addresses(GroupStatus status) {
        return status.replicas().stream().map(ReplicaStatus::address).toList();
    }

    private static void writeReport(AutopilotReport report, PacketWriter out) {
        out.i4(report.wanted());
        out.flag(report.paused());
        out.text(report.word());
        out.text(report.lastStep());
        out.i4(report.warnings().size());
        report.warnings().forEach(out::text);
    }

    private static AutopilotReport readReport(PacketReader in) {
        return new AutopilotReport(in.i4(), in.flag(), in.text(), in.text(), readTexts(in));
    }

    private static List<String> readTexts(PacketReader in) {
        int count = in.count(TEXT_BYTES_LEAST);
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            texts.add(in.text());
        }
        return texts;
    }

    private static GroupStatus readStatus(PacketReader in) {
        GroupStatus status = new GroupStatus(
                in.text(),
                in.i8(),
                in.i8(),
                in.text(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.flag(),
                readReplicas(in),
                FeatureLevel.FIRST);
        GroupStatus levelled = in.hasMore() ? readLevels(status, in) : status;
        if (!in.hasMore(ACCOUNT_BYTES_LEAST)) {
            return levelled;
        }
        LogAccount account = readAccount(in);
        SeenMembers members = readMembers(in);
        long life = in.hasMore(Long.BYTES) ? in.i8() : 0;
        String why = in.hasMore(TEXT_BYTES_LEAST) ? in.text() : "";
        return levelled.with(new LogAccount(account.active(), account.lastTerm(), account.known(), life, why), members);
    }

    private static SeenMembers readMembers(PacketReader in) {
        if (!in.hasMore(MEMBERS_BYTES_LEAST)) {
            return SeenMembers.UNKNOWN;
        }
        int known = in.i4();
        int count = in.count(2 * TEXT_BYTES_LEAST);
        List<SeenMember> listed = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            listed.add(new SeenMember(in.text(), in.text()));
        }
        return new SeenMembers(known, listed);
    }

    private static LogAccount readAccount(PacketReader in) {
        boolean active = !in.flag();
        long lastTerm = in.i8();
        int count = in.count(EXTENT_BYTES);
        List<LogExtent> known = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            known.add(ValueCodec.readExtent(in));
        }
        return new LogAccount(active, lastTerm, known);
    }

    private static GroupStatus readLevels(GroupStatus status, PacketReader in) {
        int level = ValueCodec.readLevel(in);
        List<ReplicaAddress> addresses = ValueCodec.readLevels(addresses(status), in);
        List<ReplicaStatus> replicas = new ArrayList<>(addresses.size());
        for (int i = 0; i < addresses.size(); i++) {
            replicas.add(status.replicas().get(i).at(addresses.get(i)));
        }
        return status.with(replicas, level);
    }

    private static List<ReplicaStatus> readReplicas(PacketReader in) {
        int count = in.count(REPLICA_BYTES_LEAST);
        List<ReplicaStatus> replicas = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            replicas.add(new ReplicaStatus(ValueCodec.readAddress(in), in.text(), in.i8(), in.flag(), in.text()));
        }
        return replicas;
    }
}
