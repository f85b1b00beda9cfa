package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.backup.BackupFolder;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.backup.ReadLogs.Wanted;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.life.LifeSettings;
import io.murmuration.consensus.life.LocalReplicas;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.life.NodeProcess;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MembershipView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Is the process of a {@link NodeLife}, in the node's actor. Only that actor uses it. */
final class VoterNode implements NodeProcess {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationActor.class);

    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration SAVING = Duration.ofMinutes(1);

    final NodeLife life;
    final GroupLogs logs;

    private final CoordinationActor node;
    private final CoordinationSettings settings;
    private final Membership membership;
    private final NodeDirectory directory;
    private final Transport transport;
    private final TransientStorage storage;
    private final @Nullable ArbiterClient arbiter;
    private final @Nullable TransientBackups backups;

    private @Nullable ReplicaHost hosts;
    private @Nullable StoreSaver saver;
    private boolean isPauseWanted;
    private boolean hasJoined;

    /** @param place null if the node has no arbiter */
    VoterNode(CoordinationActor node, NodeDirectory directory, Transport transport, @Nullable Arbiter place) {
        this.node = node;
        this.directory = directory;
        this.transport = transport;
        settings = node.settings;
        membership = node.membership;
        if (settings.isTransient()) {
            transport.markTransient();
        }
        backups = place == null
                ? null
                : new TransientBackups(
                        place,
                        membership.settings().swim().cluster(),
                        settings.backups().keep());
        storage = new TransientStorage(
                settings,
                directory,
                backups,
                StartingPorts.get(node.getContext().getSystem()));
        logs = storage.logs();
        arbiter = place == null ? null : new ArbiterClient(node, place, Objects.requireNonNull(backups), storage);
        CoordinationSettings.Arbiter wanted = settings.arbiter();
        life = new NodeLife(
                new LifeSettings(
                        settings.goal(),
                        settings.founders().expect(),
                        wanted.lease(),
                        wanted.waitForVoters(),
                        wanted.url().isEmpty() && wanted.lease().isZero()),
                this,
                new DirectoryFiles(node, directory, storage, transport.endpoint()),
                arbiter);
    }

    /** Reads the newest backup of a cluster, on any thread. */
    Optional<LatestBackup> latestBackup(long cluster) throws IOException {
        if (backups != null) {
            return backups.insisting(() -> true).latest(cluster);
        }
        CoordinationSettings.Backups wanted = settings.backups();
        return wanted.dir().isEmpty()
                ? Optional.empty()
                : new BackupFolder(Path.of(wanted.dir()), cluster, wanted.keep()).latest();
    }

    CompletionStage<String> pauseAndReadGroups(long cluster, ReadLogs into, Wanted ofStore) {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        if (saver != null && directory.standing() instanceof Standing.Initialised own && own.clusterId() == cluster) {
            CompletionStage<?> offered = arbiter == null
                    ? CompletableFuture.completedStage(true)
                    : saver.offer(into, ofStore == Wanted.STATE);
            CompletableFuture<?> inTime = offered.toCompletableFuture().copy();
            isPauseWanted = true;
            // The other node waits only so long for an answer. After a refusal, it asks again.
            after(
                    SAVING,
                    () -> inTime.completeExceptionally(new IllegalStateException("it is still writing a backup")));
            CompletionStage<?> ended = inTime;
            ended.whenCompleteAsync(
                    (done, failure) -> {
                        if (failure != null) {
                            closed.completeExceptionally(failure);
                        } else if (!isPauseWanted) {
                            closed.completeExceptionally(new IllegalStateException("its groups run again"));
                        } else {
                            if (hosts != null) {
                                hosts.groups.pause();
                            }
                            awaitPause(closed);
                        }
                    },
                    node);
        } else {
            awaitPause(closed);
        }
        return closed.thenComposeAsync(now -> read(cluster, into, arbiter == null ? Wanted.NOTHING : ofStore), node);
    }

    private CompletionStage<String> read(long cluster, ReadLogs into, Wanted ofStore) {
        Runnable giveBack = ofStore == Wanted.NOTHING ? null : life.lendLog();
        FormerLogs former = new FormerLogs(logs, cluster);
        ClusterRecord record = arbiter == null ? null : arbiter.record();
        Supplier<String> reading = () -> {
            String why = ofStore == Wanted.NOTHING
                    ? ""
                    : former.addStoreTo(into, giveBack != null, ofStore == Wanted.STATE, record);
            String ofGroups = former.addTo(into);
            return why.isEmpty() ? ofGroups : why;
        };
        Executor aside = node.getContext().getSystem().dispatchers().lookup(Aside.WORK);
        return CompletableFuture.supplyAsync(() -> directory.whileOpen(reading), aside)
                .whenComplete((done, failure) -> {
                    if (giveBack != null) {
                        node.execute(giveBack);
                    }
                });
    }

    void resumeGroups() {
        isPauseWanted = false;
        if (hosts != null) {
            hosts.groups.resume();
        }
    }

    private void awaitPause(CompletableFuture<Boolean> closed) {
        if (hosts != null && hosts.groups.isPausing()) {
            after(SOON, () -> awaitPause(closed));
        } else {
            closed.complete(true);
        }
    }

    /** Returns null while the node changes its cluster. */
    @Nullable
    ReplicaHost hosts() {
        return hosts;
    }

    @Override
    public long nowNanos() {
        return node.runtime.nowNanos();
    }

    @Override
    public long seed() {
        return node.runtime.seeds().getAsLong();
    }

    @Override
    public void after(Duration delay, Runnable work) {
        node.after(delay, work);
    }

    @Override
    public void log(Level level, String line) {
        switch (level) {
            case INFO -> LOG.info("{}", line);
            case WARN -> LOG.warn("{}", line);
            case ERROR -> LOG.error("{}", line);
        }
    }

    @Override
    public MembershipView view() {
        return membership.view();
    }

    @Override
    public Fleet fleet() {
        return node.fleet();
    }

    @Override
    public @Nullable List<DiscoveredNode> discover() {
        return node.discover();
    }

    @Override
    public @Nullable BootstrapSettings identity() {
        MembershipView seen = node.view();
        if (seen.member(seen.self()).isEmpty()) {
            return null;
        }
        CoordinationSettings.Founders founders = settings.founders();
        BootstrapSettings identity =
                BootstrapSettings.of(seen.self(), transport.endpoint(), founders.expect(), founders.initialMembers());
        if (identity.expects() < founders.expect()) {
            LOG.info("this node only joins: initial-members does not name it: {}", founders.initialMembers());
        }
        return ConsensusPeers.hasSeeds(membership.settings().discovery(), seen) ? identity : identity.withoutSeeds();
    }

    @Override
    public void locate(long cluster, List<DiscoveredNode> discovered) {
        MembershipView seen = node.view();
        if (hosts != null && cluster != 0) {
            hosts.located(
                    ConsensusPeers.replicas(node.fleet(), cluster),
                    ConsensusPeers.rivals(seen, discovered, cluster, hosts.replicaId()),
                    ConsensusPeers.members(seen));
            hosts.tellStore(new RaftActor.Replaced(ConsensusPeers.replaced(discovered)));
            if (settings.isTransient()) {
                hosts.groups.leavers(node.fleet().endpointsOut());
            }
        }
        List<String> configured = hosts == null ? List.of() : hosts.endpoints();
        node.news.endpoints(ConsensusPeers.endpoints(seen, discovered, cluster, configured));
    }

    /** A failure is logged by membership, and the node asks again. */
    @Override
    public void lookUpSeeds(Consumer<List<Address>> then) {
        MembershipSettings.Discovery discovery = membership.settings().discovery();
        membership.lookUpSeeds().thenAccept(seeds -> {
            // A discovery that finds nothing yet does not show that this node is alone.
            if (!seeds.isEmpty() || !ConsensusPeers.hasSeeds(discovery, membership.view())) {
                node.execute(() -> then.accept(seeds));
            }
        });
    }

    @Override
    public boolean isFixedSeed() {
        MembershipSettings.Discovery discovery = membership.settings().discovery();
        MembershipView seen = membership.view();
        return discovery.method().equals(MembershipSettings.Discovery.CONFIG)
                && seen.member(seen.self())
                        .filter(self -> discovery.seeds().stream().anyMatch(self.address()::isSameAs))
                        .isPresent();
    }

    @Override
    public void advertise(NodeAdvertisement advertisement) {
        membership.updateEndpoint(NodeAdvertisement.ENDPOINT, advertisement.text());
    }

    @Override
    public void send(String endpoint, FoundingMessage message) {
        transport.send(endpoint, new Packet.Founding(message));
    }

    @Override
    public LocalReplicas newReplicas(Permit permit) {
        ReplicaHost.Home home = new ReplicaHost.Home(
                settings,
                node.client,
                node.environment,
                directory,
                transport,
                node.view().self(),
                permit,
                arbiter == null ? null : arbiter.backups(life::saved, life::notSaved));
        ReplicaHost created = new ReplicaHost(node.getContext(), home, node.news);
        hosts = created;
        if (hasJoined) {
            created.groups.expectNoMore();
        }
        node.news.beginAgain();
        if (settings.isTransient()) {
            created.tree().whenWanted(() -> node.execute(life::changed));
        }
        saver = new StoreSaver(node, created, storage);
        return new ActorReplicas(node, created, arbiter, saver, () -> {
            hosts = null;
            saver = null;
        });
    }

    @Override
    public void identify(long cluster) {
        transport.identify(cluster);
        node.client.tell(new ClientActor.Identify(cluster));
    }

    @Override
    public void joined(long cluster, long replica) {
        hasJoined = true;
        node.news.join(new Joined(cluster, replica), settings.isTransient());
        node.wantTick();
    }

    @Override
    public void left() {
        node.news.left();
    }

    @Override
    public void forgetCluster() {
        node.recovery.forget();
    }

    @Override
    public void rejoins(String why) {
        LOG.error("log set aside: reason={}", why);
        node.news.publish(new CoordinationEvent.Waiting(why));
        node.news.listeners.startOver();
    }

    @Override
    public void waiting(String why) {
        node.waiting(why);
    }

    @Override
    public void failed(String why) {
        node.news.fail(why);
    }

    @Override
    public boolean isRecovering() {
        return node.recovery.isBusy();
    }

    @Override
    public Survey survey() {
        return node.recovery.survey();
    }

    @Override
    public void surveyAgain() {
        node.recovery.surveyAgain();
    }
}
