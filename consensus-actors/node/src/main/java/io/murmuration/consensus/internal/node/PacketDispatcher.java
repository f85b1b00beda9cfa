package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.internal.recovery.NodeRecovery;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes received packets to the actors of the node, which all run on the receiving thread.
 *
 * @param replicaHost null while the node hosts no replicas
 */
record PacketDispatcher(
        ActorRef<CoordinationActor.Command> node, Supplier<@Nullable ReplicaHost> replicaHost, NodeRecovery recovery)
        implements Transport.Receiver {

    @Override
    public void received(long connection, List<Packet> all) {
        List<Packet> packets = recovery.screen(connection, all);
        for (int i = 0; i < packets.size(); i++) {
            if (packets.get(i) instanceof Packet.Founding packet) {
                node.tell(new CoordinationActor.FoundingArrived(packet.message()));
            }
        }
        ReplicaHost hosts = replicaHost.get();
        if (hosts != null) {
            hosts.arrived(connection, packets);
        }
    }

    @Override
    public void answered(String endpoint, List<Packet> packets) {
        received(0, packets);
    }

    @Override
    public boolean leads() {
        ReplicaHost hosts = replicaHost.get();
        return hosts != null && hosts.leads();
    }

    @Override
    public void closed(long connection) {
        ReplicaHost hosts = replicaHost.get();
        if (hosts != null) {
            hosts.closed(connection);
        }
    }

    @Override
    public void unreachable(String endpoint, boolean refused, String why) {
        ReplicaHost hosts = replicaHost.get();
        if (hosts != null) {
            hosts.unreachable(endpoint, refused);
        }
    }
}
