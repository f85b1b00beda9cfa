package io.murmuration.membership;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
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
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.collection.immutable.Map$;
import scala.runtime.BoxedUnit;

/**
 * Ends the quarantines of Artery, which cut a peer off for as long as its process lives. Artery
 * imposes one after a long silence, when its control stream fails, and when system messages
 * overflow or are given up. That protects the members of Akka's cluster and watches of remote
 * actors, so a node forgets any other peer instead. The next handshake is then like a first one,
 * and Artery frees the association of a peer that stays silent.
 *
 * <p>It also forgets a member that has crashed, whose tables would take 130 KB until that silence.
 */
final class Quarantines {

    private static final Logger LOG = LoggerFactory.getLogger(Quarantines.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Control messages can be lost, so a peer is told this often to drop its tables. */
    private static final int RESETS = 10;

    private static final int MAX_FREED = 1_000;

    /** A peer has stopped in order some time ago. */
    private record Stopped(UniqueAddress peer) {}

    /** The member at this address has been dead or replaced for some time. */
    private record Gone(String address, NodeId member) {}

    /** A peer that was forgotten has answered again. */
    private record Returned(UniqueAddress peer, int resets) {}

    private final ExtendedActorSystem system;
    private final ArteryTransport artery;
    private final ActorRef<Object> self;
    private final TimerScheduler<Object> timers;

    /** The live members that have an Akka address, by name. */
    private final Map<String, Member> live = new HashMap<>();

    /** The members whose tables were deleted. Artery forgets them after an hour. */
    private final Map<NodeId, UniqueAddress> freed = BoundedMap.firstInFirstOut(MAX_FREED);

    private Quarantines(
            ExtendedActorSystem system, ArteryTransport artery, ActorRef<Object> self, TimerScheduler<Object> timers) {
        this.system = system;
        this.artery = artery;
        this.self = self;
        this.timers = timers;
    }

    /** Does nothing for an actor system without Artery, or one that watches remote actors. */
    static void watch(ActorSystem<?> typed, Consumer<MembershipListener> listen) {
        ExtendedActorSystem system = (ExtendedActorSystem) typed.classicSystem();
        if (system.provider() instanceof RemoteActorRefProvider provider
                && provider.transport() instanceof ArteryTransport artery
                && !provider.remoteSettings().UseUnsafeRemoteFeaturesWithoutCluster()) {
            Behavior<Object> behavior = Behaviors.setup(context -> Behaviors.withTimers(timers ->
                    Behaviors.receiveMessage(new Quarantines(system, artery, context.getSelf(), timers)::on)));
            ActorRef<Object> actor = typed.systemActorOf(behavior, "murmuration-quarantines", OwnDispatcher.props());
            system.eventStream().subscribe(Adapter.toClassic(actor), QuarantinedEvent.class);
            system.eventStream().subscribe(Adapter.toClassic(actor), GracefulShutdownQuarantinedEvent.class);
            listen.accept(new MembershipListener() {
                @Override
                public void onSnapshot(MembershipView view) {
                    view.members().forEach(actor::tell);
                }

                @Override
                public void onEvent(MembershipEvent event) {
                    if (event instanceof MembershipEvent.MemberChanged changed) {
                        actor.tell(changed.member());
                    }
                }
            });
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
        } else if (message instanceof Member member) {
            note(member);
        } else if (message instanceof Gone gone
                && live.values().stream().noneMatch(each -> addressOf(each).equals(gone.address()))) {
            free(gone);
        }
        return Behaviors.same();
    }

    private static String addressOf(Member member) {
        return member.endpoint(Attributes.AKKA).orElse("");
    }

    private void note(Member member) {
        boolean isLive = member.isLive() && !addressOf(member).isEmpty();
        Member former = isLive ? live.put(member.name(), member) : live.remove(member.name());
        if (former != null
                && member.state() != MemberState.LEFT
                && !(isLive && former.id().equals(member.id()))) {
            long idleNanos =
                    artery.settings().Advanced().StopIdleOutboundAfter().toNanos();
            timers.startSingleTimer(new Gone(addressOf(former), former.id()), Duration.ofNanos(idleNanos));
        }
        UniqueAddress returned = isLive ? freed.remove(member.id()) : null;
        if (returned != null) {
            reset(new Returned(returned, RESETS));
        }
    }

    /** Only a quarantine makes Artery delete the tables of a peer. */
    private void free(Gone gone) {
        // A request for an association would create it.
        Option<Address> known =
                artery.remoteAddresses().find(each -> each.toString().equals(gone.address()));
        if (known.isDefined()) {
            Association association = artery.association(known.get());
            Option<UniqueAddress> peer = association.associationState().uniqueRemoteAddress();
            if (peer.isDefined() && !isOfAkkaCluster(peer.get())) {
                association.quarantine(
                        "its member is gone", Option.apply(peer.get().uid()), true);
                forgets(peer.get());
                freed.put(gone.member(), peer.get());
            }
        }
    }

    /** Returns false if the quarantine has ended already, or is needed. */
    private boolean forgets(UniqueAddress peer) {
        // Artery returns null for an association that it has freed.
        Association association = artery.association(peer.uid());
        while (association != null && !isOfAkkaCluster(peer)) {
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

    /** Akka publishes the tombstone of a member before its removal, and keeps it for a day. */
    private boolean isOfAkkaCluster(UniqueAddress peer) {
        if (!system.settings().HasCluster()) {
            return false;
        }
        Cluster cluster = Cluster.get(system);
        ClusterEvent.CurrentClusterState state = cluster.state();
        return cluster.isTerminated()
                || state.members().exists(each -> each.uniqueAddress().longUid() == peer.uid())
                || state.memberTombstones().exists(each -> each.longUid() == peer.uid());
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
