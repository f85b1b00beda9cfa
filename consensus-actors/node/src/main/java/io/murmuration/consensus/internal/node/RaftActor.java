package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupEffects;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.node.SnapshotActor.Opened;
import io.murmuration.consensus.internal.node.SnapshotActor.PartRead;
import io.murmuration.consensus.internal.node.SnapshotActor.PartWritten;
import io.murmuration.consensus.internal.node.SnapshotActor.Written;
import io.murmuration.consensus.internal.record.RaftRecorder;
import io.murmuration.consensus.log.DiskFullException;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.log.SnapshotReader;
import io.murmuration.consensus.log.WriteAheadLog;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Recording;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.security.AuditLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one replica of one group: its log, and the messages that it sends and receives. Contains no
 * protocol rules.
 *
 * <p>Runs on the thread that serves the sockets. Messages that are in the mailbox together are
 * handled as one batch: the first one sends the actor a message to itself, which arrives after the
 * others.
 */
final class RaftActor extends AbstractBehavior<RaftActor.Command> implements GroupEffects {

    sealed interface Command
            permits Arrived,
                    Closed,
                    Unreachable,
                    Located,
                    Crashed,
                    Replaced,
                    Durable,
                    LogFailed,
                    LogWaits,
                    Opened,
                    PartRead,
                    PartWritten,
                    Written,
                    Describe,
                    Retire,
                    AutopilotSays,
                    BackupProblem,
                    Observe,
                    Freeze,
                    FreezeWithEntries,
                    Inspect,
                    Seal,
                    TakeOver,
                    Obey,
                    Permitted,
                    Wake {}

    private static final Logger LOG = LoggerFactory.getLogger(RaftActor.class);

    private static final Duration DRAIN_PAUSE = Duration.ofMillis(10);
    private static final int LOOKS_UNTIL_WARNING = 500;

    /** Within this time after a read, another one is likely. */
    private static final long READS_NANOS = 20_000_000;

    /** The space on the disk is measured after this time. */
    private static final long LOOK_NANOS = 1_000_000_000;

    /** A start says that it loads a snapshot of more than this size. */
    private static final long LOGGED_BYTES = 32 << 20;

    /** Packets for this group from one connection. */
    record Arrived(long connection, List<Packet> packets) implements Command {}

    /** An incoming connection was closed. */
    record Closed(long connection) implements Command {}

    /** An endpoint cannot be reached. */
    record Unreachable(String endpoint, boolean refused) implements Command {}

    /**
     * Endpoints by replica id, as membership sees them.
     *
     * @param rivals endpoints of other live members that advertise this replica
     * @param members how this node sees the members, for the status
     */
    record Located(Map<Long, String> endpoints, List<String> rivals, SeenMembers members) implements Command {}

    /** See {@link GroupReplica#crashed}. */
    record Crashed(long process) implements Command {}

    /** See {@link GroupReplica#replaced}. */
    record Replaced(Set<Long> processes) implements Command {}

    /** A write is on disk. */
    record Durable(StorageAppend append) implements Command {}

    /** The log has failed and accepts no more entries. */
    record LogFailed(LogException reason) implements Command {}

    /** The log waits for space on the disk. */
    record LogWaits(String why) implements Command {}

    /** Requests the status of the group. */
    record Describe(ActorRef<GroupStatus> replyTo) implements Command {}

    /** Transfers leadership to another replica, and accepts no more requests. */
    record Retire(ActorRef<GroupStatus> replyTo) implements Command {}

    /**
     * Requests the current state.
     *
     * @param last whether the replica stops with it
     * @param alone whether it must be the only voter for that; see {@link GroupReplica#seal()}
     */
    record Freeze(CompletableFuture<FrozenGroup> frozen, boolean last, boolean alone) implements Command {}

    /** Requests {@link GroupReplica#freezeWithEntries}. */
    record FreezeWithEntries(CompletableFuture<FrozenGroup> frozen) implements Command {}

    /** Requests {@link GroupReplica#facts}. */
    record Inspect(CompletableFuture<ReplicaFacts> facts) implements Command {}

    /** See {@link GroupReplica#seal(long)}. Has no effect before the replica takes part. */
    record Seal() implements Command {}

    /** See {@link GroupReplica#takeOver}. */
    record TakeOver(long term) implements Command {}

    /** See {@link GroupReplica#obey}. The host sends it first. */
    record Obey(Permit permit) implements Command {}

    /** The permit may allow more than before. */
    record Permitted() implements Command {}

    /** Requests what the replica has counted. */
    record Observe(CompletableFuture<CoordinationStats.Replica> stats) implements Command {}

    /** The latest report of the autopilot, for the status. */
    record AutopilotSays(AutopilotReport report) implements Command {}

    /** Why the last backup has failed; empty if it has not. All nodes see it among the warnings. */
    record BackupProblem(String why) implements Command {}

    enum Wake implements Command {
        /** Stops once no write is under way. To wait for one that hangs would freeze the node. */
        DRAIN,
        TICK,
        TURN,
        /** The replica was removed for good, and sends its clients to others. */
        CLOSE
    }

    /**
     * Dependencies of the actor.
     *
     * @param environment is told when a write starts
     * @param made whether the log is new
     * @param settings of the node
     * @param events receives what the replica publishes, on the actor's thread
     * @param stopped receives the reason when the replica stops taking part
     */
    record Parts(
            Premises environment,
            Transport transport,
            SegmentedLog log,
            boolean made,
            CoordinationSettings settings,
            Consumer<GroupEvent> events,
            Consumer<String> stopped) {}

    /** Creates the replica. */
    @FunctionalInterface
    interface ReplicaFactory {
        GroupReplica make(WriteAheadLog log, GroupEffects effects);
    }

    static Behavior<Command> create(GroupSettings settings, Parts parts, ReplicaFactory factory) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            try {
                return new RaftActor(context, timers, settings, parts, factory);
            } catch (RuntimeException refused) {
                String why = refused.getMessage() == null ? refused.toString() : refused.getMessage();
                parts.stopped().accept(why);
                return Behaviors.stopped();
            }
        }));
    }

    private final GroupSettings settings;
    private final Parts parts;
    private final Surroundings runtime;
    private final long group;
    private final WriteAheadLog log;
    private final ActorRef<SnapshotActor.Command> snapshotActor;
    private final SnapshotTransfers transfers;
    private final GroupReplica replica;
    private final ReplicaObserver observer;
    private final IdentityCheck identity;
    private final @Nullable RaftRecorder recorder;
    private final ArrayDeque<StorageAppend> waitingAppends = new ArrayDeque<>();
    private final List<StorageAppend> inlineAppends = new ArrayList<>();
    /**
     * One task for each append that is not durable yet, in order. It runs when the append is
     * durable.
     */
    private final ArrayDeque<Runnable> writing = new ArrayDeque<>();

    private final Runnable afterSending = this::writeHere;
    private Map<Long, String> located = Map.of();
    private SeenMembers members = SeenMembers.UNKNOWN;
    /** The last sender and its connection: a new replica may have no other route to its leader. */
    private long lastSender;

    private long lastSenderConnection;

    /** Who has sent entries last, and on which connection; 0 once that is closed. */
    private long appender;

    private long appendConnection;

    /** When this replica last took part in a read. */
    private long readNanos;

    private long heartbeatNanos;
    private AutopilotReport autopilot = AutopilotReport.NONE;
    private String backupProblem = "";
    private long lookedNanos;
    private boolean logWaits;
    /** Whether the log knows its disk: until then, a write on this thread might take seconds. */
    private boolean hasSynced;

    private boolean turnComing;
    private boolean stopped;
    private boolean ended;
    private long drainLooks;

    private RaftActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            GroupSettings settings,
            Parts parts,
            ReplicaFactory factory) {
        super(context);
        this.settings = settings;
        this.parts = parts;
        runtime = Surroundings.of(context.getSystem());
        lookedNanos = runtime.nowNanos();
        group = GroupId.of(settings.group());
        ActorRef<Command> self = context.getSelf();
        log = new WriteAheadLog(parts.log(), parts.settings().log(), logListener(self));
        // Writing a large snapshot takes many seconds, for which no transfer may wait.
        Behavior<SnapshotActor.Command> files =
                SnapshotActor.create(log.snapshots(), settings.heap().defersSnapshots(), self.narrow());
        snapshotActor = context.spawn(files, "snapshots", OwnDispatcher.mailboxOn(Aside.WORK));
        transfers = new SnapshotTransfers(
                settings.self().replica(),
                parts.settings().heap().ofSnapshots(),
                context.spawn(files, "transfers", OwnDispatcher.mailboxOn(Aside.WORK)),
                this::send);
        try {
            replica = factory.make(log, this);
            observer = new ReplicaObserver(replica, log);
            long seed = runtime.seeds().getAsLong();
            logLoading();
            replica.start(seed, runtime.nowNanos());
            Recording recording = Recording.of(context.getSystem());
            recorder = recording.isEnabled() ? RaftRecorder.of(settings, replica, recording::folder) : null;
            identity = identityCheck(seed);
        } catch (RuntimeException notForThisRelease) {
            log.close();
            throw notForThisRelease;
        }
        if (!parts.transport().repeat(settings.tickNanos(), this::wake)) {
            timers.startTimerAtFixedRate(Wake.TICK, Duration.ofNanos(settings.tickNanos()));
        }
        wantTurn();
    }

    private WriteAheadLog.Listener logListener(ActorRef<Command> self) {
        return new WriteAheadLog.Listener() {
            @Override
            public void durable(StorageAppend append) {
                self.tell(new Durable(append));
            }

            @Override
            public void failed(LogException reason) {
                self.tell(new LogFailed(reason));
            }

            @Override
            public void blocks() {
                LOG.error(
                        "the replicas of this node wait for a write that its disk does not answer: group={}",
                        settings.group());
            }

            @Override
            public void waits(DiskFullException reason) {
                self.tell(new LogWaits(String.valueOf(reason.getMessage())));
            }
        };
    }

    private void logLoading() {
        SnapshotMeta newest = log.snapshot();
        long bytes = newest == null ? 0 : snapshotBytes(newest);
        if (bytes > LOGGED_BYTES) {
            LOG.info(
                    "loading a snapshot: group={} bytes={} entriesAfter={}",
                    settings.group(),
                    bytes,
                    log.lastIndex() - Objects.requireNonNull(newest).index());
        }
    }

    /** Sends the next tick; returns false if the actor has ended. */
    private boolean wake() {
        if (!ended) {
            getContext().getSelf().tell(Wake.TICK);
        }
        return !ended;
    }

    private IdentityCheck identityCheck(long seed) {
        IdentityCheck.Parts needs = new IdentityCheck.Parts(
                group,
                settings.self(),
                replica.raft(),
                parts.transport(),
                this::endpointOf,
                replica::addressOf,
                this::publish,
                this::stop);
        long life = new SplittableRandom(~seed).nextLong();
        return new IdentityCheck(needs, life, parts.made(), runtime.nowNanos());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Arrived.class, this::onArrived)
                .onMessage(Durable.class, this::onDurable)
                .onMessage(Wake.class, this::onWake)
                .onMessage(Closed.class, this::onClosed)
                .onMessage(Unreachable.class, this::onUnreachable)
                .onMessage(Located.class, this::onLocated)
                .onMessage(Crashed.class, this::onCrashed)
                .onMessage(Replaced.class, this::onReplaced)
                .onMessage(LogFailed.class, this::onLogFailed)
                .onMessage(LogWaits.class, this::onLogWaits)
                .onMessage(Opened.class, this::onOpened)
                .onMessage(PartRead.class, this::onPartRead)
                .onMessage(PartWritten.class, this::onPartWritten)
                .onMessage(Written.class, this::onWritten)
                .onMessage(Describe.class, this::onDescribe)
                .onMessage(Retire.class, this::onRetire)
                .onMessage(Freeze.class, this::onFreeze)
                .onMessage(FreezeWithEntries.class, this::onFreezeWithEntries)
                .onMessage(Inspect.class, this::onInspect)
                .onMessage(Seal.class, seal -> onSeal())
                .onMessage(TakeOver.class, this::onTakeOver)
                .onMessage(Obey.class, this::onObey)
                .onMessage(Permitted.class, permitted -> wantTurn())
                .onMessage(Observe.class, this::onObserve)
                .onMessage(AutopilotSays.class, says -> report(says.report(), backupProblem))
                .onMessage(BackupProblem.class, problem -> report(autopilot, problem.why()))
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Command> onArrived(Arrived arrived) {
        long now = runtime.nowNanos();
        List<Packet> packets = arrived.packets();
        for (int i = 0; i < packets.size(); i++) {
            Packet packet = packets.get(i);
            if (packet instanceof Packet.Ask ask) {
                identity.asked(ask.request());
                readNanos = ask.request() instanceof Request.Query ? now : readNanos;
                replica.request(arrived.connection(), ask.request(), now);
            } else if (packet instanceof Packet.ToReplica to) {
                lastSender = to.message().from();
                lastSenderConnection = arrived.connection();
                if (to.message() instanceof RaftMessage.AppendEntries) {
                    appender = lastSender;
                    appendConnection = lastSenderConnection;
                } else if (to.message() instanceof RaftMessage.Heartbeat) {
                    // Heartbeats follow each other so closely only when they confirm reads.
                    readNanos = now - heartbeatNanos < READS_NANOS ? now : readNanos;
                    heartbeatNanos = now;
                }
                receive(to.message(), now);
            } else {
                identity.take(packet, now);
            }
        }
        return wantTurn();
    }

    private void receive(RaftMessage message, long now) {
        if (stopped || !identity.isActive() || message.to() != settings.self().replica()) {
            return;
        }
        if (message instanceof SnapshotChunk chunk) {
            if (replica.snapshotOffered(chunk.snapshot(), chunk.totalBytes())) {
                transfers.onChunk(chunk);
            }
        } else if (message instanceof SnapshotChunkReply reply) {
            transfers.onReply(reply);
            reportEnded();
        } else {
            replica.receive(message, now);
        }
    }

    private Behavior<Command> onDurable(Durable durable) {
        hasSynced |= durable.append().mustSync();
        while (!waitingAppends.isEmpty() && accepted(waitingAppends.element())) {
            waitingAppends.remove();
        }
        logWaits = false;
        if (!writing.isEmpty()) {
            writing.remove().run();
        }
        if (!stopped) {
            identity.acknowledged(durable.append().responses());
            replica.stored(durable.append(), runtime.nowNanos());
        }
        return wantTurn();
    }

    private Behavior<Command> onWake(Wake wake) {
        long now = runtime.nowNanos();
        switch (wake) {
            case CLOSE -> {
                replica.close("its node leaves");
                replica.turn(now, System.currentTimeMillis());
                return drain();
            }
            case DRAIN -> {
                return drain();
            }
            case TURN -> {
                turnComing = false;
                return turn(now);
            }
            default -> {}
        }
        if (!stopped) {
            identity.tick(now);
            lookAtDisk(now);
        }
        if (!stopped && identity.isActive() && replica.tick(now)) {
            transfers.tick();
            reportEnded();
        }
        return turnComing ? this : turn(now);
    }

    private Behavior<Command> drain() {
        replica.close("its node has stopped it");
        stopped = true;
        if (!log.isWriting()) {
            return Behaviors.stopped();
        }
        if (++drainLooks == LOOKS_UNTIL_WARNING) {
            LOG.warn("a replica cannot stop until its disk has answered a write: group={}", settings.group());
        }
        getContext().scheduleOnce(DRAIN_PAUSE, getContext().getSelf(), Wake.DRAIN);
        return this;
    }

    private void lookAtDisk(long now) {
        // Reads and renewals of leases write nothing, so they would not notice.
        String notHeld = parts.log().whyNotHeld();
        if (!notHeld.isEmpty()) {
            replica.logFailed(notHeld);
            return;
        }
        replica.diskHas(log.space());
        if (now - lookedNanos >= (logWaits ? LOOK_NANOS / 10 : LOOK_NANOS)) {
            lookedNanos = now;
            log.look();
        }
    }

    private Behavior<Command> turn(long now) {
        return replica.turn(now, System.currentTimeMillis()) ? wantTurn() : this;
    }

    /** Schedules the next batch. A stopped replica needs it too: it has to reject requests. */
    private Behavior<Command> wantTurn() {
        if (!turnComing) {
            turnComing = true;
            getContext().getSelf().tell(Wake.TURN);
        }
        return this;
    }

    private Behavior<Command> onClosed(Closed closed) {
        appendConnection = appendConnection == closed.connection() ? 0 : appendConnection;
        replica.closed(closed.connection());
        return wantTurn();
    }

    private Behavior<Command> onUnreachable(Unreachable unreachable) {
        identity.unreachable(unreachable.endpoint(), unreachable.refused());
        for (ReplicaAddress peer : peersAt(unreachable.endpoint())) {
            replica.unreachable(peer.replica());
            if (unreachable.refused()) {
                replica.gone(peer.replica());
            }
        }
        return wantTurn();
    }

    private List<ReplicaAddress> peersAt(String endpoint) {
        return replica.status().replicas().stream()
                .map(GroupStatus.ReplicaStatus::address)
                .filter(address -> endpoint.equals(endpointOf(address.replica())))
                .toList();
    }

    /**
     * Returns where a replica is. Membership comes first: it knows the new address of a node that
     * has moved, even while no leader can update the configuration. Otherwise the configured
     * address is used, whether or not membership considers the node alive.
     */
    private @Nullable String endpointOf(long peer) {
        String seen = located.get(peer);
        if (seen != null) {
            return seen;
        }
        ReplicaAddress configured = replica.addressOf(peer);
        return configured == null ? null : configured.endpoint();
    }

    private Behavior<Command> onLocated(Located changed) {
        located = changed.endpoints();
        members = changed.members();
        identity.rivals(changed.rivals());
        return this;
    }

    private Behavior<Command> onCrashed(Crashed crashed) {
        replica.crashed(crashed.process(), runtime.nowNanos());
        return this;
    }

    private Behavior<Command> onReplaced(Replaced replaced) {
        replica.replaced(replaced.processes());
        return this;
    }

    private Behavior<Command> onLogFailed(LogFailed failed) {
        if (failed.reason().getCause() instanceof OutOfMemoryError error) {
            throw error; // Akka ends the process, as it does after an error on a thread of its own.
        }
        writing.forEach(Runnable::run);
        writing.clear();
        replica.logFailed(String.valueOf(failed.reason().getMessage()));
        return wantTurn();
    }

    private Behavior<Command> onLogWaits(LogWaits waits) {
        // Virtual time stands still during a write, but must pass during this wait.
        for (int i = writing.size(); i > 0; i--) {
            writing.remove().run();
            writing.add(() -> {});
        }
        logWaits = true;
        replica.logWaits(waits.why());
        return wantTurn();
    }

    private Behavior<Command> onOpened(Opened opened) {
        transfers.onOpened(opened);
        reportEnded();
        return wantTurn();
    }

    private Behavior<Command> onPartRead(PartRead part) {
        transfers.onPartRead(part);
        return this;
    }

    private Behavior<Command> onPartWritten(PartWritten part) {
        InstallSnapshot whole = transfers.onPartWritten(part);
        if (whole != null && !stopped) {
            observer.hasSnapshot();
            replica.snapshotArrived(whole, runtime.nowNanos());
        }
        return wantTurn();
    }

    private Behavior<Command> onWritten(Written written) {
        if (!written.problem().isEmpty()) {
            LOG.warn(
                    "snapshot not written: group={} index={} reason={}",
                    settings.group(),
                    written.meta().index(),
                    written.problem());
        }
        if (written.problem().isEmpty()) {
            observer.hasSnapshot();
        }
        replica.snapshotWritten(written.meta(), written.problem().isEmpty());
        return wantTurn();
    }

    private void reportEnded() {
        transfers.ended((peer, arrived) -> {
            replica.snapshotSent(peer, arrived);
            wantTurn();
        });
    }

    private Behavior<Command> onDescribe(Describe describe) {
        describe.replyTo().tell(replica.status());
        return this;
    }

    private Behavior<Command> onFreeze(Freeze freeze) {
        try {
            FrozenGroup frozen =
                    !freeze.last() ? replica.freeze() : freeze.alone() ? replica.seal() : replica.abandon();
            stopped |= freeze.last();
            freeze.frozen().complete(frozen);
        } catch (IllegalStateException notNow) {
            freeze.frozen().completeExceptionally(notNow);
        }
        return this;
    }

    private Behavior<Command> onFreezeWithEntries(FreezeWithEntries freeze) {
        try {
            freeze.frozen().complete(replica.freezeWithEntries());
        } catch (IllegalStateException notNow) {
            freeze.frozen().completeExceptionally(notNow);
        }
        return this;
    }

    private Behavior<Command> onInspect(Inspect inspect) {
        inspect.facts().complete(replica.facts(runtime.nowNanos()));
        return this;
    }

    private Behavior<Command> onSeal() {
        if (!stopped && identity.isActive()) {
            replica.seal(runtime.nowNanos());
        }
        return wantTurn();
    }

    private Behavior<Command> onTakeOver(TakeOver takeOver) {
        if (!stopped) {
            replica.takeOver(takeOver.term(), runtime.nowNanos());
        }
        return wantTurn();
    }

    private Behavior<Command> onObey(Obey obey) {
        replica.obey(obey.permit());
        return wantTurn();
    }

    private Behavior<Command> onObserve(Observe observe) {
        observe.stats().complete(observer.stats());
        return this;
    }

    private Behavior<Command> report(AutopilotReport report, String problem) {
        autopilot = report;
        backupProblem = problem;
        List<String> warnings = new ArrayList<>(report.warnings());
        if (!problem.isEmpty()) {
            warnings.add("the last backup has failed: " + problem);
        }
        replica.autopilotSays(
                new AutopilotReport(report.wanted(), report.paused(), report.word(), report.lastStep(), warnings));
        return this;
    }

    private Behavior<Command> onRetire(Retire retire) {
        replica.retire(runtime.nowNanos());
        retire.replyTo().tell(replica.status());
        return wantTurn();
    }

    private Behavior<Command> onPostStop() {
        // The node may go on without this replica, and its connections then stay open.
        replica.close("its node has stopped it");
        stopped = true;
        ended = true;
        if (recorder != null) {
            recorder.close();
        }
        log.close();
        writing.forEach(Runnable::run);
        writing.clear();
        return this;
    }

    @Override
    public void send(RaftMessage message) {
        String endpoint = endpointOf(message.to());
        if (message instanceof RaftMessage.AppendReply && message.to() == appender && appendConnection != 0) {
            // TCP then acknowledges the entries with this packet, and not with one of its own.
            parts.transport().answer(appendConnection, new Packet.ToReplica(group, message));
        } else if (endpoint != null) {
            parts.transport().send(endpoint, new Packet.ToReplica(group, message));
        } else if (message.to() == lastSender) {
            parts.transport().answer(lastSenderConnection, new Packet.ToReplica(group, message));
        }
    }

    @Override
    public void respond(long origin, Response answer) {
        Response response = answer instanceof Response.Group status
                ? identity.complete(status, stopped, members, replica.whyNoCommands())
                : answer;
        try {
            parts.transport().answer(origin, new Packet.Answer(group, response));
        } catch (IllegalArgumentException unfit) {
            // The response is too large for the transport. That must not stop the replica.
            LOG.error("response not sent: group={} reason={}", settings.group(), unfit.getMessage());
            String why = "the response cannot be sent: " + unfit.getMessage();
            Response instead = new Response.Failed(response.id(), Outcome.UNKNOWN, Reason.TOO_LARGE, why, 0);
            parts.transport().answer(origin, new Packet.Answer(group, instead));
        }
    }

    @Override
    public boolean hasRoom() {
        return parts.transport().hasRoomForAnswers();
    }

    @Override
    public void store(StorageAppend append) {
        writing.add(logWaits ? () -> {} : parts.environment().writing());
        if (!inlineAppends.isEmpty()) {
            inlineAppends.add(append);
        } else if (hasSynced && waitingAppends.isEmpty() && mayWriteHere()) {
            inlineAppends.add(append);
            parts.transport().afterSending(afterSending);
        } else {
            offer(append);
        }
    }

    /**
     * A write that hangs on this thread freezes the node. The others then replace it, which costs
     * writes if it is the only voter of a transient cluster.
     */
    private boolean mayWriteHere() {
        return log.isQuiet() && !(parts.settings().isTransient() && replica.isOnlyVoter());
    }

    /** Writes the appends of this batch on this thread, if that is the fastest way. */
    private void writeHere() {
        if (!stopped && !log.writeHere(inlineAppends, runtime.nowNanos() - readNanos < READS_NANOS)) {
            inlineAppends.forEach(this::offer);
        }
        inlineAppends.clear();
    }

    private void offer(StorageAppend append) {
        if (!waitingAppends.isEmpty() || !accepted(append)) {
            waitingAppends.add(append);
        }
    }

    /** Returns whether the log has accepted the append. */
    private boolean accepted(StorageAppend append) {
        try {
            return log.offer(append);
        } catch (LogException failed) {
            // The log's listener will report the failure. Until then the append waits.
            return false;
        }
    }

    @Override
    public void sendSnapshot(InstallSnapshot install) {
        transfers.begin(install, null);
    }

    @Override
    public boolean sendFromHeap(InstallSnapshot install, Chunks content) {
        LOG.info(
                "snapshot sent from the heap, as the disk takes none: group={} index={}",
                settings.group(),
                install.snapshot().index());
        transfers.begin(install, content);
        return true;
    }

    @Override
    public void writeSnapshot(SnapshotMeta meta, Chunks content) {
        snapshotActor.tell(new SnapshotActor.Write(meta, content));
    }

    @Override
    public Chunks openSnapshot(SnapshotMeta meta) {
        return log.snapshots().open(meta).chunks();
    }

    @Override
    public long snapshotBytes(SnapshotMeta meta) {
        try (SnapshotReader reader = log.snapshots().open(meta)) {
            return reader.totalBytes();
        }
    }

    @Override
    public void keepRoom(long snapshotBytes) {
        log.keepRoom(snapshotBytes);
    }

    @Override
    public void compact(long upTo) {
        log.compact(upTo);
    }

    @Override
    public void publish(GroupEvent event) {
        if (event instanceof GroupEvent.Audited audited) {
            Caller caller = audited.caller();
            Audit audit = audited.audit();
            AuditLog.write(
                    new AuditLog.Who(caller.name(), caller.token(), caller.host()),
                    new AuditLog.Deed(audit.action(), audit.what(), audit.refusal(), audit.revision()));
            return;
        }
        if (event instanceof GroupEvent.OwnerEnded ended) {
            LOG.info(
                    "session ends before its TTL: session={} reason={}",
                    Long.toHexString(ended.session()),
                    ended.proven() ? "its node runs as a new process" : "the port of its process refuses");
            return;
        }
        observer.published(event);
        parts.events().accept(event);
    }

    @Override
    public void stop(String reason) {
        if (!stopped) {
            stopped = true;
            parts.stopped().accept(reason);
        }
    }
}
