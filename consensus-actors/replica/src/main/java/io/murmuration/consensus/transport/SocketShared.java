package io.murmuration.consensus.transport;

import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.PacketCodec;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State shared by all connections of a transport. For the loop's thread. */
final class SocketShared {

    static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);

    final RefusalLog refusals = new RefusalLog(LOG);
    final EventLoop loop;
    final SocketSettings settings;
    final Transport.Receiver receiver;
    final Handshake handshake;
    final PacketCodec packets = new PacketCodec();
    final LinkCodec links = new LinkCodec();
    final BufferPool pool;

    /** Responses that wait on all incoming connections. */
    final OutQueue.Total answersWaiting = new OutQueue.Total();

    final Places<Incoming> places;
    final Outages outages = new Outages();
    final TransportCounts counts = new TransportCounts();
    final int maxFrameBytes = PacketCodec.MAX_BYTES;

    /**
     * The nodes whose last command was one in order. ZooKeeper's port answers such a write when its
     * own replica has applied it, so these nodes get their {@link CommitNotices} at once.
     */
    final Set<String> awaitingCommits = new HashSet<>();

    /** The uid of this process; 0 until it is known. */
    long uid;

    SocketShared(EventLoop loop, SocketSettings settings, Transport.Receiver receiver) {
        this.loop = loop;
        this.settings = settings;
        this.receiver = receiver;
        this.handshake = new Handshake(settings.cluster(), settings.node(), settings.anyCluster());
        this.pool = loop.buffers();
        this.places =
                new Places<>(settings.bounds().maxClients(), settings.bounds().files());
    }

    static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            LOG.debug("cannot close {}", resource, e);
        }
    }
}
