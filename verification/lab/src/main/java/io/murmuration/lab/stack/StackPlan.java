package io.murmuration.lab.stack;

import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One run, derived from its seed: the nodes, their settings, the clients' requests and the faults.
 * Faults can be removed without changing the rest.
 *
 * @param nodes number at the start, all voters
 * @param features what the group is used for, in addition to commands and linearizable reads
 * @param template settings of all replicas, except the id
 * @param tickNanos length of a tick of the replicas
 * @param messageNanos maximum latency of a message
 * @param spacingNanos average time between two calls of one client
 * @param driftRatio maximum difference between the rates of clocks
 * @param lengthNanos how long faults occur
 * @param faults ordered by their start
 * @param killedStep the client that takes this step of a recipe is killed there, and starts
 *     again; 0 = none. A command has four steps: before and after it is sent, and before and after
 *     its answer is handled
 */
record StackPlan(
        long seed,
        int nodes,
        int clients,
        Set<Feature> features,
        RaftSettings template,
        GroupSettings.Limits limits,
        ClientSettings client,
        VirtualDisk.Pace disk,
        long tickNanos,
        long messageNanos,
        long spacingNanos,
        double driftRatio,
        long lengthNanos,
        List<Fault<StackFault>> faults,
        int killedStep)
        implements Plan<StackFault> {

    /** The kinds of requests, and of operations on the group. */
    enum Feature {
        LEASE_READS,
        WEAK_READS,
        PAST_READS,
        TRANSACTIONS,
        SEQUENTIAL_KEYS,
        SESSIONS,
        LEASES,
        WATCHES,
        COMPACTION,
        QUESTIONS,
        TRANSFERS,
        MEMBERS,
        HINTS,
        LOCKS,
        WORKERS,
        QUEUES,
        BARRIERS,
        LATCHES,
        JOBS,
        CONFIG,
        SERVICES,
        /** The sessions of locks end when membership takes their process for crashed. */
        ENDS_ON_CRASH,
        /** A counter, ids and a rate limit. */
        NUMBERS
    }

    static final long MILLI = 1_000_000;
    static final long TICK_NANOS = 20 * MILLI;
    static final long CLIENT_TICK_NANOS = 10 * MILLI;

    private static final double DRIFT = 0.05;
    private static final int[] SYNC_MILLIS = {1, 1, 1, 1, 1, 5, 5, 30};
    private static final int[] SIZES = {3, 3, 3, 3, 5};

    /** Returns a run without faults, with the product's settings. */
    static StackPlan quiet(int nodes, int clients, long tickNanos, long seed) {
        RaftSettings product = RaftSettings.of(1).withElections(new RaftSettings.Elections(10, 2, 20, 1, 10));
        return new StackPlan(
                seed,
                nodes,
                clients,
                EnumSet.noneOf(Feature.class),
                product,
                GroupSettings.Limits.DEFAULT,
                ClientSettings.DEFAULT,
                new VirtualDisk.Pace(100_000, MILLI, false),
                tickNanos,
                MILLI / 2,
                MILLI,
                DRIFT,
                0,
                List.of(),
                0);
    }

    /** Derives the run of a seed. */
    static StackPlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0x57);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            SplittableRandom generator = generatorOf(feature, seed, random);
            if (generator.nextInt(4) > 0 && (feature != Feature.NUMBERS || mayHaveNumbers(seed))) {
                features.add(feature);
            }
        }
        int nodes = SIZES[random.nextInt(SIZES.length)];
        int clients = 3 + random.nextInt(3);
        long length = (3_000 + random.nextInt(3_000)) * MILLI;
        long syncNanos = SYNC_MILLIS[random.nextInt(SYNC_MILLIS.length)] * MILLI;
        return new StackPlan(
                seed,
                nodes,
                clients,
                features,
                settings(random, features),
                limits(random),
                client(random),
                new VirtualDisk.Pace(200_000, syncNanos, false),
                TICK_NANOS,
                (random.nextInt(4) == 0 ? 10 : 1) * MILLI,
                (12 + random.nextInt(30)) * MILLI,
                DRIFT,
                length,
                faults(random, seed, length),
                killedStep(new SplittableRandom(seed ^ 0x5e)));
    }

    /**
     * Features that were added later have their own generators, so that the rest of a seed's plan
     * does not change.
     */
    private static SplittableRandom generatorOf(Feature feature, long seed, SplittableRandom random) {
        return switch (feature) {
            case LOCKS -> new SplittableRandom(seed);
            case WORKERS -> new SplittableRandom(~seed);
            case QUEUES -> new SplittableRandom(seed ^ 0x51);
            case BARRIERS -> new SplittableRandom(seed ^ 0xba);
            case LATCHES -> new SplittableRandom(seed ^ 0x1a);
            case JOBS -> new SplittableRandom(seed ^ 0x70b);
            case CONFIG -> new SplittableRandom(seed ^ 0xc0);
            case SERVICES -> new SplittableRandom(seed ^ 0x5e7);
            case ENDS_ON_CRASH -> new SplittableRandom(seed ^ 0xe0c);
            case NUMBERS -> new SplittableRandom(seed ^ 0xc7);
            default -> random;
        };
    }

    private static RaftSettings settings(SplittableRandom random, Set<Feature> features) {
        int election = 8 + random.nextInt(5);
        long messageBytes = random.nextInt(3) == 0 ? 500 : 1 << 18;
        int inflight = random.nextInt(4) == 0 ? 1 + random.nextInt(4) : 256;
        return RaftSettings.of(1)
                .withElections(new RaftSettings.Elections(election, 1 + random.nextInt(3), 20, 1, 10))
                .withFlow(new RaftSettings.Flow(messageBytes, 2 << 20, 16 << 20, 64 << 20, inflight, 16 << 20))
                .withReads(new RaftSettings.Reads(
                        features.contains(Feature.LEASE_READS), election * TICK_NANOS, DRIFT, 300 * MILLI, 1 << 10));
    }

    private static GroupSettings.Limits limits(SplittableRandom random) {
        long some = random.nextInt(3) == 0 ? 32L * (1 + random.nextInt(8)) : 32_768;
        boolean least = random.nextInt(3) == 0;
        return new GroupSettings.Limits(
                least ? Math.min(some, 64) : some,
                20 + random.nextInt(120),
                64 << 20,
                random.nextBoolean() ? 0 : random.nextInt(40),
                8 + random.nextInt(60),
                10_000,
                100,
                86_400_000,
                random.nextInt(4) == 0 ? 8 : 4_096);
    }

    private static ClientSettings client(SplittableRandom random) {
        return new ClientSettings(
                5 * MILLI,
                200 * MILLI,
                (200 + random.nextInt(800)) * MILLI,
                400 + random.nextInt(2_000),
                DRIFT,
                0.5,
                1_024);
    }

    private static List<Fault<StackFault>> faults(SplittableRandom random, long seed, long length) {
        List<StackFault> usual = List.of(StackFault.PARTITION, StackFault.KILL, StackFault.PAUSE, StackFault.WALL_JUMP);
        List<StackFault> kinds = List.copyOf(EnumSet.complementOf(EnumSet.of(StackFault.FIREWALL)));
        List<Fault<StackFault>> faults = Fault.drawAll(random, kinds, usual, 10, length - length / 5);
        SplittableRandom later = new SplittableRandom(seed ^ 0xf1e);
        for (int left = hasFirewalls(seed) ? 3 : 0; left > 0; left--) {
            faults.add(Fault.draw(later, faults.size(), StackFault.FIREWALL, length - length / 5));
        }
        return faults;
    }

    /** Most seeds up to 500 have none: some of them are known to find planted bugs. */
    private static boolean mayHaveNumbers(long seed) {
        return seed > 500 || (seed > 1 && seed % 10 == 1);
    }

    /** Returns whether a seed has firewalls, and sessions with owners: each fourth has. */
    static boolean hasFirewalls(long seed) {
        return seed % 4 == 0;
    }

    @Override
    public String size() {
        return nodes + " nodes, " + clients + " clients";
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new StackCluster(this, timeline).result(Invariant.SOUND);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    RaftSettings settingsOf(long replica) {
        return new RaftSettings(replica, template.elections(), template.flow(), template.reads(), template.switches());
    }

    @Override
    public StackPlan withFaults(List<Fault<StackFault>> kept) {
        return with(features, List.copyOf(kept));
    }

    @Override
    public StackPlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.remove(feature);
        return with(kept, faults);
    }

    private StackPlan with(Set<Feature> otherFeatures, List<Fault<StackFault>> otherFaults) {
        return new StackPlan(
                seed,
                nodes,
                clients,
                otherFeatures,
                template,
                limits,
                client,
                disk,
                tickNanos,
                messageNanos,
                spacingNanos,
                driftRatio,
                lengthNanos,
                otherFaults,
                killedStep);
    }

    private static int killedStep(SplittableRandom random) {
        return random.nextInt(4) == 0 ? 1 + random.nextInt(400) : 0;
    }

    /**
     * Returns a run of three nodes without other faults, in which the clients use one part of the
     * product, and one is killed at this step.
     */
    static StackPlan killing(Set<Feature> used, int step) {
        StackPlan quiet = quiet(3, 3, TICK_NANOS, 7);
        return new StackPlan(
                quiet.seed,
                quiet.nodes,
                quiet.clients,
                used,
                quiet.template,
                quiet.limits,
                quiet.client,
                quiet.disk,
                quiet.tickNanos,
                quiet.messageNanos,
                12 * MILLI,
                quiet.driftRatio,
                1_000 * MILLI,
                List.of(),
                step);
    }
}
