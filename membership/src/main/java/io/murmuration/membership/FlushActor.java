package io.murmuration.membership;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.FlushAck;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;

/**
 * Stops when the messages that this node has sent to another one are in their mailboxes there.
 * Artery keeps the order for one recipient only, as it spreads recipients over lanes. Its flush,
 * which Akka sends before {@code Terminated}, passes through all lanes, and each acknowledges it.
 * The other node needs nothing but Artery for that.
 *
 * <p>A flush can be lost like any message, so another follows one that is late. Acknowledgements do
 * not name their flush, so each has a child of its own.
 */
final class FlushActor {

    /**
     * A lane reads two messages ahead, and then takes its steps for them and for the flushes behind
     * them in turn. It so acknowledges up to three flushes before it has delivered those messages.
     *
     * <p>The flushes go one after the other, as a full queue has room for one at a time. After a
     * broken connection, each also waits behind more of what the other node still reads from that.
     */
    static final int FLUSHES = 4;

    /** It does not grow, as a queue that overflows drops most flushes. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** All waits together then take as long as Artery lets a handshake take. */
    private static final int MOST_WAITS = 60;

    private enum Late {
        INSTANCE
    }

    private final ActorContext<Object> context;
    private final TimerScheduler<Object> timers;
    private final Address peer;

    private FlushActor(ActorContext<Object> context, TimerScheduler<Object> timers, Address peer) {
        this.context = context;
        this.timers = timers;
        this.peer = peer;
    }

    static Behavior<Object> create(Address peer) {
        return Behaviors.setup(
                context -> Behaviors.withTimers(timers -> new FlushActor(context, timers, peer).next(FLUSHES, 1)));
    }

    private Behavior<Object> next(int missing, int waits) {
        context.watch(context.spawnAnonymous(flush(peer), OwnDispatcher.props()));
        timers.startSingleTimer(Late.INSTANCE, PATIENCE);
        return Behaviors.receive(Object.class)
                .onSignal(Terminated.class, one -> missing == 1 ? Behaviors.stopped() : next(missing - 1, 1))
                .onMessageEquals(Late.INSTANCE, () -> onLate(missing, waits))
                .build();
    }

    private Behavior<Object> onLate(int missing, int waits) {
        if (waits < MOST_WAITS) {
            return next(missing, waits + 1);
        }
        context.getLog()
                .warn(
                        "a node has not confirmed messages for a minute, so the notice of a watch may overtake"
                                + " them: node={}",
                        peer);
        return Behaviors.stopped();
    }

    /** Sends one flush, and stops when all lanes have acknowledged it. */
    private static Behavior<Object> flush(Address peer) {
        return Behaviors.setup(context -> {
            ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(context.getSystem());
            if (!peer.hasGlobalScope()
                    || !(system.provider() instanceof RemoteActorRefProvider provider)
                    || !(provider.transport() instanceof ArteryTransport artery)) {
                return Behaviors.stopped(); // Without Artery, as in the test kit, there are no lanes.
            }
            Association association = artery.association(peer);
            // Streams that are idle or quarantined get none: nothing is on its way in them.
            int streams = association.sendFlush(Adapter.toClassic(context.getSelf()), true);
            if (streams == 0) {
                return Behaviors.stopped();
            }
            int outboundLanes = artery.settings().Advanced().OutboundLanes();
            int ordinary = association.isOrdinaryMessageStreamActive() ? Math.min(streams, outboundLanes) : 0;
            return waiting(ordinary, streams - ordinary, 0);
        });
    }

    /**
     * Each inbound lane acknowledges the flush of each ordinary outbound lane. The stream for large
     * messages has one lane.
     */
    private static Behavior<Object> waiting(int ordinary, int large, int acknowledged) {
        return Behaviors.receive(Object.class)
                .onMessage(
                        FlushAck.class,
                        ack -> acknowledged + 1 >= ordinary * ack.expectedAcks() + large
                                ? Behaviors.stopped()
                                : waiting(ordinary, large, acknowledged + 1))
                .build();
    }
}
