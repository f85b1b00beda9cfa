package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What keys have in place of a path that does not fit them: its nearest ancestor that fits, a
 * slash, and an <em>alias</em>. That is a character which no znode has, and a hash of the whole
 * path. So no key exceeds the store's limit, which snapshots, pages and older clients rely on.
 */
final class LongPaths {

    static final char MARK = 1;

    /** They make 32 characters. A key has room for two aliases. */
    private static final int HASH_BYTES = 24;

    private static final String SOME_ALIAS = MARK + "x".repeat(HASH_BYTES / 3 * 4);

    private LongPaths() {}

    /** A path with the mark is invalid, and must not find the znode whose alias it spells. */
    static boolean needsAlias(String path) {
        return ZnodePaths.isLong(path) || path.indexOf(MARK) >= 0;
    }

    /** Returns the path itself, if it fits. */
    static String shorten(String path) {
        return shorten(path, LongPaths::aliasOf);
    }

    /** @param aliases does what {@link #aliasOf} does, and may remember its results */
    static String shorten(String path, UnaryOperator<String> aliases) {
        return needsAlias(path) ? anchorOf(path) + "/" + aliases.apply(path) : path;
    }

    /** Returns a text of the size that {@link #shorten} gives, without the work of a hash. */
    static String asLongAsShortened(String path) {
        return shorten(path, any -> SOME_ALIAS);
    }

    /** Returns the nearest ancestor that fits a key; empty for the root. */
    static String anchorOf(String path) {
        int end = 0;
        int bytes = 0;
        for (int i = 0; i < path.length() && bytes <= ZnodePaths.SHORT_BYTES; i++) {
            char next = path.charAt(i);
            end = next == '/' ? i : end;
            bytes += next < 0x80 ? 1 : next < 0x800 ? 2 : 3;
        }
        return path.substring(0, end);
    }

    static String aliasOf(String path) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(Bytes.of(path).toArray());
            return MARK + Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, HASH_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK has no SHA-256", e);
        }
    }

    /** Returns the alias with which a key ends; null if it has none. */
    static @Nullable String aliasIn(String key) {
        int mark = key.lastIndexOf(MARK);
        return mark < 0 ? null : key.substring(mark);
    }
}
