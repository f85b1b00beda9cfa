package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Limits;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What Consul keeps with a key, and the store in a second key beside it. That one is a prefix and
 * the key. Where this would be too long, a fingerprint of the key replaces its end.
 */
public enum Beside {
    /** The flags as a decimal number. They count while both keys have the same revision. */
    FLAGS("/_consul/flags/"),
    /** A {@link KeyLock}. */
    LOCK("/_consul/locks/");

    private static final int FINGERPRINT_BYTES = 16;

    private final String prefix;

    Beside(String prefix) {
        this.prefix = prefix;
    }

    public Bytes prefix() {
        return Bytes.of(prefix);
    }

    /** Returns the key beside this one. */
    public Bytes of(Bytes key) {
        Bytes whole = prefix().concat(key);
        return whole.size() <= Limits.KEY_BYTES
                ? whole
                : head(whole).concat(Bytes.of(HexFormat.of().toHexDigits(key.fingerprint())));
    }

    /** Returns a range with the keys beside all those that begin like this. */
    public KeyRange below(Bytes beginning) {
        return KeyRange.prefix(head(prefix().concat(beginning)));
    }

    /** Returns a range with the key that this one is beside. */
    public KeyRange owners(Bytes beside) {
        return beside.size() < Limits.KEY_BYTES ? KeyRange.single(rest(beside)) : KeyRange.prefix(rest(head(beside)));
    }

    private static Bytes head(Bytes key) {
        int most = Limits.KEY_BYTES - FINGERPRINT_BYTES;
        return key.size() <= most ? key : Bytes.wrap(Arrays.copyOf(key.toArray(), most));
    }

    private Bytes rest(Bytes beside) {
        return Bytes.wrap(Arrays.copyOfRange(beside.toArray(), prefix.length(), beside.size()));
    }

    /** Says whether an entry is a lock that has a holder, whose id makes it longer. */
    public static boolean isHeldLock(Bytes key, int valueBytes) {
        return valueBytes == KeyLock.BYTES && key.startsWith(LOCK.prefix());
    }

    public static Bytes encodeFlags(long flags) {
        return Bytes.of(Long.toUnsignedString(flags));
    }

    /** Returns the flags of an entry. A write that did not set them has reset them. */
    public static long flagsOf(KeyValue entry, @Nullable KeyValue beside) {
        try {
            return beside == null || beside.modRevision() != entry.modRevision()
                    ? 0
                    : Long.parseUnsignedLong(beside.value().utf8());
        } catch (NumberFormatException notFromPort) {
            return 0;
        }
    }
}
