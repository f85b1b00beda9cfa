package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters of a request. All methods throw {@link IllegalArgumentException} with the
 * name of an invalid parameter. {@link #refuseOthers} refuses unknown ones, so that a misspelt
 * parameter is not ignored.
 */
class Parameters {

    /** The beginnings of names that ask for a condition, a dry run or a limited life. */
    private static final List<String> CONDITIONS =
            List.of("if", "cas", "expect", "prev", "version", "revision", "dry", "check", "validate", "lease", "ttl");

    private final TreeMap<String, List<String>> values = new TreeMap<>();
    private final TreeSet<String> known = new TreeSet<>();
    private final TreeSet<String> bare = new TreeSet<>();

    /** @param raw the query, not decoded; null = none */
    Parameters(@Nullable String raw) {
        if (raw == null || raw.isEmpty()) {
            return;
        }
        for (String each : raw.split("&", -1)) {
            String[] parts = each.split("=", 2);
            if (parts.length == 1) {
                bare.add(decode(parts[0]));
            }
            values.computeIfAbsent(decode(parts[0]), none -> new ArrayList<>())
                    .add(parts.length == 1 ? "true" : decode(parts[1]));
        }
    }

    /** Bytes that are no UTF-8 would all become the same character, and so two names one. */
    private static String decode(String text) {
        // The server reads a request line as Latin 1, which has a character for each byte.
        byte[] bytes = URLDecoder.decode(text, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' is not escaped as UTF-8: ü is %C3%BC, and keys of other bytes are given as key_base64",
                    e);
        }
    }

    Optional<String> text(String name) {
        List<String> given = texts(name);
        if (given.size() > 1) {
            throw new IllegalArgumentException("parameter '" + name + "' is given twice");
        }
        return given.stream().findFirst();
    }

    /** Returns all values of a parameter that may be repeated. */
    List<String> texts(String name) {
        known.add(name);
        return values.getOrDefault(name, List.of());
    }

    String required(String name) {
        return text(name).orElseThrow(() -> new IllegalArgumentException("parameter '" + name + "' is missing"));
    }

    /** Returns whether a parameter is given without {@code =}. */
    boolean isBare(String name) {
        known.add(name);
        return bare.contains(name);
    }

    boolean flag(String name) {
        String value = text(name).orElse("false");
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw new IllegalArgumentException(
                        "parameter '" + name + "' must be true or false, not '" + value + "'");
        };
    }

    /** Returns a whole number that is not negative; 0 if the parameter is missing. */
    long number(String name) {
        return text(name).map(value -> number(name, value)).orElse(0L);
    }

    static long number(String name, String value) {
        try {
            long number = Long.parseLong(value);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            String problem =
                    value.matches("\\d+") ? " is too large: " + value : " must be a whole number, not '" + value + "'";
            throw new IllegalArgumentException(name + problem, e);
        }
        throw new IllegalArgumentException(name + " must not be negative: " + value);
    }

    /** Returns a whole number that may be negative. */
    Optional<Long> signed(String name) {
        return text(name).map(value -> {
            try {
                return Long.parseLong(value);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(name + " must be a whole number of 64 bits, not '" + value + "'", e);
            }
        });
    }

    /** Returns a number that others check, and name in their errors. */
    int small(String name) {
        return small(name, number(name));
    }

    static int small(String name, long number) {
        if (number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " is too large: " + number);
        }
        return (int) number;
    }

    /** Returns how many entries are wanted: more than there can be are all. */
    int limit(String name) {
        return (int) Math.min(Integer.MAX_VALUE, number(name));
    }

    Optional<Duration> millis(String name) {
        return text(name).map(value -> Duration.ofMillis(number(name, value)));
    }

    /** Returns a hexadecimal id; 0 if the parameter is missing. */
    long id(String name) {
        return text(name).map(value -> id(name, value)).orElse(0L);
    }

    static long id(String name, String value) {
        try {
            return Long.parseUnsignedLong(value, 16);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    name + " must be an id in hexadecimal, 1 to 16 digits, not '" + value + "'", e);
        }
    }

    /** Returns the bytes of {@code name}, or of {@code name_base64}. */
    Optional<Bytes> bytes(String name) {
        Optional<Bytes> binary = text(name + "_base64").map(value -> base64(name + "_base64", value));
        return binary.isPresent() ? binary : text(name).map(Bytes::of);
    }

    static Bytes base64(String name, String value) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(value));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + " is not base64: " + e.getMessage(), e);
        }
    }

    Bytes key() {
        return key("key");
    }

    /** Returns a parameter that must not be empty. */
    Bytes key(String name) {
        return bytes(name)
                .filter(key -> !key.isEmpty())
                .orElseThrow(() -> new IllegalArgumentException("parameter '" + name + "' is missing or empty"));
    }

    /**
     * Returns the range of one {@code key}; with {@code prefix}, of all keys with this prefix; with
     * {@code range_end}, of all keys up to that one, without it; with {@code all}, of all keys.
     */
    KeyRange range() {
        boolean prefix = flag("prefix");
        boolean all = flag("all");
        Optional<Bytes> end = bytes("range_end");
        if ((prefix ? 1 : 0) + (all ? 1 : 0) + (end.isPresent() ? 1 : 0) > 1) {
            throw new IllegalArgumentException("prefix, range_end and all exclude each other");
        }
        if (all) {
            return KeyRange.ALL;
        }
        if (prefix) {
            return KeyRange.prefix(bytes("key").orElse(Bytes.EMPTY));
        }
        return end.map(to -> new KeyRange(key(), to)).orElseGet(() -> KeyRange.single(key()));
    }

    /**
     * Returns the part of the range after {@code after}, the last key of the previous page; with
     * {@code descending}, the part before it.
     */
    KeyRange page(boolean descending) {
        KeyRange whole = range();
        Optional<Bytes> after = bytes("after").filter(whole::contains);
        if (after.isEmpty()) {
            return whole;
        }
        Bytes last = after.get();
        return descending ? new KeyRange(whole.from(), last) : Pages.behind(whole, last);
    }

    /**
     * For a write that takes no parameters, and to which clients of earlier releases may send any:
     * refuses those without which it would do more than was asked.
     */
    void refuseConditions() {
        for (String each : values.keySet()) {
            if (CONDITIONS.stream().anyMatch(each.toLowerCase(Locale.ROOT)::startsWith)) {
                throw new IllegalArgumentException(
                        "there is no parameter '" + each + "' here; this request takes none, and has changed nothing");
            }
        }
    }

    /** Refuses all parameters that were not read before. */
    void refuseOthers() {
        for (String each : values.keySet()) {
            if (!known.contains(each)) {
                throw new IllegalArgumentException("there is no parameter '" + each + "' here; "
                        + (known.isEmpty() ? "this request takes none" : "there are " + String.join(", ", known)));
            }
        }
    }
}
