package io.murmuration.lab.actors;

import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.worker.LeadershipLifecycle;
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
 * @param candidates the number of nodes that may run slots
 */
record ActorsPlan(long seed, Kind kind, int candidates, int slots, Set<Feature> features, List<Fault<Trouble>> faults)
        implements Plan<Trouble> {

    enum Kind {
        SINGLETON,
        SHARDED,
        ENTITIES
    }

    enum Feature {
        /** One more node only sends. */
        SENDER_NODE,
        SMALL_BUFFERS,
        SMALL_FRAMES,
        /** Gossip never suspects a node that has failed. */
        LOST_GOSSIP,
        /** What a node sends as it closes its links never leaves it. */
        LAST_FRAMES_LOST,
        /** Actors stop themselves, and entities passivate or are too many. */
        SHORT_LIVES,
        /** Actors tell and ask others, also while they stop, and wait for the answers. */
        ACTORS_ASK,
        /** They ask in pairs, so that each may wait for the other. */
        MUTUAL_ASKS
    }

    static final long MICRO = 1_000;
    static final long MILLI = 1_000 * MICRO;
    static final long SECOND = 1_000 * MILLI;
    static final long FAULTS_NANOS = 8 * SECOND;
    static final long TTL_NANOS = 5 * SECOND;
    static final long MARGIN_NANOS = TTL_NANOS / 5;
    static final long DEADLINE_NANOS = 3 * SECOND;
    static final long IDLE_NANOS = 2 * SECOND;
    static final int PATIENCE_TICKS = 20;

    /** A node whose remoting is blocked has lost its slots after this time. */
    static final long HANDOVER_NANOS = 28 * SECOND;

    static final LeadershipLifecycle.Settings LIFECYCLE =
            new LeadershipLifecycle.Settings(MARGIN_NANOS, DEADLINE_NANOS, 200 * MILLI, 10 * SECOND);

    static ActorsPlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0xAC);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature each : Feature.values()) {
            if (random.nextInt(each == Feature.SMALL_BUFFERS ? 5 : 2) == 0) {
                features.add(each);
            }
        }
        Kind kind = random.nextBoolean() ? Kind.ENTITIES : random.nextBoolean() ? Kind.SHARDED : Kind.SINGLETON;
        int slots = kind == Kind.SINGLETON ? 1 : 1 + random.nextInt(6);
        return new ActorsPlan(seed, kind, 2 + random.nextInt(3), slots, features, drawFaults(random));
    }

    /** Two of five runs are orderly, and one of twenty has only a blocked remoting. */
    private static List<Fault<Trouble>> drawFaults(SplittableRandom random) {
        int style = random.nextInt(20);
        if (style == 0) {
            return List.of(new Fault<>(
                    0, Trouble.REMOTING_BLOCKED, SECOND, HANDOVER_NANOS, random.nextLong(), random.nextDouble()));
        }
        List<Trouble> kinds = Arrays.stream(Trouble.values())
                .filter(kind -> style > 8 || (style > 3 ? kind.isOrderly : !kind.delays()))
                .toList();
        List<Fault<Trouble>> faults = new ArrayList<>();
        for (int count = 2 + random.nextInt(style > 8 ? 9 : 5); faults.size() < count; ) {
            faults.add(Fault.draw(random, faults.size(), kinds.get(random.nextInt(kinds.size())), FAULTS_NANOS));
        }
        faults.sort(Comparator.comparingLong(Fault::atNanos));
        return List.copyOf(faults);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    int hosts() {
        return candidates + (has(Feature.SENDER_NODE) ? 1 : 0);
    }

    boolean areWorkers() {
        return kind != Kind.ENTITIES;
    }

    /** Returns the number of ids. Id {@code i} belongs to slot {@code i % slots}. */
    int ids() {
        return areWorkers() ? slots : 2 * slots + 1;
    }

    boolean isOrderly() {
        return faults.stream().allMatch(fault -> fault.kind().isOrderly);
    }

    /** Returns whether only moves keep an ask waiting. A worker that stops itself pauses. */
    boolean isPrompt() {
        return faults.stream().noneMatch(fault -> fault.kind().delays()) && !(areWorkers() && has(Feature.SHORT_LIVES));
    }

    /** Returns whether even the asks of actors that stop must be answered. */
    boolean answersAllAsks() {
        return isPrompt() && !has(Feature.MUTUAL_ASKS);
    }

    /** Returns whether a link with replies on it may be forgotten. */
    boolean hasLongSilence() {
        long nanos = faults.stream().mapToLong(Fault::lengthNanos).max().orElse(0);
        return nanos + FAULTS_NANOS >= Trouble.FORGETTING_MILLIS * MILLI;
    }

    Region.Settings limits() {
        boolean small = has(Feature.SMALL_BUFFERS);
        return new Region.Settings(
                slots,
                areWorkers(),
                small ? 8 << (seed % 4) : 200_000,
                small ? (int) (seed % 7) : 100_000,
                has(Feature.SHORT_LIVES) && !areWorkers() ? 2 : Integer.MAX_VALUE,
                IDLE_NANOS,
                DEADLINE_NANOS,
                has(Feature.SMALL_FRAMES) ? 150 : 8_000);
    }

    @Override
    public String size() {
        return kind + " in " + slots + " slots on " + candidates + " nodes";
    }

    @Override
    public double driftRatio() {
        return 0;
    }

    @Override
    public ActorsPlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.remove(feature);
        return new ActorsPlan(seed, kind, candidates, slots, kept, faults);
    }

    @Override
    public ActorsPlan withFaults(List<Fault<Trouble>> kept) {
        return new ActorsPlan(seed, kind, candidates, slots, features, List.copyOf(kept));
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new ActorsCluster(this, timeline).result(Invariant.SOUND);
    }
}
