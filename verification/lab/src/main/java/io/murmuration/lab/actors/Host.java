package io.murmuration.lab.actors;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A machine, on which one node runs at a time, and the faults that it has now. */
final class Host {

    final int number;
    final String name;
    private final Map<Trouble, Integer> troubles = new EnumMap<>(Trouble.class);

    /** Null while none runs. */
    @Nullable
    Node node;

    int starts;

    /** Since when its node has given no sign of life; negative while it does. */
    long silentSinceNanos = -1;

    Host(int number) {
        this.number = number;
        name = "n" + number;
    }

    boolean has(Trouble trouble) {
        return troubles.getOrDefault(trouble, 0) > 0;
    }

    /** @param change 1 as a fault begins, -1 as it ends */
    void change(Trouble trouble, int change) {
        troubles.merge(trouble, change, Integer::sum);
    }

    boolean isCutFromStore() {
        return has(Trouble.ISOLATION) || has(Trouble.STORE_CUT);
    }
}
