package io.murmuration.membership;

import akka.actor.typed.ActorSystem;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Packet;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Name and address of this node, as far as the settings determine them before a socket is bound.
 *
 * @param settings settings of the node
 * @param remoting address of Akka's remoting, if it is on
 */
record Identity(MembershipSettings settings, Optional<akka.actor.Address> remoting) {

    private static final int RANDOM_BITS = 20;

    static Identity of(ActorSystem<?> system, MembershipSettings settings) {
        Optional<akka.actor.Address> remoting =
                Optional.of(system.address()).filter(akka.actor.Address::hasGlobalScope);
        if (settings.network().transport() == MembershipSettings.Transport.ARTERY && remoting.isEmpty()) {
            throw new IllegalArgumentException(MembershipSettings.ROOT + ".transport = artery: needs Akka's remoting: "
                    + "remove akka.actor.provider = local; an actor system of your own includes "
                    + "\"murmuration-artery.conf\"");
        }
        return new Identity(settings, remoting);
    }

    /** Returns the node's name, unless it depends on the port that will be bound. */
    Optional<String> knownName() {
        MembershipSettings.Network network = settings.network();
        if (!settings.name().isEmpty()) {
            return Optional.of(settings.name());
        } else if (network.transport() == MembershipSettings.Transport.ARTERY) {
            return Optional.of(name(akkaAddress()));
        }
        int port = network.advertisePort() != 0 ? network.advertisePort() : network.bindPort();
        return port == 0 ? Optional.empty() : Optional.of(name(advertised(port)));
    }

    /** Returns the name of a node with the address {@code advertised}. */
    String name(Address advertised) {
        if (!settings.name().isEmpty()) {
            return settings.name();
        }
        String derived = advertised.toString();
        if (!NodeId.isName(derived)) {
            throw new IllegalArgumentException(MembershipSettings.ROOT + ".name is not set, and the address '" + derived
                    + "' is too long to be used instead: set a name of 1 to 64 visible ASCII characters");
        }
        return derived;
    }

    /** Returns the address at which others reach a node that has bound {@code port}. */
    Address advertised(int port) {
        MembershipSettings.Network network = settings.network();
        if (network.transport() == MembershipSettings.Transport.ARTERY) {
            return akkaAddress();
        }
        return new Address(
                network.advertiseHost().isEmpty() ? network.bindHost() : network.advertiseHost(),
                network.advertisePort() == 0 ? port : network.advertisePort());
    }

    private Address akkaAddress() {
        akka.actor.Address remote = remoting.orElseThrow();
        return new Address(
                remote.getHost().orElseThrow().replaceAll("[\\[\\]]", ""),
                remote.getPort().orElseThrow());
    }

    /** Returns the initial attributes of the node. */
    Attributes attributes(Address advertised) {
        SortedMap<String, String> endpoints = new TreeMap<>();
        remoting.ifPresent(address -> endpoints.put(Attributes.AKKA, address.toString()));
        return new Attributes(1, advertised, endpoints, settings.tags(), Packet.OLDEST_VERSION, Packet.NEWEST_VERSION);
    }

    /**
     * Creates the identity of a new process. A later start gets a higher uid, unless the clock was
     * set back.
     */
    static NodeId create(String name) {
        long random = new SecureRandom().nextLong() >>> (Long.SIZE - RANDOM_BITS);
        return new NodeId(name, uid(System.currentTimeMillis(), random));
    }

    static long uid(long epochMillis, long random) {
        return epochMillis << RANDOM_BITS | random;
    }
}
