package io.murmuration.lab.space;

import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One run, derived from its seed.
 *
 * @param storeBytes what the smallest disk or heap may hold; all other sizes follow from it
 */
record SpacePlan(long seed, int voters, int storeBytes, Set<Feature> features, List<Fault<Trouble>> faults)
        implements Plan<Trouble> {

    enum Feature {
        LEARNER,
        /** Disks hold up to three times as much as the smallest one. */
        UNEQUAL_DISKS,
        /** Disks never get short, so that only heaps limit the store and only settings the log. */
        LARGE_DISKS,
        SMALL_HEAPS,
        SLOW_DISKS,
        /** A write within a file needs free space, too. */
        COPY_ON_WRITE,
        LARGE_KEY,
        LOCKS,
        QUEUE
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final long TICK = 50 * MILLI;
    static final long FAULTS_NANOS = 7 * SECOND;

    private static final int[] VOTERS = {1, 2, 3, 3, 3, 5};

    static SpacePlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0x5A);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature each : Feature.values()) {
            if (random.nextInt(each == Feature.LARGE_DISKS ? 16 : 2) == 0) {
                features.add(each);
            }
        }
        boolean foreignFiles = random.nextInt(3) > 0;
        List<Trouble> kinds = Arrays.stream(Trouble.values())
                .filter(kind -> foreignFiles || !kind.fills())
                .toList();
        List<Fault<Trouble>> faults = new ArrayList<>();
        for (int count = 2 + random.nextInt(7); faults.size() < count; ) {
            faults.add(Fault.draw(random, faults.size(), kinds.get(random.nextInt(kinds.size())), FAULTS_NANOS));
        }
        faults.sort(Comparator.comparingLong(Fault::atNanos));
        int storeBytes = (features.contains(Feature.LARGE_DISKS) ? 256 : 96 + random.nextInt(64)) << 10;
        return new SpacePlan(seed, VOTERS[random.nextInt(VOTERS.length)], storeBytes, features, List.copyOf(faults));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    int replicas() {
        return voters + (has(Feature.LEARNER) ? 1 : 0);
    }

    long drawDiskBytes(SplittableRandom random) {
        double times = has(Feature.LARGE_DISKS) ? 100 : has(Feature.UNEQUAL_DISKS) ? random.nextDouble(1, 3) : 1;
        return (long) (3 * times * storeBytes);
    }

    /** Draws a heap, which is divided as that of a node is. */
    GroupSettings.Heap drawHeap(SplittableRandom random, boolean learns) {
        boolean small = has(Feature.SMALL_HEAPS) || has(Feature.LARGE_DISKS);
        long state = (long) (storeBytes * (small ? random.nextDouble(learns ? 0.4 : 0.8, 2) : 8));
        return new GroupSettings.Heap(state, state / 4, state / 2).withMostBytes(state * 17 / 8);
    }

    LogSettings log() {
        int segment = Integer.highestOneBit(storeBytes * 3 / 16) >> (seed & 1);
        return new LogSettings(segment, segment, segment / 2, 4L * segment, 2);
    }

    RaftSettings raft(long id) {
        return RaftSettings.of(id)
                .withFlow(new RaftSettings.Flow(
                        4 << 10, storeBytes / 4, storeBytes / 4, storeBytes, 256, storeBytes / 4));
    }

    GroupSettings.Limits limits() {
        long snapshotBytes = (long) storeBytes << (seed / 2 % 4) >> 2;
        long keptEntries = seed / 8 % 2 == 0 ? 20 : 10_000;
        return new GroupSettings.Limits(32_768, 100_000, snapshotBytes, keptEntries, 64, 1_000, 100, 100_000, 4_096);
    }

    /** Returns the highest bounds that a leader sets. */
    Bounds bounds() {
        return new Bounds(Bounds.INITIAL.quotaBytes(), storeBytes / (seed / 16 % 2 == 0 ? 8 : 2));
    }

    @Override
    public String size() {
        return voters + " voters, a store of " + storeBytes + " bytes";
    }

    @Override
    public double driftRatio() {
        return 0;
    }

    @Override
    public SpacePlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.remove(feature);
        return new SpacePlan(seed, voters, storeBytes, kept, faults);
    }

    @Override
    public SpacePlan withFaults(List<Fault<Trouble>> kept) {
        return new SpacePlan(seed, voters, storeBytes, features, List.copyOf(kept));
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new SpaceCluster(this, timeline).result(Invariant.SOUND);
    }
}
