package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.BarrierStoreCommand;
import io.murmuration.consensus.barrier.BarrierTable;
import io.murmuration.consensus.barrier.LatchState;
import io.murmuration.consensus.barrier.LatchTable;
import io.murmuration.consensus.barrier.Party;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.PublishCommand;
import io.murmuration.consensus.consul.ConsulCodec;
import io.murmuration.consensus.consul.ConsulStoreCommand;
import io.murmuration.consensus.consul.ConsulTable;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityTable;
import io.murmuration.consensus.limit.BucketTable;
import io.murmuration.consensus.limit.Take;
import io.murmuration.consensus.limit.TakeCommand;
import io.murmuration.consensus.lock.AcquireCommand;
import io.murmuration.consensus.lock.DeadlockQuery;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.lock.LockTable;
import io.murmuration.consensus.lock.ProclaimCommand;
import io.murmuration.consensus.lock.ReleaseCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Assessment;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.machine.Holding;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.SessionView;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.number.NumberChange;
import io.murmuration.consensus.number.NumberCommand;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueueStoreCommand;
import io.murmuration.consensus.queue.QueueTable;
import io.murmuration.consensus.rights.AccountChange;
import io.murmuration.consensus.rights.AccountCommand;
import io.murmuration.consensus.rights.Login;
import io.murmuration.consensus.rights.LoginCommand;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RightsMessages;
import io.murmuration.consensus.rights.RightsTable;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeCommand;
import io.murmuration.consensus.znode.ZnodeKeys;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The replicated store: an ordered map in which every change has a revision, with its history as
 * far as the bounds allow. {@link StoreCodec} writes its commands and queries, and reads its
 * responses.
 *
 * <p>A new store is at revision 0. Each command that changes keys takes the next revision for all
 * its changes; a command that changes none takes no revision. Sessions that end with keys take one
 * revision too. {@link #version} is the newest revision.
 *
 * <p>All calls come from one thread. Another thread may read what {@link #freeze} returns.
 */
public final class Store implements StateMachine, History {

    private final SessionView sessions;
    private final StoreFootprint footprint;

    /** Buffers for responses. */
    private final Output ofCommand = new Output(64);

    private final Output ofQuery = new Output(64);
    private final LongSupplier newestRevision = this::revision;
    private KeySpace keys;
    private LockTable locks;
    private QueueTable queues;
    private BucketTable buckets;
    private EntityTable entities;
    private ConsulTable consul;
    private ZnodeTable znodes;
    private ZnodeListener znodeListener = ZnodeListener.NONE;
    private AccessControl access;
    private Quiet quiet;
    private Reliance reliance;
    private long restoredBytes;

    /** Creates an empty store with {@link Bounds#INITIAL}. */
    public Store(SessionView sessions) {
        this(sessions, Bounds.INITIAL);
    }

    /**
     * Creates an empty store.
     *
     * @param initial must be the same on every replica for the lifetime of the group. To change
     *     bounds later, use {@link StoreCodec#encodeBounds}
     */
    public Store(SessionView sessions, Bounds initial) {
        this(sessions, initial, null);
    }

    /**
     * Creates an empty store whose bounds follow the heap sizes of the voters while its node is the
     * leader.
     *
     * @param wished the highest bounds that this node sets; null = it sets none
     */
    public Store(SessionView sessions, Bounds initial, @Nullable Bounds wished) {
        this.sessions = sessions;
        this.footprint = new StoreFootprint(this, wished);
        become(new KeySpace(initial), 0);
    }

    /**
     * Reads a command. This is the list of all: numbers are never reused.
     *
     * @throws CoordinationException if it is malformed
     */
    StoreCommand read(ByteBuffer command) {
        Input in = StoreFormat.open(command);
        int number = StoreFormat.number(in);
        return switch (number) {
            case StoreCodec.TXN -> TxnCommand.read(in, this);
            case StoreCodec.PUT -> new PutCommand(in, this);
            case StoreCodec.COMPACT -> new CompactCommand(in, keys);
            case StoreCodec.BOUNDS -> new BoundsCommand(in, keys);
            case StoreCodec.CLAIM -> new ClaimCommand(in, this);
            case LockMessages.ACQUIRE, LockMessages.ACQUIRE_IN_TREE -> new AcquireCommand(in, locks);
            case LockMessages.RELEASE -> new ReleaseCommand(in, locks);
            case LockMessages.PROCLAIM -> new ProclaimCommand(in, locks);
            case ConfigCodec.PUBLISH -> new PublishCommand(in, recipeKeys());
            case StoreCodec.RECIPE -> TxnCommand.readRecipe(in, StoreCodec.RECIPE_KEYS, FeatureLevel.RECIPES, this);
            case StoreCodec.DESCRIPTION -> new DescriptionCommand(in, this);
            case QueueMessages.COMMAND -> new QueueStoreCommand(in, queues);
            case BarrierMessages.COMMAND -> new BarrierStoreCommand(in, recipeKeys());
            case StoreCodec.RIGHTS -> new RightsCommand(in, this);
            case StoreCodec.JOB -> new JobCommand(in, this);
            case StoreCodec.SITE -> new SiteCommand(in, this);
            case StoreCodec.PARK -> new ParkCommand(in, this);
            case StoreCodec.CONSUL -> new ConsulCommand(in, this);
            case StoreCodec.COUNTERS -> new CountersCommand(in, keys);
            case NumberChange.COMMAND -> new NumberCommand(in, recipeKeys(), keys.beforeFirstId());
            case AccountChange.COMMAND -> new AccountCommand(in, accountKeys(), access::changed);
            case Login.COMMAND -> new LoginCommand(in, accountKeys());
            case Take.COMMAND -> new TakeCommand(in, buckets);
            case StoreFormat.STEP -> new EtcdStepCommand(EtcdStepCodec.read(in), this);
            case StoreCodec.COMPACT_ONCE -> new CompactOnceCommand(in, keys);
            case StoreCodec.BEGIN -> new BeginCommand(in, keys);
            case MemberNotes.COMMAND -> MemberNotes.readCommand(in, keys);
            case QuietMessages.END -> new QuietMessages.End(in, quiet);
            case ZnodeCodec.COMMAND -> new ZnodeCommand(in, znodes);
            case ConsulCodec.NUMBER -> new ConsulStoreCommand(in, consul, RightsKeys.ALL);
            case EntityCodec.NUMBER -> entities().command(in);
            default -> throw StoreFormat.unknown("command", number);
        };
    }

    /** Reads a query, as {@link #read} does. Queries are numbered apart from commands. */
    StoreQuery readQuery(ByteBuffer query, Sight sight) {
        Input in = StoreFormat.open(query);
        int number = StoreFormat.number(in);
        return switch (number) {
            case StoreCodec.RANGE -> Queries.range(in, keys, sight);
            case StoreCodec.CHILDREN -> Queries.children(in, keys, sight);
            case StoreCodec.STATUS -> Queries.status(in, false, keys);
            case StoreCodec.SESSION_KEYS -> Queries.sessionKeys(in, keys);
            case StoreCodec.SESSION_KEYS_AFTER -> Queries.sessionKeysAfter(in, keys);
            case DeadlockQuery.NUMBER -> DeadlockQuery.read(in, locks);
            case ConfigCodec.HISTORY -> ConfigCodec.readHistory(in, recipeKeys());
            case QueueMessages.COUNTS -> QueueMessages.readCounts(in, recipeKeys());
            case RightsMessages.KEYS -> RightsMessages.readKeys(in, accountKeys());
            case RightsMessages.PERMIT -> RightsMessages.readPermit(in);
            case StoreCodec.FULL_STATUS -> Queries.status(in, true, keys);
            case StoreFormat.STEP -> new EtcdStepCommand(EtcdStepCodec.read(in), this).asQuery(sight);
            case StoreCodec.HASH -> KeysHash.read(in, keys, sight);
            case MemberNotes.QUERY -> MemberNotes.readQuery(in, keys);
            case QuietMessages.QUERY -> QuietMessages.readQuery(in, quiet);
            case ConsulCodec.NUMBER -> new ConsulStoreCommand(in, consul, RightsKeys.ALL).asQuery();
            case EntityCodec.NUMBER -> entities().query(in);
            default -> throw StoreFormat.unknown("query", number);
        };
    }

    @Override
    public byte[] apply(Applied at, ByteBuffer bytes) {
        return StoreFormat.answer(
                ofCommand,
                answer -> {
                    StoreCommand command = read(bytes);
                    Caller caller = at.caller();
                    if (caller != null) {
                        access.check(caller, command, at.level());
                    }
                    command.apply(at, answer);
                    reliance.applied(command);
                    keys.finish();
                },
                newestRevision);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return query(query, Sight.ALL);
    }

    byte[] query(ByteBuffer query, Sight sight) {
        return StoreFormat.answer(
                ofQuery, answer -> readQuery(query, sight).answer().accept(answer), newestRevision);
    }

    @Override
    public List<Holding> holdings(long session) {
        List<Holding> held = new ArrayList<>();
        for (Bytes key : keys.boundTo(session)) {
            Version version = LockKey.isOurs(key) ? keys.get(key) : null;
            LockEntry entry = version == null ? null : LockEntry.of(version.entry());
            if (entry != null && entry.isHeld()) {
                held.add(locks.describe(key, entry));
            }
        }
        return held;
    }

    /**
     * Deletes all keys of these sessions at one revision, in the order of the keys. Locks that they
     * held are granted to the next requests at the same revision.
     */
    @Override
    public void sessionsEnded(Applied at, long[] ended) {
        List<Bytes> requests = unbind(at, ended);
        locks.sessionsEnded(at, requests);
        keys.finish();
    }

    /**
     * Deletes all keys of these sessions except those of lock requests, which it returns. Items
     * that their consumers had claimed are delivered to others, and parties of barriers and latches
     * are told.
     */
    private List<Bytes> unbind(Applied at, long[] ended) {
        TreeSet<Bytes> bound = new TreeSet<>();
        for (long session : ended) {
            bound.addAll(keys.boundTo(session));
        }
        List<Bytes> requests = new ArrayList<>();
        List<Bytes> ofQueues = new ArrayList<>();
        List<Bytes> ofBarriers = new ArrayList<>();
        List<Bytes> ofLatches = new ArrayList<>();
        List<Bytes> ofZnodes = new ArrayList<>();
        List<Bytes> ofConsul = new ArrayList<>();
        boolean changesRights = false;
        for (Bytes key : bound) {
            Version version = keys.get(key);
            if (LockKey.isOurs(key)) {
                requests.add(key);
            } else if (QueueKey.isOurs(key)) {
                ofQueues.add(key);
            } else if (Party.isOurs(key)) {
                ofBarriers.add(key);
            } else if (LatchState.isOurs(key)) {
                ofLatches.add(key);
            } else if (ZnodeKeys.isOurs(key)) {
                ofZnodes.add(key);
            } else if (SessionKeys.endsSession(key)) {
                ofConsul.add(key);
            } else if (version != null) {
                keys.delete(version);
            }
            changesRights |= RightsKeys.tokens().contains(key);
        }
        accountKeys().sessionsEnded(ended, bound);
        if (changesRights) {
            access.changed();
        }
        queues.sessionsEnded(at, ofQueues);
        new BarrierTable(recipeKeys()).sessionsEnded(ofBarriers);
        new LatchTable(recipeKeys()).sessionsEnded(ofLatches);
        znodes.sessionsEnded(at, ofZnodes);
        consul.leasesEnded(at.logNanos(), ofConsul);
        return requests;
    }

    @Override
    public long dueNanos() {
        return Math.min(changeDueNanos(), quiet.dueNanos());
    }

    private long changeDueNanos() {
        long ofPorts = Math.min(znodes.dueNanos(), consul.dueNanos());
        long ofExpiries = Math.min(buckets.dueNanos(), entities.dueNanos());
        return Math.min(Math.min(locks.dueNanos(), queues.dueNanos()), Math.min(ofExpiries, ofPorts));
    }

    @Override
    public void elapsed(Applied at) {
        if (changeDueNanos() <= at.logNanos()) {
            locks.elapsed(at);
            queues.elapsed(at);
            buckets.elapsed(at.logNanos());
            entities.elapsed(at.logNanos());
            znodes.elapsed(at);
            consul.elapsed(at.logNanos());
            keys.finish();
        }
        quiet.elapsed(at);
    }

    @Override
    public QuietTimes relianceOf(ByteBuffer command, LongUnaryOperator ttlNanos) {
        try {
            return Reliance.mayGrant(command) ? reliance.of(read(command), ttlNanos) : QuietTimes.NONE;
        } catch (CoordinationException unreadable) {
            return QuietTimes.NONE;
        }
    }

    @Override
    public boolean isAboutVoters(ByteBuffer query) {
        try {
            Input in = StoreFormat.open(query);
            KeyRange range =
                    StoreFormat.number(in) == StoreCodec.RANGE ? in.search().range() : KeyRange.ALL;
            Bytes from = range.from();
            Bytes to = range.to();
            // Nodes that move an application's group read who has founded it, and its given logs.
            return (range.isSingle()
                            && (from.equals(Bytes.of(GroupCalls.PAUSE)) || from.startsWith(TxnValidation.CLAIMS)))
                    || (to != null && from.startsWith(StoreCodec.GROUP_KEYS) && to.startsWith(StoreCodec.GROUP_KEYS));
        } catch (CoordinationException unreadable) {
            return false;
        }
    }

    @Override
    public boolean keepsGroup(ByteBuffer command) {
        try {
            return read(command) instanceof ParkCommand;
        } catch (CoordinationException unreadable) {
            return false;
        }
    }

    @Override
    public QuietTimes reliance(LongUnaryOperator ttlNanos, long logNanos) {
        QuietTimes delays = new QuietTimes(
                Quiet.millis(locks.lastClosedUntil(LockSpace.LOCKS, FormerLeases.QUEUE) - logNanos),
                Quiet.millis(locks.lastClosedUntil(LockSpace.ELECTIONS, FormerLeases.QUEUE) - logNanos),
                0,
                0,
                Quiet.millis(consul.lastClosedUntil() - logNanos));
        return reliance.ofHolders(ttlNanos).max(delays).max(quiet.left(logNanos));
    }

    @Override
    public @Nullable String refuse(ByteBuffer command) {
        try {
            read(command);
            return null;
        } catch (CoordinationException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    @Override
    public Assessment assess(ByteBuffer bytes, boolean overfull) {
        StoreCommand command;
        try {
            command = read(bytes);
        } catch (CoordinationException refused) {
            return Assessment.refused(String.valueOf(refused.getMessage()));
        }
        return new Assessment(null, command.level(), StoreFootprint.growthOf(command, overfull));
    }

    @Override
    public int levelOf(ByteBuffer command) {
        try {
            return read(command).level();
        } catch (CoordinationException unreadable) {
            return FeatureLevel.FIRST;
        }
    }

    @Override
    public Chunks freeze() {
        return new StoreSnapshot(keys.freeze(), RecoveryOffsets.NONE);
    }

    /**
     * The state with which a new group begins.
     *
     * @param revision its newest one
     */
    public record Anew(Chunks content, long revision) {}

    /**
     * Returns the state for a group that restarts from this one, while clients of the old group may
     * still run. Sessions and their keys are deleted. Numbers that clients may have seen are not
     * assigned again. The group needs {@link FeatureLevel#CLOCK_NUMBERS}. Call it once; the store
     * cannot be used afterwards.
     *
     * <p>If the state is incomplete and {@code succession} has quiet times, each kind is quiet for
     * its time there, or for that of its holders here if that is longer. The group then needs
     * {@link FeatureLevel#ARBITER}. Otherwise only the known holders are awaited.
     *
     * @param ended all sessions
     * @param ttlNanos of a session: a lock that it held is granted to nobody else for this time, as
     *     its client may not know yet that the session ended. ZooKeeper's tree waits likewise
     */
    public Anew beginAnew(Applied at, long[] ended, LongUnaryOperator ttlNanos, RevisionContinuation succession) {
        boolean coversAll = quiet.begin(at, new Reliance(this).ofHolders(ttlNanos), succession);
        if (consul.endAll(at.logNanos(), !coversAll)) {
            // A key that was released may have a lease, and then changes again.
            keys.finish();
        }
        locks.sessionsEnded(at, unbind(at, ended), coversAll ? session -> 0 : ttlNanos);
        keys.finish();
        if (keys.revision() == 0) {
            // The snapshot needs a revision, as the newest one is always kept.
            Bytes key = StoreCodec.claimKey(Bytes.of("none"));
            keys.put(key, Bytes.EMPTY, 0);
            keys.finish();
            keys.live(KeyRange.single(key)).forEach(keys::delete);
            keys.finish();
        }
        RecoveryOffsets offsets = RecoveryOffsets.of(keys, succession);
        return new Anew(new StoreSnapshot(keys.freeze(), offsets), offsets.revision());
    }

    @Override
    public void restore(Chunks content) {
        become(IncrementalTask.finish(StoreRestorer.of(content)), access.version() + 1);
    }

    @Override
    public IncrementalTask<Runnable> restoring(Chunks content) {
        StoreRestorer restoration = StoreRestorer.of(content);
        return effort -> {
            KeySpace restored = restoration.next(effort);
            restoredBytes = restoration.heapBytes();
            return restored == null ? null : () -> become(restored, access.version() + 1);
        };
    }

    @Override
    public void runsAt(int level) {
        keys.countPacked(level >= FeatureLevel.PACKED_KEYS);
    }

    private void become(KeySpace restored, long accessVersion) {
        keys = restored;
        restoredBytes = 0;
        locks = new LockTable(recipeKeys());
        queues = new QueueTable(recipeKeys());
        queues.restore();
        buckets = new BucketTable(recipeKeys());
        entities = new EntityTable(new EntityHost(recipeKeys(), locks));
        consul = new ConsulTable(recipeKeys());
        keys.afterDeletion(consul::deleted);
        access = new AccessControl(this, new RightsTable(accountKeys(), accessVersion));
        znodes = new ZnodeTable(recipeKeys(), znodeListener);
        quiet = new Quiet(this);
        reliance = new Reliance(this);
        znodeListener.replaced();
    }

    /** Tells {@code listener} what happens in ZooKeeper's tree from now on. */
    public void listen(ZnodeListener listener) {
        znodeListener = listener;
        znodes = new ZnodeTable(recipeKeys(), listener);
    }

    /** Returns ZooKeeper's tree, which is another object after a snapshot was restored. */
    public ZnodeTable znodes() {
        return znodes;
    }

    /** Returns why a user may not connect to ZooKeeper's port; null if it may. */
    public @Nullable String refusalOfZooKeeper(Caller user) {
        return access.refusalOfZooKeeper(user);
    }

    @Override
    public boolean hides(Bytes key, Caller caller) {
        return access.hides(key, caller);
    }

    @Override
    public AccessControl access() {
        return access;
    }

    @Override
    public long version() {
        return keys.revision();
    }

    @Override
    public long hash() {
        return keys.hash();
    }

    @Override
    public long effort() {
        return keys.effort() + locks.effort();
    }

    @Override
    public long sizeBytes() {
        return keys.liveBytes() + keys.historyBytes();
    }

    @Override
    public long storedBytes() {
        return keys.liveBytes();
    }

    @Override
    public long quotaBytes() {
        return keys.bounds().quotaBytes();
    }

    @Override
    public HeapEstimate footprint() {
        return footprint;
    }

    long restoredBytes() {
        return restoredBytes;
    }

    KeySpace keys() {
        return keys;
    }

    LockTable locks() {
        return locks;
    }

    ConsulTable consul() {
        return consul;
    }

    EntityTable entities() {
        return entities;
    }

    Quiet quiet() {
        return quiet;
    }

    SessionView sessions() {
        return sessions;
    }

    RecipeKeys recipeKeys() {
        return new RecipeKeys(keys, sessions);
    }

    AccountKeys accountKeys() {
        return new AccountKeys(keys, sessions);
    }

    void discard() {
        become(keys.discarded(), access.version() + 1);
    }

    @Override
    public long revision() {
        return keys.revision();
    }

    @Override
    public long compactedBelow() {
        return keys.compactedBelow();
    }

    @Override
    public long read(long from, long maxBytes, RevisionSink sink) {
        return keys.read(from, maxBytes, (revision, changes) -> sink.accept(revision, VisibleKeys.of(changes)));
    }

    @Override
    public long nextChange(Bytes key, long from) {
        return keys.nextChange(key, from);
    }
}
