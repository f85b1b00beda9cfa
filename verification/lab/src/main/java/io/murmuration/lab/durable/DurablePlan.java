package io.murmuration.lab.durable;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Timeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** One run, derived from its seed. */
record DurablePlan(long seed, int slots, int accounts, Set<Feature> features, List<Fault<Trouble>> faults)
        implements Plan<Trouble> {

    enum Feature {
        REMINDERS,
        /** Accounts also send to entities that are not durable. */
        NOTES,
        /** Some messages always fail. */
        POISON
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final long FAULTS_NANOS = 8 * SECOND;

    static DurablePlan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0xD0);
        Set<Feature> features = EnumSet.allOf(Feature.class);
        features.removeIf(feature -> random.nextInt(3) == 0);
        List<Fault<Trouble>> faults = new ArrayList<>();
        for (int count = 2 + random.nextInt(10); faults.size() < count; ) {
            Trouble kind = List.of(Trouble.values()).get(random.nextInt(Trouble.values().length));
            faults.add(Fault.draw(random, faults.size(), kind, FAULTS_NANOS));
        }
        faults.sort(Comparator.comparingLong(Fault::atNanos));
        return new DurablePlan(seed, 1 + random.nextInt(3), 2 + random.nextInt(5), features, List.copyOf(faults));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    @Override
    public String size() {
        return accounts + " accounts in " + slots + " slots";
    }

    @Override
    public double driftRatio() {
        return 0;
    }

    @Override
    public DurablePlan without(Enum<?> feature) {
        Set<Feature> kept = EnumSet.noneOf(Feature.class);
        kept.addAll(features);
        kept.remove(feature);
        return new DurablePlan(seed, slots, accounts, kept, faults);
    }

    @Override
    public DurablePlan withFaults(List<Fault<Trouble>> kept) {
        return new DurablePlan(seed, slots, accounts, features, List.copyOf(kept));
    }

    @Override
    public SeedRun run(Timeline timeline) {
        return new Bank(this, timeline).result(Invariant.SOUND);
    }
}
