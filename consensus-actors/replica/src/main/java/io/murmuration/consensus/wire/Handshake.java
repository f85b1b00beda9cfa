package io.murmuration.consensus.wire;

import io.murmuration.consensus.recovery.ClusterIdLineage;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether two nodes may connect: they must support a common version and belong to the same
 * cluster.
 */
public final class Handshake {

    /** The oldest version of packets that this release reads. */
    public static final int OLDEST_VERSION = 1;

    /** Part of every refusal because of the cluster; the node that connects looks for it. */
    private static final String WRONG_CLUSTER = "wrong cluster";

    /** Precedes the id of the later cluster in a refusal; a comma follows the id. */
    private static final String TWICE = "' was bootstrapped twice";

    private static final String RECOVERED_AS = " was recovered as ";

    /** Precedes the id of a transient node's cluster in its refusal; a comma follows the id. */
    private static final String TRANSIENT_IN = " is transient in cluster ";

    /** Part of every refusal for lack of room; the client looks for it. */
    private static final String FULL = " has no room for more clients";

    private final String cluster;
    private final String node;
    private final boolean anyCluster;
    private long clusterId;
    private boolean isTransient;

    /**
     * Creates the handshake of a node.
     *
     * @param cluster name of its cluster
     */
    public Handshake(String cluster, String node) {
        this(cluster, node, false);
    }

    /**
     * Creates the handshake of a node or client.
     *
     * @param anyCluster whether it connects to clusters of any name, as a client does that was
     *     given addresses. Nodes of milestone 1 compare the name all the same
     */
    public Handshake(String cluster, String node, boolean anyCluster) {
        this.cluster = cluster;
        this.node = node;
        this.anyCluster = anyCluster;
    }

    /** Returns whether a refusal is about the cluster, not about the release. */
    public static boolean isOfWrongCluster(String why) {
        return why.contains(WRONG_CLUSTER);
    }

    /** Returns whether a refusal is for lack of room: the connection has changed nothing then. */
    public static boolean isFull(String why) {
        return why.contains(FULL);
    }

    /** Returns the refusal of a client for which this node has no room. */
    public String full(String why) {
        return "node " + node + FULL + ": " + why;
    }

    /** Returns whether a text has the refusal of a node of an unrelated cluster. */
    public static boolean namesUnrelatedCluster(String why) {
        return why.contains(TWICE);
    }

    /** Returns the recovered clusters that the refusals in a text name. */
    public static List<Long> clustersIn(String why) {
        return idsAfter(RECOVERED_AS, why);
    }

    /** Returns the clusters of the transient nodes whose refusals are in a text. */
    public static List<Long> transientClustersIn(String why) {
        return idsAfter(TRANSIENT_IN, why);
    }

    private static List<Long> idsAfter(String words, String why) {
        return Arrays.stream(why.split(words))
                .skip(1)
                .map(rest -> rest.split(",", 2)[0])
                .filter(id -> id.matches("[0-9a-f]{1,16}"))
                .map(id -> Long.parseUnsignedLong(id, 16))
                .toList();
    }

    /** Sets the id of the node's cluster. */
    public void identify(long id) {
        clusterId = id;
    }

    /** Notes that the node is transient, so that clients may follow it into its next cluster. */
    public void markTransient() {
        isTransient = true;
    }

    /** Returns the id of the node's cluster, 0 = none yet. */
    public long clusterId() {
        return clusterId;
    }

    /** Returns the name of the node's cluster. */
    public String cluster() {
        return cluster;
    }

    /** Returns the node's name. */
    public String node() {
        return node;
    }

    /** Returns the node's greeting for a new connection. */
    public LinkFrame.Greeting greeting(Lane lane, String endpoint) {
        return new LinkFrame.Greeting(
                OLDEST_VERSION, PacketCodec.VERSION, lane.number(), cluster, clusterId, node, endpoint, anyCluster);
    }

    /** Returns the answer to a greeting: a welcome, or a refusal with its reason. */
    public LinkFrame answer(LinkFrame.Greeting greeting) {
        if (greeting.oldestVersion() > PacketCodec.VERSION || greeting.newestVersion() < OLDEST_VERSION) {
            return new LinkFrame.Refused("node " + greeting.node() + " supports versions " + greeting.oldestVersion()
                    + " to " + greeting.newestVersion() + ", node " + node + " " + OLDEST_VERSION + " to "
                    + PacketCodec.VERSION + ": upgrade the older one");
        }
        if (!greeting.anyCluster() && !greeting.cluster().equals(cluster)) {
            return new LinkFrame.Refused(
                    WRONG_CLUSTER + " name: node " + greeting.node() + " belongs to cluster '" + greeting.cluster()
                            + "', node " + node + " to '" + cluster + "': correct the address or the cluster's name");
        }
        String foreign = foreign(greeting.clusterId());
        if (foreign != null) {
            boolean follows = isTransient && !foreign.contains(RECOVERED_AS);
            String which =
                    follows ? ", which" + TRANSIENT_IN + Long.toHexString(clusterId) + ", not in the caller's" : "";
            return new LinkFrame.Refused("node " + greeting.node() + ", calling node " + node + which + ": " + foreign);
        }
        return new LinkFrame.Welcome(Math.min(greeting.newestVersion(), PacketCodec.VERSION), clusterId, node);
    }

    /**
     * Returns why this node and one of that cluster cannot connect; null if they can. A node
     * without a cluster can connect to any other.
     */
    public @Nullable String foreign(long otherId) {
        if (otherId == clusterId || otherId == 0 || clusterId == 0) {
            return null;
        }
        boolean isLater = ClusterIdLineage.continues(clusterId, otherId);
        if (isLater || ClusterIdLineage.continues(otherId, clusterId)) {
            return WRONG_CLUSTER + " id: " + Long.toHexString(isLater ? otherId : clusterId) + RECOVERED_AS
                    + Long.toHexString(isLater ? clusterId : otherId) + ", and one of the two nodes has not followed";
        }
        return WRONG_CLUSTER + " id: cluster '" + cluster + TWICE + ": one node belongs to cluster id "
                + Long.toHexString(otherId) + ", the other to " + Long.toHexString(clusterId)
                + "; clusters never merge: move one node's data away, or correct the address";
    }
}
