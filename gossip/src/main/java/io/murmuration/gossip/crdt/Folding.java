package io.murmuration.gossip.crdt;

import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which shares of counters this member folds into its own. A share that two members fold,
 * or that grows after it was folded, would count twice. So each has one member that may fold it,
 * and a process that is only silent keeps its shares. A member claims the writer of a process that
 * has ended, and folds it when all know that. The last writes of a process that has crashed may be
 * at a member that nobody here knows, so its shares are folded only when room is short.
 */
final class Folding {

    private static final long PAUSE_NANOS = 20_000_000;

    /** The last writes of a process that is presumed to have ended get so long to spread. */
    private static final long SPREAD_NANOS = 10_000_000_000L;

    /** A share names the folds of one round, so a round has few. */
    private static final int FOLDS_AT_ONCE = 8;

    private final Writes writes;
    private final Counters counters;
    private final Partners partners;
    private final Replication.Cluster cluster;

    /** Since when the owner of each writer has been no member. */
    private Map<Writer, Long> endedAt = new TreeMap<>();

    private final Set<Writer> claimed = new TreeSet<>();
    /** Those of them that a member has left to this one. It has all their writes. */
    private final Set<Writer> inherited = new TreeSet<>();

    private @Nullable Dot lastClaim;
    private long askedAt;

    private boolean due;
    private long dueAt;
    private boolean wasHalfFull;
    private boolean awaitsAll;

    Folding(Writes writes, Counters counters, Partners partners, Replication.Cluster cluster) {
        this.writes = writes;
        this.counters = counters;
        this.partners = partners;
        this.cluster = cluster;
    }

    /** Plans a look at the owners: they or the members have changed. */
    void lookSoon(long nowNanos) {
        if (!due || dueAt - nowNanos > PAUSE_NANOS) {
            due = true;
            dueAt = nowNanos + PAUSE_NANOS;
        }
    }

    /** The size of the state may have changed. */
    void changed(long nowNanos) {
        if (writes.isHalfFull() != wasHalfFull) {
            wasHalfFull = !wasHalfFull;
            lookSoon(nowNanos);
        }
    }

    /** Returns whether shares wait until this member has had the writes of every other one. */
    boolean awaitsAll() {
        return awaitsAll;
    }

    long untilTickNanos(long nowNanos) {
        return due ? dueAt - nowNanos : Channel.NEVER;
    }

    /** Returns whether writes of the process are expected. When room is short, only of members. */
    boolean mayGoOn(Peer owner) {
        return partners.isMember(owner) || !writes.isHalfFull();
    }

    /** Returns whether an heir may have this writer: not if its last writes may be elsewhere. */
    boolean mayBequeath(Writer writer) {
        return !claimed.contains(writer) || inherited.contains(writer);
    }

    /** Returns whether the live members outnumber those that are dead for their silence alone. */
    boolean isMajority(int apart) {
        return partners.size() + 1 > apart;
    }

    /** Returns whether a member that has seen this much knows all claims and folds of this one. */
    boolean isKnownTo(Context theirs) {
        return lastClaim == null || theirs.covers(lastClaim);
    }

    /** @param settled whether this member has a copy, and stays */
    void tick(Peer self, boolean settled, long nowNanos) {
        due = false;
        counters.applyRemovals(nowNanos);
        if (!settled) {
            awaitsAll = false;
            return;
        }
        boolean isFirst = partners.isFirst(self, nowNanos);
        List<Counters.Ownership> foldable = foldable(isFirst, nowNanos);
        claimed.retainAll(foldable.stream()
                .filter(each -> each.owner().equals(self))
                .map(Counters.Ownership::writer)
                .collect(Collectors.toCollection(TreeSet::new)));
        inherited.retainAll(claimed);
        Set<String> apart = cluster.apart();
        Map<Writer, Long> before = endedAt;
        endedAt = new TreeMap<>();
        for (Counters.Ownership each : foldable) {
            Writer writer = each.writer();
            Peer owner = each.owner();
            if (owner.equals(self) && !claimed.contains(writer)) {
                inherited.add(writer);
                claim(writer, self, nowNanos);
            } else if (writes.isHalfFull() && owner.name().equals(self.name()) && owner.uid() < self.uid()) {
                claim(writer, self, nowNanos);
            } else if (writes.isHalfFull() && !owner.name().equals(self.name()) && isOrphan(owner, apart)) {
                long since = before.getOrDefault(writer, nowNanos);
                endedAt.put(writer, since);
                if (isFirst && nowNanos - since >= SPREAD_NANOS) {
                    claim(writer, self, nowNanos);
                }
            }
        }
        foldClaimed(apart.size(), nowNanos);
        makeRoom(self, isFirst, Math.max(apart.size(), partners.mostApart()), nowNanos);
        if (!due && (!endedAt.isEmpty() || !claimed.isEmpty())) {
            due = true;
            dueAt = nowNanos + SPREAD_NANOS / 10;
        }
    }

    /** Returns the other writers whose fold has time to spread. The first member also tidies up. */
    private List<Counters.Ownership> foldable(boolean isFirst, long nowNanos) {
        if (isFirst) {
            List<Writer> known = new ArrayList<>(counters.closed().keySet());
            counters.ownerships().forEach(each -> known.add(each.writer()));
            known.stream()
                    .filter(writer -> writes.replica().context().isRetired(writer))
                    .forEach(writer -> counters.forget(writer, nowNanos));
            counters.forgetLateRemovals(nowNanos);
        }
        Writer far = writes.replica().farFromFloor();
        return counters.ownerships().stream()
                .filter(each ->
                        !each.writer().equals(writes.writer()) && each.writer().compareTo(far) > 0)
                .toList();
    }

    /** Gives up the removals that no member is about to apply, if room is short. */
    private void makeRoom(Peer self, boolean isFirst, int apart, long nowNanos) {
        if (!writes.isHalfFull()) {
            return;
        }
        for (Counters.Ownership each : counters.ownerships()) {
            boolean waits = each.owner().equals(self)
                    ? claimed.contains(each.writer()) && !mayFold(each.writer(), apart)
                    : isFirst && !mayGoOn(each.owner());
            if (waits) {
                counters.makeRoom(each.writer(), nowNanos);
            }
        }
    }

    private boolean isOrphan(Peer owner, Set<String> apart) {
        return !apart.contains(owner.name()) && !partners.mayTakePart(owner.name());
    }

    private void claim(Writer writer, Peer self, long nowNanos) {
        counters.claim(writer, self, nowNanos);
        claimed.add(writer);
        lastClaim = writes.lastDot();
        askAll(nowNanos);
    }

    private void askAll(long nowNanos) {
        partners.mergeAgain();
        awaitsAll = true;
        askedAt = nowNanos;
    }

    /** Folds when every live member knows the claims, and its writes and its view are here. */
    private void foldClaimed(int apart, long nowNanos) {
        if (claimed.isEmpty()) {
            awaitsAll = false;
        } else if (awaitsAll && partners.hasMergedAll()) {
            awaitsAll = false;
            // A new process does not know the members that were declared dead before its start.
            int most = Math.max(apart, partners.mostApart());
            List<Writer> ready =
                    claimed.stream().filter(writer -> mayFold(writer, most)).toList();
            Dot known = writes.lastDot();
            ready.stream().limit(FOLDS_AT_ONCE).forEach(writer -> fold(writer, known, nowNanos));
            if (ready.size() > FOLDS_AT_ONCE) {
                askAll(nowNanos);
            }
        } else if (!awaitsAll
                && nowNanos - askedAt >= SPREAD_NANOS
                && claimed.stream().anyMatch(writer -> mayFold(writer, apart))) {
            askAll(nowNanos);
        }
    }

    private void fold(Writer writer, Dot known, long nowNanos) {
        claimed.remove(writer);
        if (inherited.remove(writer)) {
            counters.fold(writer, known, nowNanos);
            counters.forget(writer, nowNanos);
        } else {
            counters.close(writer, nowNanos);
            counters.fold(writer, known, nowNanos);
        }
        lastClaim = writes.lastDot();
    }

    /**
     * A member that is apart may have the last writes of a process that has crashed, or a fold of
     * them. Of an inherited writer it can only have a removal. When room is short that is risked,
     * on the side of a partition that has more members.
     */
    private boolean mayFold(Writer writer, int apart) {
        return apart == 0 || (isMajority(apart) && inherited.contains(writer) && writes.isHalfFull());
    }
}
