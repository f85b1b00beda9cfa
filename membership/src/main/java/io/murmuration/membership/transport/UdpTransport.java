package io.murmuration.membership.transport;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.murmuration.membership.member.Address;
import org.jspecify.annotations.Nullable;

/**
 * Sends each packet as one UDP datagram.
 *
 * @param host a name or an IP address of this machine
 * @param port 0 to 65535; 0 for any free port
 * @param maxWaiting limit of received datagrams that wait to be handled, 1 or more; the operating
 *     system keeps those beyond it while it has room
 * @param sealing keys for the packets; null if they are not sealed
 */
public record UdpTransport(
        String host, int port, int maxWaiting, @Nullable Sealing sealing) implements Transport {

    /** The setting that errors name if the port is in use. */
    static final String PORT_KEY = "murmuration.membership.bind.port";

    private static final String HOST_KEY = "murmuration.membership.bind.host";

    /** The settings that errors name if the host is not an address of this machine. */
    static final String HOST_KEYS = "murmuration.host or " + HOST_KEY;

    private static final int MAX_WAITING = 512;

    public UdpTransport {
        if (host.isEmpty()) {
            throw new IllegalArgumentException(HOST_KEY + " must not be empty");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(PORT_KEY + " must be from 0 to 65535: " + port);
        }
        if (maxWaiting < 1) {
            throw new IllegalArgumentException("maxWaiting must be 1 or more: " + maxWaiting);
        }
    }

    /** Creates a transport with the default limit of waiting datagrams. */
    public UdpTransport(String host, int port) {
        this(host, port, MAX_WAITING, null);
    }

    /** Returns this transport with keys; null for none. */
    public UdpTransport sealedBy(@Nullable Sealing other) {
        return new UdpTransport(host, port, maxWaiting, other);
    }

    @Override
    public Behavior<TransportCommand> behavior(ActorRef<TransportEvent> owner) {
        return UdpTransportActor.create(this, owner);
    }

    @Override
    public UdpTransport boundAgain(Address local) {
        return new UdpTransport(host, local.port(), maxWaiting, sealing);
    }
}
