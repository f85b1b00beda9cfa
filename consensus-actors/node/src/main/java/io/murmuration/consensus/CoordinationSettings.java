package io.murmuration.consensus;

import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Binding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Settings of consensus on one node. {@code reference.conf} explains each value.
 *
 * @param role whether the node votes or is only a client
 * @param founders the nodes that bootstrap the cluster
 * @param storage where the node keeps its identity and logs
 * @param network where it accepts connections
 * @param raft timing of Raft and sizes of its log
 * @param store limits of the store
 * @param client deadlines and limits of this node's requests
 * @param autopilot how many replicas vote, and when an absent voter is replaced
 * @param locks how this node holds locks
 * @param keptVersions of each configuration document that this node publishes
 * @param backups written while this node is the leader
 * @param contacts of a client that is not a member
 * @param shutdown what becomes of code that runs when this node is told to stop
 * @param arbiter which decides between the clusters of transient nodes
 */
public record CoordinationSettings(
        Role role,
        Founders founders,
        Storage storage,
        Network network,
        RaftTiming raft,
        StoreLimits store,
        Client client,
        Autopilot autopilot,
        LockHolding locks,
        int keptVersions,
        Backups backups,
        Contacts contacts,
        Shutdown shutdown,
        Arbiter arbiter) {

    /** The path of these settings. */
    public static final String ROOT = "murmuration.consensus";

    private static final SortedSet<String> KEYS = SettingsReader.keys(
            "role",
            "expect",
            "initial-members",
            "storage",
            "transient",
            "data-dir",
            "transport",
            "bind.host",
            "bind.port",
            "advertise.host",
            "advertise.port",
            "insecure",
            "max-clients",
            "raft.tick",
            "raft.election-ticks",
            "raft.heartbeat-ticks",
            "raft.stall-ticks",
            "raft.lease-reads",
            "raft.segment-size",
            "raft.snapshot-entries",
            "raft.snapshot-size",
            "raft.kept-entries",
            "heap",
            "store.quota",
            "store.history",
            "client.deadline",
            "client.session-ttl",
            "client.candidate-ttl",
            "client.end-sessions-on-crash",
            "client.first-backoff",
            "client.max-backoff",
            "client.attempt",
            "client.max-waiting",
            "client.addresses",
            "client.fixed-addresses",
            "autopilot.voters",
            "autopilot.absence",
            "locks.session-ttl",
            "locks.warn-held-longer-than",
            "config.kept-versions",
            "arbiter.url",
            "arbiter.schema",
            "arbiter.lease",
            "arbiter.wait-for-voters",
            "backup.every",
            "backup.dir",
            "backup.keep",
            "shutdown.timeout",
            "shutdown.interrupt-leaders",
            "replica-dispatcher",
            "client-dispatcher",
            "aside-dispatcher",
            "proxy-dispatcher",
            "link-dispatcher",
            "check-dispatcher");

    /** Whether a node votes or only sends requests. */
    public enum Role {
        VOTER,
        CLIENT
    }

    /**
     * The nodes that bootstrap the cluster.
     *
     * @param expect their number; 0 for a node that only joins an existing cluster
     * @param initialMembers their names; empty for any nodes
     */
    public record Founders(int expect, List<String> initialMembers) {

        public Founders {
            initialMembers = List.copyOf(initialMembers);
            require(expect >= 0 && expect <= 15, "expect must be from 0 to 15, not " + expect);
            require(
                    initialMembers.isEmpty() || new TreeSet<>(initialMembers).size() == expect,
                    "initial-members must be empty or name exactly expect = " + expect + " nodes, not "
                            + initialMembers);
        }
    }

    /**
     * Where a node keeps its identity and logs.
     *
     * @param memory whether they are lost when the process ends
     * @param dataDir the directory; empty if {@code memory}, or if a transient node makes its own
     * @param isTransient whether the node never comes back after it has stopped
     */
    public record Storage(boolean memory, String dataDir, boolean isTransient) {

        /** The storage of a node that is expected back. */
        public Storage(boolean memory, String dataDir) {
            this(memory, dataDir, false);
        }

        @InternalApi
        public Path path() {
            return Path.of(dataDir);
        }
    }

    /**
     * Where a node accepts connections.
     *
     * @param artery whether messages use Akka's remoting; {@code binding} is ignored then
     * @param maxClients that are not members; 0 for as many as the heap holds
     */
    public record Network(boolean artery, Binding binding, int maxClients) {

        /** Takes as many clients as the heap holds. */
        public Network(boolean artery, Binding binding) {
            this(artery, binding, 0);
        }

        public Network {
            require(
                    maxClients >= 0 && maxClients <= SocketSettings.MAX_CLIENTS,
                    "max-clients must be from 0 to " + SocketSettings.MAX_CLIENTS + ", not " + maxClients);
        }
    }

    /** Timing of Raft in ticks, and sizes of its log in bytes. */
    public record RaftTiming(
            Duration tick,
            int electionTicks,
            int heartbeatTicks,
            int stallTicks,
            boolean leaseReads,
            long segmentBytes,
            long snapshotEntries,
            long snapshotBytes,
            long keptEntries) {

        public RaftTiming {
            require(
                    tick.toMillis() >= 5 && tick.toMillis() <= 1_000,
                    "raft.tick must be from 5 ms to 1 s, not " + tick.toMillis() + " ms");
            require(
                    segmentBytes >= 1 << 20 && segmentBytes <= 1 << 30,
                    "raft.segment-size must be from 1 MiB to 1 GiB, not " + segmentBytes);
            require(snapshotEntries >= 1, "raft.snapshot-entries must be at least 1, not " + snapshotEntries);
            require(snapshotBytes >= 1, "raft.snapshot-size must be at least 1, not " + snapshotBytes);
            require(keptEntries >= 0, "raft.kept-entries must not be negative, but is " + keptEntries);
        }

        @InternalApi
        public RaftSettings core(long replica, HeapShares heap) {
            long electionNanos = tick.toNanos() * electionTicks;
            RaftSettings.Elections elections = new RaftSettings.Elections(
                    electionTicks, heartbeatTicks, stallTicks, 1, RaftSettings.Elections.TOP_PRIORITY);
            RaftSettings.Reads reads =
                    new RaftSettings.Reads(leaseReads, electionNanos * 9 / 10, 0.05, 300_000_000, 1 << 16);
            // Requests in progress must fit into a small heap, beside the stored data.

            RaftSettings.Flow flow = new RaftSettings.Flow(
                    256 << 10, 2 << 20, heap.part(32, 2, 4), heap.part(16, 4, 64), 256, heap.part(32, 2, 16));
            return RaftSettings.of(replica)
                    .withElections(elections)
                    .withReads(reads)
                    .withFlow(flow);
        }

        @InternalApi
        public GroupSettings.Limits limits() {
            GroupSettings.Limits usual = GroupSettings.Limits.DEFAULT;
            return new GroupSettings.Limits(
                    usual.turnEffort(),
                    snapshotEntries,
                    snapshotBytes,
                    keptEntries,
                    usual.hashEvery(),
                    usual.maxSessions(),
                    usual.minTtlMillis(),
                    usual.maxTtlMillis(),
                    usual.sessionWindow());
        }
    }

    /**
     * Limits of the store, in bytes.
     *
     * @param quotaBytes of keys and values; 0 for as much as the smallest heap among the voters
     *     holds
     * @param historyBytes of old revisions
     * @param heapBytes that this node may take for all that it keeps; 0 for the default
     */
    public record StoreLimits(long quotaBytes, long historyBytes, long heapBytes) {

        /** Limits with the default heap. */
        public StoreLimits(long quotaBytes, long historyBytes) {
            this(quotaBytes, historyBytes, 0);
        }

        public StoreLimits {
            require(heapBytes == 0 || heapBytes >= 32 << 20, "heap must be 0 or at least 32 MiB, not " + heapBytes);
            require(
                    quotaBytes == 0 || quotaBytes >= 1 << 20,
                    "store.quota must be 0 or at least 1 MiB, not " + quotaBytes);
            require(historyBytes >= 0, "store.history must not be negative, but is " + historyBytes);
        }

        /** Returns the configured bounds. The leader lowers them to what the heaps hold. */
        @InternalApi
        public Bounds configured() {
            return new Bounds(quotaBytes == 0 ? Long.MAX_VALUE : quotaBytes, historyBytes);
        }
    }

    /**
     * How this node sends requests.
     *
     * @param deadline of requests that name none
     * @param candidateTtl of the session with which this node takes part in elections and runs
     *     workers
     */
    public record Client(Duration deadline, ClientSettings core, Duration candidateTtl) {

        public Client {
            require(deadline.toMillis() >= 10, "client.deadline must be 10 ms or more, not " + deadline);
            require(
                    candidateTtl.toMillis() >= 200 && isWithinDays(candidateTtl, 1),
                    "client.candidate-ttl must be from 200 ms to 24 h, not " + candidateTtl);
        }
    }

    /**
     * The goal of the autopilot.
     *
     * @param voters how many; 0 for as many as bootstrap the cluster
     * @param absence after which an absent voter is replaced
     */
    public record Autopilot(int voters, Duration absence) {

        public Autopilot {
            require(voters >= 0 && voters <= 15, "autopilot.voters must be from 0 to 15, not " + voters);
            require(
                    absence.toMillis() >= 1_000 && isWithinDays(absence, 365),
                    "autopilot.absence must be from 1 s to 365 d, not " + absence);
        }
    }

    /** Returns the wanted number of voters of the store's group. */
    public int wantedVoters() {
        int usual = isTransient() ? Math.max(3, founders.expect()) : founders.expect();
        return autopilot.voters() == 0 ? usual : autopilot.voters();
    }

    /** Returns whether this node may hold a replica, and never comes back after it has stopped. */
    public boolean isTransient() {
        return role == Role.VOTER && storage.isTransient();
    }

    /** Returns how the node divides its heap. */
    @InternalApi
    public HeapShares heap() {
        return HeapShares.of(store.heapBytes(), isTransient());
    }

    @InternalApi
    public LogSettings log() {
        return LogSettings.DEFAULT.withSegmentBytes((int) raft.segmentBytes()).withCacheBytes(heap().part(128, 1, 2));
    }

    /** Returns the goal of the autopilot. */
    @InternalApi
    public Goal goal() {
        return new Goal(
                Math.max(1, wantedVoters()), autopilot.absence().toNanos(), isTransient(), founders.initialMembers());
    }

    /** Returns the time between two scheduled backups; 0 if there are none. */
    public Duration backupInterval() {
        return backups.every().isZero() && !arbiterUrl().isEmpty() ? Duration.ofMinutes(1) : backups.every();
    }

    /** Returns for how long holders rely on what they get with these settings. */
    @InternalApi
    public QuietTimes quietTimes() {
        return new QuietTimes(
                locks.sessionTtl().toMillis(), client.candidateTtl().toMillis(), 0, 0, 0);
    }

    /** Returns where a transient node has its record and its backups; empty if nowhere. */
    @InternalApi
    public String arbiterUrl() {
        String folder =
                backups.dir().isEmpty() || Path.of(backups.dir()).isAbsolute() ? backups.dir() : "./" + backups.dir();
        return !isTransient() ? "" : arbiter.url().isEmpty() ? folder : arbiter.url();
    }

    /** Returns the wanted number of voters of an application's group. */
    @InternalApi
    public int wantedVotersOfGroups() {
        return founders.expect() == 0 ? autopilot.voters() : founders.expect();
    }

    /**
     * How this node holds locks.
     *
     * @param sessionTtl of the session that holds them unless another is named
     * @param warnHeldLongerThan after which a lock that is still held is logged
     */
    public record LockHolding(Duration sessionTtl, Duration warnHeldLongerThan) {

        public LockHolding {
            require(
                    sessionTtl.toMillis() >= 100 && isWithinDays(sessionTtl, 1),
                    "locks.session-ttl must be from 100 ms to 24 h, not " + sessionTtl);
            require(
                    warnHeldLongerThan.toMillis() >= 1,
                    "locks.warn-held-longer-than must be 1 ms or more, not " + warnHeldLongerThan);
        }
    }

    /**
     * Scheduled backups, written while this node is the leader.
     *
     * @param every 0 for never
     * @param dir the folder for the files; not the data directory
     * @param keep how many files are kept
     */
    public record Backups(Duration every, String dir, int keep) {

        /** No scheduled backups. */
        public static final Backups NONE = new Backups(Duration.ZERO, "", 24);

        public Backups {
            require(
                    every.isZero() || (every.toMillis() >= 1_000 && isWithinDays(every, 365)),
                    "backup.every must be 0, or from 1 s to 365 d, not " + every);
            require(keep >= 1 && keep <= 100_000, "backup.keep must be from 1 to 100000, not " + keep);
        }
    }

    /**
     * The place whose record says which cluster of transient nodes is current.
     *
     * @param url a folder, a JDBC URL, {@code datasource} or a bucket; empty for {@code backup.dir}
     * @param schema of the tables of a {@code datasource}; empty for that of the pool
     * @param lease for which the cluster serves after its leader has renewed the record; 0 for none
     * @param waitForVoters for which a recovery that may lose writes waits for the missing voters
     */
    public record Arbiter(String url, String schema, Duration lease, Duration waitForVoters) {

        /** Only {@code backup.dir}, without a lease. */
        public static final Arbiter NONE = new Arbiter("", "", Duration.ZERO, Duration.ofMinutes(2));

        public Arbiter {
            require(
                    schema.isEmpty() || url.equals(Arbiters.DATA_SOURCE),
                    "arbiter.schema is only for arbiter.url = datasource: remove it, as a JDBC URL names its own");
            require(
                    lease.isZero() || (lease.toSeconds() >= 6 && lease.toDays() < 1),
                    "arbiter.lease must be 0, or at least 6 s and less than 1 d, not " + lease);
            require(
                    !waitForVoters.isNegative() && isWithinDays(waitForVoters, 365),
                    "arbiter.wait-for-voters must be from 0 to 365 d, not " + waitForVoters);
        }

        /** Shows no password. */
        @Override
        public String toString() {
            return "Arbiter[url=" + Arbiters.shown(url) + ", schema=" + schema + ", lease=" + lease + ", waitForVoters="
                    + waitForVoters + "]";
        }
    }

    /**
     * How a client that does not join the membership finds the replicas.
     *
     * @param addresses host:port of some replicas; empty for a node that is a member
     * @param fixed whether only these addresses are used, and not those that the replicas report
     */
    public record Contacts(List<String> addresses, boolean fixed) {

        /** A node that is a member. */
        public static final Contacts NONE = new Contacts(List.of(), false);

        public Contacts {
            addresses = List.copyOf(addresses);
            for (String each : addresses) {
                require(
                        each.matches("[^\\s,]+:\\d{1,5}"),
                        "client.addresses must be a list of host:port, and '" + each + "' is not one");
            }
        }
    }

    /**
     * How a node treats code of the application when it is told to stop.
     *
     * @param timeout how long it waits for the code, which is interrupted after three quarters
     * @param interruptLeaders whether code of {@link Coordination#lead} is interrupted at once
     */
    public record Shutdown(Duration timeout, boolean interruptLeaders) {

        /** What a node does without settings. */
        public static final Shutdown USUAL = new Shutdown(Duration.ofSeconds(30), true);

        public Shutdown {
            require(
                    timeout.toMillis() >= 5_000 && isWithinDays(timeout, 1),
                    "shutdown.timeout must be from 5 s to 24 h, not " + timeout);
        }
    }

    /** Creates settings with the usual shutdown. */
    public CoordinationSettings(
            Role role,
            Founders founders,
            Storage storage,
            Network network,
            RaftTiming raft,
            StoreLimits store,
            Client client,
            Autopilot autopilot,
            LockHolding locks,
            int keptVersions,
            Backups backups,
            Contacts contacts) {
        this(
                role,
                founders,
                storage,
                network,
                raft,
                store,
                client,
                autopilot,
                locks,
                keptVersions,
                backups,
                contacts,
                Shutdown.USUAL);
    }

    /** Creates settings whose arbiter is {@code backup.dir}. */
    public CoordinationSettings(
            Role role,
            Founders founders,
            Storage storage,
            Network network,
            RaftTiming raft,
            StoreLimits store,
            Client client,
            Autopilot autopilot,
            LockHolding locks,
            int keptVersions,
            Backups backups,
            Contacts contacts,
            Shutdown shutdown) {
        this(
                role,
                founders,
                storage,
                network,
                raft,
                store,
                client,
                autopilot,
                locks,
                keptVersions,
                backups,
                contacts,
                shutdown,
                Arbiter.NONE);
    }

    /** Creates settings of a node that is a member. */
    public CoordinationSettings(
            Role role,
            Founders founders,
            Storage storage,
            Network network,
            RaftTiming raft,
            StoreLimits store,
            Client client,
            Autopilot autopilot,
            LockHolding locks,
            int keptVersions,
            Backups backups) {
        this(
                role,
                founders,
                storage,
                network,
                raft,
                store,
                client,
                autopilot,
                locks,
                keptVersions,
                backups,
                Contacts.NONE);
    }

    /** Creates settings without scheduled backups. */
    public CoordinationSettings(
            Role role,
            Founders founders,
            Storage storage,
            Network network,
            RaftTiming raft,
            StoreLimits store,
            Client client,
            Autopilot autopilot,
            LockHolding locks,
            int keptVersions) {
        this(role, founders, storage, network, raft, store, client, autopilot, locks, keptVersions, Backups.NONE);
    }

    /**
     * Checks that the settings fit together.
     *
     * @throws IllegalArgumentException naming the key
     */
    public CoordinationSettings {
        require(
                role == Role.CLIENT
                        || storage.memory()
                        || storage.isTransient()
                        || !storage.dataDir().isEmpty(),
                "data-dir is empty: name a directory for this node alone, or set storage = memory for development,"
                        + " or role = client if this node does not vote, or transient = on if it never comes back");
        require(
                role == Role.CLIENT
                        || !storage.isTransient()
                        || founders.initialMembers().isEmpty(),
                "initial-members must be empty, because transient = on: transient nodes have no lasting names");
        require(
                backups.every().isZero()
                        || !backups.dir().isEmpty()
                        || !arbiter.url().isEmpty(),
                "backup.dir is empty: name the folder for the backups");
        require(
                role == Role.CLIENT || storage.isTransient() || arbiter.url().isEmpty(),
                "arbiter.url is only for nodes with transient = on: nodes with volumes use backup.dir");
        require(
                role == Role.CLIENT
                        || arbiter.lease().isZero()
                        || !arbiter.url().isEmpty()
                        || (storage.isTransient() && !backups.dir().isEmpty()),
                "arbiter.lease needs a transient node with arbiter.url or backup.dir");
        require(
                contacts.addresses().isEmpty() || (role == Role.CLIENT && !network.artery()),
                "client.addresses is only for a node with role = client and transport = sockets");
        require(
                role == Role.CLIENT || storage.isTransient() || founders.expect() + autopilot.voters() > 0,
                "autopilot.voters must be the number of voters, because expect = 0");
        require(
                raft.heartbeatTicks() >= 1 && raft.electionTicks() > raft.heartbeatTicks(),
                "raft.election-ticks must be more than raft.heartbeat-ticks (" + raft.heartbeatTicks() + "), not "
                        + raft.electionTicks());
        require(
                keptVersions >= 1 && keptVersions <= ConfigValidation.KEPT,
                "config.kept-versions must be from 1 to " + ConfigValidation.KEPT + ", not " + keptVersions);
    }

    /**
     * Reads the settings from an application's configuration.
     *
     * @throws IllegalArgumentException naming the key, its value and what is allowed
     */
    public static CoordinationSettings from(Config application) {
        boolean secured = SecuritySettings.from(application).keys() != null;
        SettingsReader read =
                new SettingsReader(ROOT, SettingsReader.block(SecuritySettings.complete(application), ROOT));
        read.refuseUnknown(KEYS);
        return read.made(() -> new CoordinationSettings(
                role(read),
                new Founders(read.wholeNumber("expect"), read.texts("initial-members")),
                new Storage(memory(read), read.text("data-dir"), read.onOff("transient")),
                network(read, secured),
                raft(read),
                new StoreLimits(read.bytes("store.quota"), read.bytes("store.history"), read.bytes("heap")),
                client(read),
                new Autopilot(read.wholeNumber("autopilot.voters"), read.duration("autopilot.absence")),
                new LockHolding(read.duration("locks.session-ttl"), read.duration("locks.warn-held-longer-than")),
                read.wholeNumber("config.kept-versions"),
                new Backups(read.duration("backup.every"), read.text("backup.dir"), read.wholeNumber("backup.keep")),
                new Contacts(read.textsOrOne("client.addresses"), read.onOff("client.fixed-addresses")),
                new Shutdown(read.duration("shutdown.timeout"), read.onOff("shutdown.interrupt-leaders")),
                arbiter(read)));
    }

    private static Arbiter arbiter(SettingsReader read) {
        String url = read.text("arbiter.url");
        Duration usual = Duration.ofSeconds(url.isEmpty() ? 0 : 30);
        return new Arbiter(
                url,
                read.text("arbiter.schema"),
                read.text("arbiter.lease").isEmpty() ? usual : read.duration("arbiter.lease"),
                read.duration("arbiter.wait-for-voters"));
    }

    /** Returns the default settings, with storage in memory. */
    public static CoordinationSettings defaults() {
        return from(ConfigFactory.parseString(ROOT + ".storage = memory")
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve());
    }

    private static Role role(SettingsReader read) {
        return read.parsed("role", "voter or client", text -> switch (text) {
            case "voter" -> Role.VOTER;
            case "client" -> Role.CLIENT;
            default -> throw new IllegalArgumentException(text);
        });
    }

    private static boolean memory(SettingsReader read) {
        return read.parsed("storage", "disk or memory", text -> switch (text) {
            case "disk" -> false;
            case "memory" -> true;
            default -> throw new IllegalArgumentException(text);
        });
    }

    private static Network network(SettingsReader read, boolean secured) {
        boolean artery = read.parsed("transport", "sockets or artery", text -> switch (text) {
            case "sockets" -> false;
            case "artery" -> true;
            default -> throw new IllegalArgumentException(text);
        });
        if (artery) {
            return new Network(true, Binding.loopback());
        }
        return new Network(
                false,
                new Binding(
                        read.text("bind.host"),
                        read.wholeNumber("bind.port"),
                        read.text("advertise.host"),
                        read.wholeNumber("advertise.port"),
                        read.onOff("insecure") || secured),
                read.wholeNumber("max-clients"));
    }

    private static RaftTiming raft(SettingsReader read) {
        return new RaftTiming(
                read.duration("raft.tick"),
                read.wholeNumber("raft.election-ticks"),
                read.wholeNumber("raft.heartbeat-ticks"),
                read.wholeNumber("raft.stall-ticks"),
                read.onOff("raft.lease-reads"),
                read.bytes("raft.segment-size"),
                read.wholeNumber("raft.snapshot-entries"),
                read.bytes("raft.snapshot-size"),
                read.wholeNumber("raft.kept-entries"));
    }

    /** Returns the settings of the node's client. A member has no addresses that could be fixed. */
    ClientSettings clientCore() {
        return client.core()
                .withFixedEndpoints(contacts.fixed() && !contacts.addresses().isEmpty());
    }

    private static Client client(SettingsReader read) {
        ClientSettings usual = ClientSettings.DEFAULT;
        return new Client(
                read.duration("client.deadline"),
                new ClientSettings(
                        read.duration("client.first-backoff").toNanos(),
                        read.duration("client.max-backoff").toNanos(),
                        read.duration("client.attempt").toNanos(),
                        read.duration("client.session-ttl").toMillis(),
                        usual.driftRatio(),
                        usual.suspectRatio(),
                        read.wholeNumber("client.max-waiting"),
                        read.onOff("client.end-sessions-on-crash")),
                read.duration("client.candidate-ttl"));
    }

    private static boolean isWithinDays(Duration duration, int days) {
        return duration.compareTo(Duration.ofDays(days)) <= 0;
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
