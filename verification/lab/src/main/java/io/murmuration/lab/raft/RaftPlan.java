package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One run, derived from its seed: the replicas, their settings, the requests and the faults. Parts
 * can be removed without changing the rest.
 *
 * @param voters number at the start
 * @param learners number at the start
 * @param features what the group is used for
 * @param template settings of all replicas, except id and priority
 * @param network conditions without faults
 * @param disk speed of the disks
 * @param slowDisks which disks are slower than that, with {@link Feature#SLOW_DISKS}
 * @param tickNanos length of a tick of the replicas
 * @param snapshotEvery number of entries between two snapshots
 * @param snapshotTail number of entries kept before a snapshot
 * @param snapshotBytes size of a snapshot's content
 * @param spacingNanos average time between two client requests
 * @param driftRatio how far clocks may drift apart
 * @param lengthNanos how long faults occur
 * @param faults ordered by their start
 */
record RaftPlan(
        long seed,
        int voters,
        int learners,
        Set<Feature> features,
        RaftSettings template,
        Weather network,
        VirtualDisk.Pace disk,
        SlowDisks slowDisks,
        long tickNanos,
        int snapshotEvery,
        int snapshotTail,
        int snapshotBytes,
        long spacingNanos,
        double driftRatio,
        long lengthNanos,
        List<Fault<RaftFault>> faults)
        implements Plan<RaftFault> {

    /** What a group is used for. */
    enum Feature {
        READS,
        LEASES,
        CONFIG_CHANGES,
        TRANSFERS,
        HINTS,
        SNAPSHOTS,
        LARGE_COMMANDS,
        SLOW_APPLY,
        PRIORITIES,
        TICKS_CATCH_UP,
        SLOW_DISKS
    }

    /**
     * Disks whose syncs take longer than an election timeout.
     *
     * @param replicas a bit for each replica that has one, by its index
     */
    record SlowDisks(long replicas, VirtualDisk.Pace pace) {

        static final SlowDisks NONE = new SlowDisks(0, new VirtualDisk.Pace(0, 0, true));

        /** A sync takes once or twice the limit of a stall: 1 or 2 s with the product's ticks. */
        static SlowDisks draw(SplittableRandom random) {
            long syncNanos = STALL_TICKS * TICK_NANOS * (1 + random.nextInt(2));
            return new SlowDisks(
                    random.nextBoolean() ? -1 : random.nextLong() | 1,
                    new VirtualDisk.Pace(200_000, syncNanos, random.nextBoolean()));
        }
    }

    /**
     * Conditions of the network without faults.
     *
     * @param minNanos minimum latency of a message
     * @param moreNanos limit of what may be added to it
     * @param loss share of messages lost
     */
    record Weather(long minNanos, long moreNanos, double loss) {}

    private static final long TICK_NANOS = 15_000_000;

    private static final int STALL_TICKS = 20;
    private static final long MILLI = 1_000_000;
    private static final long MAX_SPACING_NANOS = 200 * MILLI;
    private static final double[] DRIFTS = {0.05, 0.05, 0.2, 0.4};
    private static final int[] SYNC_MILLIS = {1, 1, 1, 1, 1, 8, 8, 50};
    private static final int[] SIZES = {3, 3, 3, 5, 5, 7};
    private static final int[] SLOW_SIZES = {1, 2, 3, 5, 7};

    /** One in so many runs has slow disks. */
    private static final int SLOW_EACH = 10;

    /** Returns a run without faults and requests. Clocks, disks and messages are even. */
    static RaftPlan quiet(ScriptedGroup.Setup setup, long seed) {
        return new RaftPlan(
                seed,
                setup.voters(),
                0,
                Set.of(),
                RaftSettings.of(1)
                        .withElections(RaftSettings.Elections.DEFAULT.withTicks(
                                setup.electionTicks(), setup.heartbeatTicks())),
                new Weather(setup.oneWay().toNanos(), 0, 0),
                new VirtualDisk.Pace(0, setup.sync().toNanos(), true),
                SlowDisks.NONE,
                setup.tick().toNanos(),
                0,
                0,
                0,
                0,
                0,
                0,
                List.of());
    }

    /** Derives the run of a seed. */
    static RaftPlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0x51);
        int voters = SIZES[random.nextInt(SIZES.length)];
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (feature != Feature.SLOW_DISKS && random.nextInt(4) > 0) {
                features.add(feature);
            }
        }
        RaftSettings template = settings(random, features);
        boolean preVote = template.switches().preVote();
        if (!preVote) {
            // Without pre-vote, a replica left behind with an old configuration would raise its
            // term forever.
            features.remove(Feature.CONFIG_CHANGES);
        }
        // A generator of its own: the other runs do not depend on these draws.
        SplittableRandom slow = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0x52);
        boolean hasSlowDisks = preVote && slow.nextInt(SLOW_EACH) == 0;
        if (hasSlowDisks) {
            features.add(Feature.SLOW_DISKS);
            voters = SLOW_SIZES[slow.nextInt(SLOW_SIZES.length)];
            // With small messages and windows, a few entries for each sync would never catch up.
            template = template.withFlow(RaftSettings.Flow.DEFAULT);
        }
        long syncNanos = SYNC_MILLIS[random.nextInt(SYNC_MILLIS.length)] * MILLI;
        long spacing = (random.nextInt(4) == 0 ? 4 : 12) * MILLI;
        long length = (4_000 + random.nextInt(3_000)) * MILLI * (hasSlowDisks ? 3 : 1);
        return new RaftPlan(
                seed,
                voters,
                random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0,
                features,
                template,
                new Weather(100_000, (random.nextInt(4) == 0 ? 12 : 2) * MILLI, random.nextInt(3) == 0 ? 0.03 : 0),
                new VirtualDisk.Pace(200_000, syncNanos, false),
                SlowDisks.draw(slow),
                TICK_NANOS,
                10 + random.nextInt(120),
                random.nextBoolean() ? 0 : random.nextInt(40),
                random.nextInt(4) == 0 ? 3_000 : 100,
                // Requests that a slow disk cannot keep up with would only queue up.
                Math.max(spacing, syncNanos),
                template.reads().driftRatio(),
                length,
                faults(random, length, features.contains(Feature.LEASES)).stream()
                        .filter(fault -> preVote || !fault.kind().isFatal())
                        .toList());
    }

    private static RaftSettings settings(SplittableRandom random, Set<Feature> features) {
        RaftSettings.Switches all = RaftSettings.Switches.PRODUCT;
        boolean preVote = random.nextInt(16) > 0;
        boolean checkQuorum = !preVote || features.contains(Feature.LEASES) || random.nextInt(16) > 0;
        long messageBytes = random.nextInt(3) == 0 ? 200 : random.nextInt(3) == 0 ? 2_000 : 1 << 18;
        int inflight = random.nextInt(3) == 0 ? 1 + random.nextInt(4) : 256;
        long inflightBytes = random.nextInt(4) == 0 ? 1_000 : 1 << 24;
        long uncommitted = random.nextInt(4) == 0 ? 2_000 : 1 << 26;
        long applying = random.nextInt(4) == 0 ? 200 : 1 << 24;
        double drift = DRIFTS[random.nextInt(DRIFTS.length)];
        int election = 8 + random.nextInt(5);
        // A lease may be longer than the election timeout. This tests that voters respect leases.
        long lease = election * TICK_NANOS * (2 + random.nextInt(3)) / 2;
        return RaftSettings.of(1)
                .withElections(
                        new RaftSettings.Elections(election, 1 + random.nextInt(3), STALL_TICKS, random.nextInt(4), 10))
                .withFlow(new RaftSettings.Flow(messageBytes, 1 << 20, applying, uncommitted, inflight, inflightBytes))
                .withSwitches(new RaftSettings.Switches(
                        preVote,
                        checkQuorum,
                        all.stepDownOnRemoval(),
                        all.asyncStorage(),
                        random.nextInt(12) == 0,
                        all.validateChanges()))
                .withReads(
                        new RaftSettings.Reads(features.contains(Feature.LEASES), lease, drift, 300 * MILLI, 1 << 10));
    }

    private static List<Fault<RaftFault>> faults(SplittableRandom random, long length, boolean leases) {
        List<RaftFault> usual = List.of(RaftFault.PARTITION, RaftFault.KILL, RaftFault.PAUSE);
        long within = length - length / 5;
        List<Fault<RaftFault>> faults = Fault.drawAll(random, List.of(RaftFault.values()), usual, 14, within);
        for (int i = 0; leases && i < 2; i++) {
            // A leader that some followers no longer hear while others do is the hardest case for
            // its lease.
            faults.add(Fault.draw(random, faults.size(), RaftFault.LINK_CUT, within)
                    .ofLeader());
        }
        return faults;
    }

    @Override
    public String size() {
        return voters + " voters, " + learners + " learners";
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new RaftCluster(this, timeline).result(Invariant.CORE_SOUND);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Returns the speed of a replica's disk. */
    VirtualDisk.Pace diskOf(int index) {
        return has(Feature.SLOW_DISKS) && (slowDisks.replicas >> index & 1) != 0 ? slowDisks.pace : disk;
    }

    /** Returns the size of the chunks of a snapshot. */
    int chunkBytes() {
        return 16 + snapshotBytes / 3;
    }

    @Override
    public RaftPlan withFaults(List<Fault<RaftFault>> kept) {
        return changed(features, List.copyOf(kept), spacingNanos, driftRatio);
    }

    @Override
    public RaftPlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.copyOf(features);
        kept.remove(feature);
        return changed(kept, faults, spacingNanos, driftRatio);
    }

    @Override
    public @Nullable RaftPlan withFewerRequests() {
        return spacingNanos < MAX_SPACING_NANOS ? changed(features, faults, 3 * spacingNanos, driftRatio) : null;
    }

    /** Returns the same run with clocks that drift further apart than leases tolerate. */
    RaftPlan withDrift(double ratio) {
        return changed(features, faults, spacingNanos, ratio);
    }

    private RaftPlan changed(
            Set<Feature> otherFeatures, List<Fault<RaftFault>> otherFaults, long spacing, double drift) {
        return new RaftPlan(
                seed,
                voters,
                learners,
                otherFeatures,
                template,
                network,
                disk,
                slowDisks,
                tickNanos,
                snapshotEvery,
                snapshotTail,
                snapshotBytes,
                spacing,
                drift,
                lengthNanos,
                otherFaults);
    }
}
