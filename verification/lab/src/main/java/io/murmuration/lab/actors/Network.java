package io.murmuration.lab.actors;

import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link.Frame;
import java.util.HashMap;
import java.util.Map;

/** The remoting, which delivers frames in order unless it has a fault. */
final class Network {

    private static final int FRAME_WINDOW = 32;

    /** One direction between two nodes. */
    private final class Connection {

        final Channel channel;

        // What its frames have shown of the sender's end of the link.
        long end;
        long numbered;
        long acknowledged;

        Connection(Node to) {
            channel = new Channel(cluster, to::after, () -> false);
        }
    }

    private final ActorsCluster cluster;
    private final Map<Node, Map<Node, Connection>> connections = new HashMap<>();

    /** The number of faults that cut one host from another. */
    private final int[][] cuts;

    Network(ActorsCluster cluster) {
        this.cluster = cluster;
        cuts = new int[cluster.plan().hosts()][cluster.plan().hosts()];
    }

    /** @param change 1 as a cut begins, -1 as it ends */
    void cut(Host from, Host to, int change) {
        cuts[from.number][to.number] += change;
    }

    private Connection connection(Node from, Node to) {
        return connections.computeIfAbsent(from, any -> new HashMap<>()).computeIfAbsent(to, Connection::new);
    }

    void transmit(Node from, Node to, Frame<Item<Letter>> frame) {
        Connection connection = connection(from, to);
        count(connection, connection(to, from), frame);
        boolean breaks = from.host.has(Trouble.CONNECTIONS_BREAK) || to.host.has(Trouble.CONNECTIONS_BREAK);
        if (!to.isRunning() || cuts[from.host.number][to.host.number] > 0 || (breaks && cluster.oneIn(4))) {
            cluster.count(Count.FRAMES_LOST);
            return;
        }
        Runnable arrival = () -> {
            cluster.simulation().trace().add(cluster.nowNanos() + frame.serial());
            cluster.message(() -> from + " > " + to + " " + frame);
            to.region.receive(from.place, frame, to.nowNanos());
        };
        if (breaks && cluster.oneIn(8)) {
            to.after(cluster.upTo(2 * ActorsPlan.SECOND), arrival);
        } else {
            boolean isSlow = from.host.has(Trouble.SLOW_LINK);
            connection.channel.send(cluster.upTo((isSlow ? 8_000 : 4) * ActorsPlan.MILLI), arrival);
        }
    }

    private void count(Connection connection, Connection back, Frame<Item<Letter>> frame) {
        cluster.count(Count.FRAMES);
        if (frame.from() != connection.end) {
            cluster.tally().add(Count.LINKS_REPLACED, connection.end == 0 ? 0 : 1);
            connection.end = frame.from();
            connection.numbered = 0;
        }
        connection.acknowledged = frame.acknowledged();
        if (frame.number() > connection.numbered) {
            connection.numbered = frame.number();
            if (frame.number() - back.acknowledged == FRAME_WINDOW) {
                cluster.count(Count.FRAME_WINDOWS_FULL);
            }
            for (Item<Letter> item : frame.items()) {
                if (item instanceof Item.Returned) {
                    cluster.count(Count.MESSAGES_RETURNED);
                } else if (item instanceof Item.Send<Letter> message && message.urgent()) {
                    cluster.count(Count.MESSAGES_URGENT);
                }
            }
        } else if (frame.number() > 0) {
            cluster.count(Count.FRAMES_REPEATED);
        }
    }
}
