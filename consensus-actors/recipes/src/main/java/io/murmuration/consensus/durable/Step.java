package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that one command of an entity changes.
 *
 * @param guard holds while its slot runs under the same token
 * @param stateRevision that the state must have; 0 = there is none, {@link #ANY} = no matter
 * @param settlement of the reminder or message that was the command; null for another command
 */
public record Step(
        Target entity,
        Compare guard,
        long stateRevision,
        @Nullable Settlement settlement,
        Change change) implements EntityCommand {

    public static final long ANY = -1;

    /** The limit for the reminders of an entity, and for the messages of a step. */
    public static final int MOST = 100;

    /**
     * What the entity wants.
     *
     * @param deletes whether its state and its former reminders go
     * @param state null to leave it as it is
     */
    public record Change(boolean deletes, @Nullable Bytes state, List<Reminder> reminders, List<Send> sends) {

        public static final Change NONE = new Change(false, null, List.of(), List.of());

        public static Change of(Reminder reminder) {
            return new Change(false, null, List.of(reminder), List.of());
        }
    }

    /**
     * Sets a reminder. Of two with one name, the later one counts.
     *
     * @param name empty for that which keeps the entity alive
     * @param value null to cancel it
     */
    public record Reminder(String name, @Nullable Pending value) {}

    /**
     * What becomes of an {@link Item}. It is deleted if both of the last are null.
     *
     * @param next its new times
     * @param error with which it is set aside
     * @param needsRoom whether the step is refused like the effect whose shortage {@code next} has
     */
    public record Settlement(
            Bytes name,
            long revision,
            Pending.@Nullable Progress next,
            @Nullable String error,
            boolean needsRoom) {

        public Settlement(Bytes name, long revision, Pending.@Nullable Progress next, @Nullable String error) {
            this(name, revision, next, error, false);
        }

        /**
         * Returns the end of the same item for as long as it has this message. Its revision changes
         * with each failure, as while it waits in a stash.
         */
        public Settlement whileItHas(String manifest, Bytes message) {
            return new Settlement(name, markOf(manifest, message), null, null);
        }

        /** Returns what stands for a message in the place of a revision. It is negative. */
        static long markOf(String manifest, Bytes message) {
            return Bytes.of(manifest).concat(message).fingerprint() | Long.MIN_VALUE;
        }

        boolean namesMessage() {
            return revision < 0;
        }

        public boolean isOfReminder(String reminder) {
            return name.equals(EntityKeys.reminder(reminder));
        }

        public boolean isOfReminder() {
            return name.startsWith(EntityKeys.REMINDER);
        }
    }
}
