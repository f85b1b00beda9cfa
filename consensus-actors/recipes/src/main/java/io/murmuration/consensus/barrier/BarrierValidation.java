package io.murmuration.consensus.barrier;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;

/**
 * Validates commands for barriers and latches without looking at the state of the store. Each check
 * throws {@link CoordinationException}. The limits are the same for all replicas and releases,
 * because every replica must reject the same commands.
 */
public final class BarrierValidation {

    /** Maximum bytes of a name. */
    public static final int NAME_BYTES = 256;

    /** Maximum number of parties of a barrier. */
    public static final int PARTIES = 1_000;

    /** Maximum count of a latch. */
    public static final int COUNT = 1_000_000;

    private static final int NODE_BYTES = 256;

    private BarrierValidation() {}

    /**
     * Validates a command.
     *
     * @throws CoordinationException if it is invalid
     */
    public static void check(BarrierCommand command) {
        switch (command) {
            case BarrierCommand.Arrive arrive -> {
                checkName(arrive.name(), "barrier");
                between(arrive.parties(), 1, PARTIES, "a barrier cannot have " + arrive.parties() + " parties");
                checkSize(arrive.node(), NODE_BYTES, "the node name");
            }
            case BarrierCommand.Leave leave -> checkName(leave.name(), "barrier");
            case BarrierCommand.Count count -> {
                checkName(count.name(), "latch");
                checkTotal(count.total());
                between(count.by(), 1, COUNT, "a latch cannot be counted down by " + count.by());
            }
            case BarrierCommand.Promise promise -> {
                checkName(promise.name(), "latch");
                checkTotal(promise.total());
                checkSize(promise.node(), NODE_BYTES, "the node name");
            }
            default -> checkName(command.name(), "latch");
        }
    }

    /**
     * Validates the count of a latch.
     *
     * @throws CoordinationException if it is out of range
     */
    public static void checkTotal(int total) {
        between(total, 1, COUNT, "a latch cannot count " + total);
    }

    /**
     * Validates the number of parties of a barrier.
     *
     * @throws CoordinationException if it is out of range
     */
    public static void checkParties(int parties) {
        between(parties, 1, PARTIES, "a barrier cannot have " + parties + " parties");
    }

    /**
     * Validates a name.
     *
     * @param what "barrier" or "latch"
     * @throws CoordinationException if it is invalid
     */
    public static void checkName(String name, String what) {
        require(!name.isEmpty(), "the name of a " + what + " is empty");
        checkSize(name, NAME_BYTES, "the name of a " + what);
        require(
                name.chars().noneMatch(letter -> letter == '#' || Character.isISOControl(letter))
                        && Bytes.of(name).utf8().equals(name),
                "the name of a " + what + " must not contain # or control characters");
    }

    private static void between(long value, long least, long most, String otherwise) {
        require(value >= least && value <= most, otherwise + ": choose " + least + " to " + most);
    }

    private static void checkSize(String text, int most, String what) {
        int size = Bytes.of(text).size();
        if (size > most) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, what + " has " + size + " bytes, the limit is " + most);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw CoordinationException.refused(Reason.MALFORMED, otherwise);
        }
    }
}
