package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One deployment, derived from its seed.
 *
 * @param instances how many start first
 * @param faults played in order. A fault waits for a moment of the founding or step after it
 * @param gossipNanos a rumour takes one to four times as long
 * @param spreadNanos instances that start together do so within this time
 */
record DeployPlan(
        long seed,
        int instances,
        int expect,
        Set<Feature> features,
        long gossipNanos,
        long spreadNanos,
        List<Fault<Action>> faults)
        implements Plan<Action> {

    enum Feature {
        ZONES,
        ARBITER,
        /** The record in the arbiter has a lease. */
        LEASE,
        /** Each instance sees the list of the seeds as it was up to three seconds ago. */
        LATE_SEEDS,
        /** The nodes are not transient, but get new names all the same. */
        LASTING,
        /** The autopilot is paused while instances stop. */
        PAUSED,
        /** Instances that stop have at most a second of patience. */
        HURRIED,
        /** Gossip tells no node that another one is leaving. */
        DEAF,
        /** Only nodes that have known a member hear that it has left, and they pass that on. */
        UNKNOWN_DEAD,
        /** No gossip passes while instances stop. */
        ISOLATED,
        /** In the end, all instances stop but one, which gossip has not reached for a while. */
        LAST_UNHEARD,
        /** In the end, all instances are replaced while the store pauses for its arbiter. */
        REPLACED_IN_PAUSE,
        /** In the end, all replicas are lost, and newcomers join before gossip shows that. */
        JOINED_TOO_LATE,
        /** In the end, two instances are lost, and the others stop before a recovery. */
        STOPPED_IN_OUTAGE,
        /** In the end, a person restores an older backup, and that cluster may be lost at once. */
        RESTORED,
        /** In the end, the arbiter's volume is away, and may uncover a store that has ended. */
        UNMOUNTED,
        /** Scaling leaves at most two instances. */
        SHRINKS,
        /** Messages take 80 ms while instances stop. */
        FAR,
        /** Instances are killed four seconds after they were told to stop. */
        SHORT_GRACE
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** Less than in the product, which only makes the runs longer. */
    static final Duration WAIT_FOR_VOTERS = Duration.ofSeconds(45);

    /** Returns a run of transient instances without steps and faults. */
    static DeployPlan quiet(int instances) {
        return new DeployPlan(1, instances, 3, Set.of(), 50 * MILLI, 0, List.of());
    }

    static DeployPlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0xDE);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature each : EnumSet.range(Feature.ZONES, Feature.LASTING)) {
            int chance = switch (each) {
                case LASTING -> 3;
                case ARBITER -> 18;
                case LEASE -> 16;
                default -> 12;
            };
            if (random.nextInt(24) < chance) {
                features.add(each);
            }
        }
        boolean lasting = features.contains(Feature.LASTING);
        boolean arbiter = !lasting && features.contains(Feature.ARBITER);
        int expect = lasting || random.nextInt(3) > (arbiter ? 1 : 0) ? 3 : 1;
        int instances = lasting ? expect : expect + random.nextInt(random.nextBoolean() ? 3 : 6);
        List<Action> known = Stream.of(Action.values())
                .filter(each -> each != Action.RETURN && (arbiter || !each.needsArbiter()))
                .toList();
        List<Action> steps = lasting
                ? List.of(Action.SURGE, Action.BLUE_GREEN)
                : known.stream().filter(each -> !each.isFault()).toList();
        // A lasting founder that is lost needs an operator, so it gets no CRASH, the first one.
        List<Action> troubles = known.stream().filter(Action::isFault).toList();
        List<Fault<Action>> actions = new ArrayList<>();
        int count = 1 + random.nextInt(2);
        for (int step = 0; step <= count; step++) {
            for (int faults = random.nextInt(5) / 2; faults > 0; faults--) {
                Action kind = troubles.get(random.nextInt(lasting && step == 0 ? 1 : 0, troubles.size()));
                actions.add(Fault.draw(random, actions.size(), kind, 2 * SECOND));
            }
            // The first step is the founding.
            Action kind = step == 0 ? Action.RECREATE : steps.get(random.nextInt(steps.size()));
            actions.add(Fault.draw(random, actions.size(), kind, 2 * SECOND));
        }
        long gossip = (random.nextInt(3) == 0 ? 250 : 40) * MILLI;
        long spread = random.nextBoolean() ? 20 * MILLI : 2 * SECOND;
        if (!lasting && !arbiter && random.nextBoolean()) {
            actions.add(Fault.draw(random, actions.size(), Action.RETURN, 2 * SECOND));
        }
        if (arbiter && random.nextInt(3) == 0) {
            features.add(Feature.UNMOUNTED);
        }
        return new DeployPlan(seed, instances, expect, features, gossip, spread, List.copyOf(actions));
    }

    /** Returns a run without faults, in which transient instances remove their own replicas. */
    static DeployPlan unassisted(long seed) {
        DeployPlan drawn = draw(seed).without(Feature.LASTING);
        SplittableRandom random = new SplittableRandom(seed);
        Set<Feature> features = EnumSet.of(random.nextBoolean() ? Feature.PAUSED : Feature.HURRIED);
        features.add(random.nextBoolean() ? Feature.PAUSED : Feature.HURRIED);
        features.add(Feature.UNKNOWN_DEAD);
        features.addAll(drawn.features);
        // Without patience, the last voter does not wait for an heir.
        List<Action> kinds = features.contains(Feature.HURRIED)
                ? List.of(Action.RECREATE)
                : List.of(Action.RECREATE, Action.SCALE, Action.BLUE_GREEN, Action.ONE_DOWN);
        List<Fault<Action>> steps = new ArrayList<>();
        while (steps.size() < 3) {
            steps.add(Fault.draw(random, steps.size(), kinds.get(random.nextInt(kinds.size())), 2 * SECOND));
        }
        return new DeployPlan(
                seed, drawn.instances, drawn.expect, features, drawn.gossipNanos, drawn.spreadNanos, steps);
    }

    /** Returns a run without an arbiter, in which five instances are scaled while gossip fails. */
    static DeployPlan deaf(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Fault<Action>> steps = List.of(
                Fault.draw(random, 0, Action.RECREATE, 2 * SECOND), Fault.draw(random, 1, Action.SCALE, 2 * SECOND));
        Set<Feature> features = EnumSet.of(Feature.DEAF, random.nextBoolean() ? Feature.PAUSED : Feature.DEAF);
        return new DeployPlan(seed, 5, 3, features, 40 * MILLI, 20 * MILLI, steps);
    }

    /** Returns the same with more instances than replicas, and without any gossip. */
    static DeployPlan isolated(long seed) {
        DeployPlan deaf = deaf(seed);
        Set<Feature> features = EnumSet.of(Feature.ISOLATED);
        features.addAll(deaf.without(Feature.DEAF).features);
        return new DeployPlan(
                seed, 8 + (int) (seed % 12), 3, features, deaf.gossipNanos, deaf.spreadNanos, deaf.faults);
    }

    /** Returns a run in which gossip fails, and instances have little time to stop. */
    static DeployPlan shortOfTime(long seed) {
        DeployPlan deaf = deaf(seed);
        Set<Feature> features = seed % 2 == 0
                ? EnumSet.of(Feature.SHRINKS, Feature.SHORT_GRACE)
                : EnumSet.of(Feature.SHRINKS, Feature.HURRIED, Feature.FAR);
        features.addAll(deaf.features);
        return new DeployPlan(seed, deaf.instances, 3, features, deaf.gossipNanos, deaf.spreadNanos, deaf.faults);
    }

    /** Returns a run without an arbiter, whose last instance the others take for dead. */
    static DeployPlan lastUnheard(long seed) {
        Set<Feature> features = EnumSet.of(Feature.LAST_UNHEARD);
        return new DeployPlan(seed, 3 + (int) (seed % 6), 3, features, 40 * MILLI, 20 * MILLI, List.of());
    }

    /** Returns a run whose rollout does not wait for readiness, and meets a store that pauses. */
    static DeployPlan replacedInPause(long seed) {
        Set<Feature> features = EnumSet.of(Feature.ARBITER, Feature.LEASE, Feature.REPLACED_IN_PAUSE);
        return new DeployPlan(seed, 1 + (int) (seed % 7), 1, features, 40 * MILLI, 20 * MILLI, List.of());
    }

    /** Returns a run whose new instances join a cluster that has just lost all its replicas. */
    static DeployPlan joinedTooLate(long seed) {
        Set<Feature> features = EnumSet.of(Feature.ARBITER, Feature.JOINED_TOO_LATE);
        if (seed % 2 == 0) {
            features.add(Feature.LEASE);
        }
        return new DeployPlan(seed, 6 + (int) (seed % 3), 1, features, 40 * MILLI, 20 * MILLI, List.of());
    }

    /** Returns a run whose last replicas stop with entries that they could not apply. */
    static DeployPlan stoppedInOutage(long seed) {
        Set<Feature> features = EnumSet.of(Feature.ARBITER, Feature.STOPPED_IN_OUTAGE);
        if (seed % 2 == 0) {
            features.add(Feature.UNMOUNTED);
        }
        return new DeployPlan(seed, 3 + (int) (seed % 3), 3, features, 40 * MILLI, 20 * MILLI, List.of());
    }

    /** Returns a run that ends with a restore. */
    static DeployPlan restored(long seed) {
        Set<Feature> features = EnumSet.of(Feature.ARBITER, Feature.RESTORED);
        if (seed % 3 != 0) {
            features.add(Feature.LEASE);
        }
        return new DeployPlan(seed, 1 + (int) (seed % 4), 1, features, 40 * MILLI, 20 * MILLI, List.of());
    }

    /** Returns a run of one instance with an arbiter, without steps and faults. */
    static DeployPlan single(long seed) {
        return new DeployPlan(seed, 1, 1, Set.of(Feature.ARBITER), 40 * MILLI, 0, List.of());
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Returns whether rumours, messages and writes to a disk always take the same time. */
    boolean isSteady() {
        return spreadNanos == 0;
    }

    boolean isTransient() {
        return !has(Feature.LASTING);
    }

    boolean hasArbiter() {
        return isTransient() && has(Feature.ARBITER);
    }

    boolean hasLease() {
        return hasArbiter() && has(Feature.LEASE);
    }

    /** Returns the product's default or a short one; zero for none. */
    Duration lease() {
        return Duration.ofSeconds(!hasLease() ? 0 : seed % 2 == 0 ? 30 : 10);
    }

    /** Returns the time that an instance has to stop. */
    long graceNanos() {
        return (has(Feature.SHORT_GRACE) ? 4 : 30) * SECOND;
    }

    Goal goal() {
        return new Goal(3, (isTransient() ? 600 : 5) * SECOND, isTransient(), List.of());
    }

    @Override
    public String size() {
        return instances + " instances, expect " + expect;
    }

    @Override
    public double driftRatio() {
        return hasArbiter() ? 0.05 : 0;
    }

    @Override
    public DeployPlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.remove(feature);
        return new DeployPlan(seed, instances, expect, kept, gossipNanos, spreadNanos, faults);
    }

    @Override
    public DeployPlan withFaults(List<Fault<Action>> kept) {
        return new DeployPlan(seed, instances, expect, features, gossipNanos, spreadNanos, List.copyOf(kept));
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new Deployment(this, timeline).result(Invariant.SOUND);
    }
}
