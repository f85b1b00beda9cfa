package io.murmuration.consensus.transport;

import io.murmuration.security.internal.OpenFiles;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which incoming connections a port has room for. Replicas, members, clients and unfinished
 * handshakes have separate places, so that none of them can lock the nodes out. Each step takes
 * constant time. For one thread.
 *
 * @param <C> a connection
 */
final class Places<C> {

    /** The kind of peer that has connected. */
    enum Kind {
        /** A lane between replicas, or of an observer. */
        REPLICA,
        /** The requests of a member, which include those of the autopilot and of operators. */
        MEMBER,
        CLIENT
    }

    /** Limit of the connections of replicas and observers. */
    static final int MAX_OF_REPLICAS = 8_192;

    private static final int MAX_OF_MEMBERS = 4_096;
    private static final int MAX_HANDSHAKES = 1_024;

    private final int maxClients;
    private final OpenFiles files;
    private final int maxOfMembers;
    private final int maxHandshakes;

    /** Those without a place, the oldest first. Beyond their limit they borrow those of clients. */
    private final Set<C> arriving = new LinkedHashSet<>();

    /** The same for those that have announced themselves as nodes. */
    private final Set<C> arrivingNodes = new LinkedHashSet<>();

    private final Map<C, String> replicas = new HashMap<>();
    private final Map<String, Integer> lanesByNode = new HashMap<>();
    private final Set<C> members = new LinkedHashSet<>();
    private final Set<C> writers = new LinkedHashSet<>();

    /** Clients that have changed nothing over their connections, the oldest first. */
    private final Set<C> readers = new LinkedHashSet<>();

    private int takenFiles;

    Places(int maxClients, OpenFiles files) {
        this.maxClients = maxClients;
        this.files = files;
        maxOfMembers = files.part(MAX_OF_MEMBERS);
        maxHandshakes = files.part(MAX_HANDSHAKES);
    }

    /** Adds a new connection. */
    void arrived(C connection) {
        arriving.add(connection);
    }

    /** Notes that an unfinished handshake is that of a node: those of clients never displace it. */
    void announced(C connection) {
        if (arriving.remove(connection)) {
            arrivingNodes.add(connection);
            fit();
        }
    }

    /** Returns the unfinished handshake that has to give way; null if there is room for all. */
    @Nullable
    C surplus() {
        if (arrivingNodes.size() > maxHandshakes) {
            return arrivingNodes.iterator().next();
        }
        return fit() ? null : arriving.iterator().next();
    }

    /** Gives a connection a place; returns false, and changes nothing, if there is none. */
    boolean admit(C connection, Kind kind, String node) {
        if (kind == Kind.REPLICA) {
            if (replicas.size() >= MAX_OF_REPLICAS) {
                return false;
            }
            replicas.put(connection, node);
            lanesByNode.merge(node, 1, Integer::sum);
        } else if (kind == Kind.MEMBER && hasRoomForMember(node)) {
            members.add(connection);
        } else if (takenFiles > clients() || takeFile()) {
            readers.add(connection);
        } else {
            return false;
        }
        arriving.remove(connection);
        arrivingNodes.remove(connection);
        fit();
        return true;
    }

    /** Members without a replica may be many, so those with one have further places. */
    private boolean hasRoomForMember(String node) {
        return members.size() < maxOfMembers + (lanesByNode.containsKey(node) ? lanesByNode.size() : 0);
    }

    /** Notes that a client has asked for a change: from now on it keeps its place. */
    void writes(C connection) {
        if (readers.remove(connection)) {
            writers.add(connection);
        }
    }

    /** Returns whether a client could give way, since other nodes can serve it. */
    boolean hasReader() {
        return !readers.isEmpty();
    }

    /** Gives a client the place of the oldest reader, and returns that; null if there is none. */
    @Nullable
    C displace(C connection) {
        if (readers.isEmpty()) {
            return null;
        }
        C oldest = readers.iterator().next();
        readers.remove(oldest);
        readers.add(connection);
        arriving.remove(connection);
        arrivingNodes.remove(connection);
        return oldest;
    }

    /** Removes a connection, whatever place it has. */
    void left(C connection) {
        String node = replicas.remove(connection);
        if (node != null) {
            lanesByNode.computeIfPresent(node, (name, lanes) -> lanes == 1 ? null : lanes - 1);
        }
        arriving.remove(connection);
        arrivingNodes.remove(connection);
        members.remove(connection);
        writers.remove(connection);
        readers.remove(connection);
        fit();
    }

    int clients() {
        return writers.size() + readers.size();
    }

    /** Returns how many clients there is room for, beside those of the process's other ports. */
    int limit() {
        return (int) Math.min(maxClients, (long) takenFiles + files.free());
    }

    /** Returns why a client gets no place, and what to do. */
    String whyFull() {
        return clients() >= maxClients
                ? "it has " + maxClients + " of them: give it more heap, or raise murmuration.consensus.max-clients"
                : OpenFiles.USED_UP;
    }

    /** Takes or gives files for the clients and the borrowed places; false if some are missing. */
    private boolean fit() {
        int wanted = clients() + Math.max(0, arriving.size() - maxHandshakes);
        for (; takenFiles > wanted; takenFiles--) {
            files.give();
        }
        while (takenFiles < wanted) {
            if (!takeFile()) {
                return false;
            }
        }
        return true;
    }

    private boolean takeFile() {
        boolean taken = takenFiles < maxClients && files.take();
        takenFiles += taken ? 1 : 0;
        return taken;
    }
}
