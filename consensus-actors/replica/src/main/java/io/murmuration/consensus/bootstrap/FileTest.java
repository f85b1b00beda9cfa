package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.group.ReplicaFacts;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the arbiter takes files of this node: at its start, and while it leads and another
 * replica leaves. It runs beside the calls for the record, which must wait for no file.
 */
final class FileTest {

    private static final long PAUSE_NANOS = SECOND / 2;
    private static final long RETRY_NANOS = 2 * SECOND;

    /** A test that takes longer gets another beside it, as its connection may be dead. */
    private static final long SILENT_NANOS = 10 * SECOND;

    private static final int MOST_OPEN = 3;

    private final RecordCalls calls;
    private final ArbitrationEffects effects;
    private int open;
    private boolean isAwaited;
    private long nextNanos;
    private boolean hasPassed;
    private String problem = "";

    /** The leadership in which the open tests began, and the entry that was applied then. */
    private @Nullable Renewal renewal;

    private long index;

    FileTest(RecordCalls calls, ArbitrationEffects effects, long now) {
        this.calls = calls;
        this.effects = effects;
        nextNanos = now;
    }

    boolean hasPassed() {
        return hasPassed;
    }

    /** Returns why no test of this process has passed; empty if one has, or it is too early. */
    String problem() {
        return problem;
    }

    /** Returns whether this node leads, and another replica waits for its test. */
    boolean isAwaited() {
        return isAwaited;
    }

    /** @param leading null unless this node leads the store */
    void look(Situation seen, @Nullable Renewal leading, long now) {
        ReplicaFacts store = seen.store();
        long applied = store == null ? 0 : store.appliedIndex();
        isAwaited = leading != null && store != null && isAnotherLeaving(seen, store);
        boolean isDue = !hasPassed || (leading != null && isAwaited && leading.testedIndex() < applied);
        if (!isDue || now - nextNanos < 0 || open == MOST_OPEN || !calls.isFresh()) {
            return;
        } else if (open == 0) {
            renewal = leading;
            index = applied;
        } else if (!hasPassed && problem.isEmpty()) {
            problem = "it has not taken a small file for " + SILENT_NANOS / SECOND + " s";
        }
        open++;
        nextNanos = now + SILENT_NANOS;
        effects.testFile();
    }

    /** A test before the removal of a voter would not count. */
    private static boolean isAnotherLeaving(Situation seen, ReplicaFacts store) {
        return seen.fleet().instances().stream()
                .filter(each -> each.stage() == Stage.LEAVING && each.member().isLive() && each.holds(seen.cluster()))
                .mapToLong(each -> each.advertisement().replicaId())
                .anyMatch(id -> store.voters().stream().noneMatch(voter -> voter.replica() == id));
    }

    /** @param why empty if the test has passed */
    void ended(String why, long now) {
        open--;
        hasPassed |= why.isEmpty();
        problem = hasPassed ? "" : why;
        nextNanos = now + (why.isEmpty() ? PAUSE_NANOS : RETRY_NANOS);
        if (why.isEmpty() && renewal != null) {
            renewal.tested(index);
        }
    }
}
