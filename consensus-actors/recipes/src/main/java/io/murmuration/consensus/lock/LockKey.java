package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key of a request: the key of its queue, {@code #}, and the position in the queue in
 * hexadecimal digits. Keys are in the order in which requests are granted: by ticket, in an
 * election first by priority.
 *
 * @param priority of a candidate; 0 for a lock
 * @param ticket the revision at which the request joined the queue
 */
public record LockKey(LockSpace space, String name, int priority, long ticket) {

    static final int TOP_PRIORITY = 255;

    private static final int TICKET_DIGITS = 16;
    private static final int PRIORITY_DIGITS = 2;
    private static final String DELAY = "#delay";
    private static final byte MARK = '#';

    /** Follows the path in the key of its queue. No name of a lock has a {@code #}. */
    private static final String TREE = "/#tree";

    /** The spaces whose prefixes hold all keys. */
    static final List<LockSpace> SPACES = List.of(LockSpace.LOCKS, LockSpace.ELECTIONS);

    /** Returns the key of the queue, which itself has no value. */
    public static Bytes queue(LockSpace space, String name) {
        return space.queue(name);
    }

    /** Returns the queue without a name, whose delay holds for all locks, or for all elections. */
    public static Bytes whole(LockSpace space) {
        return space.prefix();
    }

    /** Returns the range of the keys of a queue. */
    public static KeyRange requests(LockSpace space, String name) {
        return KeyRange.prefix(queue(space, name).concat(Bytes.of("#")));
    }

    /** Returns the key that stores until when the queue grants nothing. */
    public static Bytes delay(Bytes queue) {
        return queue.concat(Bytes.of(DELAY));
    }

    /** Says whether the key belongs to a queue, so that only lock commands may write it. */
    public static boolean isOurs(Bytes key) {
        return spaceOf(key) != null;
    }

    static boolean isDelay(Bytes key) {
        return key.utf8().endsWith(DELAY);
    }

    /** Returns the queue that a key belongs to. */
    static Bytes queueOf(Bytes key) {
        int mark = key.size() - 1;
        while (key.at(mark) != MARK) {
            mark--;
        }
        byte[] queue = new byte[mark];
        for (int i = 0; i < mark; i++) {
            queue[i] = key.at(i);
        }
        return Bytes.wrap(queue);
    }

    /** Returns the path of a queue in a tree; null for any other queue. */
    static @Nullable String pathOf(Bytes queue) {
        String text = queue.utf8();
        return text.endsWith(TREE)
                ? text.substring(LockSpace.TREES.prefix().size(), text.length() - TREE.length())
                : null;
    }

    /** Says whether this is the key of a request or a delay in a tree. */
    public static boolean isOfTree(Bytes key) {
        if (!key.startsWith(LockSpace.TREES.prefix())) {
            return false;
        }
        int marks = 0;
        for (int i = 0; i < key.size(); i++) {
            marks += key.at(i) == MARK ? 1 : 0;
        }
        return marks == 2;
    }

    private static @Nullable LockSpace spaceOf(Bytes key) {
        for (int i = 0; i < SPACES.size(); i++) {
            LockSpace space = SPACES.get(i);
            if (key.startsWith(space.prefix())) {
                return space;
            }
        }
        return null;
    }

    /** Parses a key; returns null if it is not the key of a request. */
    public static @Nullable LockKey of(Bytes key) {
        LockSpace space = spaceOf(key);
        if (space == null) {
            return null;
        }
        String text = key.utf8().substring(space.prefix().size());
        int mark = text.lastIndexOf(MARK);
        String place = text.substring(mark + 1);
        int priorityDigits = space == LockSpace.ELECTIONS ? PRIORITY_DIGITS : 0;
        if (mark < 1 || place.length() != priorityDigits + TICKET_DIGITS || !isHex(place)) {
            return null;
        }
        int priority = priorityDigits == 0 ? 0 : TOP_PRIORITY - Integer.parseInt(place.substring(0, 2), 16);
        long ticket = Long.parseUnsignedLong(place.substring(priorityDigits), 16);
        String name = text.substring(0, mark);
        return space == LockSpace.LOCKS && name.endsWith(TREE)
                ? new LockKey(LockSpace.TREES, name.substring(0, mark - TREE.length()), 0, ticket)
                : new LockKey(space, name, priority, ticket);
    }

    private static boolean isHex(String digits) {
        for (int i = 0; i < digits.length(); i++) {
            char digit = digits.charAt(i);
            if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
                return false;
            }
        }
        return true;
    }

    /** Returns the key in the store. */
    public Bytes bytes() {
        return in(queue(space, name));
    }

    /** Returns the key of the same request in another queue. */
    Bytes in(Bytes queue) {
        byte[] place = new byte[1 + (space == LockSpace.ELECTIONS ? PRIORITY_DIGITS : 0) + TICKET_DIGITS];
        long rest = ticket;
        for (int i = place.length - 1; i >= place.length - TICKET_DIGITS; i--) {
            place[i] = digit(rest);
            rest >>>= 4;
        }
        if (space == LockSpace.ELECTIONS) {
            place[1] = digit((TOP_PRIORITY - priority) >>> 4);
            place[2] = digit(TOP_PRIORITY - priority);
        }
        place[0] = MARK;
        return queue.concat(Bytes.wrap(place));
    }

    private static byte digit(long number) {
        int digit = (int) (number & 15);
        return (byte) (digit < 10 ? '0' + digit : 'a' + digit - 10);
    }
}
