package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.life.LifeSettings;
import io.murmuration.consensus.life.LocalReplicas;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.life.NodeLife.State;
import io.murmuration.consensus.life.NodeProcess;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The process of an instance. It runs the {@link NodeLife} of the product. */
final class Node extends Host implements NodeProcess {

    private static final long MILLI = DeployPlan.MILLI;
    private static final long SECOND = DeployPlan.SECOND;

    final Pod pod;
    final Gossip gossip;
    final Calls calls;
    final PodFiles files;
    final NodeLife life;

    /** Null if the plan has no arbiter. */
    final @Nullable ArbiterLink arbiter;

    @Nullable
    Replica replica;

    private final DeployPlan plan;
    private final long seedsLagNanos;
    private Fleet fleet;
    private @Nullable NodeAdvertisement advertised;
    private Survey survey = new Survey(List.of());
    private boolean isSurveying;
    private boolean isRecovering;
    private boolean refreshDue;
    private String waiting = "";

    /** When its time to stop has started last. */
    private long graceNanos;

    /** For how long it waits for others as it stops. */
    long patienceNanos;

    /** Whether it has given its replica up as it stops, without the backup that it could write. */
    boolean needsHeir;

    /** Whether the backup that it has left without a handover lies under the mount point. */
    boolean isLastAstray;

    private long stopNanos;

    Node(Deployment world, Pod pod, SplittableRandom random) {
        super(world, pod.place, random);
        this.pod = pod;
        plan = world.plan();
        gossip = new Gossip(this);
        calls = new Calls(this);
        fleet = gossip.fleet();
        seedsLagNanos = plan.has(DeployPlan.Feature.LATE_SEEDS) ? random.nextLong(3 * SECOND) : 0;
        files = new PodFiles(this);
        arbiter = plan.hasArbiter() ? new ArbiterLink(this) : null;
        life = new NodeLife(
                new LifeSettings(plan.goal(), expect(), plan.lease(), DeployPlan.WAIT_FOR_VOTERS, false),
                this,
                files,
                arbiter);
    }

    /** Three new lasting nodes that see only each other would found a second cluster. */
    private int expect() {
        return plan.isTransient() || world.isFounder(pod) ? plan.expect() : 0;
    }

    void start() {
        note("starts" + (pod.zone.isEmpty() ? "" : " in " + pod.zone));
        life.refresh();
        gossip.start();
        if (plan.has(DeployPlan.Feature.REPLACED_IN_PAUSE)) {
            read();
        }
    }

    /** The application makes its calls with the client that the node needs for its handover. */
    private void read() {
        calls.read(StoreCodec.encodeStatus(), 60 * SECOND, response -> after(100 * MILLI, this::read));
    }

    void note(String what) {
        world.note(pod.name, what);
    }

    /** Returns whether its readiness probe succeeds. A replica must be in its group. */
    boolean isReady() {
        Replica own = replica;
        return life.state() == State.SERVING
                && !isPaused()
                && (own == null
                        || (own.configuration.contains(own.id())
                                && own.core.raft().leader() != 0));
    }

    void membersChanged() {
        if (!refreshDue) {
            refreshDue = true;
            after(1, () -> {
                refreshDue = false;
                life.refresh();
                if (replica != null) {
                    replica.pilot.membersChanged();
                }
            });
        }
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

    void asked(Calls client, Request request) {
        if (replica != null) {
            replica.asked(client, request);
        } else {
            Response none = new Response.NotLeader(request.id(), 0, "");
            transmit(client.host.place, () -> client.answered(pod.endpoint, 0, none));
        }
    }

    /** SIGTERM: the handover begins, while the workers of the application end. */
    void stop() {
        note("is told to stop");
        graceNanos = world.nowNanos();
        stopNanos = graceNanos;
        run(() -> {
            boolean isHurried = world.plan().has(DeployPlan.Feature.HURRIED);
            // As in the product, a node waits for others for four fifths of its grace period.
            patienceNanos = isHurried ? random.nextLong(SECOND) : world.plan().graceNanos() * 4 / 5;
            life.leave(Duration.ofNanos(patienceNanos));
            long workers = random.nextLong(random.nextInt(4) == 0 ? 2 * SECOND : 20 * MILLI);
            after(
                    workers,
                    () -> life.awaitRelief(
                            () -> graceNanos = isShort() ? graceNanos : world.nowNanos(), this::relieved));
        });
        checkGrace();
    }

    /** The last voter ends without a final backup in its arbiter. */
    void gaveFinalUp(long firstTryNanos) {
        // It may have waited for the arbiter with an open log before that try.
        long waitNanos = Math.min(firstTryNanos, Math.max(stopNanos, Objects.requireNonNull(arbiter).outageNanos));
        Invariant.FINAL_BACKUP_REPEATED.require(
                world.nowNanos() - waitNanos >= patienceNanos * 9 / 10 - DeployPlan.SECOND,
                () -> this + " has given its final backup up");
    }

    private void relieved(HandoverCore.Outcome outcome) {
        if (needsHeir && outcome == HandoverCore.Outcome.OUT) {
            world.judge.trustsHeir(pod, stopNanos);
        }
        after(random.nextLong(20 * MILLI), this::end);
    }

    private boolean isShort() {
        return world.plan().has(DeployPlan.Feature.SHORT_GRACE);
    }

    /** The platform kills a process that a pause or its arbiter has held up. */
    private void checkGrace() {
        long left = graceNanos + world.plan().graceNanos() - world.nowNanos();
        if (running && left > 0) {
            world.after(left, this::checkGrace);
        } else if (running) {
            // A short grace period may end before a node hears that its replica was removed.
            boolean isRelieved = isShort() && !world.judge.isVoter(pod);
            Invariant.GRACE.require(isRelieved || wasHeldUpSince(graceNanos), () -> this + " still runs");
            world.remove(pod);
        }
    }

    /** Returns whether it was paused since then, or had trouble with its arbiter. */
    boolean wasHeldUpSince(long nanos) {
        return pausedUntilNanos > nanos || (arbiter != null && arbiter.troubleNanos > nanos);
    }

    private void end() {
        life.stop();
        life.end(bytes -> {}, () -> {}, () -> {
            Invariant.FINAL_BACKUP_REPEATED.require(
                    !isLastAstray || world.nowNanos() - stopNanos >= patienceNanos * 9 / 10 - SECOND,
                    () -> this + " has left its last backup under the mount point early");
            world.judge.closes(pod);
            if (advertised != null) {
                gossip.publish(advertised, MemberState.LEFT);
            }
            world.remove(pod);
        });
    }

    /** A person runs {@code raft recover --force} at this node. */
    void recover() {
        ask(found -> {
            Survey.Answer best =
                    found.hasMajority() ? null : found.mostAdvanced().orElse(null);
            if (best != null) {
                send(best.endpoint(), chosen -> chosen.continueAlone(best.status()), () -> {});
            }
        });
    }

    private void continueAlone(GroupStatus chosen) {
        if (replica == null
                || replica.id() != chosen.replica()
                || !life.whyNotRecover().isEmpty()) {
            return;
        }
        note("is recovered by a person");
        long next = ClusterIdLineage.successorOf(replica.cluster, random.nextLong());
        isRecovering = true;
        forgetCluster();
        life.stopReplicas(() -> files.recover(next, () -> {
            isRecovering = false;
            life.changed();
        }));
    }

    @Override
    public long nowNanos() {
        return now();
    }

    @Override
    public long seed() {
        return random.nextLong();
    }

    @Override
    public void after(Duration delay, Runnable work) {
        after(delay.toNanos(), work);
    }

    @Override
    public void log(Level level, String line) {
        note(line);
    }

    @Override
    public MembershipView view() {
        return gossip.view();
    }

    @Override
    public Fleet fleet() {
        return fleet;
    }

    @Override
    public List<DiscoveredNode> discover() {
        fleet = gossip.fleet();
        List<DiscoveredNode> discovered = new ArrayList<>();
        for (Fleet.Instance each : fleet.instances()) {
            if (each.member().isLive()) {
                discovered.add(new DiscoveredNode(each.name(), each.advertisement()));
            }
        }
        return discovered;
    }

    @Override
    public BootstrapSettings identity() {
        return BootstrapSettings.of(pod.name, pod.endpoint, expect(), List.of());
    }

    @Override
    public void locate(long cluster, List<DiscoveredNode> discovered) {
        calls.endpoints(List.copyOf(replicasOf(cluster)));
    }

    private Set<String> replicasOf(long cluster) {
        Set<String> endpoints = new LinkedHashSet<>(replica == null ? List.of() : List.of(pod.endpoint));
        for (Fleet.Instance each : fleet.instances()) {
            if (each.member().isLive() && each.holds(cluster)) {
                endpoints.add(each.advertisement().endpoint());
            }
        }
        if (replica != null) {
            replica.addresses.forEach(each -> endpoints.add(each.endpoint()));
        }
        return endpoints;
    }

    @Override
    public void lookUpSeeds(Consumer<List<Address>> then) {
        List<Address> listed = world.seeds(world.nowNanos() - seedsLagNanos);
        // An empty list counts as a failed look-up.
        if (!listed.isEmpty()) {
            after(random.nextLong(1 + plan.spreadNanos() / 100), () -> then.accept(listed));
        }
    }

    @Override
    public boolean isFixedSeed() {
        return false;
    }

    @Override
    public void advertise(NodeAdvertisement said) {
        advertised = said;
        gossip.publish(said, MemberState.ALIVE);
    }

    @Override
    public void send(String endpoint, FoundingMessage message) {
        send(
                endpoint,
                other -> {
                    world.message(() -> other + " gets " + message);
                    other.life.receive(message);
                },
                () -> {});
    }

    @Override
    public LocalReplicas newReplicas(Permit permit) {
        return new Hosted(this, permit);
    }

    @Override
    public void identify(long cluster) {
        identity = cluster;
    }

    @Override
    public void joined(long cluster, long id) {
        note("enters cluster " + Judge.shown(cluster) + (id == 0 ? "" : " with a replica"));
        pod.known = cluster;
    }

    @Override
    public void left() {
        world.message(() -> this + " stops its replicas");
    }

    @Override
    public void forgetCluster() {
        pod.known = 0;
        identity = 0;
        survey = new Survey(List.of());
        calls.clusterChanged();
    }

    @Override
    public void rejoins(String why) {
        world.broke(new Violation(Invariant.SOUND, this + " rejoins: " + why));
    }

    @Override
    public void waiting(String why) {
        if (!why.equals(waiting) && !why.isEmpty() && world.isNoted()) {
            note("waits: " + why);
        }
        waiting = why;
    }

    @Override
    public void failed(String why) {
        // The node also catches what a judge throws.
        Invariant broken = Arrays.stream(Invariant.values())
                .filter(each -> why.contains(each.rule()))
                .findAny()
                .orElse(Invariant.SOUND);
        world.broke(new Violation(broken, this + " fails: " + why));
    }

    @Override
    public boolean isRecovering() {
        return isRecovering;
    }

    @Override
    public Survey survey() {
        return survey;
    }

    @Override
    public void surveyAgain() {
        if (!isSurveying) {
            isSurveying = true;
            ask(found -> {
                isSurveying = false;
                survey = found;
            });
        }
    }

    /** Asks the replicas of its cluster for their status. */
    private void ask(Consumer<Survey> then) {
        long cluster = pod.known;
        Set<String> open = replicasOf(cluster);
        List<Survey.Answer> answers = new ArrayList<>();
        if (open.isEmpty()) {
            after(0, () -> then.accept(new Survey(answers)));
        }
        for (String endpoint : List.copyOf(open)) {
            calls.askAt(endpoint, Request.DescribeGroup::new, SECOND, response -> {
                if (response instanceof Response.Group group && group.status().clusterId() == cluster) {
                    answers.add(new Survey.Answer(endpoint, group.status()));
                }
                open.remove(endpoint);
                if (open.isEmpty()) {
                    then.accept(new Survey(cluster == pod.known ? answers : List.of()));
                }
            });
        }
    }

    @Override
    public String toString() {
        return pod.name;
    }
}
