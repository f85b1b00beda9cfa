package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.LogAccount;
import io.murmuration.consensus.exchange.LogExtent;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.ReplicaReport;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.IdentityInquiry;
import io.murmuration.consensus.group.IdentityInquiry.Verdict;
import io.murmuration.consensus.group.LogExtents;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that each replica id has only one log. A replica that starts again first asks the others
 * whether its id is in use, or its log is outdated ({@link IdentityInquiry}). Running voters
 * exchange how far their logs are durable, so that they can answer. Only the replica's actor uses
 * this.
 */
final class IdentityCheck {

    private static final Logger LOG = LoggerFactory.getLogger(IdentityCheck.class);
    private static final long REPEAT_NANOS = 1_000_000_000L;

    /**
     * Dependencies of the check.
     *
     * @param endpointOf returns where a replica is, null if unknown
     * @param recorded returns the address of a replica in the group's state, null if it has none
     * @param events receives the results
     * @param stop stops this replica, with the reason
     */
    record Parts(
            long group,
            ReplicaAddress self,
            Raft raft,
            Transport transport,
            LongFunction<@Nullable String> endpointOf,
            LongFunction<@Nullable ReplicaAddress> recorded,
            Consumer<GroupEvent> events,
            Consumer<String> stop) {}

    private final Parts parts;
    private final long life;
    private final long beganNanos;
    private final LogExtents extents;
    private @Nullable IdentityInquiry inquiry;
    private boolean active;
    private boolean changed;
    private boolean warned;
    private long toldRivalsNanos;
    private List<String> rivals = List.of();

    /**
     * Starts the check.
     *
     * @param life random, different for each start
     * @param made whether the log is new, so that there can be no copy
     */
    IdentityCheck(Parts parts, long life, boolean made, long nowNanos) {
        this.parts = parts;
        this.life = life;
        beganNanos = nowNanos;
        toldRivalsNanos = nowNanos;
        extents = new LogExtents(parts.self().replica(), parts.raft());
        if (made) {
            takePart();
        } else {
            inquiry = new IdentityInquiry(new Self(), life, nowNanos);
        }
    }

    /** Returns whether this replica may take part in the protocol. */
    boolean isActive() {
        return active;
    }

    /** Sets the endpoints of other members that advertise this replica. */
    void rivals(List<String> endpoints) {
        rivals = endpoints;
    }

    /** Sends requests and reports that are due. */
    void tick(long nowNanos) {
        IdentityInquiry open = inquiry;
        if (open != null) {
            inquire(open, nowNanos);
        }
        if (!active) {
            return;
        }
        if (changed) {
            changed = false;
            voters().forEach(endpoint -> report(endpoint, nowNanos));
        }
        if (!rivals.isEmpty() && nowNanos - toldRivalsNanos >= REPEAT_NANOS) {
            toldRivalsNanos = nowNanos;
            rivals.forEach(endpoint -> report(endpoint, nowNanos));
        }
    }

    private void inquire(IdentityInquiry open, long nowNanos) {
        List<String> others = voters();
        ReplicaAddress before = parts.recorded().apply(parts.self().replica());
        if (before != null && !Set.of("", parts.self().endpoint()).contains(before.endpoint())) {
            others.add(before.endpoint());
        }
        for (IdentityInquiry.Question question : open.tick(others, rivals, nowNanos)) {
            parts.transport()
                    .send(question.endpoint(), new Packet.Ask(parts.group(), new Request.DescribeGroup(question.id())));
        }
        settle(open, nowNanos);
    }

    private void settle(IdentityInquiry open, long nowNanos) {
        Verdict verdict = open.verdict();
        if (verdict == Verdict.FREE) {
            long[] longest = open.longest();
            parts.raft().defer(longest[0], longest[1]);
            if (!active) {
                takePart();
            }
        }
        if (open.isDone()) {
            inquiry = null;
            parts.raft().defer(0, 0);
        }
        if (verdict == Verdict.TAKEN) {
            report(open.rival(), nowNanos);
            parts.stop().accept(open.why());
        } else if (verdict == Verdict.OUTDATED) {
            active = false;
            parts.events().accept(new GroupEvent.Outdated(open.why()));
        }
    }

    private void takePart() {
        active = true;
        parts.events().accept(new GroupEvent.Active());
    }

    /** Returns the endpoints of the other voters. */
    private List<String> voters() {
        List<String> endpoints = new ArrayList<>();
        ReplicaSet voters = parts.raft().configuration().voters();
        for (int i = 0; i < voters.size(); i++) {
            long voter = voters.at(i);
            String endpoint =
                    voter == parts.self().replica() ? null : parts.endpointOf().apply(voter);
            if (endpoint != null) {
                endpoints.add(endpoint);
            }
        }
        return endpoints;
    }

    private void report(String endpoint, long nowNanos) {
        ReplicaReport report = new ReplicaReport(
                life,
                active,
                extents.own(),
                nowNanos - beganNanos,
                parts.self().node(),
                parts.self().endpoint());
        parts.transport().send(endpoint, new Packet.Report(parts.group(), report));
    }

    /** Called when a write is durable, with the responses that can be sent now. */
    void acknowledged(List<RaftMessage> responses) {
        changed |= extents.acknowledged(responses);
    }

    /**
     * Called for each request. It may come from this replica itself, sent to another of its
     * addresses.
     */
    void asked(Request request) {
        if (inquiry != null && request instanceof Request.DescribeGroup) {
            inquiry.cameBack(request.id());
        }
    }

    /** Handles a response or a report. */
    void take(Packet packet, long nowNanos) {
        if (packet instanceof Packet.Report report) {
            told(report.report(), nowNanos);
        } else if (packet instanceof Packet.Answer answer && inquiry != null) {
            Response response = answer.response();
            GroupStatus status = response instanceof Response.Group group ? group.status() : null;
            if (inquiry.answered(response.id(), status) && status != null) {
                status.account().known().forEach(this::told);
            }
            settle(inquiry, nowNanos);
        }
    }

    /** An endpoint cannot be reached. */
    void unreachable(String endpoint, boolean refused) {
        if (inquiry != null) {
            inquiry.unreachable(endpoint, refused);
        }
    }

    private void told(ReplicaReport report, long nowNanos) {
        long teller = report.extent().replica();
        if (teller != parts.self().replica()) {
            told(report.extent());
        } else if (report.life() != life && active) {
            meet(report, nowNanos);
        }
    }

    private void told(LogExtent extent) {
        extents.told(extent, parts.raft().configuration());
    }

    /**
     * Rule I-5: of two running replicas with one id, the one with the longer log stays, or else the
     * older one.
     */
    private void meet(ReplicaReport other, long nowNanos) {
        String where = other.node() + " at " + other.endpoint();
        if (other.active() && stays(other, nowNanos)) {
            active = false;
            parts.stop()
                    .accept("replica " + Long.toHexString(parts.self().replica()) + " is also running on " + where
                            + ", and stays there: the data directory of this node is a copy of that one's. Give this"
                            + " node an empty directory");
            return;
        }
        if (!warned) {
            warned = true;
            LOG.warn(
                    "another node uses a copy of this node's data directory; this node keeps its replica: replica={}"
                            + " copy={}",
                    Long.toHexString(parts.self().replica()),
                    where);
        }
        if (other.active()) {
            report(other.endpoint(), nowNanos);
        }
    }

    private boolean stays(ReplicaReport other, long nowNanos) {
        LogExtent own = extents.own();
        if (!other.extent().equals(own)) {
            return other.extent().isBeyond(own.term(), own.index());
        }
        long longer = other.activeNanos() - (nowNanos - beganNanos);
        return longer > 0 || (longer == 0 && other.life() > life);
    }

    /**
     * Adds to a status what other replicas need for their own check at the start, and how this node
     * sees the members.
     */
    Response complete(Response.Group group, boolean stopped, SeenMembers members, String whyNoCommands) {
        Raft raft = parts.raft();
        long lastTerm = Math.max(0, raft.termAt(raft.lastIndex()));
        GroupStatus status = group.status()
                .with(new LogAccount(active && !stopped, lastTerm, extents.all(), life, whyNoCommands), members);
        return new Response.Group(group.id(), status);
    }

    /** The current state of this replica. */
    private final class Self implements IdentityInquiry.Asker {

        @Override
        public long replica() {
            return parts.self().replica();
        }

        @Override
        public long term() {
            return parts.raft().term();
        }

        @Override
        public long lastTerm() {
            return parts.raft().termAt(lastIndex());
        }

        @Override
        public long lastIndex() {
            return parts.raft().lastIndex();
        }

        @Override
        public boolean isVoter(long replica) {
            return parts.raft().configuration().isVoter(replica);
        }
    }
}
