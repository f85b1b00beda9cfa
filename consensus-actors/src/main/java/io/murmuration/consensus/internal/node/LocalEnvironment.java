package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.transport.ArteryTransport;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.consensus.transport.SocketTransport;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.Recording;
import io.murmuration.membership.SecuritySettings;
import java.util.concurrent.Executor;

/**
 * The directory and the transports of the settings. Transports are opened on the thread of the
 * actor that owns them, which belongs to an {@link EventLoop}.
 */
public record LocalEnvironment(ActorSystem<?> system, CoordinationSettings settings) implements Premises {

    @Override
    public NodeDirectory directory() {
        if (settings.storage().memory()) {
            return NodeDirectory.inMemory(membership().name());
        }
        NodeDirectory opened = NodeDirectory.open(settings.storage().path());
        Recording.of(system).opened(settings.storage().path());
        return opened;
    }

    @Override
    public Transport listening(Executor owner, Transport.Receiver receiver) {
        CoordinationSettings.Network network = settings.network();
        if (network.artery()) {
            return artery(receiver);
        }
        Membership.get(system).storeListensAt(network.binding());
        return SocketTransport.open(sockets().at(network.binding()), receiver);
    }

    @Override
    public Transport dialling(Executor owner, Transport.Receiver receiver) {
        return settings.network().artery() ? artery(receiver) : SocketTransport.dialling(sockets(), receiver);
    }

    private Transport artery(Transport.Receiver receiver) {
        SocketSettings names = sockets();
        return ArteryTransport.open(system, names.cluster(), names.node(), EventLoop.current(), receiver);
    }

    private SocketSettings sockets() {
        MembershipSettings membership = membership();
        String name = membership.name().isEmpty() ? "unnamed" : membership.name();
        SecuritySettings security = SecuritySettings.from(system.settings().config());
        SocketSettings usual = SocketSettings.loopback(membership.swim().cluster(), name)
                .within(HeapShares.ofThisProcess().ofConnections())
                .encryptedBy(
                        security.keys() == null
                                ? null
                                : new SocketSettings.Encryption(security.keys(), security.acceptOpen()));
        return settings.contacts().addresses().isEmpty() ? usual : usual.toAnyCluster();
    }

    private MembershipSettings membership() {
        return Membership.get(system).settings();
    }
}
