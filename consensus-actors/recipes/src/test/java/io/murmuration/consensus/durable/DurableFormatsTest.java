package io.murmuration.consensus.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.format.FormatList;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The commands of entities are in the log, and their keys and values in snapshots and backups. */
class DurableFormatsTest {

    private static final Target ZOE = new Target("cart", 30, 4_096, "Zoë");
    private static final Payload MESSAGE = new Payload(33, "Add", "traceparent:x", Bytes.of("{}"));
    private static final Pending REPEATED = new Pending(
            new Pending.Source(3, 4, 6),
            new Pending.Progress(7, 5, 2),
            new Pending.Repetition(1_000, MissedTicks.SKIP),
            "why",
            MESSAGE);

    @Test
    void theKeysStay() {
        EntityKeys keys = ZOE.keys();

        assertThat(Stream.of(
                                keys.state("Zoë"),
                                ZOE.pending().concat(EntityKeys.message(255)),
                                ZOE.pending().concat(EntityKeys.reminder("expire")),
                                keys.slots(),
                                keys.dead(255),
                                keys.seen("Zoë", "first"),
                                keys.expiry(16, 255))
                        .map(Bytes::utf8))
                .containsExactly(
                        "/_entities/cart#s/Zoë",
                        "/_entities/cart#q/0007004Zoëm00000000000000ff",
                        "/_entities/cart#q/0007004Zoërexpire",
                        "/_entities/cart#n",
                        "/_entities/cart#x/00000000000000ff",
                        "/_entities/cart#i/004Zoëfirst",
                        "/_entities/cart#e/000000000000001000000000000000ff");
    }

    @TestFactory
    Stream<DynamicTest> theBytesStay() {
        FormatList formats = FormatList.stored("durable");
        Map.of("message", Pending.of(MESSAGE), "repeated reminder", REPEATED, "keep alive", Pending.KEEP_ALIVE)
                .forEach((name, value) -> formats.format(
                        name, value, each -> each.encode().toArray(), bytes -> Pending.decode(Bytes.wrap(bytes))));
        EntityCommand.Send send = new EntityCommand.Send(ZOE, "first", MESSAGE, 4);
        Compare guard = Compare.leads("_slot/cart/7", 9);
        Step.Change change = new Step.Change(
                true,
                Bytes.of("{}"),
                List.of(new Step.Reminder("a", REPEATED), new Step.Reminder("b", null)),
                List.of(send));
        Step.Settlement settlement = new Step.Settlement(Bytes.of("ra"), 8, REPEATED.progress(), "why");
        Map.<String, EntityCommand>of(
                        "step", new Step(ZOE, guard, 3, settlement, change),
                        "empty step", new Step(ZOE, guard, Step.ANY, null, Step.Change.NONE),
                        "send", send,
                        "call", new EntityCommand.Call(3, 2, EntityCommand.Room.RESERVE, send),
                        "delete", new EntityCommand.Delete("cart", "Zoë"),
                        "skip", new EntityCommand.Skip("cart", "Zoë"),
                        "move dead", new EntityCommand.MoveDead("cart", 5, true))
                .forEach((name, command) ->
                        formats.format(name, command, EntityCodec::encode, DurableFormatsTest::read));
        return formats.tests();
    }

    private static EntityCommand read(byte[] bytes) {
        Input in = new Input(ByteBuffer.wrap(bytes));
        assertThat(List.of(in.u1(), in.u1())).containsExactly(EntityCodec.NUMBER, 1);
        return EntityCodec.readCommand(in);
    }
}
