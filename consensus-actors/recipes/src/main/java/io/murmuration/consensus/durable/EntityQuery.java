package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read of what entities have stored. */
public sealed interface EntityQuery {

    /**
     * Reads the state of an entity, together with its guard.
     *
     * @param knownRevision of the state, which is then left out; {@link Step#ANY} = none is known
     * @param item that the entity is about to handle; null if that need not be checked
     * @param refused the effect of that item, to measure it; null unless it has found no room
     */
    record Load(
            Target entity,
            Compare guard,
            long knownRevision,
            Step.@Nullable Settlement item,
            Step.@Nullable Change refused)
            implements EntityQuery {}

    /**
     * The answer to {@link Load}.
     *
     * @param verdict {@code STALE} if the state is not the known one
     * @param state null if there is none, or the verdict is another
     * @param shortage of the refused effect, without any times
     */
    record Loaded(
            EntityCommand.Verdict verdict,
            long stateRevision,
            @Nullable Bytes state,
            Shortage shortage) {

        public Loaded(EntityCommand.Verdict verdict, long stateRevision, @Nullable Bytes state) {
            this(verdict, stateRevision, state, Shortage.NONE);
        }
    }

    /**
     * Reads the first reminders and messages of an entity that are due.
     *
     * @param heldDepth of a message that has to wait, to read only what may pass it: the reminders
     *     and the deeper messages; that visits all before them
     * @param lastingRevision of the newest backup in a crash loop; else {@link Courier#NEVER}
     */
    record Due(Target entity, long nowMillis, int heldDepth, long lastingRevision) implements EntityQuery {

        static final int NONE_HELD = -1;

        public Due(Target entity, long nowMillis) {
            this(entity, nowMillis, NONE_HELD);
        }

        public Due(Target entity, long nowMillis, int heldDepth) {
            this(entity, nowMillis, heldDepth, Courier.NEVER);
        }
    }

    /**
     * The answer to {@link Due}.
     *
     * @param items in the order of their delivery
     * @param nextMillis when the first of the others is due; {@link Courier#NEVER} if there is none
     */
    record Batch(long revision, List<Item> items, long nextMillis, Caution caution) {}

    /** Says how a courier treats the items of a batch in a crash loop. */
    enum Caution {
        NONE,
        /** They are on trial, as a crash would take back the success of a retry. */
        TRY,
        /** They wait while another entity has an item in its last tries. */
        WAIT,
        /** They are on trial while all other entities wait. */
        TURN
    }

    /**
     * Reads when the entities of a slot have something due. It visits one message of each.
     *
     * @param after the last id of the page before; empty for the first page
     */
    record Agenda(String type, int slot, String after, long nowMillis) implements EntityQuery {}

    /** The answer to {@link Agenda}; its last page is empty. */
    record Page(long revision, List<Appointment> appointments) {}

    /** When the first reminder or message of an entity is due. */
    record Appointment(String id, long dueMillis) {}

    /** Counts what a type has stored. */
    record Count(String type) implements EntityQuery {}

    /** The answer to {@link Count}. The bytes are those that its quota counts. */
    record Usage(long states, long pending, long dead, long bytes) {}
}
