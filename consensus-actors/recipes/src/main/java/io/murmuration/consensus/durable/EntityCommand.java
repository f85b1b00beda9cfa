package io.murmuration.consensus.durable;

/** A change of what entities have stored. Each applies at one revision, or not at all. */
public sealed interface EntityCommand
        permits Step,
                EntityCommand.Send,
                EntityCommand.Call,
                EntityCommand.Delete,
                EntityCommand.Skip,
                EntityCommand.MoveDead {

    /**
     * Stores a message.
     *
     * @param messageId under which only the first message for that entity is stored; empty = none
     * @param sentMillis by the wall clock of its sender. Reminders due later come behind it
     */
    record Send(Target to, String messageId, Payload message, long sentMillis) implements EntityCommand {}

    /**
     * A {@link Send} or a {@link Step} for which an entity has called, outside of an effect. It
     * gets the order and the room of an effect.
     *
     * @param sender see {@link Target#sender}
     * @param depth of the reminder or stored message that the entity handles
     */
    record Call(long sender, int depth, Room room, EntityCommand write) implements EntityCommand {}

    /** What a {@link Call} may use. The ordinal is on the wire. */
    enum Room {
        OF_NEW_WORK,
        /** The reserve of the store, within the quota of its type. */
        RESERVE,
        /** The reserve, also beyond that quota. */
        BEYOND_QUOTA;

        /**
         * Returns the room for the calls of that stored work. No quota holds it up, as a backlog
         * may be what fills it. But a single reminder may set itself again, so it passes only the
         * quota of its own type. A repeated one is new work.
         */
        public static Room of(Step.Settlement work, boolean isOwnType) {
            if (!work.isOfReminder()) {
                return BEYOND_QUOTA;
            } else if (work.next() != null) {
                return OF_NEW_WORK;
            }
            return isOwnType ? BEYOND_QUOTA : RESERVE;
        }
    }

    /** Deletes the state and the reminders of an entity, wherever it runs. */
    record Delete(String type, String id) implements EntityCommand {}

    /** Sets the first message aside that waits for an entity. */
    record Skip(String type, String id) implements EntityCommand {}

    /**
     * Deletes messages that were set aside, or stores them again behind the others.
     *
     * @param number of one; 0 = the oldest, as many as one command takes
     */
    record MoveDead(String type, long number, boolean retries) implements EntityCommand {}

    /** Why a command has changed nothing, unless it is {@code DONE}. The ordinal is on the wire. */
    enum Verdict {
        DONE,
        /** The slot no longer runs under the token. */
        FENCED,
        /** The state has another revision. */
        STALE,
        /** The reminder or message was handled, replaced or deleted. */
        GONE
    }

    /**
     * The answer of the store.
     *
     * @param revision the newest one after the command
     * @param count of the keys that it has deleted, set aside or stored again, for an operator
     */
    record Result(long revision, Verdict verdict, int count) {}
}
