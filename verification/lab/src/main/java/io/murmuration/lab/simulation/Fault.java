package io.murmuration.lab.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A temporary fault. The affected processes depend on {@code choice} and on the state of the
 * cluster when it starts.
 *
 * @param number index in the plan
 * @param atNanos when it starts
 * @param lengthNanos its length; a crashed process restarts at the end
 * @param strength from 0 to below 1; its meaning depends on the kind
 */
public record Fault<K extends Enum<K> & Fault.Kind>(
        int number, K kind, long atNanos, long lengthNanos, long choice, double strength) {

    /** The bit of {@code choice} with the side of the first process. */
    public static final int SIDES_FROM_BIT = 8;

    private static final long MILLI = 1_000_000L;
    private static final int MIN_KINDS = 5;
    private static final int MIN_FAULTS = 8;

    /** The kinds of faults of a simulation. */
    public interface Kind {

        /** Returns the limit of the length of such a fault. */
        long maxMillis(SplittableRandom random);
    }

    /**
     * Draws faults of about two thirds of all kinds.
     *
     * @param usual kinds to add if there are fewer than five
     * @param more limit of how many faults there are in addition to eight
     */
    public static <K extends Enum<K> & Kind> List<Fault<K>> drawAll(
            SplittableRandom random, List<K> all, List<K> usual, int more, long withinNanos) {
        List<K> kinds = new ArrayList<>(all);
        kinds.removeIf(kind -> random.nextInt(3) == 0);
        for (K kind : usual) {
            if (kinds.size() < MIN_KINDS && !kinds.contains(kind)) {
                kinds.add(kind);
            }
        }
        int count = MIN_FAULTS + random.nextInt(more);
        List<Fault<K>> faults = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            K kind = kinds.get(i < kinds.size() ? i : random.nextInt(kinds.size()));
            faults.add(draw(random, i, kind, withinNanos));
        }
        return faults;
    }

    /** Draws a fault of this kind. */
    public static <K extends Enum<K> & Kind> Fault<K> draw(
            SplittableRandom random, int number, K kind, long withinNanos) {
        long at = (long) (random.nextDouble() * withinNanos);
        long length = (5 + random.nextLong(kind.maxMillis(random))) * MILLI;
        return new Fault<>(number, kind, at, length, random.nextLong(), random.nextDouble());
    }

    /** Returns whether it affects the leader, if there is one. */
    public boolean isOfLeader() {
        return (choice & 1) == 0;
    }

    /** Returns the same fault for the leader. */
    public Fault<K> ofLeader() {
        return new Fault<>(number, kind, atNanos, lengthNanos, choice & ~1L, strength);
    }

    /** Returns the side of a partition on which this process is. */
    public boolean side(int place) {
        return (choice >>> (SIDES_FROM_BIT + place) & 1) != 0;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "#%d %s at %.3f s for %d ms (choice %016x, strength %.2f)",
                number,
                kind,
                atNanos / 1e9,
                lengthNanos / MILLI,
                choice,
                strength);
    }
}
