package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.AutopilotCore;
import io.murmuration.consensus.autopilot.JoinRetry;
import io.murmuration.consensus.autopilot.OwnReplica;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.group.GroupEffects;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import io.murmuration.lab.raft.Contents;
import io.murmuration.lab.raft.SnapshotContent;
import io.murmuration.lab.raft.SnapshotMover;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link GroupReplica} of a node, as the actors of the product do. */
final class Replica implements GroupEffects, SnapshotMover.Peer, AutopilotCore.Node {

    private static final long TICK = 50 * DeployPlan.MILLI;
    private static final long PILOT_TICKS = AutopilotCore.TICK.toNanos() / TICK;
    private static final long BACKUP_TICKS = 10 * DeployPlan.SECOND / TICK;
    private static final long OWED_BACKUP_TICKS = 2 * DeployPlan.SECOND / TICK;

    final long cluster;
    final ReplicaAddress self;
    final GroupReplica core;
    final AutopilotCore pilot;
    final JoinRetry admission = new JoinRetry();
    Configuration configuration = Configuration.EMPTY;
    List<ReplicaAddress> addresses = List.of();
    boolean running = true;

    private final Node node;
    private final Hosted hosted;
    private final VirtualDisk disk;
    private final SnapshotMover mover;
    private final List<Calls> connections = new ArrayList<>();
    private @Nullable SnapshotContent arrived;
    private String lastSender = "";
    private long lastSenderId;
    private boolean turnDue;
    private long ticks;

    Replica(Node node, Hosted hosted, long cluster, long id) {
        this.node = node;
        this.hosted = hosted;
        this.cluster = cluster;
        disk = node.pod.disk;
        self = new ReplicaAddress(id, node.pod.name, node.pod.endpoint);
        RaftSettings raft = RaftSettings.of(id)
                .withElections(new RaftSettings.Elections(10, 2, 20, 1, RaftSettings.Elections.TOP_PRIORITY));
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        core = new GroupReplica(
                new GroupSettings("store", cluster, self, 0, raft, TICK, GroupSettings.Limits.DEFAULT),
                new GroupReplica.Parts(store, sessions, WatchService.none(this)),
                disk.log(),
                this);
        mover = new SnapshotMover(this, 1 << 16);
        StoreCalls calls = new StoreCalls(node.calls, () -> running);
        pilot = new AutopilotCore(
                this, node.world.plan().goal(), new AutopilotCore.Group(true, cluster, self.endpoint(), calls));
        core.obey(hosted.permit);
        core.start(node.random.nextLong(), node.now());
        after(0, this::tick);
    }

    /** Runs work later, unless the replica has stopped. */
    void after(long nanos, Runnable work) {
        node.after(nanos, () -> {
            if (running) {
                work.run();
            }
        });
    }

    private void tick() {
        after(TICK, this::tick);
        core.tick(node.now());
        mover.tick();
        turn();
        if (++ticks % PILOT_TICKS == 0) {
            pilot.tick(node.now());
        }
        if (node.arbiter != null
                && ticks % (node.arbiter.owesBackup ? OWED_BACKUP_TICKS : BACKUP_TICKS) == 0
                && pilot.leads()
                && node.life.state() != NodeLife.State.STOPPED) {
            node.arbiter.backUp(this);
        }
        if (ticks % 2 == 1 && !hosted.leaves && admission.tick()) {
            node.calls.ask(
                    id -> new Request.AddReplica(id, self),
                    2 * DeployPlan.SECOND,
                    response -> admission.answered(response == null ? new TimeoutException() : null));
        }
    }

    /** Passes an input to the core. A turn follows all inputs of this moment. */
    void input(ObjLongConsumer<GroupReplica> input) {
        input.accept(core, node.now());
        wantTurn();
    }

    private void wantTurn() {
        if (!turnDue) {
            turnDue = true;
            after(1, () -> {
                turnDue = false;
                turn();
            });
        }
    }

    private void turn() {
        if (core.turn(node.now(), node.world.wallMicros() / 1_000)) {
            wantTurn();
        }
        node.world.checkBroken();
    }

    OwnReplica own() {
        return new OwnReplica(id(), configuration, addresses);
    }

    /** Tells the clients to ask another replica. */
    void close() {
        core.close("its node leaves");
        turn();
    }

    void asked(Calls client, Request request) {
        if (!connections.contains(client)) {
            connections.add(client);
        }
        input((to, now) -> to.request(connections.indexOf(client), request, now));
    }

    /** The process has ended, which closes its connections. */
    void disconnect() {
        for (Calls each : connections) {
            node.transmit(each.host.place, () -> each.host.after(0, () -> each.lost(self.endpoint(), false)));
        }
    }

    private void receive(RaftMessage message, String from) {
        lastSender = from;
        lastSenderId = message.from();
        if (message instanceof SnapshotChunk chunk) {
            SnapshotMover.Whole whole = mover.onChunk(chunk);
            if (whole != null) {
                arrived = whole.content();
                input((to, now) -> to.snapshotArrived(whole.install(), now));
            }
        } else if (message instanceof SnapshotChunkReply reply) {
            mover.onReply(reply);
        } else {
            input((to, now) -> to.receive(message, now));
        }
    }

    @Override
    public void send(RaftMessage message) {
        long peer = message.to();
        ReplicaAddress configured = core.addressOf(peer);
        String endpoint = configured == null ? node.located(peer) : configured.endpoint();
        endpoint = endpoint.isEmpty() && peer == lastSenderId ? lastSender : endpoint;
        if (!endpoint.isEmpty()) {
            node.send(
                    endpoint,
                    other -> {
                        if (other.replica != null && other.replica.id() == peer) {
                            other.replica.receive(message, self.endpoint());
                        }
                    },
                    () -> input((to, now) -> to.gone(peer)));
        }
    }

    @Override
    public void respond(long origin, Response response) {
        Calls client = connections.get((int) origin);
        if (response instanceof Response.Done && client.host.place < Deployment.CLIENTS) {
            node.world.judge.answers(node, cluster);
        }
        node.transmit(client.host.place, () -> client.answered(self.endpoint(), cluster, response));
    }

    @Override
    public long id() {
        return self.replica();
    }

    @Override
    public void sendPart(RaftMessage part) {
        send(part);
    }

    @Override
    public void snapshotSent(long peer, boolean atPeer) {
        after(0, () -> input((to, now) -> to.snapshotSent(peer, atPeer)));
    }

    @Override
    public void store(StorageAppend append) {
        disk.append(append, append.snapshot() == null ? null : arrived);
    }

    @Override
    public void sendSnapshot(InstallSnapshot install) {
        if (disk.log().snapshotIndex() == install.snapshot().index()) {
            mover.send(install, disk.log().content());
        } else {
            snapshotSent(install.to(), false);
        }
    }

    @Override
    public void writeSnapshot(SnapshotMeta meta, Chunks content) {
        disk.compact(meta, Contents.read(content), 0);
    }

    @Override
    public Chunks openSnapshot(SnapshotMeta meta) {
        return Contents.cut(disk.log().content(), node.random);
    }

    @Override
    public void compact(long upTo) {
        disk.log().trim(upTo);
    }

    @Override
    public void publish(GroupEvent event) {
        if (event instanceof GroupEvent.Reconfigured changed) {
            configuration = changed.configuration();
            addresses = changed.addresses();
            admission.configured(configuration.contains(id()) && addresses.contains(self));
            node.world.judge.configured(cluster, core.status().appliedIndex(), configuration, addresses);
        } else if (event instanceof GroupEvent.QuorumLost) {
            admission.unheard();
        } else if (event instanceof GroupEvent.QuorumRegained) {
            admission.heard();
        } else if (event instanceof GroupEvent.LeaderChanged changed && changed.ready()) {
            node.note("leads in term " + changed.term());
        }
        after(0, node.life::replicasChanged);
        pilot.published(event);
    }

    @Override
    public void stop(String reason) {
        node.world.broke(new Violation(Invariant.SOUND, node + " stops: " + reason));
    }

    @Override
    public MembershipView view() {
        return node.gossip.view();
    }

    @Override
    public Fleet fleet() {
        return node.gossip.fleet();
    }

    @Override
    public void wakeAfter(Duration delay) {
        after(delay.toNanos(), pilot::wake);
    }

    @Override
    public void report(AutopilotReport report) {
        node.world.message(() -> node + " reports " + report);
    }

    @Override
    public void news(String step, List<String> warnings) {
        // Nobody listens, and the steps and warnings are noted below.
    }

    @Override
    public void warn(String warning) {
        node.world.message(() -> node + " warns: " + warning);
    }

    @Override
    public void stepBegins(String step, String group) {
        node.note("autopilot: " + step);
        node.world.moment(node, Count.FAULTS_IN_HANDOVER);
    }

    @Override
    public void stepFailed(String step, Throwable failure) {
        node.note("autopilot step failed: " + failure.getMessage());
    }

    @Override
    public void lookFailed(Throwable failure) {
        node.world.message(() -> node + " cannot read the status of its group");
    }
}
