package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;

/**
 * Validates lock commands without looking at the state of the store. Each check throws
 * {@link CoordinationException}.
 */
public final class LockValidation {

    /** Maximum bytes of a name. */
    public static final int NAME_BYTES = 256;

    /** Maximum number of parts of a path in a tree. */
    public static final int DEPTH = 16;

    /** Maximum number of locks in one request. */
    public static final int NAMES = 64;

    /** Maximum bytes of an owner. */
    public static final int OWNER_BYTES = 64;

    /** Maximum bytes of a node name. */
    public static final int NODE_BYTES = 256;

    /** Maximum permits of a semaphore. */
    public static final int PERMITS = 1_000_000;

    /** Maximum bytes of a candidate's value. */
    public static final int VALUE_BYTES = 64 << 10;

    /** Maximum hold limit and delay: 366 days. */
    public static final long LONGEST_NANOS = 366L * 24 * 3_600 * 1_000_000_000;

    private LockValidation() {}

    /**
     * Validates a request.
     *
     * @throws CoordinationException if it is invalid
     */
    public static void check(Acquire request) {
        checkNames(request);
        checkOwner(request.session(), request.owner());
        checkSize(Bytes.of(request.node()).size(), NODE_BYTES, "the node name");
        checkNanos(request.holdNanos(), "the hold limit");
        checkNanos(request.delayNanos(), "the delay");
        if (request.mode() == LockMode.PERMITS) {
            require(request.space() != LockSpace.TREES, "a tree has no permits: choose shared or exclusive");
            if (request.limit() < 1 || request.limit() > PERMITS) {
                throw malformed("a semaphore cannot have " + request.limit() + " permits: choose 1 to " + PERMITS);
            }
            if (request.permits() < 1 || request.permits() > request.limit()) {
                throw malformed("cannot acquire " + request.permits()
                        + " permits of a semaphore: choose 1 to its limit of " + request.limit());
            }
        } else {
            require(request.permits() == 0 && request.limit() == 0, "only semaphores have permits and a limit");
        }
        if (request.space() == LockSpace.ELECTIONS) {
            require(
                    request.mode() == LockMode.EXCLUSIVE,
                    "an election has one leader: its lock mode must be exclusive");
            require(
                    request.priority() >= 0 && request.priority() <= LockKey.TOP_PRIORITY,
                    "priority " + request.priority() + " is out of range: choose 0 to " + LockKey.TOP_PRIORITY);
            checkShown(request.value());
        } else {
            require(
                    request.priority() == 0 && request.value().isEmpty(),
                    "only candidates of elections have a priority and a value");
        }
    }

    private static void checkNames(Acquire request) {
        int count = request.names().size();
        require(count >= 1, "the request names no lock");
        checkSize(count, NAMES, "the request", "names");
        Bytes before = Bytes.EMPTY;
        for (String name : request.names()) {
            Bytes bytes = checkName(request.space(), name);
            require(
                    before.compareTo(bytes) < 0,
                    "the names of several locks must be in ascending order, without duplicates");
            before = bytes;
        }
        require(
                count == 1 || (request.mode() == LockMode.EXCLUSIVE && request.space() == LockSpace.LOCKS),
                "only exclusive locks can be acquired several at once");
    }

    /**
     * Validates a name and returns its bytes.
     *
     * @throws CoordinationException if it is invalid
     */
    public static Bytes checkName(LockSpace space, String name) {
        Bytes bytes = Bytes.of(name);
        String what = switch (space) {
            case LOCKS -> "the name of a lock";
            case ELECTIONS -> "the name of an election";
            case TREES -> "the path of a tree lock";
        };
        if (bytes.isEmpty()) {
            throw malformed(what + " is empty");
        }
        // Lists and rights name a path with a slash after it.
        checkSize(bytes.size(), space == LockSpace.TREES ? NAME_BYTES - 1 : NAME_BYTES, what);
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) == '#' || Character.isISOControl(name.charAt(i))) {
                throw malformed(what + " must not contain # or control characters");
            }
        }
        if (space == LockSpace.TREES) {
            if (name.startsWith("/") || name.endsWith("/") || name.contains("//")) {
                throw malformed(what
                        + " has an empty part: write it like tenant/7, with single slashes only between its parts");
            }
            checkSize(depthOf(name), DEPTH, what, "parts");
        }
        return bytes;
    }

    /**
     * Validates a release.
     *
     * @throws CoordinationException if it is invalid
     */
    public static void check(Release request) {
        checkName(request.space(), request.name());
        checkOwner(request.session(), request.owner());
        checkToken(request.token());
    }

    /**
     * Validates a new value of a candidate.
     *
     * @throws CoordinationException if it is invalid
     */
    public static void check(Proclaim request) {
        checkName(LockSpace.ELECTIONS, request.election());
        checkOwner(request.session(), request.owner());
        checkToken(request.token());
        checkShown(request.value());
    }

    /**
     * Validates the size of a candidate's value.
     *
     * @throws CoordinationException if it is too large
     */
    public static void checkShown(Bytes value) {
        checkSize(value.size(), VALUE_BYTES, "the value of a candidate");
    }

    static int depthOf(String path) {
        return 1 + (int) path.chars().filter(letter -> letter == '/').count();
    }

    private static void checkToken(long token) {
        if (token < 0) {
            throw malformed("token " + token + " is negative: tokens start at 1, 0 matches any");
        }
    }

    private static void checkOwner(long session, Bytes owner) {
        require(session != 0, "session 0 stands for none: a request needs a session");
        require(!owner.isEmpty(), "the owner is empty");
        checkSize(owner.size(), OWNER_BYTES, "the owner");
    }

    private static void checkNanos(long nanos, String what) {
        if (nanos < 0 || nanos > LONGEST_NANOS) {
            throw malformed(what + " of " + nanos + " ns is out of range: choose 0 to 366 days");
        }
    }

    static CoordinationException malformed(String why) {
        return CoordinationException.refused(Reason.MALFORMED, why);
    }

    /** The text is made even if the condition holds, so it should be a constant. */
    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw malformed(otherwise);
        }
    }

    private static void checkSize(int size, int most, String what) {
        checkSize(size, most, what, "bytes");
    }

    private static void checkSize(int size, int most, String what, String unit) {
        if (size > most) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, what + " has " + size + " " + unit + ", the limit is " + most);
        }
    }
}
