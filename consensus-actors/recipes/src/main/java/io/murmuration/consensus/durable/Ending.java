package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import org.jspecify.annotations.Nullable;

/**
 * How a command of an entity has ended.
 *
 * @param loss what its sender is told; null if it has taken effect
 * @param shortage of the effect of a reminder or a stored message
 */
public record Ending(Kind kind, @Nullable Loss loss, Shortage shortage) {

    public Ending(Kind kind, @Nullable Loss loss) {
        this(kind, loss, Shortage.NONE);
    }

    /** The consequence for a reminder or a stored message. */
    public enum Kind {
        /** A durable entity has settled it, in the step of its effect. */
        SETTLED,
        /** Another entity has handled it, and it is still stored. */
        HANDLED,
        /** It was handled, replaced or deleted before. */
        GONE,
        /** It is at fault: that counts towards setting it aside. */
        FAILED,
        /** Its handler has thrown an error for which the process ends. */
        FATAL,
        /** It comes again. A move, a quota or an outage is not its fault. */
        POSTPONED,
        /** The same for one that waits in a stash, which a reminder may have to empty. */
        STASHED
    }

    public static final Ending SETTLED = new Ending(Kind.SETTLED, null);
    public static final Ending HANDLED = new Ending(Kind.HANDLED, null);
    public static final Ending GONE = new Ending(Kind.GONE, Loss.dropped(Reason.NOT_KEPT, "it is stored no longer"));
    public static final Ending FATAL = new Ending(Kind.FATAL, Loss.unknown(Reason.MACHINE, "it has ended its node"));

    public static Ending failed(Loss loss) {
        return new Ending(Kind.FAILED, loss);
    }

    public static Ending postponed(Loss loss) {
        return new Ending(Kind.POSTPONED, loss);
    }

    /** Returns the text of the loss; empty if there is none. */
    public String why() {
        return loss == null ? "" : loss.why();
    }
}
