package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.consensus.znode.ZnodeTable;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's tree in this node's replica of the store, for the port that serves it. Either may
 * start first, and the replica may be replaced. Methods are for {@link #thread}, unless they
 * say otherwise.
 */
public final class LocalTree implements Extension {

    private static final Id ID = new Id();

    /** A replica that follows the log is confirmed several times a second. */
    private static final long MAX_AGE_NANOS = 3_000_000_000L;

    private static final String BEHIND = "its replica has not caught up with the leader yet";

    private final Executor thread;
    private final ServingNode node;
    private ZnodeListener listener = ZnodeListener.NONE;
    private @Nullable Store store;
    private @Nullable GroupReplica replica;

    /** What the node has last said about its lack of a replica; empty if nothing. */
    private volatile String whyNone = "";

    private volatile boolean isWanted;
    private volatile Runnable whenWanted = () -> {};
    private volatile @Nullable PortFigures figures;

    private LocalTree(ActorSystem<?> system) {
        node = ServingNode.get(system);
        thread = system.dispatchers().lookup(DispatcherSelector.fromConfig("murmuration.consensus.replica-dispatcher"));
    }

    /** Returns that of a node, on any thread. */
    public static LocalTree get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns the thread of the replica. */
    public Executor thread() {
        return thread;
    }

    /** The node has a new replica of the store. */
    void hosts(Store newStore, GroupReplica newReplica) {
        store = newStore;
        replica = newReplica;
        listener.replaced();
        newStore.listen(listener);
    }

    /** The replica has ended. Its state is freed, as the node may go on without one. */
    void gone() {
        store = null;
        replica = null;
    }

    /** Notes what the node tells its listeners. */
    void told(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.Waiting waiting) {
            whyNone = waiting.why();
        } else if (event instanceof CoordinationEvent.Stopped stopped) {
            whyNone = stopped.why();
        } else if (event instanceof CoordinationEvent.Joined) {
            whyNone = "";
        }
    }

    /** Makes the node keep a replica from now on, also a transient one. On any thread. */
    public void want() {
        isWanted = true;
        whenWanted.run();
    }

    /** Returns whether a port needs the replica, on any thread. */
    public boolean isWanted() {
        return isWanted;
    }

    /** Sets what {@link #want} calls. */
    void whenWanted(Runnable wake) {
        whenWanted = wake;
    }

    /** Sets what {@link #figures} returns, on any thread. */
    public void report(PortFigures newest) {
        figures = newest;
    }

    /** Returns what the port has last reported, on any thread; empty if the node has no port. */
    public Optional<PortFigures> figures() {
        return Optional.ofNullable(figures);
    }

    /**
     * Tells {@code port} what happens in the tree.
     *
     * @param failed gets what the port throws, which would otherwise stop the replica
     */
    public void listen(ZnodeListener port, Consumer<RuntimeException> failed) {
        listener = new Guarded(port, failed);
        if (store != null) {
            store.listen(listener);
        }
    }

    /** Returns why the replica may miss changes; empty if it follows the log. */
    public String whyStopped() {
        if (replica != null) {
            String cutOff = replica.whyBehind();
            return cutOff.isEmpty() ? node.whyBehind() : cutOff;
        }
        String why = whyNone.isEmpty() ? node.whyNotReached() : whyNone;
        return why.isEmpty() ? "it has no replica of the store yet" : why;
    }

    /**
     * Returns what this node itself lacks to take clients; empty if nothing. The whole cluster may
     * still wait: for a quiet time, an import or a feature level, which no rollout may wait for.
     */
    public String whyNotReady() {
        String stopped = whyStopped();
        if (!stopped.isEmpty()) {
            return stopped;
        }
        GroupStatus status = status();
        if (status.leader() == 0) {
            return "it knows no leader";
        } else if (status.replicas().stream().noneMatch(each -> each.address().replica() == status.replica())) {
            return "its replica has not joined the cluster yet";
        }
        return Objects.requireNonNull(replica).ageNanos() > MAX_AGE_NANOS ? BEHIND : "";
    }

    /** Returns why the node can take no new client; empty if it can. */
    public String whyNotServing() {
        String own = whyNotReady();
        if (!own.isEmpty() && !own.equals(BEHIND)) {
            return own;
        } else if (tree().isClosed()) {
            return "the cluster was restored or recovered, and waits for the time-out of its former sessions:"
                    + " `murmuration raft status` shows for how long";
        } else if (tree().isImporting()) {
            return "an import of the tree has not finished: wait for `murmuration zookeeper import`, or run it again";
        } else if (!own.isEmpty()) {
            return own;
        }
        GroupStatus status = status();
        return status.level() < FeatureLevel.TREE
                ? "the cluster is at feature level " + status.level() + ", and ZooKeeper's protocol needs "
                        + FeatureLevel.TREE + ": update the nodes below that level"
                : "";
    }

    /** Returns why a user may not connect, by the rights that the replica knows; null if it may. */
    public @Nullable String refusalOf(Caller user) {
        if (user.isTrusted()) {
            return null;
        }
        String refusal = store == null ? "" : store.refusalOfZooKeeper(user);
        String why = refusal == null ? "" : whyNotServing();
        return why.isEmpty() ? refusal : "this node may not know the rights of " + user + ", as " + why;
    }

    /** Returns the tree. This and the next two methods need a replica. */
    public ZnodeTable tree() {
        return Objects.requireNonNull(store).znodes();
    }

    public GroupStatus status() {
        return Objects.requireNonNull(replica).status();
    }

    /**
     * Returns whether the replica is one of so many learners that it has to ask for its entries.
     */
    public boolean getsBatches() {
        return replica != null && replica.raft().getsBatches();
    }

    /** Returns the revision that the replica has applied. */
    public long revision() {
        return store == null ? 0 : store.revision();
    }

    /** Returns how many messages of Raft the replica has sent and received. */
    public long messages() {
        return Objects.requireNonNull(replica).raft().counters().messages();
    }

    /** Returns the size of all keys of the store. */
    public long storedBytes() {
        return Objects.requireNonNull(store).storedBytes();
    }

    /** Returns a number that grows with the work of reads: see {@code WorkBudget}. */
    public long effort() {
        return store == null ? 0 : store.effort();
    }

    private record Guarded(ZnodeListener port, Consumer<RuntimeException> failed) implements ZnodeListener {

        private void guard(Runnable call) {
            try {
                call.run();
            } catch (RuntimeException e) {
                failed.accept(e);
            }
        }

        @Override
        public void changed(Change change, String path, AccessList acl, long zxid) {
            guard(() -> port.changed(change, path, acl, zxid));
        }

        @Override
        public void applied(ZnodeRequest request, Outcome outcome) {
            guard(() -> port.applied(request, outcome));
        }

        @Override
        public void sessionEnded(long session, long zxid) {
            guard(() -> port.sessionEnded(session, zxid));
        }

        @Override
        public void replaced() {
            guard(port::replaced);
        }
    }

    private static final class Id extends ExtensionId<LocalTree> {

        @Override
        public LocalTree createExtension(ActorSystem<?> system) {
            return new LocalTree(system);
        }
    }
}
