package io.murmuration.membership;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.FlushAck;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;

/**
 * Stops when the messages that this node has sent to another one are in their mailboxes there.
 * Artery keeps the order for one recipient only, as it spreads recipients over lanes. Its flush,
 * which Akka sends before {@code Terminated}, passes through all lanes, and each acknowledges it.
 * The other node needs nothing but Artery for that.
 *
 * <p>A flush can be lost like any message. Acknowledgements do not name their flush, so a child
 * makes the next attempt, while this actor goes on waiting for its own.
 */
final class FlushActor {

    /**
     * A lane reads two messages ahead, and then takes its steps for them and for the flushes behind
     * them in turn. It so acknowledges up to three flushes before it has delivered those messages.
     */
    private static final int FLUSHES = 6;

    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(1);

    /** All attempts together then take as long as Artery lets a handshake take. */
    private static final Duration LAST_PATIENCE = Duration.ofSeconds(32);

    private enum Late {
        INSTANCE
    }

    private FlushActor() {}

    static Behavior<Object> create(Address peer) {
        return attempt(peer, FIRST_PATIENCE);
    }

    private static Behavior<Object> attempt(Address peer, Duration patience) {
        return Behaviors.setup(context -> {
            ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(context.getSystem());
            if (!peer.hasGlobalScope()
                    || !(system.provider() instanceof RemoteActorRefProvider provider)
                    || !(provider.transport() instanceof ArteryTransport artery)) {
                return Behaviors.stopped(); // Without Artery, as in the test kit, there are no lanes.
            }
            int outboundLanes = artery.settings().Advanced().OutboundLanes();
            int ordinary = 0;
            int all = 0;
            for (int i = 0; i < FLUSHES; i++) {
                // Streams that are idle or quarantined get none: nothing is on its way in them.
                int streams = artery.association(peer).sendFlush(Adapter.toClassic(context.getSelf()), true);
                ordinary += streams < outboundLanes ? 0 : outboundLanes;
                all += streams;
            }
            if (all == 0) {
                return Behaviors.stopped();
            }
            Sent sent = new Sent(peer, patience, ordinary, all - ordinary);
            return Behaviors.withTimers(timers -> {
                timers.startSingleTimer(Late.INSTANCE, patience);
                return waiting(sent, 0);
            });
        });
    }

    /** Counts the flushes in the streams for ordinary messages, and in the stream for large ones. */
    private record Sent(Address peer, Duration patience, int ordinary, int large) {

        /** Each inbound lane acknowledges an ordinary flush. Large messages have one lane. */
        int acknowledgements(int inboundLanes) {
            return ordinary * inboundLanes + large;
        }
    }

    private static Behavior<Object> waiting(Sent sent, int acknowledged) {
        return Behaviors.receive(Object.class)
                .onMessage(
                        FlushAck.class,
                        ack -> acknowledged + 1 >= sent.acknowledgements(ack.expectedAcks())
                                ? Behaviors.stopped()
                                : waiting(sent, acknowledged + 1))
                .onMessageEquals(Late.INSTANCE, () -> Behaviors.setup(context -> again(context, sent, acknowledged)))
                .onSignal(Terminated.class, child -> Behaviors.stopped())
                .build();
    }

    private static Behavior<Object> again(ActorContext<Object> context, Sent sent, int acknowledged) {
        if (sent.patience().compareTo(LAST_PATIENCE) >= 0) {
            context.getLog()
                    .warn(
                            "a node has not confirmed messages for a minute, so the notice of a watch may overtake"
                                    + " them: node={}",
                            sent.peer());
            return Behaviors.stopped();
        }
        Behavior<Object> next = attempt(sent.peer(), sent.patience().multipliedBy(2));
        context.watch(context.spawn(next, "again", OwnDispatcher.props()));
        return waiting(sent, acknowledged);
    }
}
