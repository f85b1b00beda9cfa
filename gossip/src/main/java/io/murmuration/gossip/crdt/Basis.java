package io.murmuration.gossip.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the sum of a share refers to. It is the value of the share's entry.
 *
 * @param began the number of the write with which the sum began
 * @param removedUpTo the number of the last write that a removal has seen; 0 if none
 * @param removed all that was added up to that write, and what removals have taken of the folds.
 *     The sum leaves it out
 * @param folds the shares that were folded into this one last
 */
record Basis(long began, long removedUpTo, long removed, List<Fold> folds) {

    private static final int OWN_NUMBERS = 3;
    private static final int FOLD_NUMBERS = 6;

    /**
     * A share that was folded into this one, and that a removal may have seen before.
     *
     * @param nonce the nonce of its writer
     * @param at the number of the write that added it to this share
     * @param last the number of its own last write
     * @param removedUpTo a removal counts if it has seen a later write of it
     * @param removed what removals have seen of it
     * @param taken the part of that which was folded
     */
    record Fold(long nonce, long at, long last, long removedUpTo, long removed, long taken) {

        String key() {
            return Counters.keyOf(nonce);
        }

        private Fold after(List<Entry> removals) {
            Fold fold = this;
            for (Entry removal : removals) {
                long[] seen = Counters.numbers(removal.value(), 2);
                if (seen[0] > fold.removedUpTo && seen[0] <= last) {
                    fold = new Fold(nonce, at, last, seen[0], seen[1], taken + seen[1] - removed);
                }
            }
            return fold;
        }
    }

    static Basis of(Entry share) {
        int count = (int) share.value().chars().filter(c -> c == ' ').count() + 1;
        long[] all = Counters.numbers(share.value(), Math.max(OWN_NUMBERS, count));
        List<Fold> folds = new ArrayList<>();
        for (int i = OWN_NUMBERS; i + FOLD_NUMBERS <= count; i += FOLD_NUMBERS) {
            folds.add(new Fold(all[i], all[i + 1], all[i + 2], all[i + 3], all[i + 4], all[i + 5]));
        }
        return new Basis(all[0], all[1], all[2], folds);
    }

    /**
     * Returns the basis of a share after the removals of it and of its folds. Of those of one
     * share, the one that has seen most counts.
     *
     * @param removalsOf returns the removals of the share with a key
     */
    static Basis after(Entry share, Function<String, List<Entry>> removalsOf) {
        Basis old = of(share);
        long upTo = old.removedUpTo;
        long removed = old.removed - old.folds.stream().mapToLong(Fold::taken).sum();
        for (Entry removal : removalsOf.apply(share.key())) {
            long[] seen = Counters.numbers(removal.value(), 2);
            if (seen[0] >= old.began && seen[0] > upTo) {
                upTo = seen[0];
                removed = seen[1];
            }
        }
        List<Fold> folds = new ArrayList<>();
        for (Fold fold : old.folds) {
            if (fold.at > upTo) {
                Fold left = fold.after(removalsOf.apply(fold.key()));
                folds.add(left);
                removed += left.taken;
            }
        }
        return new Basis(old.began, upTo, removed, folds);
    }

    long sumOf(Entry share) {
        return share.number() + of(share).removed - removed;
    }

    /** Returns the note that the write {@code at} folds {@code share}, which has this basis. */
    Fold asFold(Entry share, long at) {
        Dot dot = share.dot();
        return new Fold(dot.writer().nonce(), at, dot.number(), Math.max(began - 1, removedUpTo), removed, 0);
    }

    /** Returns this basis with a further fold, and with the earlier ones that pass a test. */
    Basis with(Fold fold, Predicate<Fold> stays) {
        List<Fold> all = new ArrayList<>(folds.stream().filter(stays).toList());
        all.add(fold);
        return new Basis(began, removedUpTo, removed, all);
    }

    String value() {
        StringBuilder value = new StringBuilder(Counters.text(began));
        append(value, removedUpTo, removed);
        folds.forEach(
                fold -> append(value, fold.nonce, fold.at, fold.last, fold.removedUpTo, fold.removed, fold.taken));
        return value.toString();
    }

    private static void append(StringBuilder value, long... numbers) {
        for (long number : numbers) {
            value.append(' ').append(Counters.text(number));
        }
    }
}
