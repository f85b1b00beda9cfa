package io.murmuration.consensus.entity;

/** Whether an actor that has to stop may be waiting for the answer to a message. */
public enum Urgency {
    NONE,

    /** A slot that stops takes the message all the same. */
    AWAITED,

    /** It is also dropped if it cannot be handled before its slot has moved. */
    OVERDUE;

    /**
     * The ask of an actor that stops is awaited. So may be what it tells, and an ask whose actor is
     * not known. These count once a stop on the sender's node has used half of its time.
     *
     * @param isOfStopping whether the slot of the actor that has sent it stops
     * @param isOfOverdue whether that slot has used half of its time
     * @param isAnyOverdue whether any slot of that node has
     */
    public static Urgency of(boolean isAsk, boolean isOfStopping, boolean isOfOverdue, boolean isAnyOverdue) {
        if (isAsk && isOfStopping) {
            return isOfOverdue ? OVERDUE : AWAITED;
        }
        return isAnyOverdue && (isAsk || isOfStopping) ? AWAITED : NONE;
    }
}
