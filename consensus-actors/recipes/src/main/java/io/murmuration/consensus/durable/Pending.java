package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of a reminder or a stored message. Times are those of the wall clock, since they must
 * also pass while no node runs.
 *
 * @param repetition null unless it is a repeated reminder
 * @param error why it has failed last, once it is set aside
 */
public record Pending(
        Source source, Progress progress, @Nullable Repetition repetition, String error, Payload message) {

    /** The value of the reminder without a name, which keeps its entity alive. */
    public static final Pending KEEP_ALIVE = of(Payload.NONE);

    private static final int FORMAT = 1;
    private static final List<MissedTicks> MISSED = List.of(MissedTicks.LATEST, MissedTicks.ALL, MissedTicks.SKIP);

    /**
     * Where it comes from. The store fills it in.
     *
     * @param sender a hash of the entity whose effect it is; 0 for a message from outside
     * @param depth the number of effects that have led to it, up to {@link #DEEPEST}
     * @param sentMillis of a message; 0 for a reminder
     */
    public record Source(long sender, int depth, long sentMillis) {

        static final Source NONE = new Source(0, 0, 0);
        static final int DEEPEST = 255;

        private static final int BYTES = 17;

        /**
         * Reads it from a stored value. The compiler C2 of Java 17 reads zeros from the clone of a
         * short copy with a constant length, so this makes no such copy.
         */
        static Source of(Bytes value) {
            return read(new Input(ByteBuffer.wrap(value.toArray(), 1, BYTES)));
        }

        static Source read(Input in) {
            return new Source(in.i8(), in.u1(), in.i8());
        }

        Output write(Output out) {
            return out.i8(sender).u1(depth).i8(sentMillis);
        }
    }

    /**
     * The part that changes. Its size does not, so it can change in a full store.
     *
     * @param dueMillis when it is delivered next
     * @param tickMillis when it was due first, or for this tick of a repeated reminder
     */
    public record Progress(long dueMillis, long tickMillis, int failures, Shortage shortage) {

        public Progress(long dueMillis, long tickMillis, int failures) {
            this(dueMillis, tickMillis, failures, Shortage.NONE);
        }

        Progress with(int nextFailures, Shortage next) {
            return new Progress(dueMillis, tickMillis, nextFailures, next);
        }

        static Progress at(long millis) {
            return new Progress(millis, millis, 0);
        }

        /** Reads the failures alone from a stored value. */
        static int failuresOf(Bytes value) {
            return value.at(1 + Source.BYTES + 2 * Long.BYTES);
        }

        static Progress read(Input in) {
            return new Progress(in.i8(), in.i8(), in.u1(), Shortage.read(in));
        }

        Output write(Output out) {
            return shortage.write(out.i8(dueMillis).i8(tickMillis).u1(failures));
        }
    }

    /** How a reminder is repeated. */
    public record Repetition(long periodMillis, MissedTicks missed) {}

    /** Makes one that is not stored yet. */
    public Pending(Progress progress, @Nullable Repetition repetition, String error, Payload message) {
        this(Source.NONE, progress, repetition, error, message);
    }

    /** Returns a message, which is due at once. */
    public static Pending of(Payload message) {
        return at(0, null, message);
    }

    /** Returns a reminder. */
    public static Pending at(long dueMillis, @Nullable Repetition repetition, Payload message) {
        return new Pending(Progress.at(dueMillis), repetition, "", message);
    }

    public static Pending decode(Bytes value) {
        return read(new Input(ByteBuffer.wrap(value.toArray())));
    }

    static Pending read(Input in) {
        int format = in.u1();
        if (format != FORMAT) {
            throw StoreFormat.unknown("stored message", format);
        }
        Source source = Source.read(in);
        Progress progress = Progress.read(in);
        long period = in.i8();
        Input.check(period >= 0, "the period of a reminder is negative");
        Repetition repetition = period == 0 ? null : new Repetition(period, in.oneOf(MISSED, "rule for missed ticks"));
        return new Pending(source, progress, repetition, in.name(), Payload.read(in));
    }

    Bytes encode() {
        return write(new Output(128 + message.bytes().size())).toValue();
    }

    Output write(Output out) {
        progress.write(source.write(out.u1(FORMAT))).i8(repetition == null ? 0 : repetition.periodMillis());
        if (repetition != null) {
            out.u1(MISSED.indexOf(repetition.missed()));
        }
        return message.write(out.text(error));
    }

    /** A message has no time. */
    boolean isOfReminder() {
        return progress.tickMillis() != 0;
    }

    /** Returns a reminder that is never due, while it is set aside. */
    Pending resting() {
        return with(new Progress(Courier.NEVER, progress.tickMillis(), 0), "");
    }

    Pending with(Progress next, String why) {
        return new Pending(source, next, repetition, why, message);
    }

    Pending from(Source origin) {
        return new Pending(origin, progress, repetition, error, message);
    }

    /**
     * Returns when it is delivered next. A retry or a tick that is over twice as far away as it can
     * be was timed by a clock that was ahead, and is due now.
     */
    long dueMillis(long nowMillis) {
        long due = progress.dueMillis();
        if (due == Courier.NEVER || (progress.failures() == 0 && repetition == null)) {
            return due;
        }
        long period = repetition == null || progress.failures() > 0 ? 0 : repetition.periodMillis();
        return (due - nowMillis) / 2 > Math.max(period, Item.LONGEST_PAUSE_MILLIS) ? nowMillis : due;
    }
}
