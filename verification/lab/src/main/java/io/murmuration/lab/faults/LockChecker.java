package io.murmuration.lab.faults;

import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.lab.faults.HoldInterval.Grant;
import io.murmuration.testkit.history.LockFact;
import io.murmuration.testkit.history.LockFact.Cause;
import io.murmuration.testkit.history.LockJudge;
import io.murmuration.testkit.history.LockTrail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the logs of lock clients with the changes of the queues of locks and elections.
 *
 * <p>The store does not record why an entry was deleted from a queue. It was released if its holder
 * had logged the release, or never knew of the grant; otherwise the session must have ended, with
 * all its entries.
 */
final class LockChecker {

    /**
     * The log of a lock client.
     *
     * @param wokeNanos the end of each pause of its process
     */
    record Account(String name, List<LockEvent> lockEvents, List<Long> wokeNanos) {}

    private final Map<Grant, HoldInterval> holdIntervals = new TreeMap<>();
    private final List<LockEvent> writes = new ArrayList<>();
    private final Map<Grant, Long> tickets = new TreeMap<>();
    private final Map<Grant, Long> grantedNanos = new TreeMap<>();
    private final LockTrail trail = new LockTrail();
    private final List<String> breaches = new ArrayList<>();

    private LockChecker() {}

    /**
     * Returns the violations.
     *
     * @param committed all revisions, with previous entries
     * @param heardNanos when a watcher first saw a revision, for those that changed queues
     */
    static List<String> check(List<Account> accounts, List<Changed> committed, Map<Long, Long> heardNanos) {
        LockChecker checker = new LockChecker();
        accounts.forEach(checker::read);
        committed.stream()
                .filter(revision -> heardNanos.containsKey(revision.revision()))
                .forEach(revision -> checker.changed(revision, heardNanos.getOrDefault(revision.revision(), 0L)));
        checker.holdIntervals.forEach(checker::told);
        checker.writes.forEach(checker::written);
        LockJudge.checkComplete(checker.trail.facts()).ifPresent(breach -> checker.breaches.add(breach.toString()));
        return checker.breaches;
    }

    private void read(Account account) {
        TreeSet<Grant> mine = new TreeSet<>();
        for (LockEvent lockEvent : account.lockEvents()) {
            Grant grant = Grant.of(lockEvent);
            if (lockEvent.is(LockEvent.What.WROTE) || lockEvent.is(LockEvent.What.REFUSED)) {
                writes.add(lockEvent);
            } else {
                holdIntervals
                        .computeIfAbsent(grant, any -> new HoldInterval(lockEvent.nanos()))
                        .take(lockEvent);
                mine.add(grant);
            }
        }
        for (long woke : account.wokeNanos()) {
            mine.forEach(grant ->
                    holdIntervals.getOrDefault(grant, new HoldInterval(0)).woke(woke));
        }
    }

    private void changed(Changed revision, long heardNanos) {
        TreeSet<Long> ended = new TreeSet<>();
        for (Change change : revision.changes()) {
            KeyValue previous = change.previous();
            if (previous == null || !LockTrail.isOfLocks(previous.key()) || previous.session() == 0) {
                continue;
            }
            LockEntry before = LockEntry.of(previous);
            HoldInterval holdInterval = holdIntervals.get(Grant.of(before));
            if (change.isDelete() && before.isHeld() && holdInterval != null) {
                if (!holdInterval.hasLeft(heardNanos)) {
                    ended.add(before.session());
                }
                long counted = holdInterval.untilNanos(heardNanos);
                if (holdInterval.hasTerm() && counted > heardNanos) {
                    breaches.add(
                            "revision " + revision.revision() + " releases a lock that is valid for its holder for "
                                    + (counted - heardNanos) / 1_000_000 + " ms more: " + before);
                }
            }
        }
        trail.changed(revision, List.copyOf(ended), gone -> causeOf(gone, ended), heardNanos);
        for (Change change : revision.changes()) {
            if (!change.isDelete()
                    && LockTrail.isOfLocks(change.entry().key())
                    && change.entry().session() != 0) {
                LockEntry now = LockEntry.of(change.entry());
                if (now.isHeld()) {
                    tickets.put(Grant.of(now), now.ticket());
                    grantedNanos.putIfAbsent(Grant.of(now), heardNanos);
                }
            }
        }
    }

    private static Cause causeOf(LockEntry gone, Set<Long> ended) {
        if (ended.contains(gone.session())) {
            return Cause.SESSION_ENDED;
        }
        return gone.isHeld() ? Cause.RELEASED : Cause.CANCELLED;
    }

    private void told(Grant grant, HoldInterval holdInterval) {
        Long ticket = tickets.get(grant);
        if (ticket == null) {
            breaches.add("a client received a grant that the store never made: " + grant);
            return;
        }
        trail.add(new LockFact.Told(ticket, grant.token(), holdInterval.toldNanos()));
        trail.add(new LockFact.LetGo(ticket, holdInterval.untilNanos(grantedNanos.getOrDefault(grant, 0L))));
    }

    /** Checks refused writes. The order of revisions shows whether the others were allowed. */
    private void written(LockEvent lockEvent) {
        HoldInterval holdInterval = holdIntervals.get(Grant.of(lockEvent));
        boolean held = holdInterval != null && holdInterval.hasTerm() && lockEvent.nanos() < holdInterval.untilNanos(0);
        if (held && lockEvent.is(LockEvent.What.REFUSED)) {
            breaches.add("a write was refused although its client held the lock: " + lockEvent);
        }
    }
}
