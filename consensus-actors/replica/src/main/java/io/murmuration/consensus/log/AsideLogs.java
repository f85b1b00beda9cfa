package io.murmuration.consensus.log;

import static io.murmuration.consensus.log.NodeDirectory.GENERATION;
import static io.murmuration.consensus.log.NodeDirectory.GROUPS;
import static io.murmuration.consensus.log.NodeDirectory.NODE;

import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The logs that a node has set aside with its identity. They count for a recovery, unless the
 * folder {@code aside-N/reset} says that an operator has given them up for a backup.
 */
final class AsideLogs {

    private static final String RESET = "reset";

    private AsideLogs() {}

    /** Passes the group and the folder of each log that counts, and only then throws a failure. */
    static void forEach(NodeStorage place, BiConsumer<String, String> action) throws IOException {
        IOException failure = null;
        for (String each : place.asides()) {
            String groups = each + "/" + GROUPS;
            try {
                List<String> names = place.namesIn(each);
                if (names.contains(NODE) && !names.contains(RESET) && (names.contains(GROUPS) || place.has(groups))) {
                    place.namesIn(groups).forEach(group -> action.accept(group, groups + "/" + group));
                }
            } catch (IOException e) {
                failure = e instanceof NotDirectoryException ? failure : e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Gives all of them up, if the node has had an arbiter. Returns whether any has counted. */
    static boolean reset(NodeStorage place) throws IOException {
        List<String> unmarked = new ArrayList<>();
        boolean hasArbiter = false;
        for (String each : place.asides()) {
            if (place.has(each + "/" + NODE) && !place.has(each + "/" + RESET)) {
                unmarked.add(each);
                hasArbiter |= place.namesIn(each + "/" + NODE).contains(GENERATION);
            }
        }
        for (String each : hasArbiter ? unmarked : List.<String>of()) {
            place.folder(each + "/" + RESET);
        }
        return hasArbiter;
    }
}
