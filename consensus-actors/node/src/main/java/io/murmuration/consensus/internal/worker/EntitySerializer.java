package io.murmuration.consensus.internal.worker;

import akka.serialization.SerializerWithStringManifest;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.consensus.internal.worker.EntityMessage.LinkFrame;
import io.murmuration.consensus.internal.worker.EntityMessage.Outgoing;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.List;

/** Serializes what regions send. Akka creates it by its name in {@code reference.conf}. */
final class EntitySerializer extends SerializerWithStringManifest {

    /** Identifies this serializer on the wire; numbers below 41 are reserved for Akka. */
    private static final int IDENTIFIER = 1_734_502_114;

    private static final String LINK = "L";
    private static final String BATCH = "B";
    private static final String FAILURE = "F";

    // The kinds of items.
    private static final int SEND = 1;
    private static final int HANDLED = 2;
    private static final int LOST = 3;
    private static final int RETURNED = 4;
    private static final int REPLY = 5;
    private static final int LEAVING = 6;
    private static final int TRACED = 7;

    private static final List<Outcome> OUTCOMES = List.of(Outcome.values());
    private static final List<Reason> REASONS = List.of(Reason.values());
    private static final List<Link.Kind> KINDS = List.of(Link.Kind.values());

    /** For Akka. */
    EntitySerializer() {}

    /** Returns how many bytes a message and the id or name beside it take at most. */
    static int size(Packed packed, String name) {
        return packed.bytes().length
                + 3
                        * (name.length()
                                + packed.manifest().length()
                                + packed.trace().length());
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        if (message instanceof LinkFrame) {
            return LINK;
        }
        return message instanceof Batch ? BATCH : FAILURE;
    }

    @Override
    public byte[] toBinary(Object message) {
        if (message instanceof LinkFrame link) {
            Link.Frame<Item<EntityMessage>> frame = link.frame();
            Output out = new Output(256 + frame.items().size() * 128);
            out.text(link.from()).i8(frame.from()).i8(frame.to()).i8(frame.serial());
            out.i8(frame.echo()).i8(frame.number()).i8(frame.acknowledged());
            out.u1(KINDS.indexOf(frame.kind())).i4(frame.items().size());
            frame.items().forEach(item -> write(out, item));
            return out.toBytes();
        }
        if (message instanceof Failure failure) {
            return write(new Output(128), failure.loss()).toBytes();
        }
        Batch batch = (Batch) message;
        Output out = new Output(128 + batch.envelopes().size() * 256);
        out.text(batch.from()).flag(batch.back()).i4(batch.envelopes().size());
        for (Envelope envelope : batch.envelopes()) {
            Packed packed = envelope.content();
            out.i4(envelope.slot()).i8(envelope.token()).flag(packed != null);
            if (packed != null) {
                write(out.text(envelope.id()), packed).text(packed.replyTo());
            }
        }
        return out.toBytes();
    }

    private static void write(Output out, Item<EntityMessage> item) {
        switch (item) {
            case Item.Send<EntityMessage> send -> {
                String trace = send.content().trace();
                out.u1(trace.isEmpty() ? SEND : TRACED).i8(send.number()).i4(send.slot());
                write(out.i8(send.token()).flag(send.urgent()).text(send.id()), send.content());
                if (!trace.isEmpty()) {
                    out.text(trace);
                }
            }
            case Item.Settled<EntityMessage> settled -> {
                Loss loss = settled.loss();
                out.u1(loss == null ? HANDLED : LOST).i8(settled.number());
                if (loss != null) {
                    write(out, loss);
                }
            }
            case Item.Reply<EntityMessage> reply -> write(out.u1(REPLY).text(reply.asker()), reply.content());
            case Item.Returned<EntityMessage> returned -> out.u1(RETURNED).i8(returned.number());
            default -> out.u1(LEAVING);
        }
    }

    private static Output write(Output out, EntityMessage content) {
        Packed packed = content instanceof Outgoing outgoing ? outgoing.packed() : (Packed) content;
        out.i4(packed.serializer()).text(packed.manifest()).i4(packed.bytes().length);
        return out.bytes(packed.bytes(), 0, packed.bytes().length);
    }

    private static Output write(Output out, Loss loss) {
        return out.u1(OUTCOMES.indexOf(loss.outcome()))
                .u1(REASONS.indexOf(loss.reason()))
                .text(loss.why());
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        Input in = new Input(ByteBuffer.wrap(bytes));
        try {
            return switch (manifest) {
                case LINK -> new LinkFrame(in.text(), frame(in));
                case FAILURE -> new Failure(loss(in));
                case BATCH ->
                    new Batch(
                            in.text(),
                            in.flag(),
                            in.list(in.count(bytes.length, "messages"), EntitySerializer::envelope));
                default -> throw new IndexOutOfBoundsException("its kind is unknown; the sender may be newer");
            };
        } catch (CoordinationException | IndexOutOfBoundsException e) {
            throw new NotSerializableException("a message between regions is malformed: " + e.getMessage());
        }
    }

    private static Link.Frame<Item<EntityMessage>> frame(Input in) {
        return new Link.Frame<>(
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                in.i8(),
                KINDS.get(in.u1()),
                in.list(in.count(in.size(), "items"), EntitySerializer::item));
    }

    private static Item<EntityMessage> item(Input in) {
        return switch (in.u1()) {
            case SEND -> new Item.Send<>(in.i8(), in.i4(), in.i8(), in.flag(), in.text(), packed(in, false));
            case TRACED -> new Item.Send<>(in.i8(), in.i4(), in.i8(), in.flag(), in.text(), traced(in));
            case HANDLED -> new Item.Settled<>(in.i8(), null);
            case LOST -> new Item.Settled<>(in.i8(), loss(in));
            case RETURNED -> new Item.Returned<>(in.i8());
            case REPLY -> new Item.Reply<>(in.text(), packed(in, false));
            case LEAVING -> new Item.Leaving<>();
            default -> throw new IndexOutOfBoundsException("the kind of an item is unknown");
        };
    }

    private static Loss loss(Input in) {
        Outcome outcome = OUTCOMES.get(in.u1());
        int reason = in.u1();
        return new Loss(outcome, reason < REASONS.size() ? REASONS.get(reason) : Reason.UNSUPPORTED, in.text());
    }

    private static Envelope envelope(Input in) {
        int slot = in.i4();
        long token = in.i8();
        return in.flag() ? new Envelope(slot, token, in.text(), packed(in, true)) : Envelope.marker(slot, token);
    }

    private static Packed traced(Input in) {
        Packed packed = packed(in, false);
        return new Packed(packed.serializer(), packed.manifest(), packed.bytes(), "", in.text());
    }

    private static Packed packed(Input in, boolean hasAsker) {
        return new Packed(
                in.i4(), in.text(), in.bytes(in.count(in.size(), "bytes")).toArray(), hasAsker ? in.text() : "");
    }
}
