package io.murmuration.testkit.history;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives {@link LockFact}s for the {@link LockJudge} from changes of the keys of locks. The
 * changes come from a log, or from a watch of the locks' prefixes with previous values. Not
 * thread-safe.
 */
public final class LockTrail {

    /** Finds out why lock requests were removed. */
    @FunctionalInterface
    public interface Causes {

        LockFact.Cause of(LockEntry removed);
    }

    private static final String DELAY = "#delay";

    private final List<LockFact> facts = new ArrayList<>();

    /** Returns whether a key belongs to locks. Those on trees have other rules, and do not. */
    public static boolean isOfLocks(Bytes key) {
        return LockKey.isOurs(key) && !LockKey.isOfTree(key);
    }

    /**
     * Adds the changes of one revision. Revisions must come in order. Other keys are ignored.
     *
     * @param ended sessions that ended at this revision
     * @param atNanos time of the grants, see {@link LockFact.Granted}
     */
    public void changed(Changed revision, List<Long> ended, Causes causes, long atNanos) {
        RevisionFacts changes = new RevisionFacts(revision.revision(), causes, atNanos);
        ended.forEach(session -> facts.add(new LockFact.SessionEnded(changes.revision, session)));
        revision.changes().stream()
                .filter(change -> isOfLocks(change.entry().key()))
                .forEach(changes::add);
        changes.finish();
    }

    /** Adds something that a client did or learned. */
    public void add(LockFact fact) {
        facts.add(fact);
    }

    /** Returns all facts so far, as a view. */
    public List<LockFact> facts() {
        return Collections.unmodifiableList(facts);
    }

    /** The changes of one revision. */
    private final class RevisionFacts {

        private final long revision;
        private final Causes causes;
        private final long atNanos;
        private final List<LockFact> removed = new ArrayList<>();
        private final List<LockFact> added = new ArrayList<>();

        /** For each request: in how many queues it changed, and in how many it is. */
        private final Map<Long, int[]> queues = new TreeMap<>();

        RevisionFacts(long revision, Causes causes, long atNanos) {
            this.revision = revision;
            this.causes = causes;
            this.atNanos = atNanos;
        }

        void add(Change change) {
            KeyValue previous = change.previous();
            String key = change.entry().key().utf8();
            if (key.endsWith(DELAY)) {
                String name = key.substring(0, key.length() - DELAY.length());
                removed.add(
                        change.isDelete() ? new LockFact.Opened(revision, name) : new LockFact.Shut(revision, name));
            } else if (change.isDelete() && previous != null) {
                LockEntry entry = LockEntry.of(previous);
                if (isFirstQueue(entry)) {
                    removed.add(new LockFact.Gone(revision, entry.ticket(), causes.of(entry)));
                }
            } else if (!change.isDelete()) {
                set(LockEntry.of(change.entry()), previous == null ? null : LockEntry.of(previous));
            }
        }

        private void set(LockEntry entry, @Nullable LockEntry before) {
            if (!isFirstQueue(entry)) {
                return;
            }
            if (before == null) {
                added.add(new LockFact.Asked(revision, claim(entry)));
            }
            if (entry.isHeld() && (before == null || before.token() != entry.token())) {
                added.add(new LockFact.Granted(revision, entry.ticket(), entry.token(), atNanos));
            }
        }

        private boolean isFirstQueue(LockEntry entry) {
            int[] counted = queues.computeIfAbsent(
                    entry.ticket(), any -> new int[] {0, entry.names().size()});
            counted[0]++;
            return counted[0] == 1;
        }

        void finish() {
            queues.forEach((ticket, counted) -> {
                if (counted[0] != counted[1]) {
                    removed.add(new LockFact.Torn(revision, ticket));
                }
            });
            facts.addAll(removed);
            facts.addAll(added);
        }
    }

    private static LockClaim claim(LockEntry entry) {
        List<String> names = entry.names().stream()
                .map(name -> LockKey.queue(entry.space(), name).utf8())
                .toList();
        int rank = entry.space() == LockSpace.ELECTIONS ? 255 - entry.priority() : 0;
        return new LockClaim(
                entry.ticket(), entry.session(), names, mode(entry.mode()), rank, entry.permits(), entry.limit());
    }

    private static LockClaim.Mode mode(LockMode mode) {
        return switch (mode) {
            case EXCLUSIVE -> LockClaim.Mode.EXCLUSIVE;
            case SHARED -> LockClaim.Mode.SHARED;
            case PERMITS -> LockClaim.Mode.PERMITS;
        };
    }
}
