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
 * <p>A lane reads ahead, and so acknowledges a flush just before it delivers the last messages. It
 * has delivered them when it takes its next input, so a second flush follows the first.
 *
 * <p>A flush can be lost like any message. Acknowledgements do not name their flush, so a child
 * sends the next one, while this actor goes on waiting for its own.
 */
final class FlushActor {

    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(1);

    /** All attempts together then take as long as Artery lets a handshake take. */
    private static final Duration LAST_PATIENCE = Duration.ofSeconds(32);

    private enum Late {
        INSTANCE
    }

    private FlushActor() {}

    static Behavior<Object> create(Address peer) {
        return Behaviors.setup(context -> {
            spawn(context, "first", attempt(peer, FIRST_PATIENCE));
            return Behaviors.receive(Object.class)
                    .onSignal(Terminated.class, first -> attempt(peer, FIRST_PATIENCE))
                    .build();
        });
    }

    private static void spawn(ActorContext<Object> context, String name, Behavior<Object> attempt) {
        context.watch(context.spawn(attempt, name, OwnDispatcher.props()));
    }

    private static Behavior<Object> attempt(Address peer, Duration patience) {
        return Behaviors.setup(context -> {
            ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(context.getSystem());
            if (!peer.hasGlobalScope()
                    || !(system.provider() instanceof RemoteActorRefProvider provider)
                    || !(provider.transport() instanceof ArteryTransport artery)) {
                return Behaviors.stopped(); // Without Artery, as in the test kit, there are no lanes.
            }
            // Streams that are idle or quarantined get none: nothing is on its way in them.
            int streams = artery.association(peer).sendFlush(Adapter.toClassic(context.getSelf()), true);
            if (streams == 0) {
                return Behaviors.stopped();
            }
            int outboundLanes = artery.settings().Advanced().OutboundLanes();
            return Behaviors.withTimers(timers -> {
                timers.startSingleTimer(Late.INSTANCE, patience);
                return waiting(new Sent(peer, patience, streams, outboundLanes), 0);
            });
        });
    }

    private record Sent(Address peer, Duration patience, int streams, int outboundLanes) {

        /**
         * Each inbound lane acknowledges the flush of each outbound lane. A further stream is that
         * for large messages, which has one lane.
         */
        int acknowledgements(int inboundLanes) {
            int ordinary = streams < outboundLanes ? 0 : outboundLanes;
            return ordinary * inboundLanes + streams - ordinary;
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
        spawn(context, "again", attempt(sent.peer(), sent.patience().multipliedBy(2)));
        return waiting(sent, acknowledged);
    }
}
