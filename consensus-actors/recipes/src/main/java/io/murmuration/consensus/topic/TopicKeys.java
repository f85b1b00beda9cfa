package io.murmuration.consensus.topic;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;

/**
 * The keys of a durable topic, below {@code murmuration/topics/NAME#}. They are not reserved keys,
 * so replicas of every release write them.
 *
 * <ul>
 *   <li>{@code m/POSITION}: a message, a sequential key
 *   <li>{@code s/POSITION}: its size, so that old messages are found without reading any. The
 *       newest of these is never deleted
 *   <li>{@code p/SUBSCRIBER}: the position of a subscriber
 *   <li>{@code problem/SUBSCRIBER}: a {@link Problem}, while its listener fails
 *   <li>{@code problem/SUBSCRIBER#POSITION}: the same, for a message before the stored position
 *   <li>{@code retention}: messages and bytes, with a space between them
 * </ul>
 */
public record TopicKeys(String topic) {

    /** The prefix of all topics. */
    public static final String ROOT = "murmuration/topics/";

    private static final Bytes ROOT_BYTES = Bytes.of(ROOT);
    private static final int NAME_BYTES = 256;
    private static final int DIGITS = 10;

    /** A store that may have lost writes moves its sequential keys by so much. */
    public static final long RESTORE_JUMP = 10_000_000;

    /** @throws CoordinationException if the name is not allowed */
    public TopicKeys {
        checkName(topic, "topic");
    }

    /** Returns the prefix of the messages. */
    public Bytes messages() {
        return key("m/");
    }

    /** Returns the prefix of the sizes. */
    public Bytes sizes() {
        return key("s/");
    }

    public Bytes retention() {
        return key("retention");
    }

    public KeyRange subscribers() {
        return KeyRange.prefix(key("p/"));
    }

    /**
     * Returns the key of a position.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public Bytes subscriber(String name) {
        checkName(name, "subscriber");
        return key("p/" + name);
    }

    /** Says whether a key has the position of a subscriber, or the retention, of any topic. */
    public static boolean isPositionOrRetention(Bytes key) {
        if (key.startsWith(ROOT_BYTES)) {
            for (int i = ROOT_BYTES.size(); i + 1 < key.size(); i++) {
                if (key.at(i) == '#') {
                    return key.at(i + 1) == 'p' || key.at(i + 1) == 'r';
                }
            }
        }
        return false;
    }

    public KeyRange problems() {
        return KeyRange.prefix(key("problem/"));
    }

    /** Returns the key of the {@link Problem} of a subscriber whose name is allowed. */
    public Bytes problem(String subscriber) {
        return key("problem/" + subscriber);
    }

    /** Returns the prefix of the problems of subscriptions that others of the name have passed. */
    public Bytes passedProblems(String subscriber) {
        return key("problem/" + subscriber + "#");
    }

    /** Says whether restores alone explain that one position follows another. */
    public static boolean isJumpOfRestore(long position, long next) {
        return next - 1 > position && (next - 1 - position) % RESTORE_JUMP == 0;
    }

    private Bytes key(String rest) {
        return Bytes.of(ROOT + topic + "#" + rest);
    }

    /** Returns the keys of a prefix whose positions are greater than this one. */
    public static KeyRange after(Bytes prefix, long position) {
        return new KeyRange(behind(prefix, position), KeyRange.prefix(prefix).to());
    }

    /** Returns the keys of a prefix up to and including this position. */
    public static KeyRange upTo(Bytes prefix, long position) {
        return new KeyRange(prefix, behind(prefix, position));
    }

    private static Bytes behind(Bytes prefix, long position) {
        return prefix.concat(digits(position)).concat(Bytes.wrap(new byte[1]));
    }

    /** Returns a position as sequential keys have it: the order of the bytes is that of numbers. */
    public static Bytes digits(long position) {
        String number = Long.toString(position);
        return Bytes.of("0".repeat(DIGITS - number.length()) + number);
    }

    /** Returns the position in the key of a message or size. */
    public static long position(Bytes key) {
        String text = key.utf8();
        return number(text.substring(text.lastIndexOf('/') + 1), key);
    }

    /**
     * Returns a number that is stored in or under a key.
     *
     * @throws CoordinationException if something else is stored
     */
    public static long number(String text, Bytes key) {
        if (text.isEmpty() || text.length() > DIGITS || !text.chars().allMatch(each -> each >= '0' && each <= '9')) {
            throw CoordinationException.refused(
                    Reason.MALFORMED, "key " + key + " was not written by a durable topic: delete it");
        }
        return Long.parseLong(text);
    }

    private static void checkName(String name, String of) {
        Bytes bytes = Bytes.of(name);
        if (bytes.isEmpty()
                || bytes.size() > NAME_BYTES
                || name.chars().anyMatch(letter -> letter == '#' || Character.isISOControl(letter))
                || !bytes.utf8().equals(name)) {
            throw CoordinationException.refused(
                    Reason.MALFORMED,
                    "the name of a " + of + " has 1 to " + NAME_BYTES + " bytes, without # and control characters");
        }
    }
}
