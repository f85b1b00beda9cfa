package io.murmuration.lab.durable;

/** What happens in a run. */
enum Count {
    MOVES,
    ANSWERS,
    ASKS_NOT_DONE,
    ASKS_UNKNOWN,
    UNKNOWN_BUT_SAVED,
    TRANSFERS,
    REPEATED_SENDS,
    REMINDERS_FIRED,
    REMINDERS_CANCELLED,
    TICKS,
    NOTES,
    NOTES_REPEATED,
    SET_ASIDE,
    SAGAS,
    PLAIN_SAGAS,
    NODES_ENDED,
    STEPS_FENCED,
    STEPS_STALE,
    STEPS_GONE,
    STEPS_OVER_QUOTA
}
