package io.murmuration.consensus.watch;

import java.util.ArrayList;
import java.util.List;

/** All watches in a circle, for round-robin scheduling. */
final class WatchRound {

    private final List<Watch> watches = new ArrayList<>();
    private int turn;
    private long lap;

    void add(Watch watch) {
        watch.placeInRound = watches.size();
        watches.add(watch);
    }

    void remove(Watch watch) {
        Watch last = watches.remove(watches.size() - 1);
        if (last != watch) {
            watches.set(watch.placeInRound, last);
            last.placeInRound = watch.placeInRound;
        }
    }

    int size() {
        return watches.size();
    }

    List<Watch> all() {
        return watches;
    }

    /** Returns the next watch; there must be one. */
    Watch next() {
        if (turn >= watches.size()) {
            turn = 0;
            lap++;
        }
        return watches.get(turn++);
    }

    /** Returns how often {@link #next} has begun again with the first watch. */
    long lap() {
        return lap;
    }
}
