package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.machine.FeatureLevel;
import java.util.List;

/** The rules for the paths of znodes. */
public final class ZnodePaths {

    public static final String ROOT = "/";

    /** Bytes of a path that fits a key. */
    static final int SHORT_BYTES = 4_000;

    public static final String SYSTEM = "/zookeeper";
    public static final String QUOTAS = "/zookeeper/quota";
    public static final String CONFIG = "/zookeeper/config";

    /** The znodes that exist from the beginning and cannot be deleted, parents first. */
    public static final List<String> FIXED = List.of(ROOT, SYSTEM, CONFIG, QUOTAS);

    private ZnodePaths() {}

    /** Returns what precedes the last slash, which the path must have. */
    public static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash == 0 ? ROOT : path.substring(0, slash);
    }

    /** Returns whether the path has a parent to look for. ZooKeeper checks this first. */
    public static boolean hasParent(String path) {
        return path.indexOf('/') >= 0 && path.indexOf(0) < 0;
    }

    /** Returns whether the path does not fit a key, and needs {@link FeatureLevel#TREE_LIMITS}. */
    public static boolean isLong(String path) {
        return exceeds(path, SHORT_BYTES);
    }

    /** Returns whether the path does not fit a value, and so no request to ZooKeeper either. */
    public static boolean isTooLong(String path) {
        return exceeds(path, Limits.VALUE_BYTES);
    }

    private static boolean exceeds(String path, int bytes) {
        return path.length() > bytes
                || (path.length() > bytes / 3 && Bytes.of(path).size() > bytes);
    }

    /** Returns whether ZooKeeper allows this path. */
    public static boolean isValid(String path) {
        if (!path.startsWith(ROOT) || path.length() == 1) {
            return path.equals(ROOT);
        }
        int name = 1;
        for (int i = 1; i <= path.length(); i++) {
            char next = i < path.length() ? path.charAt(i) : '/';
            if (next == '/') {
                if (i - name <= 2 && path.regionMatches(name, "..", 0, i - name)) {
                    return false;
                }
                name = i + 1;
            } else if (Character.isISOControl(next) || (next >= 0xd800 && next <= 0xf8ff) || next >= 0xfff0) {
                return false;
            }
        }
        return true;
    }
}
