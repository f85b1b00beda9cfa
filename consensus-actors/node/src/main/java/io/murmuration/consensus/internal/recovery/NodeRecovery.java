package io.murmuration.consensus.internal.recovery;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.recovery.RecoveryAccess.Recovered;
import io.murmuration.consensus.life.GoneVoters;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Participation;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one node does about a lost majority: it says which voters are gone, runs a recovery for an
 * admin, and takes part in the recoveries of others. Only the node's actor uses it.
 */
public final class NodeRecovery {

    /** The node. {@link #execute} runs work in its actor, and may be called on any thread. */
    public interface Node extends Executor {

        /** Returns the open directory; null if the node has none. */
        @Nullable
        NodeDirectory openDirectory();

        /** Returns the transport that listens; null if the node has none. */
        @Nullable
        Transport openTransport();

        /** Returns where a client that is no member finds replicas; empty for a member. */
        List<String> contacts();

        /** Returns those of them that its settings name. */
        List<String> addresses();

        /** Returns a call that reads the newest backup of a cluster, and blocks. */
        Callable<Optional<LatestBackup>> latestBackup(long clusterId);

        LogSettings logSettings();

        /**
         * Stops the groups of applications in that cluster, and reads the node's logs of them.
         * Completes with the reason why one is unreadable; empty if none is.
         */
        CompletionStage<String> pauseAndReadGroups(long clusterId, ReadLogs into, ReadLogs.Wanted ofStore);

        void resumeGroups();

        /** Returns the members as they are now, also while the recovery has the directory. */
        Fleet fleet();

        /**
         * Leaves the cluster without a word, and calls {@code then} when all logs are closed. If
         * that throws, the node takes no more part in consensus.
         */
        void stopReplicas(Runnable then);

        /** Returns why the record in the arbiter forbids a recovery now; empty if it does not. */
        String whyNotRecover();

        /** Returns for how long holders rely on what they get with the node's settings. */
        QuietTimes quietTimes();

        GoneVoters.Help help();

        void publish(CoordinationEvent event);

        /** Continues as after a start, in that cluster, from what the directory says now. */
        void startOver(long clusterId);
    }

    static final String UNDER_WAY = " takes part in a recovery that is under way";

    private static final Logger LOG = LoggerFactory.getLogger(NodeRecovery.class);
    private static final int FEW_REPLICAS = 16;

    /** An election takes less time. */
    private static final Duration LEADERLESS = Duration.ofSeconds(3);

    private static final long STORE = GroupId.of(Coordination.STORE);

    private final ActorSystem<?> system;
    private final Consumer<ClientActor.Command> client;
    private final Node node;
    private final Replicas replicas;
    private final LogOffer offer;

    private Participation participation = new Participation();
    /** The nodes of the store's replicas at its last change. Among many, a new one is a learner. */
    private List<String> configuredNodes = List.of();

    private @Nullable MajorityWatch watch;
    private @Nullable RecoveryRun run;
    private @Nullable MembershipView view;
    private List<DiscoveredNode> nodes = List.of();

    /** The members that have advertised a replica, also in an earlier process. */
    private final Set<String> holders = new TreeSet<>();

    /** The cluster of this node; 0 = none at the moment. */
    private long cluster;
    /** The only cluster that this node may join, apart from its successors; 0 = any. */
    private long joinsOnly;
    /** The cluster that this node makes of its log at the moment; 0 = none. */
    private long founding;
    /** Why the last cluster that it was to make does not exist; empty if it does. */
    private String notFounded = "";

    /** What this node has taken from a backup when it made its cluster; empty if nothing. */
    private String ofBackup = "";

    private boolean hasReplica;

    /** Since when this node, which has no replica to tell it, finds no leader; null if it does. */
    private @Nullable Long leaderlessNanos;

    private CoordinationEvent.@Nullable QuorumLost quorumLost;
    private boolean busy;
    private boolean closed;
    private String lostMajority = "";

    public NodeRecovery(ActorSystem<?> system, Consumer<ClientActor.Command> client, Node node) {
        this.system = system;
        this.client = client;
        this.node = node;
        replicas = new Replicas(new GroupClient(STORE, client, Duration.ofSeconds(1), Timing.of(system)), node);
        offer = new LogOffer(node, replicas, () -> participation.isHeld(replicas.nowNanos()));
    }

    /**
     * Runs a {@link LogFetch} among the live members.
     *
     * @param store as for {@link LogFetch#start}
     */
    public void fetchLogs(
            List<Long> clusters,
            Parking.@Nullable Log store,
            BooleanSupplier isNeedless,
            Consumer<LogFetch.Result> then) {
        Supplier<List<DiscoveredNode>> others = () -> node.fleet().instances().stream()
                .filter(each -> each.member().isLive())
                .map(each -> new DiscoveredNode(each.name(), each.advertisement()))
                .filter(each -> !each.name().equals(name())
                        && each.nodeAdvertisement().level() >= FeatureLevel.PARKED_GROUPS
                        && each.nodeAdvertisement().stage() != NodeAdvertisement.Stage.ENDED)
                .toList();
        Predicate<DiscoveredNode> isHeard = each -> view != null
                && !view.isolated()
                && Optional.ofNullable(node.fleet().named(each.name()))
                        .filter(now -> now.member().state() == MemberState.ALIVE)
                        .isPresent()
                && each.nodeAdvertisement().stage() != NodeAdvertisement.Stage.OUT
                && clusters.contains(Peers.clusterOf(each));
        NodeDirectory directory = node.openDirectory();
        FormerGroups groups = new FormerGroups(clusters, directory == null ? null : directory.folder());
        LogFetch.Members members = new LogFetch.Members(others, isHeard, this::restarting);
        new LogFetch(replicas, groups, members, isNeedless, fetched -> {
                    if (closed) {
                        groups.clear();
                    } else {
                        then.accept(fetched);
                    }
                })
                .start(store);
    }

    private List<String> restarting() {
        return node.fleet().undeclared().stream()
                .map(each -> each.name())
                .filter(each -> !each.equals(name()) && (configuredNodes.contains(each) || holders.contains(each)))
                .toList();
    }

    /** Returns whether the node must leave its directory alone, until {@link Node#startOver}. */
    public boolean isBusy() {
        return busy;
    }

    /** Returns what the replicas of the node's cluster have answered last. */
    public Survey survey() {
        return watch == null ? new Survey(List.of()) : watch.last();
    }

    /** Asks them again. */
    public void surveyAgain() {
        if (watch != null) {
            watch.changed();
        }
    }

    /** Takes note of an event of the node. */
    public void published(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.Joined joined) {
            hasReplica = joined.replicaId() != 0;
        }
        if (event instanceof CoordinationEvent.Joined joined && joined.clusterId() != cluster && !closed && !busy) {
            enter(joined.clusterId());
        } else if (watch != null && event instanceof CoordinationEvent.MembersChanged members) {
            if (members.replicas().size() <= Math.max(FEW_REPLICAS, configuredNodes.size())) {
                watch.changed();
            }
            configuredNodes =
                    members.replicas().stream().map(each -> each.node()).toList();
        } else if (watch != null
                && (event instanceof CoordinationEvent.QuorumLost
                        || event instanceof CoordinationEvent.QuorumRegained)) {
            watch.changed();
        }
    }

    private void enter(long joined) {
        leave();
        offer.entered(joined);
        cluster = joined;
        joinsOnly = 0;
        boolean member = node.contacts().isEmpty();
        MajorityWatch started = new MajorityWatch(
                joined, replicas, member, () -> member ? peers().replicasOf(joined) : node.contacts(), this::surveyed);
        watch = started;
        if (view != null) {
            started.voters().seen(view);
        }
        started.changed();
    }

    private void leave() {
        if (watch != null) {
            watch.close();
        }
        watch = null;
        cluster = 0;
        participation = new Participation();
        tell("");
    }

    /** The cluster of this node has ended, and the node may enter any other. */
    public void forget() {
        leave();
        startOver(0);
    }

    /** The node stops. */
    public void close() {
        closed = true;
        if (watch != null) {
            watch.close();
        }
        if (run != null) {
            run.outcome()
                    .completeExceptionally(new CoordinationException(
                            Outcome.UNKNOWN, Reason.UNAVAILABLE, "this node is shutting down: ask another one", 0));
        }
    }

    /**
     * Takes note of the members. Returns those that count for this node: a node that looks for its
     * cluster does not see one that was recovered as another.
     */
    public List<DiscoveredNode> seen(MembershipView now, List<DiscoveredNode> discovered) {
        boolean isolationChanged = view != null && view.isolated() != now.isolated();
        Peers before = peers();
        view = now;
        nodes = discovered;
        holders.removeIf(each -> now.member(each).isEmpty());
        discovered.stream()
                .filter(each -> each.nodeAdvertisement().replicaId() != 0)
                .forEach(each -> holders.add(each.name()));
        Peers after = peers();
        if (watch != null) {
            watch.voters().seen(now);
            if (isolationChanged
                    || mayConcernMajority(before.replicasOf(cluster), after.replicasOf(cluster))
                    || before.successorOf(cluster) != after.successorOf(cluster)) {
                watch.changed();
            }
            node.execute(this::evaluate);
            return discovered;
        }
        List<Long> clusters = after.clusters();
        return discovered.stream()
                .filter(each -> mayJoin(Peers.clusterOf(each), clusters))
                .toList();
    }

    /** Among many replicas, one more changes nothing, and each node would ask for all of them. */
    private static boolean mayConcernMajority(List<String> before, List<String> after) {
        return before.size() <= FEW_REPLICAS ? !before.equals(after) : !new HashSet<>(after).containsAll(before);
    }

    private boolean mayJoin(long other, List<Long> clusters) {
        return !ClusterIdLineage.isContinued(other, clusters)
                && (joinsOnly == 0 || other == joinsOnly || ClusterIdLineage.continues(other, joinsOnly));
    }

    private Peers peers() {
        return new Peers(view == null ? "" : view.self(), cluster, nodes);
    }

    private void surveyed() {
        if (watch != null && !watch.isLeaderless()) {
            participation.leaderFound(replicas.nowNanos());
        }
        if (watch != null) {
            reportQuorum(!watch.isLeaderless());
        }
        evaluate();
    }

    /** Publishes for a node without a replica what a replica publishes itself. */
    private void reportQuorum(boolean isThere) {
        long now = replicas.nowNanos();
        Duration lasted = Duration.ofNanos(leaderlessNanos == null ? 0 : now - leaderlessNanos);
        leaderlessNanos = isThere ? null : Long.valueOf(now - lasted.toNanos());
        if (isThere && quorumLost != null) {
            quorumLost = null;
            node.publish(new CoordinationEvent.QuorumRegained(lasted));
        } else if (!isThere && quorumLost == null && !hasReplica && lasted.compareTo(LEADERLESS) >= 0) {
            quorumLost = new CoordinationEvent.QuorumLost(lasted);
            node.publish(quorumLost);
        }
    }

    /** Returns what a new listener has to know, if no replica tells it. */
    public Optional<CoordinationEvent> currentEvent() {
        return Optional.ofNullable(hasReplica ? null : quorumLost);
    }

    /** Follows a cluster that continues this node's, or says what is wrong. */
    private void evaluate() {
        MajorityWatch own = watch;
        if (own == null || closed) {
            return;
        }
        long successor =
                view == null ? ClusterIdLineage.newestAfter(cluster, own.foreign()) : peers().successorOf(cluster);
        long following = successor == 0 && view == null ? own.transientClusterAt(node.addresses()) : 0;
        if (following != 0) {
            follow(following, " has ended, and transient instances have founded ");
        } else if (successor == 0) {
            // The voter whose log is being recovered does not answer either.
            tell(
                    participation.isHeld(replicas.nowNanos())
                            ? lostMajority
                            : own.voters().text(node.help()));
        } else if (participation.follows(successor, hasLog(own))) {
            follow(successor, " was recovered as ");
        } else {
            tell("cluster " + hex(cluster) + " was recovered as " + hex(successor) + " without this node, which keeps"
                    + " its log. Run " + GoneVoters.COMMAND + " at this node: it sets its files aside and follows");
        }
    }

    private boolean hasLog(MajorityWatch own) {
        NodeDirectory directory = node.openDirectory();
        return directory != null
                && directory.standing() instanceof Standing.Initialised mine
                && directory.groups().contains(Coordination.STORE)
                && own.last().answers().stream()
                        .noneMatch(answer -> answer.status().replica() == mine.replicaId()
                                && answer.status().lastIndex() == 0);
    }

    private void tell(String text) {
        if (!text.equals(lostMajority)) {
            lostMajority = text;
            client.accept(new ClientActor.LostMajority(STORE, text));
            if (text.isEmpty()) {
                return;
            }
            if (node.contacts().isEmpty()) {
                LOG.warn("no majority: reason={}", text);
            } else {
                // A client may only be cut off, and the log may be that of another cluster's node.
                LOG.warn(
                        "no majority answers this client, see `murmuration raft status` there: addresses={}",
                        node.contacts());
            }
        }
    }

    /** See {@link RecoveryAccess#lostMajority}. */
    String lostMajority() {
        return lostMajority;
    }

    private void follow(long successor, String how) {
        String why = "Cluster " + hex(cluster) + how + hex(successor);
        leave();
        busy = true;
        node.stopReplicas(() -> {
            NodeDirectory directory = node.openDirectory();
            if (directory != null) {
                directory.setAside(why);
            }
            LOG.warn("following the next cluster: reason={}", directory == null ? why : directory.setAsideBecause());
            startOver(successor);
        });
    }

    private void startOver(long next) {
        busy = false;
        founding = 0;
        joinsOnly = next;
        if (next != 0) {
            offer.makeRoomFor(next);
        }
        if (!closed) {
            Transport transport = node.openTransport();
            if (transport != null) {
                transport.identify(next);
            }
            client.accept(new ClientActor.Identify(next));
            node.startOver(next);
        }
    }

    /** See {@link RecoveryAccess#recover}. */
    CompletionStage<Recovered> recover() {
        if (run != null && !run.outcome().isDone()) {
            return run.outcome().copy();
        }
        MajorityWatch own = watch;
        if (own == null || view == null || closed) {
            String why = joinsOnly != 0 || busy
                    ? "this node takes part in a recovery at the moment"
                    : "this node is no member of a cluster with a store: ask one that is";
            return CompletableFuture.failedFuture(CoordinationException.refused(Reason.CHANGE_REFUSED, why));
        }
        RecoveryRun started = new RecoveryRun(cluster, replicas, this::peers);
        run = started;
        started.start(own.voters().endpoints());
        return started.outcome().copy();
    }

    /**
     * Takes the packets that concern a recovery, and drops those that a held replica must not hear.
     * Returns the others. Called on the actor's thread, but not by the actor.
     */
    public List<Packet> screen(long connection, List<Packet> packets) {
        List<Packet> others = null;
        for (int i = 0; i < packets.size(); i++) {
            Packet packet = packets.get(i);
            if (takes(connection, packet)) {
                others = others == null ? new ArrayList<>(packets.subList(0, i)) : others;
            } else if (others != null) {
                others.add(packet);
            }
        }
        return others == null ? packets : others;
    }

    private boolean takes(long connection, Packet packet) {
        if (packet instanceof Packet.ToReplica to) {
            return participation.isNamed() && to.group() == STORE && participation.isHeld(replicas.nowNanos());
        }
        if (!(packet instanceof Packet.Ask ask)) {
            return false;
        }
        Request request = ask.request();
        if (request instanceof Request.Recover recover) {
            node.execute(() -> answer(connection, asked(recover)));
        } else if (request instanceof Request.CopyState copy && ask.group() == STORE) {
            node.execute(() -> answer(connection, offer.answer(copy)));
        } else if (request instanceof Request.AsUser as && as.request() instanceof Request.Recover) {
            answer(connection, refusal(request, Reason.PERMISSION_DENIED, "only nodes may send this request"));
        } else if (founding != 0 && request instanceof Request.DescribeGroup) {
            answer(connection, underWay(request));
        } else {
            return false;
        }
        return true;
    }

    private void answer(long connection, Response response) {
        Objects.requireNonNull(node.openTransport()).answer(connection, new Packet.Answer(STORE, response));
    }

    private Response asked(Request.Recover request) {
        long now = replicas.nowNanos();
        long next = request.cluster();
        if (next != 0 && (next == founding || next == joinsOnly || next == cluster)) {
            return done(request, next, request.step() == Request.Recover.Step.FOUND ? ofBackup : "");
        }
        if (founding != 0) {
            return underWay(request);
        }
        if (closed || !ClusterIdLineage.continues(next, cluster)) {
            return refusal(request, Reason.UNAVAILABLE, name() + " does not belong to the cluster that is recovered");
        }
        return switch (request.step()) {
            case CHOOSE -> {
                if (!node.whyNotRecover().isEmpty()) {
                    yield refusal(request, Reason.CHANGE_REFUSED, node.whyNotRecover());
                }
                long drawn = ClusterIdLineage.successorOf(
                        cluster, Surroundings.of(system).seeds().getAsLong());
                long named = participation.choose(drawn, now);
                notFounded = "";
                yield named == 0 ? underWay(request) : done(request, named);
            }
            case HOLD -> {
                node.execute(this::evaluate);
                yield participation.hold(next, now) ? done(request, next) : underWay(request);
            }
            case FOUND -> {
                if (!participation.mayFound(next, now)) {
                    String why = notFounded.isEmpty() ? " was restarted, or held up: repeat the command" : notFounded;
                    yield refusal(request, Reason.CHANGE_REFUSED, name() + why);
                }
                found(next);
                yield done(request, next);
            }
        };
    }

    /** Makes the new cluster of this node's log, on another thread: it reads the whole store. */
    private void found(long next) {
        long former = cluster;
        String name = name();
        NodeDirectory directory = Objects.requireNonNull(node.openDirectory());
        String endpoint = Objects.requireNonNull(node.openTransport()).endpoint();
        QuietTimes quiet = node.quietTimes();
        Callable<Optional<LatestBackup>> latest = node.latestBackup(former);
        ofBackup = "";
        LOG.warn("recovering from the log of this node: cluster={} next={}", hex(former), hex(next));
        leave();
        busy = true;
        founding = next;
        Executor aside = system.dispatchers().lookup(Aside.WORK);
        NewCluster created = new NewCluster(next, directory::successorDisk, node.logSettings());
        Consumer<LogFetch.Result> recover = fetched -> {
            try {
                if (!fetched.lacking().isEmpty()) {
                    throw new IOException(fetched.lacking());
                }
                fetched.groups().dropStore(); // The recovery has chosen its replica.
                LatestBackup backup = latest.call().orElse(null);
                ClusterRecovery.Sources sources =
                        new ClusterRecovery.Sources(backup, fetched.groups(), false, any -> true);
                ClusterRecovery.Continued done = ClusterRecovery.recover(
                        directory, created, new ReplicaAddress(1, name, endpoint), quiet, sources);
                String taken = backup == null || done.ofBackup().isEmpty()
                        ? ""
                        : backup.place() + " (groups " + String.join(", ", done.ofBackup()) + ")";
                log(done.recovered(), taken);
                node.execute(() -> {
                    ofBackup = taken;
                    startOver(next);
                });
            } catch (Exception | OutOfMemoryError e) {
                fetched.groups().clear();
                LOG.error("recovery failed: reason={}", e.getMessage());
                node.execute(() -> {
                    notFounded = " could not recover its log: " + e.getMessage()
                            + (fetched.lacking().isEmpty() || fetched.isReachable()
                                    ? ". Repair that, or stop this node and repeat the command"
                                    : ". Repair that, and repeat the command");
                    if (directory.isHalfReplaced()) {
                        giveUp(e.getMessage() + ". Check the disk, and start this node again");
                    } else {
                        startOver(former);
                    }
                });
            }
        };
        node.stopReplicas(() -> fetchLogs(
                lineageOf(former, directory),
                null,
                () -> false,
                fetched -> aside.execute(() -> recover.accept(fetched))));
    }

    /** Returns a cluster, and the last two that it continues and this node has had a log of. */
    private static List<Long> lineageOf(long cluster, NodeDirectory directory) {
        List<Long> all = new ArrayList<>(List.of(cluster));
        try {
            directory.forEachLogAside((group, disk) -> {
                long former = group.equals(Coordination.STORE)
                        ? SegmentedLog.identity(disk.get()).clusterId()
                        : cluster;
                if (!all.contains(former) && ClusterIdLineage.continues(cluster, former)) {
                    all.add(1, former);
                }
            });
        } catch (LogException e) {
            LOG.warn("the logs of earlier clusters may be left out: reason={}", e.getMessage());
        }
        return all.stream().limit(3).toList();
    }

    /** Lets the node report that it takes no part any more. */
    private void giveUp(String why) {
        founding = 0;
        closed = true;
        node.stopReplicas(() -> {
            throw new IllegalStateException(why);
        });
    }

    private static void log(ClusterRecovery.Recovered done, String backup) {
        LOG.warn(
                "recovered: cluster={} former={} term={} index={} written={} revision={} files={} backup={}",
                hex(done.clusterId()),
                hex(done.formerClusterId()),
                done.term(),
                done.lastIndex(),
                done.newest(),
                done.revision(),
                done.keptIn(),
                backup.isEmpty() ? "none" : backup);
    }

    private String name() {
        return peers().self();
    }

    private Response underWay(Request request) {
        return refusal(
                request,
                Reason.CHANGE_REFUSED,
                name() + UNDER_WAY + ", or has just failed: see `murmuration raft status` in ten seconds");
    }

    private static Response refusal(Request request, Reason reason, String why) {
        return new Response.Failed(request.id(), Outcome.NOT_DONE, reason, why, 0);
    }

    private static Response done(Request request, long cluster) {
        return done(request, cluster, "");
    }

    private static Response done(Request request, long cluster, String backup) {
        byte[] text = backup.getBytes(StandardCharsets.UTF_8);
        return new Response.Done(
                request.id(),
                0,
                0,
                ByteBuffer.allocate(Long.BYTES + text.length)
                        .putLong(cluster)
                        .put(text)
                        .array());
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
