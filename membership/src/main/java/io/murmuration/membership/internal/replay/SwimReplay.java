package io.murmuration.membership.internal.replay;

import io.murmuration.gossip.random.SeededRandom;
import io.murmuration.membership.internal.record.BadRecordException;
import io.murmuration.membership.internal.record.CoreRecord;
import io.murmuration.membership.internal.record.EffectHash;
import io.murmuration.membership.internal.record.RecordInput;
import io.murmuration.membership.internal.record.RecordPart;
import io.murmuration.membership.internal.record.StateReader;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.membership.swim.Effects;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.RefuseReason;
import io.murmuration.membership.swim.Self;
import io.murmuration.membership.swim.Swim;
import io.murmuration.membership.swim.SwimInput;
import io.murmuration.membership.swim.SwimSettings;
import io.murmuration.membership.wire.Decoded;
import io.murmuration.membership.wire.PacketCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the membership protocol again, from a part of its record. */
public final class SwimReplay implements Effects {

    /** A packet that was sent. */
    public record Sent(Address to, Packet packet) {}

    private final RecordInput in;
    private final Swim core;
    private final SwimRecorder checker;
    private final EffectHash hash;
    private final PacketCodec codec = new PacketCodec();
    private final List<Object> effects = new ArrayList<>();
    private @Nullable SwimInput input;
    private long nowNanos;
    private long offsetNanos;
    private long steps;

    /**
     * Creates the core in the state in which the part begins.
     *
     * @throws BadRecordException if that is damaged, or of another release
     */
    public SwimReplay(RecordPart part) {
        in = part.content();
        nowNanos = part.head().nanos();
        offsetNanos = part.head().offsetNanos();
        SwimSettings settings = StateReader.read(SwimSettings.class, SwimRecorder.SCOPE, in);
        NodeId id = new NodeId(part.head().core().node(), 1);
        Attributes attributes =
                new Attributes(1, new Address("127.0.0.1", 1), Collections.emptySortedMap(), Tags.none(), 1, 1);
        core = new Swim(settings, new Self(id, attributes), PacketCodec::sizeOf, new SeededRandom(0), nowNanos);
        StateReader.restore(core, SwimRecorder.SCOPE, in);
        checker = new SwimRecorder(this);
        hash = checker.hash();
    }

    /** Returns the core in its present state. */
    public Swim core() {
        return core;
    }

    /** Returns the number of steps so far. */
    public long steps() {
        return steps;
    }

    /** Returns the node's monotonic time of the last step. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the node's wall clock time of the last step, in nanoseconds. */
    public long wallNanos() {
        return nowNanos + offsetNanos;
    }

    /** Returns what the core took in with the last step; null before the first one. */
    public @Nullable SwimInput input() {
        return input;
    }

    /** Returns what the core gave out with the last step: packets, events and notes, in order. */
    public List<Object> effects() {
        return effects;
    }

    /**
     * Takes the next step.
     *
     * @return false at the end of the part
     * @throws BadRecordException if the core does something else than the record says
     */
    public boolean next() {
        while (in.hasMore()) {
            int kind = in.octet();
            if (kind == CoreRecord.CLOCK) {
                offsetNanos += in.signed();
                continue;
            }
            if (kind != SwimRecorder.CHECK) {
                nowNanos += in.signed();
                SwimInput next = read(kind);
                input = next;
                steps++;
                effects.clear();
                handle(next);
                return true;
            }
            if (!hash.matches(in)) {
                throw new BadRecordException(
                        "step " + steps + " had another result on the node: " + StateReader.otherRelease());
            }
        }
        return false;
    }

    private SwimInput read(int kind) {
        return switch (kind) {
            case SwimRecorder.TICK -> new SwimInput.Tick();
            case SwimRecorder.RAN -> new SwimInput.Ran();
            case SwimRecorder.RECEIVED -> {
                Address from = new Address(in.text(), in.count(65_535));
                if (codec.decode(ByteBuffer.wrap(in.bytes())) instanceof Decoded.Read read) {
                    yield new SwimInput.Received(from, read.packet());
                }
                throw new BadRecordException("a packet in step " + (steps + 1) + " cannot be read");
            }
            case SwimRecorder.OTHER -> StateReader.read(SwimInput.class, SwimRecorder.SCOPE, in);
            default -> throw new BadRecordException("step " + (steps + 1) + " is of the unknown kind " + kind);
        };
    }

    private void handle(SwimInput next) {
        try {
            switch (next) {
                case SwimInput.Tick _ -> core.tick(nowNanos, checker);
                case SwimInput.Ran _ -> core.ran(nowNanos);
                case SwimInput.Received received -> core.receive(received.from(), received.packet(), nowNanos, checker);
                case SwimInput.Unreadable other ->
                    core.receiveUnreadable(other.from(), other.header(), other.join(), nowNanos, checker);
                case SwimInput.Join join -> core.join(join.seeds(), nowNanos, checker);
                case SwimInput.Seeds changed -> core.seeds(changed.seeds());
                case SwimInput.ConnectionBroken broken ->
                    core.connectionBroken(broken.subject(), broken.refuses(), nowNanos, checker);
                case SwimInput.Leave _ -> core.leave(nowNanos, checker);
                default -> change(next);
            }
        } catch (IllegalArgumentException | IllegalStateException refused) {
            // The node has refused this input, too: the next hash of effects would show if not.
            effects.add(refused);
        }
    }

    private void change(SwimInput next) {
        if (next instanceof SwimInput.UpdateTags update) {
            core.updateTags(update.tags(), nowNanos, checker);
        } else if (next instanceof SwimInput.UpdateEndpoint update) {
            core.updateEndpoint(update.purpose(), update.where(), nowNanos, checker);
        } else if (next instanceof SwimInput.Remove remove) {
            core.remove(remove.name(), nowNanos, checker);
        } else if (next instanceof SwimInput.JoinGroup join) {
            core.joinGroup(join.key(), join.ref(), nowNanos, checker);
        } else if (next instanceof SwimInput.LeaveGroup leave) {
            core.leaveGroup(leave.number(), nowNanos, checker);
        }
    }

    @Override
    public void send(Address to, Packet packet) {
        effects.add(new Sent(to, packet));
    }

    @Override
    public void publish(MembershipEvent event) {
        effects.add(event);
    }

    @Override
    public void publishGroup(GroupChange change) {
        effects.add(change);
    }

    @Override
    public void up() {
        // The view shows it.
    }

    @Override
    public void refused(Address by, RefuseReason reason, String detail) {
        effects.add(reason);
    }

    @Override
    public void renewUid(NodeId id) {
        effects.add(id);
    }

    @Override
    public void superseded(NodeId by) {
        effects.add(by);
    }

    @Override
    public void left(int acknowledged) {
        effects.add("left");
    }

    @Override
    public void note(Note note) {
        effects.add(note);
    }
}
