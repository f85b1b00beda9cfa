package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.durable.EntityCommand.Verdict;
import io.murmuration.consensus.lock.LockKey;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bytes of each {@link EntityCommand} and {@link EntityQuery}, and of their answers. */
public final class EntityCodec {

    /** The number of the command, and that of the query. */
    public static final int NUMBER = 36;

    private static final int STEP = 1;
    private static final int SEND = 2;
    private static final int DELETE = 3;
    private static final int MOVE_DEAD = 4;
    private static final int SKIP = 5;
    private static final int CALL = 6;

    private static final int LOAD = 1;
    private static final int DUE = 2;
    private static final int AGENDA = 3;
    private static final int COUNT = 4;

    private static final List<EntityCommand.Room> ROOMS = List.of(EntityCommand.Room.values());

    private static final List<Verdict> VERDICTS = List.of(Verdict.values());

    private static final List<EntityQuery.Caution> CAUTIONS = List.of(
            EntityQuery.Caution.NONE, EntityQuery.Caution.TRY, EntityQuery.Caution.WAIT, EntityQuery.Caution.TURN);

    private EntityCodec() {}

    /** Returns a command. Decode its answer with {@link #decodeResult}. */
    public static byte[] encode(EntityCommand command) {
        return StoreFormat.encode(NUMBER, 512, out -> writeCommand(out, command));
    }

    private static void writeCommand(Output out, EntityCommand command) {
        if (command instanceof Step step) {
            step.entity().write(out.u1(STEP)).guards(List.of(step.guard())).i8(step.stateRevision());
            optional(out, step.settlement(), settlement -> write(out, settlement));
            write(out, step.change());
        } else if (command instanceof EntityCommand.Send send) {
            write(out.u1(SEND), send);
        } else if (command instanceof EntityCommand.Call call) {
            out.u1(CALL).i8(call.sender()).u1(call.depth()).u1(ROOMS.indexOf(call.room()));
            writeCommand(out, call.write());
        } else if (command instanceof EntityCommand.Delete delete) {
            out.u1(DELETE).text(delete.type()).text(delete.id());
        } else if (command instanceof EntityCommand.Skip skip) {
            out.u1(SKIP).text(skip.type()).text(skip.id());
        } else if (command instanceof EntityCommand.MoveDead move) {
            out.u1(MOVE_DEAD).text(move.type()).i8(move.number()).flag(move.retries());
        }
    }

    /** Returns a query. */
    public static byte[] encode(EntityQuery query) {
        return StoreFormat.encode(NUMBER, out -> {
            if (query instanceof EntityQuery.Load load) {
                load.entity().write(out.u1(LOAD)).guards(List.of(load.guard())).i8(load.knownRevision());
                optional(out, load.item(), item -> write(out, item));
                optional(out, load.refused(), change -> write(out, change));
            } else if (query instanceof EntityQuery.Due due) {
                due.entity()
                        .write(out.u1(DUE))
                        .i8(due.nowMillis())
                        .i4(due.heldDepth())
                        .i8(due.lastingRevision());
            } else if (query instanceof EntityQuery.Agenda agenda) {
                out.u1(AGENDA)
                        .text(agenda.type())
                        .u2(agenda.slot())
                        .text(agenda.after())
                        .i8(agenda.nowMillis());
            } else if (query instanceof EntityQuery.Count count) {
                out.u1(COUNT).text(count.type());
            }
        });
    }

    private static <T> void optional(Output out, @Nullable T value, Consumer<T> write) {
        out.flag(value != null);
        if (value != null) {
            write.accept(value);
        }
    }

    private static void write(Output out, Step.Settlement settlement) {
        out.key(settlement.name()).i8(settlement.revision());
        optional(out, settlement.next(), next -> next.write(out));
        optional(out, settlement.error(), out::text);
        out.flag(settlement.needsRoom());
    }

    private static void write(Output out, Step.Change change) {
        checkLimits(change);
        optional(out.flag(change.deletes()), change.state(), out::value);
        out.i4(change.reminders().size());
        for (Step.Reminder reminder : change.reminders()) {
            optional(out.text(reminder.name()), reminder.value(), value -> value.write(out));
        }
        out.i4(change.sends().size());
        change.sends().forEach(send -> write(out, send));
    }

    /** The store would only say that the command is malformed. */
    private static void checkLimits(Step.Change change) {
        Bytes state = change.state();
        if (state != null && state.size() > Limits.VALUE_BYTES) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "the state has " + state.size() + " bytes, the limit is " + Limits.VALUE_BYTES);
        } else if (Math.max(change.reminders().size(), change.sends().size()) > Step.MOST) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "an effect has more than " + Step.MOST + " reminders or messages");
        }
    }

    private static void write(Output out, EntityCommand.Send send) {
        send.message().write(send.to().write(out).text(send.messageId())).i8(send.sentMillis());
    }

    static EntityCommand readCommand(Input in) {
        int kind = in.u1();
        EntityCommand command = kind == CALL
                ? new EntityCommand.Call(in.i8(), in.u1(), room(in), command(in.u1(), in))
                : command(kind, in);
        in.end();
        return command;
    }

    private static EntityCommand.Room room(Input in) {
        int room = in.u1();
        Input.check(room < ROOMS.size(), "the room of a call is unknown");
        return ROOMS.get(room);
    }

    private static EntityCommand command(int kind, Input in) {
        return switch (kind) {
            case STEP -> new Step(Target.read(in), guard(in), in.i8(), settlement(in), change(in));
            case SEND -> send(in);
            case DELETE -> new EntityCommand.Delete(Target.readType(in), Target.readId(in));
            case SKIP -> new EntityCommand.Skip(Target.readType(in), Target.readId(in));
            case MOVE_DEAD -> new EntityCommand.MoveDead(Target.readType(in), in.i8(), in.flag());
            default -> throw StoreFormat.unknown("command of entities", kind);
        };
    }

    static EntityQuery readQuery(Input in) {
        int kind = in.u1();
        EntityQuery query = switch (kind) {
            case LOAD ->
                new EntityQuery.Load(
                        Target.read(in), guard(in), in.i8(), settlement(in), in.flag() ? change(in) : null);
            case DUE -> new EntityQuery.Due(Target.read(in), in.i8(), in.i4(), in.i8());
            case AGENDA ->
                new EntityQuery.Agenda(Target.readType(in), in.u2(), Target.readName(in, EntityKeys.ID_BYTES), in.i8());
            case COUNT -> new EntityQuery.Count(Target.readType(in));
            default -> throw StoreFormat.unknown("query of entities", kind);
        };
        in.end();
        return query;
    }

    private static Compare guard(Input in) {
        List<Compare> guards = in.guards();
        Input.check(
                guards.size() == 1
                        && guards.get(0).target() == Compare.Target.HOLDS
                        && LockKey.isOurs(guards.get(0).range().from()),
                "the guard of an entity is not that of an election");
        return guards.get(0);
    }

    private static Step.@Nullable Settlement settlement(Input in) {
        return in.flag()
                ? new Step.Settlement(
                        in.key(),
                        in.i8(),
                        in.flag() ? Pending.Progress.read(in) : null,
                        in.flag() ? in.name() : null,
                        in.flag())
                : null;
    }

    private static Step.Change change(Input in) {
        return new Step.Change(
                in.flag(),
                in.flag() ? in.value() : null,
                in.list(in.count(Step.MOST, "reminders"), EntityCodec::reminder),
                in.list(in.count(Step.MOST, "messages"), EntityCodec::send));
    }

    private static Step.Reminder reminder(Input in) {
        return new Step.Reminder(Target.readName(in, EntityKeys.NAME_BYTES), in.flag() ? Pending.read(in) : null);
    }

    private static EntityCommand.Send send(Input in) {
        return new EntityCommand.Send(
                Target.read(in), Target.readName(in, EntityKeys.NAME_BYTES), Payload.read(in), in.i8());
    }

    static void writeResult(Output out, Verdict verdict, int count) {
        out.u1(VERDICTS.indexOf(verdict)).i4(count);
    }

    public static EntityCommand.Result decodeResult(byte[] answer) {
        return StoreFormat.decode(
                answer, in -> new EntityCommand.Result(in.i8(), in.oneOf(VERDICTS, "verdict"), in.i4()));
    }

    static void writeLoaded(Output out, EntityQuery.Loaded loaded) {
        optional(out.u1(VERDICTS.indexOf(loaded.verdict())).i8(loaded.stateRevision()), loaded.state(), out::value);
        loaded.shortage().write(out);
    }

    public static EntityQuery.Loaded decodeLoaded(byte[] answer) {
        return StoreFormat.decode(answer, in -> {
            in.i8();
            return new EntityQuery.Loaded(
                    in.oneOf(VERDICTS, "verdict"), in.i8(), in.flag() ? in.value() : null, Shortage.read(in));
        });
    }

    static void writeBatch(Output out, List<Item> items, long nextMillis, EntityQuery.Caution caution) {
        out.i4(items.size());
        items.forEach(item -> item.value().write(out.key(item.name()).i8(item.revision())));
        out.i8(nextMillis).u1(CAUTIONS.indexOf(caution));
    }

    public static EntityQuery.Batch decodeBatch(byte[] answer) {
        return StoreFormat.decode(
                answer,
                in -> new EntityQuery.Batch(
                        in.i8(),
                        in.list(
                                in.count(Limits.ENTRIES, "items"),
                                item -> new Item(item.key(), item.i8(), Pending.read(item))),
                        in.i8(),
                        caution(in.u1())));
    }

    private static EntityQuery.Caution caution(int code) {
        Input.check(code < CAUTIONS.size(), "the caution of a batch is unknown");
        return CAUTIONS.get(code);
    }

    static void writePage(Output out, List<EntityQuery.Appointment> appointments) {
        out.i4(appointments.size());
        appointments.forEach(each -> out.text(each.id()).i8(each.dueMillis()));
    }

    public static EntityQuery.Page decodePage(byte[] answer) {
        return StoreFormat.decode(
                answer,
                in -> new EntityQuery.Page(
                        in.i8(),
                        in.list(
                                in.count(Limits.ENTRIES, "entities"),
                                each -> new EntityQuery.Appointment(each.text(), each.i8()))));
    }

    static void writeUsage(Output out, EntityQuery.Usage usage) {
        out.i8(usage.states()).i8(usage.pending()).i8(usage.dead()).i8(usage.bytes());
    }

    public static EntityQuery.Usage decodeUsage(byte[] answer) {
        return StoreFormat.decode(answer, in -> {
            in.i8();
            return new EntityQuery.Usage(in.i8(), in.i8(), in.i8(), in.i8());
        });
    }
}
