package io.murmuration.membership.internal.replay;

import io.murmuration.membership.internal.record.CoreRecord;
import io.murmuration.membership.internal.record.EffectHash;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.membership.internal.record.RecordHead;
import io.murmuration.membership.internal.record.RecordOutput;
import io.murmuration.membership.internal.record.StateScope;
import io.murmuration.membership.internal.record.StateWriter;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Effects;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.RefuseReason;
import io.murmuration.membership.swim.Swim;
import io.murmuration.membership.swim.SwimInput;
import io.murmuration.membership.swim.SwimSettings;
import io.murmuration.membership.wire.PacketCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records what the membership protocol takes in, and a hash of what it gives out. It stands between
 * the protocol and the effects of its owner. Belongs to the owner's thread.
 */
public final class SwimRecorder implements SwimInput.Listener, Effects {

    /** The state of the protocol. */
    static final StateScope SCOPE = new StateScope(
            List.of(
                    "io.murmuration.membership.swim.",
                    "io.murmuration.membership.member.",
                    "io.murmuration.gossip.",
                    "io.murmuration.failuredetector."),
            List.of(Effects.class, SwimInput.Listener.class));

    /** The kinds of steps. */
    static final int TICK = 0;

    static final int RAN = 1;
    static final int RECEIVED = 2;
    static final int OTHER = 3;

    /** Not a step: the hash of all effects since the last one. */
    static final int CHECK = 4;

    private final Effects effects;
    private final EffectHash hash = new EffectHash();
    private final PacketCodec codec = new PacketCodec(1);
    private final ByteBuffer packet = ByteBuffer.allocate(PacketCodec.MAX_BYTES);
    private @Nullable CoreRecord record;
    private boolean replays;

    /** Passes all effects on to {@code effects}. */
    public SwimRecorder(Effects effects) {
        this.effects = effects;
    }

    /**
     * Begins to record {@code core}, which must use this object for its effects.
     *
     * @param folders returns where to write to, null while there is no folder
     */
    public void start(Swim core, SwimSettings settings, Supplier<@Nullable RecordFolder> folders) {
        RecordHead.Core name = new RecordHead.Core(
                RecordHead.Kind.MEMBERSHIP, "membership", core.self().name());
        record = new CoreRecord(folders, name, out -> {
            hash.clear();
            StateWriter.write(settings, SCOPE, out);
            StateWriter.write(core, SCOPE, out);
        });
        core.listen(this);
    }

    /** Returns the hash of the effects, which are hashed without a record from now on. */
    EffectHash hash() {
        replays = true;
        return hash;
    }

    /** Writes what is left. */
    public void close() {
        if (record != null) {
            record.close();
        }
    }

    @Override
    public void taken(SwimInput input, long nowNanos) {
        CoreRecord to = record;
        if (to == null) {
            return;
        }
        RecordOutput check = hash.isChanged() ? to.more(CHECK) : null;
        if (check != null) {
            hash.write(check);
        }
        int kind = kindOf(input);
        RecordOutput out = to.step(kind, nowNanos);
        if (out != null && input instanceof SwimInput.Received received) {
            out.text(received.from().host());
            out.number(received.from().port());
            out.bytes(encode(received.packet()));
        } else if (out != null && kind == OTHER) {
            StateWriter.write(input, SCOPE, out);
        }
    }

    private static int kindOf(SwimInput input) {
        if (input instanceof SwimInput.Tick) {
            return TICK;
        } else if (input instanceof SwimInput.Ran) {
            return RAN;
        }
        return input instanceof SwimInput.Received ? RECEIVED : OTHER;
    }

    private byte[] encode(Packet sent) {
        packet.clear();
        codec.encode(sent, packet);
        return Arrays.copyOf(packet.array(), packet.position());
    }

    @Override
    public void send(Address to, Packet sent) {
        if (isOn()) {
            hash.add(encode(sent));
        }
        effects.send(to, sent);
    }

    private boolean isOn() {
        return replays || (record != null && record.isOpen());
    }

    private void add(Object effect) {
        if (isOn()) {
            hash.add(effect, SCOPE);
        }
    }

    @Override
    public void publish(MembershipEvent event) {
        add(event);
        boolean verdict = event instanceof MembershipEvent.MemberFailed
                || event instanceof MembershipEvent.MemberSuspected
                || event instanceof MembershipEvent.ViewIsolated
                || event instanceof MembershipEvent.SelfSuperseded;
        if (verdict && record != null) {
            record.incident();
        }
        effects.publish(event);
    }

    @Override
    public void publishGroup(GroupChange change) {
        add(change);
        effects.publishGroup(change);
    }

    @Override
    public void up() {
        effects.up();
    }

    @Override
    public void refused(Address by, RefuseReason reason, String detail) {
        add(by);
        effects.refused(by, reason, detail);
    }

    @Override
    public void renewUid(NodeId id) {
        add(id);
        effects.renewUid(id);
    }

    @Override
    public void superseded(NodeId by) {
        add(by);
        effects.superseded(by);
    }

    @Override
    public void left(int acknowledged) {
        effects.left(acknowledged);
    }

    @Override
    public void unanswered(Address address) {
        effects.unanswered(address);
    }

    @Override
    public void observes(List<NodeId> subjects) {
        effects.observes(subjects);
    }

    @Override
    public void note(Note note) {
        add(note);
        effects.note(note);
    }
}
