package io.murmuration.membership;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.AssociationState;
import akka.remote.artery.GracefulShutdownQuarantinedEvent;
import akka.remote.artery.QuarantinedEvent;
import akka.remote.artery.compress.CompressionProtocol.ActorRefCompressionAdvertisement;
import akka.remote.artery.compress.CompressionProtocol.ClassManifestCompressionAdvertisement;
import akka.remote.artery.compress.CompressionTable;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Map$;
import scala.runtime.BoxedUnit;

/**
 * Ends the quarantines of Artery, which cut a peer off for as long as its process lives. Artery
 * imposes one after a long silence, when its control stream fails, and when system messages
 * overflow or are given up. That protects Akka's cluster and its watches of remote actors, so a
 * node that has neither forgets the peer instead. The next handshake is then like a first one, and
 * Artery frees the association of a peer that stays silent.
 */
final class Quarantines {

    private static final Logger LOG = LoggerFactory.getLogger(Quarantines.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Control messages can be lost, so a peer is told this often to drop its tables. */
    private static final int RESETS = 10;

    /** A peer has stopped in order some time ago. */
    private record Stopped(UniqueAddress peer) {}

    /** A peer that was forgotten has answered again. */
    private record Returned(UniqueAddress peer, int resets) {}

    private final ExtendedActorSystem system;
    private final ArteryTransport artery;
    private final ActorRef<Object> self;
    private final TimerScheduler<Object> timers;

    private Quarantines(
            ExtendedActorSystem system, ArteryTransport artery, ActorRef<Object> self, TimerScheduler<Object> timers) {
        this.system = system;
        this.artery = artery;
        this.self = self;
        this.timers = timers;
    }

    /** Does nothing for an actor system without Artery, or one that watches remote actors. */
    static void watch(ActorSystem<?> typed) {
        ExtendedActorSystem system = (ExtendedActorSystem) typed.classicSystem();
        if (system.provider() instanceof RemoteActorRefProvider provider
                && provider.transport() instanceof ArteryTransport artery
                && !provider.remoteSettings().UseUnsafeRemoteFeaturesWithoutCluster()) {
            Behavior<Object> behavior = Behaviors.setup(context -> Behaviors.withTimers(timers ->
                    Behaviors.receiveMessage(new Quarantines(system, artery, context.getSelf(), timers)::on)));
            var actor =
                    Adapter.toClassic(typed.systemActorOf(behavior, "murmuration-quarantines", OwnDispatcher.props()));
            system.eventStream().subscribe(actor, QuarantinedEvent.class);
            system.eventStream().subscribe(actor, GracefulShutdownQuarantinedEvent.class);
        }
    }

    private Behavior<Object> on(Object message) {
        if (message instanceof QuarantinedEvent event && forgets(event.uniqueAddress())) {
            LOG.warn(
                    "Akka's quarantine is lifted, and no node needs a restart: peer={}",
                    event.uniqueAddress().address());
        } else if (message instanceof GracefulShutdownQuarantinedEvent event) {
            // This quarantine spares attempts to connect. But if Artery frees the association with
            // it, the references that have used that never reach the next process at the address.
            long freedNanos = artery.settings()
                    .Advanced()
                    .RemoveQuarantinedAssociationAfter()
                    .toNanos();
            timers.startSingleTimer(new Stopped(event.uniqueAddress()), Duration.ofNanos(freedNanos / 2));
        } else if (message instanceof Stopped stopped) {
            forgets(stopped.peer());
        } else if (message instanceof Returned returned) {
            reset(returned);
        }
        return Behaviors.same();
    }

    /** Returns false if the quarantine has ended already, or is needed. */
    private boolean forgets(UniqueAddress peer) {
        // Artery returns null for an association that it has freed.
        Association association = artery.association(peer.uid());
        while (association != null && !hasJoinedAkkaCluster()) {
            AssociationState state = association.associationState();
            if (!state.isQuarantined()) {
                return false;
            }
            AssociationState unknown =
                    AssociationState.apply().withControlIdleKillSwitch(state.controlIdleKillSwitch());
            unknown.addUniqueRemoteAddressListener(next -> {
                if (next.equals(peer)) {
                    self.tell(new Returned(peer, RESETS));
                }
                return BoxedUnit.UNIT;
            });
            if (association.swapState(state, unknown)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasJoinedAkkaCluster() {
        if (!system.settings().HasCluster()) {
            return false;
        }
        Cluster cluster = Cluster.get(system);
        return cluster.isTerminated() || cluster.state().getMembers().iterator().hasNext();
    }

    /**
     * The quarantine has deleted the tables with which the peer abbreviates recipients and classes.
     * Its messages cannot be read until it takes empty ones.
     */
    private void reset(Returned returned) {
        UniqueAddress peer = returned.peer();
        artery.sendControl(peer.address(), new ActorRefCompressionAdvertisement(artery.localAddress(), empty(peer)));
        artery.sendControl(
                peer.address(), new ClassManifestCompressionAdvertisement(artery.localAddress(), empty(peer)));
        if (returned.resets() > 1) {
            timers.startSingleTimer(peer, new Returned(peer, returned.resets() - 1), PAUSE);
        }
    }

    private static <T> CompressionTable<T> empty(UniqueAddress peer) {
        return CompressionTable.apply(peer.uid(), (byte) 0, Map$.MODULE$.empty());
    }
}
