package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.autopilot.OwnReplica;
import io.murmuration.consensus.autopilot.SpareCore;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Bootstrap;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.bootstrap.TransientBootstrap;
import io.murmuration.consensus.life.NodeProcess.Level;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The way of a node into one cluster, and its time there: it runs the {@link Bootstrap}, and then
 * the {@link SpareCore} of a transient node. It ends when the node stops its replicas.
 */
final class Stay implements TransientBootstrap.Effects, SpareCore.Node {

    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    private final NodeLife life;
    private final NodeProcess process;
    private final NodeFiles files;
    private final LocalReplicas replicas;
    private final String name;
    private final Bootstrap bootstrap;

    /** Results for the bootstrap, delivered after its current call has returned. */
    private final ArrayDeque<LongConsumer> results = new ArrayDeque<>();

    /** 0 until the node has entered one. */
    private long cluster;

    /** Whether the node was empty, and has joined as a client. */
    private boolean hasJoined;

    private @Nullable SpareCore spare;

    /** Only a node with a replica hands such logs over. */
    private List<String> soundLogs = List.of();

    private String notPrepared = "";

    Stay(NodeLife life, BootstrapSettings identity, Standing standing, LocalReplicas replicas) {
        this.life = life;
        this.replicas = replicas;
        process = life.process;
        files = life.files;
        name = identity.name();
        SplittableRandom random = new SplittableRandom(process.seed());
        bootstrap = life.isTransient()
                ? new TransientBootstrap(identity, standing, random, this)
                : new ClusterBootstrap(identity, standing, random, this);
    }

    void start() {
        input(Bootstrap::start);
        askSeeds();
        if (files.standing() instanceof Standing.Initialised done) {
            begin(done.clusterId(), done.replicaId());
        }
    }

    private void askSeeds() {
        if (bootstrap instanceof ClusterBootstrap own && own.heedsSeeds() && life.isCurrent(this)) {
            process.after(ASK_AGAIN, this::askSeeds);
            process.lookUpSeeds(seeds -> own.seedsAnswered(seeds.stream().allMatch(this::hasAnswered)));
        }
    }

    private boolean hasAnswered(Address seed) {
        return process.view().members().stream()
                .anyMatch(member -> member.isLive() && member.address().isSameAs(seed));
    }

    long cluster() {
        return cluster;
    }

    boolean isUnfit() {
        return spare != null && spare.isUnfit();
    }

    /** Passes an input to the bootstrap, and then the results of its effects. */
    void input(ObjLongConsumer<Bootstrap> input) {
        if (life.isCurrent(this)) {
            long now = process.nowNanos();
            input.accept(bootstrap, now);
            while (!results.isEmpty() && life.isCurrent(this)) {
                results.remove().accept(now);
            }
        }
    }

    /** A node that has left its groups must not come to found a cluster. */
    private void answered(ObjLongConsumer<TransientBootstrap> answer) {
        if (bootstrap instanceof TransientBootstrap own && !life.isOut()) {
            input((same, now) -> answer.accept(own, now));
        }
    }

    void view(List<DiscoveredNode> discovered, Fleet fleet, @Nullable Generations generations) {
        if (bootstrap instanceof TransientBootstrap own) {
            if (generations != null) {
                own.arbitrated(cluster -> generations.mayJoin(cluster, fleet), generations.leavesFounding());
            }
            own.members(fleet);
        }
        input((own, now) -> own.view(discovered, now));
    }

    /**
     * Returns whether the node has joined too late (T-7). Gossip does not tell it of a last voter
     * that has ended before it came, while another member still had its replica.
     */
    boolean hasMissedEnd(Fleet fleet) {
        return hasJoined && spare != null && !spare.isAnswered() && !replicas.hasBegun() && fleet.isDeserted(cluster);
    }

    /** Takes a replica or gives it up. Returns whether to call again soon. */
    boolean keepSpares(Fleet fleet) {
        return spare != null && spare.look(fleet, process.nowNanos());
    }

    void listed(List<Address> seeds) {
        answered((own, now) -> own.listed(seeds, now));
    }

    /** Enters the cluster that the directory has just recorded, and tells the bootstrap. */
    private void enter(long entered, long replica) {
        begin(entered, replica);
        if (life.isCurrent(this)) {
            bootstrap.initialised(entered, replica);
        }
    }

    private void begin(long entered, long replica) {
        life.enters(entered);
        life.attempt(() -> {
            // The record may have said meanwhile that the cluster is over.
            String damage = replica != 0 && life.isCurrent(this) ? replicas.begin(entered, replica) : "";
            if (!damage.isEmpty()) {
                life.rejoin("The log of this node is damaged: " + damage);
            } else if (life.isCurrent(this)) {
                cluster = entered;
                if (life.isTransient() && spare == null) {
                    soundLogs = replica == 0 ? files.soundLogs(entered) : List.of();
                    spare = new SpareCore(this, entered, life.settings.goal().voters());
                    spare.start(replicas.isRestarted());
                }
                life.joined(entered, replica);
            }
        });
    }

    @Override
    public void send(String endpoint, FoundingMessage message) {
        process.send(endpoint, message);
    }

    @Override
    public void storeAcceptance(Acceptance acceptance) {
        life.attempt(() -> {
            files.accept(acceptance);
            life.continuity.begins(acceptance.clusterId());
            results.add(bootstrap::acceptanceStored);
        });
    }

    @Override
    public void lookUpSeeds() {
        life.lookUpSeeds();
    }

    @Override
    public void prepare(long request) {
        files.prepare(
                origin -> answered((own, now) -> own.prepared(request, origin, now)),
                error -> answered((own, now) -> {
                    String why = String.valueOf(error.getMessage());
                    if (!why.equals(notPrepared)) {
                        notPrepared = why;
                        process.log(Level.ERROR, "no cluster is founded: reason=" + why);
                    }
                    own.notPrepared(request, why, now);
                }));
    }

    @Override
    public void found(Acceptance acceptance) {
        long replica = acceptance.replicaOf(name);
        if (life.isTransient()) {
            files.found(
                    acceptance,
                    () -> answered((own, now) -> {
                        replicas.founded();
                        enter(acceptance.clusterId(), replica);
                    }),
                    error -> answered((own, now) -> life.fail("this node cannot found its cluster: ", error)));
        } else {
            results.add(now -> life.attempt(() -> {
                replicas.found(acceptance, replica);
                enter(acceptance.clusterId(), replica);
            }));
        }
    }

    @Override
    public void join(long joined, List<String> endpoints) {
        results.add(now -> {
            if (life.isTransient()) {
                life.attempt(() -> {
                    files.becomeClient();
                    hasJoined = true;
                    enter(joined, 0);
                });
            } else if (cluster == 0) {
                takeReplica(joined);
            }
        });
    }

    @Override
    public void present(NodeAdvertisement advertisement) {
        life.present(advertisement);
    }

    @Override
    public void waiting(String why) {
        life.waiting(why);
    }

    @Override
    public boolean hasBegun() {
        return replicas.hasBegun();
    }

    @Override
    public @Nullable OwnReplica store() {
        HandoverCore.Replica store = replicas.store();
        return store == null ? null : store.own().get();
    }

    @Override
    public boolean wantsReplica() {
        return replicas.isWanted() || !logsAside().isEmpty();
    }

    /** Returns the groups whose sound logs still wait for a replica of the store. */
    List<String> logsAside() {
        return replicas.hasBegun() ? List.of() : soundLogs;
    }

    @Override
    public boolean isIsolated() {
        return !replicas.hasArbiter() && process.view().isolated();
    }

    @Override
    public List<String> surveyHolders() {
        life.surveyAgain();
        Survey survey = process.survey();
        return survey.bestInformed().filter(status -> survey.hasLeader()).stream()
                .flatMap(status -> status.replicas().stream())
                .map(each -> each.address().node())
                .toList();
    }

    @Override
    public void askWhetherStoreFits() {
        replicas.askWhetherStoreFits(why -> {
            if (spare != null && life.isCurrent(this)) {
                spare.answered(why, process.nowNanos());
            }
        });
    }

    @Override
    public void takeReplica(long of) {
        life.attempt(() -> {
            long replica = new SplittableRandom(process.seed()).nextLong(1, Long.MAX_VALUE);
            replicas.join(of, replica);
            enter(of, replica);
        });
    }

    @Override
    public void giveUpReplica(Duration patience) {
        process.log(Level.INFO, "this node gives its replica up: enough other instances have one");
        life.giveUpReplica(patience);
    }

    @Override
    public void unfit(String why) {
        process.log(Level.ERROR, "this node is not ready: reason=" + why);
    }

    @Override
    public void changed() {
        life.changed();
    }
}
