package io.murmuration.consensus.command;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.OlderReplicas;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What the bytes of all commands, queries and responses of the store have in common.
 *
 * <p>Commands and queries start with their number and the version of their format, one byte each.
 * Numbers are never reused. A response starts with 0 and the newest revision, or with the ordinal
 * of a {@link Reason} plus one if the request was rejected.
 *
 * <p>Encoders throw {@link CoordinationException} with outcome not done for requests that every
 * store rejects. Decoders throw it for a rejection, and with outcome unknown for a response that
 * they cannot read.
 */
public final class StoreFormat {

    public static final int OK = 0;

    /** The number of the one command and query that may have {@link Limits#STEP_BYTES}. */
    public static final int STEP = 19;

    private static final int VERSION = 1;
    private static final List<Reason> REASONS = List.of(Reason.values());

    private StoreFormat() {}

    /** Returns a command or query, of which {@code body} writes what follows the version. */
    public static byte[] encode(int number, Consumer<Output> body) {
        return encode(number, 128, body);
    }

    /** Does the same with a buffer for this many bytes, which grows if there are more. */
    public static byte[] encode(int number, int capacity, Consumer<Output> body) {
        Output out = new Output(capacity).u1(number).u1(VERSION);
        body.accept(out);
        checkSize(number, out.size());
        return out.toBytes();
    }

    /** Returns the bytes of a command or query for reading, after checking how many there are. */
    public static Input open(ByteBuffer request) {
        checkSize(request.hasRemaining() ? request.get(request.position()) : 0, request.remaining());
        return new Input(request);
    }

    private static void checkSize(int number, int size) {
        int most = number == STEP ? Limits.STEP_BYTES : Limits.COMMAND_BYTES;
        if (size > most) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a command has " + size + " bytes, the limit is " + most + ": split it");
        }
    }

    /** Reads the number of a command or query, and checks the version of its format. */
    public static int number(Input request) {
        int number = request.u1();
        int version = request.u1();
        if (version != VERSION) {
            throw CoordinationException.refused(
                    Reason.UNSUPPORTED,
                    "a command or query has format " + version + ": this release reads format " + VERSION);
        }
        return number;
    }

    public static CoordinationException unknown(String what, int number) {
        return CoordinationException.refused(
                Reason.UNSUPPORTED, "unknown kind of " + what + ": " + number + "; the sender may run a newer release");
    }

    /**
     * Returns the response to a command or query.
     *
     * @param out a buffer that may be used again for the next response
     * @param body executes the request, and writes what follows the revision. It may reject the
     *     request, which has then changed nothing
     * @param revision returns the newest revision after the request
     */
    public static byte[] answer(Output out, Consumer<Output> body, LongSupplier revision) {
        out.dropFirst(out.size());
        out.u1(OK).i8(0);
        try {
            body.accept(out);
        } catch (CoordinationException refused) {
            return refusal(refused);
        }
        out.setI8(1, revision.getAsLong());
        return out.takeAll();
    }

    /**
     * Returns the response for a rejected command or query.
     *
     * <p>If the command has a session, the response is kept with the session, and its length is
     * part of the state hash. So a message for a command that is rejected when it is applied must
     * be the same in all releases. This does not concern commands that are rejected before they get
     * into the log.
     */
    public static byte[] refusal(CoordinationException refused) {
        return new Output(64)
                .u1(1 + REASONS.indexOf(refused.reason()))
                .i8(refused.detail())
                .text(String.valueOf(refused.getMessage()))
                .toBytes();
    }

    /**
     * Decodes a response.
     *
     * @param decoder reads it from the revision on
     */
    public static <T> T decode(byte[] answer, Function<Input, T> decoder) {
        Input input = new Input(answer, 0, answer.length);
        CoordinationException refused;
        try {
            int state = input.u1();
            if (state == OK) {
                T decoded = decoder.apply(input);
                input.end();
                return decoded;
            }
            refused = refusal(state, input);
        } catch (CoordinationException unreadable) {
            throw new CoordinationException(
                    Outcome.UNKNOWN,
                    Reason.UNSUPPORTED,
                    "the response of the store cannot be read: " + unreadable.getMessage(),
                    0);
        }
        throw refused;
    }

    /**
     * Returns the newest revision after any command.
     *
     * @param isTxn whether the response says if the guards held
     */
    public static long revisionOf(byte[] answer, boolean isTxn) {
        Input input = new Input(answer, 0, answer.length);
        int state = input.u1();
        if (state != OK) {
            throw refusal(state, input);
        }
        long revision = input.i8();
        if (isTxn && !input.flag()) {
            throw CoordinationException.refused(Reason.STALE_VERSION, "a condition did not hold");
        }
        return revision;
    }

    private static CoordinationException refusal(int state, Input input) {
        if (state > REASONS.size()) {
            throw unknown("refusal", state);
        }
        long detail = input.i8();
        String message = OlderReplicas.explain(input.text());
        return new CoordinationException(Outcome.NOT_DONE, REASONS.get(state - 1), message, detail);
    }
}
