package io.murmuration.consensus.barrier;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.barrier.BarrierCommand.Answer;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;

/**
 * Byte format of the commands for barriers and latches. Errors are those of {@link StoreFormat}.
 */
public final class BarrierMessages {

    public static final int COMMAND = 12;

    private static final int ARRIVE = 1;
    private static final int LEAVE = 2;
    private static final int COUNT = 3;
    private static final int PROMISE = 4;
    private static final int RESET = 5;

    private BarrierMessages() {}

    /** Returns the command. Decode its response with {@link #decodeAnswer}. */
    public static byte[] encode(BarrierCommand command) {
        BarrierValidation.check(command);
        return StoreFormat.encode(COMMAND, out -> {
            out.key(Bytes.of(command.name()));
            switch (command) {
                case BarrierCommand.Arrive arrive ->
                    out.u1(ARRIVE)
                            .flag(arrive.isDouble())
                            .i4(arrive.parties())
                            .i8(arrive.session())
                            .key(Bytes.of(arrive.node()));
                case BarrierCommand.Leave leave ->
                    out.u1(LEAVE).i8(leave.session()).i8(leave.party());
                case BarrierCommand.Count count ->
                    out.u1(COUNT)
                            .i4(count.total())
                            .i4(count.by())
                            .i8(count.session())
                            .i8(count.party());
                case BarrierCommand.Promise promise ->
                    out.u1(PROMISE).i4(promise.total()).i8(promise.session()).key(Bytes.of(promise.node()));
                case BarrierCommand.Reset _ -> out.u1(RESET);
            }
        });
    }

    /** Reads and validates what follows the kind and format of the command. */
    static BarrierCommand read(Input in) {
        String name = in.name();
        int kind = in.u1();
        BarrierCommand command = switch (kind) {
            case ARRIVE -> new BarrierCommand.Arrive(name, in.flag(), in.i4(), in.i8(), in.name());
            case LEAVE -> new BarrierCommand.Leave(name, in.i8(), in.i8());
            case COUNT -> new BarrierCommand.Count(name, in.i4(), in.i4(), in.i8(), in.i8());
            case PROMISE -> new BarrierCommand.Promise(name, in.i4(), in.i8(), in.name());
            case RESET -> new BarrierCommand.Reset(name);
            default -> throw StoreFormat.unknown("command for a barrier", kind);
        };
        in.end();
        BarrierValidation.check(command);
        return command;
    }

    /** Writes what follows the revision in the response. */
    static void write(Answer answer, Output out) {
        out.i8(answer.number()).u1(PartyState.ALL.indexOf(answer.state()));
    }

    /** Decodes the response to a command. */
    public static Answer decodeAnswer(byte[] answer) {
        return StoreFormat.decode(answer, in -> {
            in.i8();
            return new Answer(in.i8(), in.oneOf(PartyState.ALL, "the state of a party"));
        });
    }
}
