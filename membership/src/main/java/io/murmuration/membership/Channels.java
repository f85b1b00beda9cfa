package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Halves;
import io.murmuration.gossip.channel.Peer;
import io.murmuration.gossip.crdt.Replication;
import io.murmuration.gossip.topic.Topics;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.SwimMessage;
import io.murmuration.membership.wire.PacketCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The channels of this node. Each is started when it is first used, and costs nothing until then.
 * Topics and clocks also start with the first message of another member, and clocks soon after the
 * node has met one. For shared state the node answers that it does not take part. Thread-safe.
 */
final class Channels {

    /** The channels, with their numbers in packets. Numbers are never reused. */
    enum Kind {
        TOPICS(0),
        SHARED_STATE(1),
        CLOCKS(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    /** The number of packets with half a message of another channel. */
    private static final int HALVES = 3;

    private static final int FEW_MEMBERS = 32;

    /** The clocks start so much later, when the start of the node is over. */
    private static final Duration CLOCKS_DELAY = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final PublishedView published;
    private final int packetBytes;
    private final AtomicReferenceArray<@Nullable RunningChannel<?>> running =
            new AtomicReferenceArray<>(Kind.values().length);
    private final Map<Integer, Runnable> starters = new ConcurrentHashMap<>();
    private final AtomicBoolean wakeIsPlanned = new AtomicBoolean();
    private final Halves halves = new Halves();
    private volatile @Nullable ActorRef<MembershipActor.Command> membership;
    private volatile boolean clocksPlanned;
    private volatile Runnable returned = () -> {};
    private boolean wasIsolated;

    /** @param packetBytes the limit for a whole packet */
    Channels(ActorSystem<?> system, PublishedView published, int packetBytes) {
        this.system = system;
        this.published = published;
        this.packetBytes = packetBytes;
        published.onChange(this::viewChanged);
    }

    /** Sets the actor that sends the packets. */
    void sendThrough(ActorRef<MembershipActor.Command> actor) {
        membership = actor;
    }

    /** Sets what starts a channel when a message for it arrives. */
    void startWith(Kind kind, Runnable starter) {
        starters.put(kind.number, starter);
    }

    ActorSystem<?> system() {
        return system;
    }

    PublishedView published() {
        return published;
    }

    MembershipView view() {
        return published.view();
    }

    /** Starts a channel. Each kind is started once. */
    <C extends Channel> RunningChannel<C> start(Kind kind, Function<Channel.Sender, C> create) {
        published.usedBy(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        C channel = create.apply(new Channel.Sender() {
            @Override
            public void send(List<Peer> to, ByteBuffer message) {
                sendWhole(kind, to, message);
            }

            @Override
            public int packetBytes() {
                return messageBytes();
            }
        });
        RunningChannel<C> started = new RunningChannel<>(system, published, kind, channel);
        running.set(kind.number, started);
        started.wake();
        return started;
    }

    /** Returns what a packet of this node leaves for a message. Its header has the node's name. */
    private int messageBytes() {
        int shorter = published.hasSelf()
                ? NodeId.MAX_NAME_LENGTH - published.self().name().length()
                : 0;
        return Math.min(Channel.MAX_BYTES, packetBytes - PacketCodec.MAX_OVERHEAD_BYTES + shorter);
    }

    private void sendWhole(Kind kind, List<Peer> to, ByteBuffer message) {
        if (message.remaining() <= messageBytes()) {
            sendPacket(kind.number, to, message);
            return;
        }
        synchronized (halves) {
            halves.split(new Halves.Whole(kind.number, message)).forEach(half -> sendPacket(HALVES, to, half));
        }
    }

    private void sendPacket(int channel, List<Peer> to, ByteBuffer message) {
        ActorRef<MembershipActor.Command> actor = membership;
        if (actor != null && !to.isEmpty()) {
            byte[] copy = new byte[message.remaining()];
            message.duplicate().get(copy);
            SwimMessage.Data data = new SwimMessage.Data(channel, ByteBuffer.wrap(copy));
            actor.tell(new MembershipActor.SendData(List.copyOf(to), data));
        }
    }

    /**
     * Returns whether a message counts although its sender is not known yet. One that has joined
     * during an outage may leave again before it is, and its notice then shows the gap.
     */
    static boolean countsOfNewcomer(SwimMessage.Data data) {
        return data.channel() == Kind.TOPICS.number && Topics.isNotice(data.body());
    }

    /** Sets what runs when this node hears from others again, after it has heard from none. */
    void onReturn(Runnable work) {
        returned = work;
    }

    /** Passes a message of a member to its channel. */
    void arrived(NodeId from, SwimMessage.Data data) {
        Peer peer = new Peer(from.name(), from.uid());
        if (data.channel() != HALVES) {
            deliver(peer, data.channel(), data.body());
            return;
        }
        Halves.Whole whole;
        synchronized (halves) {
            whole = halves.join(peer, data.body());
        }
        if (whole != null) {
            deliver(peer, whole.channel(), whole.message());
        }
    }

    private void deliver(Peer from, int number, ByteBuffer message) {
        if (number >= running.length()) {
            return;
        }
        startIfPossible(number);
        RunningChannel<?> channel = running.get(number);
        if (channel != null) {
            channel.arrived(from, message);
        } else if (number == Kind.SHARED_STATE.number) {
            sayAbsent(from, message);
        }
    }

    private void sayAbsent(Peer to, ByteBuffer message) {
        try {
            ByteBuffer answer = Replication.absence(
                    message.duplicate(), Math.max(1, view().live().size()));
            if (answer != null) {
                sendPacket(Kind.SHARED_STATE.number, List.of(to), answer);
            }
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            // A node that does not take part has no use for the message.
        }
    }

    /** Tells the channels that this node will leave. */
    void prepareToLeave() {
        if (view().live().size() > 1) {
            // Members clear their caches unless they are told that no invalidation is lost.
            startIfPossible(Kind.TOPICS.number);
        }
        for (int i = 0; i < running.length(); i++) {
            RunningChannel<?> channel = running.get(i);
            if (channel != null) {
                channel.call((each, nowNanos) -> {
                    each.prepareToLeave(nowNanos);
                    return true;
                });
            }
        }
    }

    /** Returns the channels that need more time before this node leaves. */
    List<Kind> unfinished() {
        List<Kind> unfinished = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            RunningChannel<?> channel = running.get(kind.number);
            if (channel != null && !channel.call(Channel::mayLeave)) {
                unfinished.add(kind);
            }
        }
        return unfinished;
    }

    private void startIfPossible(int number) {
        Runnable starter = running.get(number) == null ? starters.get(number) : null;
        if (starter != null) {
            try {
                starter.run();
            } catch (IllegalStateException terminating) {
                // An actor system that terminates starts no actors.
                starters.remove(number);
            }
        }
    }

    private void viewChanged() {
        boolean isolated = published.view().isolated();
        if (wasIsolated && !isolated) {
            returned.run();
        }
        wasIsolated = isolated;
        if (!clocksPlanned && published.view().byName().size() > 1) {
            clocksPlanned = true;
            system.scheduler()
                    .scheduleOnce(CLOCKS_DELAY, () -> startIfPossible(Kind.CLOCKS.number), OwnDispatcher.of(system));
        }
        // A channel takes time for each member, so in a large cluster many events share a look.
        int members = published.view().byName().size();
        if (members <= FEW_MEMBERS) {
            wakeAll();
        } else if (!wakeIsPlanned.getAndSet(true)) {
            system.scheduler().scheduleOnce(Duration.ofMillis(2L * members), this::wakeAll, OwnDispatcher.of(system));
        }
    }

    private void wakeAll() {
        wakeIsPlanned.set(false);
        for (int i = 0; i < running.length(); i++) {
            RunningChannel<?> channel = running.get(i);
            if (channel != null) {
                channel.wake();
            }
        }
    }
}
