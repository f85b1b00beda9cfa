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
public record Pending(Progress progress, @Nullable Repetition repetition, String error, Payload message) {

    /** The value of the reminder without a name, which keeps its entity alive. */
    public static final Pending KEEP_ALIVE = of(Payload.NONE);

    private static final int FORMAT = 1;
    private static final List<MissedTicks> MISSED = List.of(MissedTicks.LATEST, MissedTicks.ALL, MissedTicks.SKIP);

    /**
     * The part that changes. Its size does not, so it can change in a full store.
     *
     * @param dueMillis when it is delivered next
     * @param tickMillis when it was due first, or for this tick of a repeated reminder
     */
    public record Progress(long dueMillis, long tickMillis, int failures) {

        static Progress at(long millis) {
            return new Progress(millis, millis, 0);
        }

        static Progress read(Input in) {
            return new Progress(in.i8(), in.i8(), in.u1());
        }

        Output write(Output out) {
            return out.i8(dueMillis).i8(tickMillis).u1(failures);
        }
    }

    /** How a reminder is repeated. */
    public record Repetition(long periodMillis, MissedTicks missed) {}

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
        Progress progress = Progress.read(in);
        long period = in.i8();
        Input.check(period >= 0, "the period of a reminder is negative");
        Repetition repetition = period == 0 ? null : new Repetition(period, in.oneOf(MISSED, "rule for missed ticks"));
        return new Pending(progress, repetition, in.name(), Payload.read(in));
    }

    Bytes encode() {
        return write(new Output(128 + message.bytes().size())).toValue();
    }

    Output write(Output out) {
        progress.write(out.u1(FORMAT)).i8(repetition == null ? 0 : repetition.periodMillis());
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
        return new Pending(new Progress(Courier.NEVER, progress.tickMillis(), 0), repetition, "", message);
    }

    long dueMillis() {
        return progress.dueMillis();
    }
}
