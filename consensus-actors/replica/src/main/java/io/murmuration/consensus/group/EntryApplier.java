package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.MachineErrorException;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies committed entries in order, a bounded amount in each turn. */
final class EntryApplier {

    /** Receives the result of each entry right after it was applied. */
    interface Observer {

        void applied(Entry entry);

        /**
         * A configuration change was applied.
         *
         * @param failure why the change was rejected; null if it is in force
         */
        void configured(Entry entry, @Nullable String failure);

        /** The state machine must be rebuilt before the entry is applied again. */
        void machineFailed();
    }

    /** The effort for one entry, without its bytes and those of its answer. */
    private static final long EACH = 32;

    private final ReplicaContext context;
    private final Observer observer;
    private final BooleanSupplier pauses;
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
    private final WorkBudget effort = new WorkBudget(0);

    /** @param pauses returns whether entries must wait */
    EntryApplier(ReplicaContext context, Observer observer, BooleanSupplier pauses) {
        this.context = context;
        this.observer = observer;
        this.pauses = pauses;
    }

    void take(List<Entry> committed) {
        if (!committed.isEmpty()) {
            waiting.addAll(committed);
        }
    }

    /** Discards the waiting entries, because a snapshot replaces them. */
    void drop() {
        waiting.clear();
    }

    boolean hasMore() {
        return !waiting.isEmpty() && !pauses.getAsBoolean();
    }

    /** Starts a turn. */
    void begin() {
        effort.renew(context.settings.limits().turnEffort());
    }

    /**
     * Applies waiting entries until the effort of this turn is spent. Returns their size in bytes.
     */
    long apply() {
        long bytes = 0;
        long last = 0;
        while (hasMore() && !effort.isSpent()) {
            Entry entry = waiting.remove();
            bytes += entry.sizeBytes();
            long before = context.state.machine().effort();
            if (entry.index() <= context.state.index()) {
                catchUp(entry);
            } else if (entry.type() == EntryType.CONFIGURATION) {
                configure(entry);
            } else if (isApplied(entry)) {
                observer.applied(entry);
            } else {
                // The entry is applied again after the rebuild. A replica that skipped it would
                // differ from the others from then on.
                waiting.addFirst(entry);
                bytes -= entry.sizeBytes();
                observer.machineFailed();
                break;
            }
            last = entry.index();
            long more = context.state.machine().effort() - before;
            effort.spend(EACH + more, entry.sizeBytes() + context.state.answer().length);
            if (context.state.divergence() != null || !context.isMachineAvailable()) {
                break;
            }
        }
        if (bytes > 0) {
            context.raft().applied(last);
        }
        return bytes;
    }

    private boolean isApplied(Entry entry) {
        try {
            context.state.apply(entry);
            return true;
        } catch (MachineErrorException broken) {
            return false;
        }
    }

    /**
     * Handles an entry that the state already contains, because it came from a snapshot. Only the
     * Raft core needs it.
     */
    private void catchUp(Entry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            String failure = null;
            try {
                context.raft().apply(ConfigChange.decode(entry.payload()));
                context.state.caughtUp();
            } catch (ConfigChangeException impossible) {
                failure = impossible.getMessage();
            }
            observer.configured(entry, failure);
        }
    }

    private void configure(Entry entry) {
        ConfigChange change = ConfigChange.decode(entry.payload());
        List<ReplicaAddress> named = AddressCodec.decode(ByteBuffer.wrap(change.context()));
        String failure = null;
        try {
            Configuration now = context.raft().apply(change);
            context.state.configured(entry, now, named);
        } catch (ConfigChangeException impossible) {
            // Every replica rejects this change in the same way, so skipping it keeps them equal.
            failure = impossible.getMessage();
            context.state.skipped(entry);
        }
        observer.configured(entry, failure);
    }
}
