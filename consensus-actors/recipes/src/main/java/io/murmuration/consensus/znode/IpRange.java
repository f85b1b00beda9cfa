package io.murmuration.consensus.znode;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An id of the scheme {@code ip}: an address of version 4 or 6, and how many of its bits count. */
final class IpRange {

    private static final int GROUPS = 8;

    private final byte[] address;
    private final int bits;

    private IpRange(byte[] address, int bits) {
        this.address = address;
        this.bits = bits;
    }

    /** Reads {@code ADDRESS} or {@code ADDRESS/BITS}; returns null for other text. */
    static @Nullable IpRange of(String text) {
        int slash = text.indexOf('/');
        String first = slash < 0 ? text : text.substring(0, slash);
        byte[] address = first.indexOf(':') < 0 ? bytes(split(first, '.'), 4, 10) : version6(first);
        if (address == null) {
            return null;
        }
        int bits = slash < 0 ? address.length * 8 : number(text.substring(slash + 1), 10);
        return bits < 0 || bits > address.length * 8 ? null : new IpRange(address, bits);
    }

    boolean contains(IpRange other) {
        boolean equal = address.length == other.address.length;
        for (int bit = 0; equal && bit < bits; bit++) {
            equal = ((address[bit / 8] ^ other.address[bit / 8]) & (0x80 >> (bit % 8))) == 0;
        }
        return equal;
    }

    private static byte @Nullable [] version6(String text) {
        int gap = text.indexOf("::");
        List<String> groups = split(gap < 0 ? text : text.substring(0, gap), ':');
        if (gap >= 0) {
            List<String> last = split(text.substring(gap + 2), ':');
            do {
                groups.add("0");
            } while (groups.size() + last.size() < GROUPS);
            groups.addAll(last);
        }
        return bytes(groups, GROUPS, 16);
    }

    /** A decimal group is one byte, and a hexadecimal one two. */
    private static byte @Nullable [] bytes(List<String> groups, int count, int radix) {
        int width = radix == 10 ? 1 : 2;
        if (groups.size() != count) {
            return null;
        }
        byte[] bytes = new byte[count * width];
        for (int i = 0; i < count; i++) {
            int group = number(groups.get(i), radix);
            if (group < 0 || group >> (8 * width) != 0) {
                return null;
            }
            bytes[i * width] = (byte) (group >> 8);
            bytes[i * width + width - 1] = (byte) group;
        }
        return bytes;
    }

    private static int number(String digits, int radix) {
        try {
            return Integer.parseInt(digits, radix);
        } catch (NumberFormatException notOne) {
            return -1;
        }
    }

    private static List<String> split(String text, char separator) {
        List<String> parts = new ArrayList<>();
        int from = 0;
        while (!text.isEmpty() && from <= text.length()) {
            int end = text.indexOf(separator, from);
            int to = end < 0 ? text.length() : end;
            parts.add(text.substring(from, to));
            from = to + 1;
        }
        return parts;
    }
}
