package io.murmuration.membership.transport;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.membership.member.Address;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/**
 * Owns a {@link UdpSocket}. A datagram that the system refuses is counted as lost. If the socket
 * fails, the actor stops, and its owner starts another one.
 */
final class UdpTransportActor extends AbstractBehavior<Object> {

    /** The result of looking up the address to bind to. */
    private record BindHost(
            @Nullable InetAddress address, @Nullable Throwable failure) {}

    static Behavior<TransportCommand> create(UdpTransport settings, ActorRef<TransportEvent> owner) {
        return Behaviors.<Object>setup(context -> new UdpTransportActor(context, settings, owner))
                .narrow();
    }

    private final UdpTransport settings;
    private final ActorRef<TransportEvent> owner;
    private final PacketPort port;
    private final Hosts hosts;
    private @Nullable UdpSocket socket;

    private UdpTransportActor(ActorContext<Object> context, UdpTransport settings, ActorRef<TransportEvent> owner) {
        super(context);
        this.settings = settings;
        this.owner = owner;
        Sealing sealing = settings.sealing();
        this.port = new PacketPort(
                owner,
                context.getLog(),
                sealing == null ? null : new PacketGuard(sealing, System::nanoTime, context.getLog()));
        this.hosts = new Hosts(context, System::nanoTime);
        context.pipeToSelf(hosts.lookUp(settings.host()), BindHost::new);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(TransportCommand.Send.class, this::onSend)
                .onMessage(UdpSocket.Arrived.class, this::onArrived)
                .onMessage(UdpSocket.Failed.class, this::onFailed)
                .onMessage(Hosts.Found.class, this::onFound)
                .onMessage(Hosts.Again.class, this::onAgain)
                .onMessage(TransportCommand.LookUpAgain.class, this::onLookUpAgain)
                .onMessage(TransportCommand.GetCounters.class, this::onGetCounters)
                .onMessage(BindHost.class, this::onBindHost)
                .onMessage(TransportCommand.Close.class, close -> onClose())
                .onSignal(PostStop.class, stopped -> onStopped())
                .build();
    }

    private Behavior<Object> onBindHost(BindHost found) {
        InetAddress host = found.address();
        if (host == null) {
            return bindFailed("host not known", UdpTransport.HOST_KEYS + " to an address of this machine");
        }
        Sealing sealing = settings.sealing();
        Subject subject =
                sealing == null ? null : sealing.keys().current().keys().subject();
        if (subject != null && subject.kind() == Subject.Kind.USER) {
            return bindFailed(
                    "the certificate names " + subject + ", not a node", "murmuration.security.keys to keys of a node");
        }
        try {
            UdpSocket bound = new UdpSocket(
                    new InetSocketAddress(host, settings.port()),
                    settings.maxWaiting(),
                    getContext().getSelf()::tell);
            socket = bound;
            hosts.sendFrom(host);
            owner.tell(new TransportEvent.Bound(new Address(settings.host(), bound.port())));
            return this;
        } catch (IOException refused) {
            return bindFailed(String.valueOf(refused.getMessage()), settingToChange(host));
        }
    }

    /**
     * Returns the setting to change: the port if another port can be bound at that address,
     * otherwise the host.
     */
    private static String settingToChange(InetAddress host) {
        try {
            new DatagramSocket(0, host).close();
            return UdpTransport.PORT_KEY + " to a free port, or to 0 for any";
        } catch (SocketException e) {
            return UdpTransport.HOST_KEYS + " to an address that this machine has";
        }
    }

    private Behavior<Object> bindFailed(String cause, String advice) {
        String where = settings.host() + ":" + settings.port();
        owner.tell(new TransportEvent.BindFailed("cannot bind UDP " + where + " (" + cause + "): set " + advice));
        return Behaviors.stopped();
    }

    private Behavior<Object> onSend(TransportCommand.Send send) {
        if (socket == null) {
            port.overflowed();
            return this;
        }
        InetAddress target = hosts.find(send.to().host());
        if (target == null) {
            port.unresolved();
            hosts.await(send);
            return this;
        }
        if (!isOneNode(target) || !hosts.reaches(target)) {
            port.failed();
            return this;
        }
        byte[] bytes = port.encode(send.to(), send.packet());
        if (bytes != null) {
            write(socket, bytes, new InetSocketAddress(target, send.to().port()));
        }
        return this;
    }

    private void write(UdpSocket open, byte[] bytes, InetSocketAddress to) {
        try {
            if (open.send(bytes, to)) {
                port.sent(bytes.length);
            } else {
                port.overflowed();
            }
        } catch (IOException refused) {
            port.failed();
        }
    }

    /**
     * Returns whether the address belongs to one node. A forged packet may name a multicast,
     * broadcast or wildcard address as its sender, to reach many nodes or to make the socket fail.
     */
    private static boolean isOneNode(InetAddress address) {
        return !address.isMulticastAddress()
                && !address.isAnyLocalAddress()
                && !address.getHostAddress().equals("255.255.255.255");
    }

    private Behavior<Object> onArrived(UdpSocket.Arrived arrived) {
        UdpSocket open = socket;
        if (open == null) {
            return this;
        }
        open.handled();
        InetSocketAddress sender = arrived.from();
        if (sender.getPort() == 0) { // a forged datagram, which cannot be answered
            port.arrivedFromNowhere(arrived.bytes().remaining());
            return this;
        }
        Address from = new Address(sender.getAddress().getHostAddress(), sender.getPort());
        byte[] answer = port.arrived(from, arrived.bytes());
        if (answer != null) {
            write(open, answer, sender);
        }
        return this;
    }

    private Behavior<Object> onFailed(UdpSocket.Failed failed) {
        getContext().getLog().warn("socket failed: reason={}", failed.reason().toString());
        return Behaviors.stopped();
    }

    private Behavior<Object> onFound(Hosts.Found found) {
        TransportCommand.Send waiting = hosts.found(found);
        return waiting == null ? this : onSend(waiting);
    }

    private Behavior<Object> onAgain(Hosts.Again again) {
        hosts.again(again);
        return this;
    }

    private Behavior<Object> onLookUpAgain(TransportCommand.LookUpAgain again) {
        hosts.lookUpAgain(again.host());
        return this;
    }

    private Behavior<Object> onGetCounters(TransportCommand.GetCounters get) {
        get.replyTo().tell(port.counters());
        return this;
    }

    private Behavior<Object> onClose() {
        onStopped();
        owner.tell(new TransportEvent.Closed());
        return Behaviors.stopped();
    }

    private Behavior<Object> onStopped() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
        return this;
    }
}
