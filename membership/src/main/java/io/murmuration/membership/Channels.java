package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Peer;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.SwimMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The channels of this node. Each is started when it is first used; until then it costs nothing,
 * and its messages are ignored. Clocks run on every node: from their first message, or soon after
 * the node has met another. Thread-safe.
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

    /** The clocks start so much later, when the start of the node is over. */
    private static final Duration CLOCKS_DELAY = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final PublishedView published;
    private final AtomicReferenceArray<@Nullable RunningChannel<?>> running =
            new AtomicReferenceArray<>(Kind.values().length);
    private volatile @Nullable ActorRef<MembershipActor.Command> membership;
    private volatile @Nullable Clocks clocks;
    private volatile boolean clocksPlanned;

    Channels(ActorSystem<?> system, PublishedView published) {
        this.system = system;
        this.published = published;
        published.onChange(this::viewChanged);
    }

    /** Sets the actor that sends the packets. */
    void sendThrough(ActorRef<MembershipActor.Command> actor) {
        membership = actor;
    }

    /** Sets what starts the channel of the clocks. */
    void startClocksWith(Clocks starter) {
        clocks = starter;
    }

    ActorSystem<?> system() {
        return system;
    }

    MembershipView view() {
        return published.view();
    }

    /** Starts a channel. Each kind is started once. */
    <C extends Channel> RunningChannel<C> start(Kind kind, Function<Channel.Sender, C> create) {
        published.usedBy(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        C channel = create.apply((to, message) -> send(kind, to, message));
        RunningChannel<C> started = new RunningChannel<>(system, published, kind, channel);
        running.set(kind.number, started);
        started.wake();
        return started;
    }

    private void send(Kind kind, List<Peer> to, ByteBuffer message) {
        ActorRef<MembershipActor.Command> actor = membership;
        if (actor != null && !to.isEmpty()) {
            byte[] copy = new byte[message.remaining()];
            message.duplicate().get(copy);
            SwimMessage.Data data = new SwimMessage.Data(kind.number, ByteBuffer.wrap(copy));
            actor.tell(new MembershipActor.SendData(List.copyOf(to), data));
        }
    }

    /** Passes a message of a member to its channel. */
    void arrived(NodeId from, SwimMessage.Data data) {
        if (data.channel() == Kind.CLOCKS.number) {
            startClocks();
        }
        RunningChannel<?> channel = data.channel() < running.length() ? running.get(data.channel()) : null;
        if (channel != null) {
            channel.arrived(new Peer(from.name(), from.uid()), data.body());
        }
    }

    /** Tells the channels that this node will leave. */
    void prepareToLeave() {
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

    private void startClocks() {
        Clocks starter = clocks;
        if (starter != null && running.get(Kind.CLOCKS.number) == null) {
            try {
                starter.start();
            } catch (IllegalStateException terminating) {
                // An actor system that terminates starts no actors.
                clocks = null;
            }
        }
    }

    private void viewChanged() {
        if (!clocksPlanned && published.view().byName().size() > 1) {
            clocksPlanned = true;
            system.scheduler().scheduleOnce(CLOCKS_DELAY, this::startClocks, system.executionContext());
        }
        for (int i = 0; i < running.length(); i++) {
            RunningChannel<?> channel = running.get(i);
            if (channel != null) {
                channel.wake();
            }
        }
    }
}
