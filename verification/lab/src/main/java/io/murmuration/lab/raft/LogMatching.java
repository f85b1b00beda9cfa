package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.lab.simulation.Violation;
import java.util.Arrays;

/**
 * Checks log matching: entries of equal index and term are equal, and so are the entries before
 * them. As this is checked for each entry, it holds by induction for the whole log.
 */
final class LogMatching {

    private static final int TERM = 0;
    private static final int HASH = 1;
    private static final int TERM_BEFORE = 2;
    private static final int FIELDS = 3;

    private long[][] seen = new long[1024][];

    /** Checks an entry of a log that follows one of {@code termBefore}, -1 if unknown. */
    void check(Entry entry, long termBefore, String who) {
        int index = (int) entry.index();
        if (index >= seen.length) {
            seen = Arrays.copyOf(seen, Math.max(2 * seen.length, index + 1));
        }
        long hash = HashMachine.hashOf(entry);
        long[] known = seen[index];
        int length = known == null ? 0 : known.length;
        for (int at = 0; at < length; at += FIELDS) {
            if (known[at + TERM] == entry.term()) {
                boolean before = termBefore < 0 || known[at + TERM_BEFORE] == termBefore;
                if (known[at + HASH] != hash || !before) {
                    throw new Violation(
                            Invariant.LOG_MATCHING,
                            who + " has another entry " + entry.term() + "/" + index
                                    + " than other replicas, or another entry before it");
                }
                return;
            }
        }
        long[] more = known == null ? new long[FIELDS] : Arrays.copyOf(known, length + FIELDS);
        more[length + TERM] = entry.term();
        more[length + HASH] = hash;
        more[length + TERM_BEFORE] = termBefore;
        seen[index] = more;
    }
}
