package io.murmuration.consensus.internal.worker;

import akka.serialization.SerializerWithStringManifest;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Serializes what regions of entities send. Akka creates it by its name in {@code reference.conf}.
 */
final class EntitySerializer extends SerializerWithStringManifest {

    /** Identifies this serializer on the wire; numbers below 41 are reserved for Akka. */
    private static final int IDENTIFIER = 1_734_502_114;

    private static final String BATCH = "B";
    private static final String FAILURE = "F";
    private static final int FIXED_BYTES = 4 + 8 + 1 + 2 + 4 + 2 + 2 + 4;
    private static final List<Outcome> OUTCOMES = List.of(Outcome.values());
    private static final List<Reason> REASONS = List.of(Reason.values());

    /** For Akka. */
    EntitySerializer() {}

    /** Returns how many bytes an envelope takes in a batch at most. */
    static int size(Envelope<EntityMessage> envelope) {
        return envelope.content() instanceof Packed packed
                ? FIXED_BYTES
                        + packed.bytes().length
                        + packed.replyTo().length()
                        + 3 * (envelope.id().length() + packed.manifest().length())
                : FIXED_BYTES;
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        return message instanceof Batch ? BATCH : FAILURE;
    }

    @Override
    public byte[] toBinary(Object message) {
        if (message instanceof Failure failure) {
            return new Output(128)
                    .u1(OUTCOMES.indexOf(failure.outcome()))
                    .u1(REASONS.indexOf(failure.reason()))
                    .text(failure.why())
                    .toBytes();
        }
        Batch batch = (Batch) message;
        Output out = new Output(128 + batch.envelopes().size() * 256);
        out.text(batch.from()).flag(batch.back()).i4(batch.envelopes().size());
        for (Envelope<EntityMessage> envelope : batch.envelopes()) {
            out.i4(envelope.slot()).i8(envelope.token()).flag(envelope.content() != null);
            if (envelope.content() instanceof Packed packed) {
                out.text(envelope.id()).i4(packed.serializer()).text(packed.manifest());
                out.i4(packed.bytes().length)
                        .bytes(packed.bytes(), 0, packed.bytes().length)
                        .text(packed.replyTo());
            }
        }
        return out.toBytes();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        Input in = new Input(ByteBuffer.wrap(bytes));
        try {
            if (manifest.equals(FAILURE)) {
                Outcome outcome = OUTCOMES.get(in.u1());
                int reason = in.u1();
                return new Failure(
                        outcome, reason < REASONS.size() ? REASONS.get(reason) : Reason.UNSUPPORTED, in.text());
            }
            Input.check(manifest.equals(BATCH), "its kind is unknown; the sender may run a newer release");
            return new Batch(
                    in.text(), in.flag(), in.list(in.count(bytes.length, "messages"), EntitySerializer::envelope));
        } catch (CoordinationException | IndexOutOfBoundsException e) {
            throw new NotSerializableException("a message between regions of entities is malformed: " + e.getMessage());
        }
    }

    private static Envelope<EntityMessage> envelope(Input in) {
        int slot = in.i4();
        long token = in.i8();
        if (!in.flag()) {
            return Envelope.marker(slot, token);
        }
        return new Envelope<>(
                slot,
                token,
                in.text(),
                new Packed(
                        in.i4(),
                        in.text(),
                        in.bytes(in.count(in.size(), "bytes")).toArray(),
                        in.text()));
    }
}
