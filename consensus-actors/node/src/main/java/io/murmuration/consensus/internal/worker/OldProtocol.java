package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Outgoing;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import io.murmuration.consensus.internal.worker.EntityMessage.Plain;
import io.murmuration.security.internal.BoundedMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Speaks with nodes of milestone 4, which have no links. For the region, it plays their ends of the
 * links. A message counts as handled when such a node has taken it, since it tells no more. What
 * such a node sends becomes a message of this one. Thread-safe.
 */
final class OldProtocol {

    /** A node that stops hears from an old sender within this time, if that has more to send. */
    private static final long QUIET_NANOS = 200_000_000;

    private static final int MAX_ENDS = 10_000;
    private static final int ENVELOPE_BYTES = 32;

    /** A message that an old region may still return. */
    private record Unconfirmed(long count, long number, String id, Packed packed) {}

    /** A marker that waits until the messages before it have been handled elsewhere. */
    private record Marker(String from, Envelope envelope) {}

    private final class End {
        final ActorRef<Object> actor;
        final Link<Item<EntityMessage>> link;
        final Queue<Unconfirmed> unconfirmed = new ArrayDeque<>();
        long sent;

        End(String place) {
            actor = resolver.resolveActorRef(place);
            link = new Link<>(++links, Integer.MAX_VALUE, frame -> region.receive(place, frame));
        }
    }

    private final LocalRegion<?> region;
    private final WorkerNode node;
    private final ActorRefResolver resolver;
    private final SerialExecutor serial;
    private final Map<String, End> ends = BoundedMap.firstInFirstOut(MAX_ENDS);

    /** The messages of old senders that have not ended, and their number for each slot. */
    private final IdentityHashMap<Packed, Integer> relayed = new IdentityHashMap<>();

    private final Map<Integer, Integer> relayedBySlot = new HashMap<>();
    private final Map<Integer, List<Marker>> markers = new HashMap<>();
    private long links;
    private volatile boolean hasHeard;
    private volatile long heardNanos;
    private volatile boolean isLeaving;

    OldProtocol(LocalRegion<?> region, WorkerNode node) {
        this.region = region;
        this.node = node;
        resolver = ActorRefResolver.get(node.system());
        serial = new SerialExecutor(node.serializers());
    }

    /** Takes a frame of the region for an old node. */
    void transmit(String place, Link.Frame<Item<EntityMessage>> frame) {
        serial.execute(() -> {
            End end = ends.get(place);
            if (end == null || end.link.isForgotten(frame)) {
                end = new End(place);
                ends.put(place, end);
            }
            if (region.type().isEntities()) {
                toRegion(end, frame);
            } else if (!node.members().isSuspected(place)) {
                // An old worker never answers, so gossip does for it.
                toWorker(end, frame);
            }
        });
    }

    private void toWorker(End end, Link.Frame<Item<EntityMessage>> frame) {
        for (Item<EntityMessage> item : end.link.receive(frame)) {
            if (item instanceof Item.Send<EntityMessage> send) {
                Loss loss = null;
                try {
                    end.actor.tell(node.packing().open(send.content(), Object.class));
                } catch (Packing.Refused refused) {
                    loss = refused.ofMessage();
                }
                end.link.add(new Item.Settled<>(send.number(), loss), 0);
            }
        }
        end.link.flush();
    }

    private void toRegion(End end, Link.Frame<Item<EntityMessage>> frame) {
        List<Envelope> envelopes = new ArrayList<>();
        for (Item<EntityMessage> item : end.link.receive(frame)) {
            if (item instanceof Item.Send<EntityMessage> send) {
                Packed packed = withAsker((Outgoing) send.content());
                envelopes.add(new Envelope(send.slot(), send.token(), send.id(), packed));
                end.unconfirmed.add(new Unconfirmed(++end.sent, send.number(), send.id(), packed));
            }
        }
        if (!envelopes.isEmpty() || frame.kind() == Link.Kind.PROBE) {
            envelopes.add(Envelope.marker(Envelope.COUNT, end.sent));
            send(end.actor, false, envelopes);
        }
    }

    private Packed withAsker(Outgoing message) {
        Packed packed = message.packed();
        ActorRef<Object> asker = message.source() instanceof Plain plain ? plain.replyTo() : null;
        return asker == null
                ? packed
                : new Packed(
                        packed.serializer(), packed.manifest(), packed.bytes(), resolver.toSerializationFormat(asker));
    }

    private void send(ActorRef<Object> to, boolean back, List<Envelope> envelopes) {
        List<Envelope> batch = new ArrayList<>();
        int bytes = 0;
        for (Envelope envelope : envelopes) {
            Packed packed = envelope.content();
            int size = ENVELOPE_BYTES
                    + (packed == null
                            ? 0
                            : EntitySerializer.size(packed, envelope.id())
                                    + packed.replyTo().length());
            if (!batch.isEmpty() && bytes + size > node.packing().frameBytes()) {
                to.tell(new Batch(region.place(), back, batch));
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(envelope);
            bytes += size;
        }
        if (!batch.isEmpty()) {
            to.tell(new Batch(region.place(), back, batch));
        }
    }

    /** Takes what an old region has sent. */
    void receive(Batch batch) {
        serial.execute(() -> {
            if (batch.back()) {
                batch.envelopes().forEach(envelope -> returned(ends.get(batch.from()), envelope));
                return;
            }
            heardNanos = node.nowNanos();
            hasHeard = true;
            List<Envelope> back = new ArrayList<>();
            for (Envelope envelope : batch.envelopes()) {
                if (envelope.content() == null && relayedBySlot.containsKey(envelope.slot())) {
                    markers.computeIfAbsent(envelope.slot(), first -> new ArrayList<>())
                            .add(new Marker(batch.from(), envelope));
                } else if (envelope.content() == null || isLeaving || isLate(envelope)) {
                    back.add(envelope);
                } else {
                    relay(envelope, envelope.content());
                }
            }
            send(resolver.resolveActorRef(batch.from()), true, back);
        });
    }

    /** Such a message must not wait here for the move: its sender waits only 3 s for a marker. */
    private boolean isLate(Envelope message) {
        return region.type().belongs(message.id(), message.slot()) && region.isOver(message.slot(), message.token());
    }

    private void relay(Envelope envelope, Packed packed) {
        if (region.type().belongs(envelope.id(), envelope.slot())) {
            relayed.put(packed, envelope.slot());
            relayedBySlot.merge(envelope.slot(), 1, Integer::sum);
            region.send(envelope.slot(), envelope.id(), packed);
        } else {
            region.lost(0, packed, Loss.dropped(Reason.UNSUPPORTED, "its sender has another number of slots"));
        }
    }

    private void returned(@Nullable End end, Envelope envelope) {
        Packed packed = envelope.content();
        if (packed != null) {
            // Equal messages for one id cannot be told apart, and need not be.
            Unconfirmed same = end == null
                    ? null
                    : end.unconfirmed.stream()
                            .filter(each -> each.id().equals(envelope.id())
                                    && each.packed().manifest().equals(packed.manifest())
                                    && Arrays.equals(each.packed().bytes(), packed.bytes()))
                            .findFirst()
                            .orElse(null);
            if (end == null || same == null) {
                relay(envelope, packed);
            } else {
                end.unconfirmed.remove(same);
                end.link.add(new Item.Returned<>(same.number()), 0);
            }
        } else if (end != null) {
            while (!end.unconfirmed.isEmpty() && end.unconfirmed.element().count() <= envelope.token()) {
                end.link.add(new Item.Settled<>(end.unconfirmed.remove().number(), null), 0);
            }
            end.link.flush();
        }
    }

    /** A message that has come from another node has ended. */
    void ended(Packed message) {
        serial.execute(() -> {
            Integer slot = relayed.remove(message);
            if (slot != null
                    && relayedBySlot.compute(slot, (same, count) -> count == null || count == 1 ? null : count - 1)
                            == null) {
                List<Marker> waiting = markers.remove(slot);
                if (waiting != null) {
                    waiting.forEach(
                            each -> send(resolver.resolveActorRef(each.from()), true, List.of(each.envelope())));
                }
            }
        });
    }

    /** This node stops: messages return to their senders. */
    void leave() {
        if (!isLeaving) {
            heardNanos = node.nowNanos();
            isLeaving = true;
        }
    }

    boolean isQuiet() {
        return serial.isIdle() && (!hasHeard || node.nowNanos() - heardNanos >= QUIET_NANOS);
    }
}
