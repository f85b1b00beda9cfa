package io.murmuration.consensus.log;

import static io.murmuration.consensus.log.NodeDirectory.GENERATION;
import static io.murmuration.consensus.log.NodeDirectory.NODE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The folder {@code aside-N/reset} says that an operator has given those logs up. Otherwise a claim
 * would prefer them to the backup that the operator chooses.
 */
final class ResetMark {

    static final String NAME = "reset";

    private ResetMark() {}

    /** Marks all that was set aside, if it has had an arbiter. Returns whether a mark is new. */
    static boolean setIn(NodeStorage place) throws IOException {
        List<String> unmarked = new ArrayList<>();
        boolean hasArbiter = false;
        for (String each : place.asides()) {
            if (place.has(each + "/" + NODE) && !place.has(each + "/" + NAME)) {
                unmarked.add(each);
                hasArbiter |= place.namesIn(each + "/" + NODE).contains(GENERATION);
            }
        }
        for (String each : hasArbiter ? unmarked : List.<String>of()) {
            place.folder(each + "/" + NAME);
        }
        return hasArbiter;
    }
}
