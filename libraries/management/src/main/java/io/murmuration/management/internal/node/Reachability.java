package io.murmuration.management.internal.node;

import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this node can be reached at its advertised address for consensus. If another node is
 * the leader, that one has reached it, so the check is made only without a leader or on the leader
 * itself. Only repeated failures count.
 */
final class Reachability {

    private static final Logger LOG = LoggerFactory.getLogger(Reachability.class);
    private static final String SETTINGS = "murmuration.consensus.advertise.host and advertise.port";
    private static final int CONNECT_MILLIS = 1_500;

    /** Asks which replica listens at an endpoint. */
    @FunctionalInterface
    interface ReplicaLookup {

        /** Returns its id; 0 if there is no answer. */
        long replicaAt(String endpoint);
    }

    /** The leader, as far as this node knows. */
    enum Leader {
        NONE,
        SELF,
        OTHER
    }

    private final Supplier<Optional<NodeAdvertisement>> self;
    private final ReplicaLookup lookup;
    private final BooleanSupplier stopping;
    private final Consumer<String> unreachable;
    private volatile Leader leader = Leader.NONE;
    private volatile boolean quorum = true;
    private volatile boolean stopped;
    private int failures;
    private String lastWarning = "";

    /**
     * @param self returns what the node publishes about itself
     * @param stopping returns whether the node stops, and need not be reached any more
     * @param unreachable called with the reason why other nodes cannot reach this one; empty if
     *     they can
     */
    Reachability(
            Supplier<Optional<NodeAdvertisement>> self,
            ReplicaLookup lookup,
            BooleanSupplier stopping,
            Consumer<String> unreachable) {
        this.self = self;
        this.lookup = lookup;
        this.stopping = stopping;
        this.unreachable = unreachable;
    }

    /** The leader has changed. */
    void leaderChanged(Leader now) {
        leader = now;
    }

    /** A majority answers again, or no longer. */
    void quorum(boolean now) {
        quorum = now;
    }

    /** The replica has stopped, or goes on. */
    void stopped(boolean now) {
        stopped = now;
    }

    /** Returns whether a missing answer says nothing about the address. */
    private boolean isOver() {
        return stopped || stopping.getAsBoolean();
    }

    /** Makes one check, which may take some seconds. */
    void check() {
        if (isOver()) {
            return;
        }
        Leader leads = quorum ? leader : Leader.NONE;
        // Other transports have no host:port.
        Optional<NodeAdvertisement> own = self.get()
                .filter(nodeAdvertisement -> !nodeAdvertisement.endpoint().contains("/"));
        if (leads == Leader.OTHER || own.isEmpty()) {
            reachable();
            return;
        }
        Trouble trouble = trouble(own.get());
        if (isOver()) {
            return;
        }
        failures = trouble == Trouble.NONE ? 0 : failures + 1;
        if (failures == 0) {
            reachable();
        } else if (failures >= trouble.certainAfter) {
            boolean mayBeBusy = trouble == Trouble.SLOW || trouble == Trouble.STRANGE;
            String text = "this node cannot be reached at " + own.get().endpoint()
                    + ", its advertised address for consensus (" + trouble.text + "): "
                    + (mayBeBusy ? "it may be short of processor time; if it is not, look at " : "correct ") + SETTINGS;
            // Behind some NATs only other nodes reach the address. If this node leads, they do.
            boolean certain = trouble == Trouble.ANOTHER || (leads == Leader.NONE && trouble != Trouble.UNKNOWN_NAME);
            unreachable.accept(certain ? text : "");
            warn(text);
        }
    }

    /** Results of a check. */
    private enum Trouble {
        NONE("", 0),
        /** The node stays ready, as some name services publish only the names of ready nodes. */
        UNKNOWN_NAME("no address is known for that name", 2),
        SILENT("nothing accepts a connection there", 2),
        /** This node may also be too busy, as during a start. */
        SLOW("nothing accepts a connection there in time", 5),
        STRANGE("no node answers there in time", 5),
        ANOTHER("another node answers there", 2);

        private final String text;
        private final int certainAfter;

        Trouble(String text, int certainAfter) {
            this.text = text;
            this.certainAfter = certainAfter;
        }
    }

    private Trouble trouble(NodeAdvertisement own) {
        Address at = Address.parse(own.endpoint());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(at.host()), at.port()), CONNECT_MILLIS);
        } catch (UnknownHostException e) {
            return Trouble.UNKNOWN_NAME;
        } catch (SocketTimeoutException e) {
            return Trouble.SLOW;
        } catch (IOException e) {
            return Trouble.SILENT;
        }
        if (own.state() != NodeAdvertisement.State.INITIALISED || own.replicaId() == 0) {
            // The replica does not take part yet, so its id is not published.
            return Trouble.NONE;
        }
        long there = lookup.replicaAt(own.endpoint());
        return there == own.replicaId() ? Trouble.NONE : there == 0 ? Trouble.STRANGE : Trouble.ANOTHER;
    }

    private void warn(String text) {
        if (!text.equals(lastWarning)) {
            lastWarning = text;
            LOG.warn("consensus: {}", text);
        }
    }

    private void reachable() {
        failures = 0;
        if (!lastWarning.isEmpty()) {
            lastWarning = "";
            LOG.info("consensus: this node can be reached at its advertised address again");
        }
        unreachable.accept("");
    }
}
