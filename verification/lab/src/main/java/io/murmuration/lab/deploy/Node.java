package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.HandoverCore.Outcome;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Bootstrap;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.bootstrap.TransientBootstrap;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.raft.Contents;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The process of an instance. It runs the cores of a node, as {@code CoordinationActor} does. */
final class Node extends Host implements TransientBootstrap.Effects {

    private static final long MILLI = DeployPlan.MILLI;
    private static final long TICK = 100 * MILLI;

    /** As in the product, a node waits for others for four fifths of its grace period. */
    static final long GRACE = 30 * DeployPlan.SECOND;

    final Pod pod;
    final Gossip gossip;
    final Calls calls;

    @Nullable
    Replica replica;

    /** Also of a replica that was removed; 0 = none. */
    long replicaId;

    private final DeployPlan plan;
    private final long seedsLagNanos;
    private Bootstrap bootstrap;
    private Fleet fleet;
    private long cluster;
    private @Nullable NodeAdvertisement presented;
    private @Nullable NodeAdvertisement advertised;
    private Stage stage = Stage.STAYING;
    private @Nullable Leaving handover;
    private boolean ending;
    private boolean stale;
    private boolean refreshDue;
    private boolean tickDue;
    private @Nullable Spare spare;
    private boolean sparesWait;

    Node(Deployment world, Pod pod, SplittableRandom random) {
        super(world, pod.place, random);
        this.pod = pod;
        plan = world.plan();
        gossip = new Gossip(this);
        calls = new Calls(this);
        fleet = gossip.fleet();
        seedsLagNanos = plan.has(DeployPlan.Feature.LATE_SEEDS) ? random.nextLong(3 * DeployPlan.SECOND) : 0;
        bootstrap = newBootstrap();
    }

    private Bootstrap newBootstrap() {
        // Three new lasting nodes that see only each other would found a second cluster.
        int expect = plan.isTransient() || world.isFounder(pod) ? plan.expect() : 0;
        BootstrapSettings settings = BootstrapSettings.of(pod.name, pod.endpoint, expect, List.of());
        return plan.isTransient()
                ? new TransientBootstrap(settings, pod.standing, random.split(), this)
                : new ClusterBootstrap(settings, pod.standing, random.split(), this);
    }

    void start() {
        note("starts" + (pod.zone.isEmpty() ? "" : " in " + pod.zone));
        bootstrap.start(now());
        if (pod.standing instanceof Standing.Initialised done) {
            enter(done.clusterId(), done.replicaId(), true);
        }
        gossip.start();
        changed();
    }

    void note(String what) {
        world.note(pod.name, what);
    }

    boolean stays() {
        return stage == Stage.STAYING;
    }

    boolean isFounding() {
        return presented != null && presented.state() == NodeAdvertisement.State.ACCEPTED;
    }

    boolean isEnding() {
        return ending;
    }

    /** Returns whether its readiness probe succeeds. A replica must be in its group. */
    boolean isReady() {
        if (spare != null && !spare.waitsFor.isEmpty()) {
            return false;
        }
        if (replica == null) {
            return spare != null;
        }
        return replica.configuration.contains(replicaId) && replica.core.raft().leader() != 0;
    }

    void membersChanged() {
        if (!refreshDue) {
            refreshDue = true;
            after(1, () -> {
                refreshDue = false;
                refresh();
                if (replica != null) {
                    replica.pilot.membersChanged();
                }
            });
        }
    }

    /** Makes the next tick look at everything again. */
    void changed() {
        stale = true;
        wantTick();
    }

    private void wantTick() {
        if (!tickDue) {
            tickDue = true;
            after(TICK, this::tick);
        }
    }

    private void tick() {
        tickDue = false;
        if (stale || sparesWait) {
            refresh();
        }
        if (!ending) {
            bootstrap.tick(now());
        }
        if (cluster == 0 || sparesWait) {
            wantTick();
        }
    }

    private void refresh() {
        stale = false;
        fleet = gossip.fleet();
        List<DiscoveredNode> discovered = new ArrayList<>();
        Set<String> endpoints = new LinkedHashSet<>(replica == null ? List.of() : List.of(pod.endpoint));
        for (Fleet.Instance each : fleet.instances()) {
            if (each.member().isLive()) {
                discovered.add(new DiscoveredNode(each.name(), each.advertisement()));
                if (each.holds(cluster)) {
                    endpoints.add(each.advertisement().endpoint());
                }
            }
        }
        if (bootstrap instanceof TransientBootstrap own) {
            own.members(fleet);
        }
        if (!ending) {
            bootstrap.view(discovered, now());
        }
        if (replica != null) {
            replica.addresses.forEach(each -> endpoints.add(each.endpoint()));
        }
        calls.endpoints(List.copyOf(endpoints));
        keepSpares();
    }

    /** Returns the endpoint of the live member that advertises a replica; empty if none does. */
    String located(long id) {
        for (Fleet.Instance each : fleet.instances()) {
            if (each.advertisement().replicaId() == id && each.member().isLive()) {
                return each.advertisement().endpoint();
            }
        }
        return "";
    }

    private void keepSpares() {
        sparesWait = false;
        Spare own = spare;
        if (own == null || handover != null) {
            return;
        }
        if (fleet.hasEnded(cluster)) {
            note("starts over: its cluster has ended");
            pod.known = 0;
            identity = 0;
            calls.clusterChanged();
            startOver(new Standing.Empty(true));
        } else if (own.core.look(fleet, now())) {
            sparesWait = true;
            wantTick();
        }
    }

    void takeReplica(long of) {
        long id = random.nextLong(1, Long.MAX_VALUE);
        pod.reset(new Standing.Initialised(of, id));
        enter(of, id, false);
        bootstrap.initialised(of, id);
    }

    void giveUpReplica(Duration patience) {
        note("gives its replica up");
        handOver(patience).await(outcome -> {
            if (!pod.stopping) {
                handover = null;
                leaves(Stage.STAYING);
                if (outcome == Outcome.OUT) {
                    world.tally().add(Count.REPLICAS_GIVEN_UP);
                    startOver(new Standing.Empty(false));
                }
            }
        });
    }

    private void startOver(Standing next) {
        stopReplica();
        pod.reset(next);
        cluster = 0;
        replicaId = 0;
        spare = null;
        bootstrap = newBootstrap();
        bootstrap.start(now());
        changed();
    }

    void stopReplica() {
        if (replica != null) {
            replica.running = false;
            replica = null;
        }
    }

    private void enter(long entered, long id, boolean restarted) {
        note("enters cluster " + Judge.shown(entered) + (id == 0 ? "" : " with a replica"));
        cluster = entered;
        identity = entered;
        pod.known = entered;
        replicaId = id;
        if (id != 0) {
            replica = new Replica(this, entered, id);
        }
        if (plan.isTransient() && spare == null) {
            spare = new Spare(this, entered);
            spare.core.start(restarted);
        }
        changed();
    }

    void asked(Calls client, Request request) {
        if (replica != null) {
            replica.asked(client, request);
        } else {
            Response none = new Response.NotLeader(request.id(), 0, "");
            transmit(client.host.place, () -> client.answered(pod.endpoint, 0, none));
        }
    }

    /** Passes a result to the present bootstrap, after up to {@code mostNanos}. */
    private void toBootstrap(long mostNanos, Runnable result) {
        Bootstrap asker = bootstrap;
        after(random.nextLong(mostNanos), () -> {
            if (bootstrap == asker && !ending && stage != Stage.OUT) {
                result.run();
            }
        });
    }

    @Override
    public void send(String endpoint, FoundingMessage message) {
        send(
                endpoint,
                other -> {
                    world.message(() -> other + " gets " + message);
                    if (!other.ending && other.stage != Stage.OUT) {
                        other.bootstrap.receive(message, now());
                    }
                },
                () -> {});
    }

    @Override
    public void storeAcceptance(Acceptance acceptance) {
        note("accepts cluster " + Judge.shown(acceptance.clusterId()) + " of " + acceptance.proposer());
        pod.reset(new Standing.Accepted(acceptance));
        toBootstrap(1, () -> bootstrap.acceptanceStored(now()));
        world.moment(this, Count.FAULTS_IN_FOUNDING);
    }

    @Override
    public void lookUpSeeds() {
        List<Address> listed = world.seeds(now() - seedsLagNanos);
        // An empty list counts as a failed look-up.
        if (!listed.isEmpty()) {
            toBootstrap(1 + plan.spreadNanos() / 100, () -> ((TransientBootstrap) bootstrap).listed(listed, now()));
        }
    }

    @Override
    public void prepare(long request) {
        Acceptance.Origin origin = world.backups.origin(world.wallMicros());
        toBootstrap(50 * MILLI, () -> ((TransientBootstrap) bootstrap).prepared(request, origin, now()));
    }

    @Override
    public void found(Acceptance acceptance) {
        Acceptance.Origin origin = acceptance.origin();
        long id = acceptance.replicaOf(pod.name);
        pod.reset(new Standing.Accepted(acceptance));
        world.moment(this, Count.FAULTS_IN_FOUNDING);
        toBootstrap(origin == null ? 1 : 100 * MILLI, () -> {
            InitialSnapshot first = origin == null
                    ? new InitialSnapshot(
                            new SnapshotMeta(1, 1, Configuration.of(acceptance.replicaIds())),
                            GroupReplica.initialSnapshot(acceptance.replicas()))
                    : world.backups.found(acceptance, origin);
            pod.disk.log().found(first.meta(), Contents.read(first.content()));
            pod.standing = new Standing.Initialised(acceptance.clusterId(), id);
            world.judge.founded(acceptance, first.meta());
            enter(acceptance.clusterId(), id, false);
            bootstrap.initialised(acceptance.clusterId(), id);
            world.moment(this, Count.FAULTS_IN_FOUNDING);
        });
    }

    @Override
    public void join(long joined, List<String> endpoints) {
        toBootstrap(1, () -> {
            if (cluster == 0 && plan.isTransient()) {
                pod.reset(new Standing.Empty(false));
                enter(joined, 0, false);
                bootstrap.initialised(joined, 0);
            } else if (cluster == 0) {
                takeReplica(joined);
            }
        });
    }

    @Override
    public void present(NodeAdvertisement given) {
        presented = given;
        leaves(stage);
    }

    @Override
    public void waiting(String why) {
        world.message(() -> this + " waits: " + why);
    }

    /** Advertises how far the node has come. */
    void leaves(Stage reached) {
        stage = reached;
        NodeAdvertisement said = Objects.requireNonNull(presented).at(stage);
        if (!said.equals(advertised)) {
            advertised = said;
            gossip.publish(said, MemberState.ALIVE);
        }
        changed();
    }

    private Leaving handOver(Duration patience) {
        if (handover != null) {
            handover.core.end();
        }
        Leaving begun = new Leaving(this, patience);
        handover = begun;
        world.judge.leaves(pod);
        begun.core.begin(now());
        world.moment(this, Count.FAULTS_IN_HANDOVER);
        return begun;
    }

    /** SIGTERM: the handover begins, while the workers of the application end. */
    void stop() {
        note("is told to stop");
        Leaving begun = handOver(Duration.ofNanos(GRACE * 4 / 5));
        long workers = random.nextLong(random.nextInt(4) == 0 ? 2 * DeployPlan.SECOND : 20 * MILLI);
        after(workers, () -> begun.await(outcome -> after(random.nextLong(20 * MILLI), () -> end(outcome))));
        checkGrace(begun);
    }

    private void checkGrace(Leaving begun) {
        long left = begun.sinceNanos + GRACE - now();
        Invariant.GRACE.require(left > 0, () -> this + " still runs");
        after(left, () -> checkGrace(begun));
    }

    private void end(Outcome outcome) {
        ending = true;
        Replica own = replica;
        if (own != null && outcome == Outcome.LAST) {
            endCluster(own);
        } else if (own != null && world.hasBackups()) {
            rescue(own);
        } else {
            retire();
        }
    }

    private void retire() {
        if (replica != null) {
            replica.input(GroupReplica::retire);
        }
        close(now() + DeployPlan.SECOND);
    }

    /** A replica that was not relieved writes an ordinary backup. */
    private void rescue(Replica own) {
        FrozenGroup last;
        try {
            last = own.core.freeze();
        } catch (IllegalStateException incomplete) {
            retire();
            return;
        }
        stopReplica();
        world.backups.save(cluster, last);
        world.judge.backedUp(cluster, last.version());
        close(now());
    }

    private void endCluster(Replica own) {
        FrozenGroup last;
        try {
            last = own.core.seal();
        } catch (IllegalStateException refused) {
            note("writes no final backup: " + refused.getMessage());
            retire();
            return;
        }
        note("ends its cluster");
        world.judge.sealed(pod);
        world.moment(this, Count.FAULTS_IN_HANDOVER);
        // The groups of applications are collected meanwhile.
        after(random.nextLong(100 * MILLI), () -> {
            stopReplica();
            String file = world.hasBackups() ? world.backups.save(cluster, last) : "";
            world.judge.backedUp(cluster, Long.MAX_VALUE);
            after(random.nextLong(20 * MILLI), () -> {
                pod.reset(new Standing.Empty(true));
                world.judge.ended(cluster);
                after(random.nextLong(20 * MILLI), () -> {
                    world.backups.markFinal(file);
                    leaves(Stage.ENDED);
                    close(now());
                });
            });
        });
    }

    /** Waits until another replica leads, then leaves the membership. */
    private void close(long untilNanos) {
        if (replica != null && replica.pilot.leads() && replica.addresses.size() > 1 && now() < untilNanos) {
            after(10 * MILLI, () -> close(untilNanos));
            return;
        }
        world.judge.closes(pod);
        gossip.publish(Objects.requireNonNull(advertised), MemberState.LEFT);
        world.remove(pod);
    }

    @Override
    public String toString() {
        return pod.name;
    }
}
