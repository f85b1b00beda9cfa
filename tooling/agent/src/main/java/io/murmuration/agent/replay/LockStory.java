package io.murmuration.agent.replay;

import io.murmuration.consensus.internal.record.RaftReplay;
import io.murmuration.consensus.machine.Holding;
import io.murmuration.consensus.session.SessionInput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Which sessions one replica has let expire, and what they held. */
final class LockStory {

    private static final long MILLI = 1_000_000;

    /** A replica that applies an entry this much later says so. */
    private static final long LATE_NANOS = 1_000 * MILLI;

    /** The time to live of a session, and when its client was heard. */
    private record Client(long ttlNanos, long heardAt) {}

    private final Timeline timeline;
    private final LostLocks losses;
    private final String node;
    private final Map<Long, Client> clients = new HashMap<>();
    private final Set<Long> ownerless = new HashSet<>();
    private final Set<Long> told = new HashSet<>();

    LockStory(Timeline timeline, LostLocks losses, String node) {
        this.timeline = timeline;
        this.losses = losses;
        this.node = node;
    }

    private void tell(long session, long atNanos, String text) {
        String about = Long.toHexString(session);
        timeline.add(new Step(atNanos, node, Incident.Kind.LOCK, about, text));
    }

    /** The wall clock of the node was set: what it remembers moves with it. */
    void clockMoved(long nanos) {
        clients.replaceAll((session, client) -> new Client(client.ttlNanos(), client.heardAt() + nanos));
    }

    /** Tells the last step of the replay. */
    void step(RaftReplay replay, long now) {
        SessionInput input = replay.sessionInput();
        if (input instanceof SessionInput.Leads leads) {
            for (SessionInput.Remaining each : leads.sessions()) {
                long silent = (each.ttlMillis() - each.leftMillis()) * MILLI;
                clients.put(each.session(), new Client(each.ttlMillis() * MILLI, now - silent));
                tell(
                        each.session(),
                        now,
                        "is the new leader: the session ends in " + Text.span(each.leftMillis() * MILLI)
                                + ", unless its client is heard");
            }
        } else if (input instanceof SessionInput.Opened opened) {
            clients.put(opened.session(), new Client(opened.ttlMillis() * MILLI, now));
        } else if (input instanceof SessionInput.OwnerEnded ended) {
            ownerless.add(ended.session());
        } else if (input instanceof SessionInput.Renewed renewed) {
            long heardAt = now - (replay.nowNanos() - renewed.arrivedNanos());
            clients.merge(
                    renewed.session(),
                    new Client(0, heardAt),
                    (before, next) -> new Client(before.ttlNanos(), next.heardAt()));
        }
        for (long session : replay.expired()) {
            expired(session, now);
        }
        for (RaftReplay.Ended ended : replay.ended()) {
            losses.ended(ended);
            if (!told.add(ended.session())) {
                continue; // a process applies its log again when it starts
            }
            long atNanos = ended.wallMillis() * MILLI;
            String later = Math.abs(now - atNanos) < LATE_NANOS
                    ? ""
                    : "; the leader has done so at " + Text.time(atNanos, "HH:mm:ss.SSS");
            for (Holding held : ended.held()) {
                tell(
                        ended.session(),
                        now,
                        "takes " + held.what() + " (token " + held.token() + ") from " + LostLocks.name(held)
                                + (held.next().isEmpty() ? "" : ", and gives it to " + held.next())
                                + later);
            }
        }
    }

    private void expired(long session, long now) {
        Client client = clients.remove(session);
        if (ownerless.remove(session)) {
            tell(session, now, "lets the session expire: its process has crashed, or was replaced by a new one");
            losses.silent(session, now, "took its process for ended");
            return;
        }
        if (client == null) {
            tell(session, now, "lets the session expire: its client was not heard for its time to live");
            return;
        }
        String silence = "was not heard for " + Text.span(now - client.heardAt())
                + (client.ttlNanos() == 0 ? "" : ", and its time to live is " + Text.span(client.ttlNanos()));
        tell(session, client.heardAt(), "hears the client of the session for the last time");
        tell(session, now, "lets the session expire: its client " + silence);
        losses.silent(session, client.heardAt(), silence);
    }
}
