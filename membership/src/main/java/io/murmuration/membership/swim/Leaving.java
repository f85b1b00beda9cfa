package io.murmuration.membership.swim;

import io.murmuration.membership.member.MemberState;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Leaves the cluster. The node first informs its observers and repeats the message until they
 * acknowledge, since they would otherwise declare it dead. Then gossip spreads the update.
 */
final class Leaving {

    private static final long RESEND_NANOS = 300_000_000;
    private static final int MAX_TRIES = 3;
    private static final int MAX_TOLD = 8;

    private final Node node;
    private final MemberTable table;
    private final MemberUpdates memberUpdates;
    private final Map<String, Entry> waiting = new LinkedHashMap<>();
    private @Nullable MemberRecord leaveRecord;
    private int tries;
    private int acknowledged;
    private long resendAt = Node.NEVER;
    private long timeoutAt = Node.NEVER;

    Leaving(Node node, MemberTable table, MemberUpdates memberUpdates) {
        this.node = node;
        this.table = table;
        this.memberUpdates = memberUpdates;
    }

    boolean isUnderWay() {
        return leaveRecord != null;
    }

    /** Starts to leave. Returns true if there is no other member to inform. */
    boolean start() {
        for (Entry observer : table.rings().observersOf(table.self())) {
            waiting.put(observer.name(), observer);
        }
        for (Entry other : table.others()) {
            if (waiting.size() >= Math.min(MAX_TOLD, 2 * node.settings.probe().observers())) {
                break;
            }
            waiting.putIfAbsent(other.name(), other);
        }
        leaveRecord = recordOfLeave();
        table.join(leaveRecord, null, node.nowNanos());
        memberUpdates.enqueue(table.self());
        memberUpdates.rounds().sendToAll();
        if (waiting.isEmpty()) {
            return true;
        }
        timeoutAt = node.nowNanos() + node.settings.upkeep().leaveTimeout().toNanos();
        sendLeave();
        return false;
    }

    /** Members that this node misses may take it for dead. */
    private MemberRecord recordOfLeave() {
        MemberRecord own = table.self().record;
        boolean refutes = own.incarnation() + MemberRecord.LEAVE_STEP <= UpdateFilter.MAX_INCARNATION
                && table.all().stream().anyMatch(each -> !each.answering && each.state() != MemberState.LEFT);
        return new MemberRecord(
                own.id(),
                own.incarnation() + (refutes ? MemberRecord.LEAVE_STEP : 0),
                MemberState.LEFT,
                own.attributes());
    }

    private void sendLeave() {
        MemberRecord record = leaveRecord;
        if (record == null) {
            return;
        }
        tries++;
        resendAt = tries < MAX_TRIES ? node.nowNanos() + RESEND_NANOS : Node.NEVER;
        for (Entry observer : waiting.values()) {
            node.send(observer, new SwimMessage.Leave(node.nextSeq(), record));
        }
    }

    void onAck(Entry from) {
        if (leaveRecord != null && waiting.remove(from.name()) != null) {
            acknowledged++;
        }
    }

    /** Returns true when the node may stop: all have acknowledged, or the timeout is over. */
    boolean tick() {
        if (leaveRecord == null) {
            return false;
        }
        Iterator<Entry> told = waiting.values().iterator();
        while (told.hasNext()) {
            if (!told.next().isLive()) {
                told.remove();
            }
        }
        if (waiting.isEmpty() || node.nowNanos() >= timeoutAt) {
            return true;
        }
        if (node.nowNanos() >= resendAt) {
            sendLeave();
        }
        return false;
    }

    /** Sends the updates a last time. Returns how many members have acknowledged. */
    int finish() {
        // The queue ends with this process, so its updates get no later round.
        memberUpdates.rounds().round(node.nowNanos());
        resendAt = Node.NEVER;
        timeoutAt = Node.NEVER;
        waiting.clear();
        return acknowledged;
    }

    long nextAt() {
        return Math.min(resendAt, timeoutAt);
    }
}
