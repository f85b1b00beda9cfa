package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.SessionView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Executes one branch of a transaction. First checks that every operation is possible, then applies
 * all of them.
 */
final class Transaction {

    private final KeySpace keys;
    private final SessionView sessions;
    private final List<Op> ops;
    private final Sight sight;
    private final Bytes[] numbered; // keys of sequential puts
    private long growth;
    private int bound;
    private long answerBytes;

    private Transaction(KeySpace keys, SessionView sessions, List<Op> ops, Sight sight) {
        this.keys = keys;
        this.sessions = sessions;
        this.ops = ops;
        this.sight = sight;
        this.numbered = new Bytes[ops.size()];
    }

    /**
     * Executes the operations of one branch.
     *
     * @param holds whether all guards hold
     * @param answer gets the results
     * @throws CoordinationException if it is rejected; then nothing has changed
     */
    static void run(boolean holds, List<Op> ops, RecipeKeys store, Output answer) {
        run(holds, ops, store, Sight.WITHOUT_TREE, answer);
    }

    /** Does the same, and shows the operations that read what is in this sight. */
    static void run(boolean holds, List<Op> ops, RecipeKeys store, Sight sight, Output answer) {
        Transaction transaction = new Transaction(store.keys(), store.sessions(), ops, sight);
        transaction.check();
        transaction.execute(holds, answer);
    }

    private void check() {
        Map<Bytes, Long> numbers = null;
        for (int i = 0; i < ops.size(); i++) {
            Op op = ops.get(i);
            if (op instanceof Op.Put put) {
                checkPut(put);
            } else if (op instanceof Op.PutSequential put) {
                numbers = numbers == null ? new TreeMap<>() : numbers;
                numbered[i] = number(put, numbers);
                checkSequential(put);
            } else if (op instanceof Op.Range search) {
                Search.checkKept(search.revision(), keys);
            }
        }
        DeleteLimit.check(ops, keys);
        checkQuota(growth, keys);
        if (answerBytes > Limits.ANSWER_BYTES) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "the previous values asked for take " + answerBytes + " bytes: " + Limits.ANSWER_BYTES
                            + " are the most; ask for fewer");
        }
    }

    /** @throws CoordinationException if the store has no room for this growth */
    static void checkQuota(long growth, KeySpace keys) {
        if (growth > 0 && keys.liveBytes() + growth > keys.bounds().quotaBytes()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.QUOTA,
                    "the store is full: " + keys.liveBytes() + " of "
                            + keys.bounds().quotaBytes() + " bytes are taken; delete keys, or raise the quota",
                    keys.liveBytes());
        }
    }

    private void checkPut(Op.Put put) {
        Version before = keys.get(put.key());
        checkSession(put.session(), before != null && before.session == put.session());
        growth += growthOf(before, put.key(), put.value().size());
        answerBytes += put.key().size();
        if (put.wantPrevious() && before != null) {
            answerBytes += before.sizeBytes();
        }
    }

    /** Returns by how much a put raises what the quota counts. */
    static long growthOf(@Nullable Version before, Bytes key, int valueBytes) {
        return Growth.OVERHEAD_BYTES + key.size() + valueBytes - (before == null ? 0 : before.sizeBytes());
    }

    private void checkSequential(Op.PutSequential put) {
        checkSession(put.session(), false);
        int keyBytes = put.prefix().size() + Counter.DIGITS;
        growth += Growth.OVERHEAD_BYTES + keyBytes + put.value().size();
        if (keys.nextNumber(put.prefix()) == Counter.FIRST) {
            growth += Growth.OVERHEAD_BYTES + put.prefix().size();
        }
        answerBytes += keyBytes;
    }

    /** @throws CoordinationException if keys cannot be bound to this session; 0 = none */
    static void checkOpen(long session, SessionView sessions) {
        if (session != 0 && !sessions.isOpen(session)) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.UNKNOWN_SESSION,
                    "session " + Long.toHexString(session) + " has ended or never was: open one, then put",
                    session);
        }
    }

    private void checkSession(long session, boolean boundAlready) {
        checkOpen(session, sessions);
        if (session != 0 && !boundAlready && keys.boundTo(session).size() + bound++ >= Limits.DELETIONS) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "session " + Long.toHexString(session) + " would have more than " + Limits.DELETIONS
                            + " keys, the most that may go with one: open another");
        }
    }

    /** Returns the next sequential key of the prefix that does not exist yet. */
    private Bytes number(Op.PutSequential put, Map<Bytes, Long> numbers) {
        Long known = numbers.get(put.prefix());
        long number = known == null ? keys.nextNumber(put.prefix()) : known;
        TreeSet<Bytes> set = new TreeSet<>();
        for (Op op : ops) {
            if (op instanceof Op.Put other) {
                set.add(other.key());
            }
        }
        Bytes key = Counter.key(put.prefix(), number);
        while (number < Counter.NUMBERS && (keys.get(key) != null || set.contains(key))) {
            number++;
            key = Counter.key(put.prefix(), number);
        }
        if (number >= Counter.NUMBERS) {
            throw CoordinationException.refused(
                    Reason.MALFORMED,
                    "all numbers of prefix " + TxnValidation.shown(put.prefix()) + " are used up: take another prefix");
        }
        numbers.put(put.prefix(), number + 1);
        return key;
    }

    private void execute(boolean held, Output out) {
        out.flag(held).i4(ops.size());
        int bytesLeft = (int) (Limits.ANSWER_BYTES - answerBytes);
        for (int i = 0; i < ops.size(); i++) {
            Op op = ops.get(i);
            if (op instanceof Op.Put put) {
                Version before = keys.put(put.key(), put.value(), put.session());
                writePut(put.key(), put.wantPrevious() ? before : null, out);
            } else if (op instanceof Op.PutSequential put) {
                Bytes key = numbered[i];
                keys.put(key, put.value(), put.session());
                keys.setNextNumber(Counter.after(put.prefix(), key));
                writePut(key, null, out);
            } else if (op instanceof Op.Delete delete) {
                bytesLeft = delete(delete, bytesLeft, out);
            } else if (op instanceof Op.Range search) {
                out.u1(Input.RANGE);
                bytesLeft = Search.write(search, KeyView.of(keys, sight), bytesLeft, out);
            }
        }
    }

    static void writePut(Bytes key, @Nullable Version before, Output out) {
        out.u1(Input.PUT).key(key).flag(before != null);
        if (before != null) {
            before.write(out, true);
        }
    }

    private int delete(Op.Delete delete, int maxBytes, Output out) {
        List<Version> found = keys.live(delete.range());
        if (!delete.range().isSingle()) {
            found.removeIf(version -> TxnValidation.RESERVED.contains(version.key()));
        }
        out.u1(Input.DELETE).i8(found.size());
        int countAt = out.size();
        out.i4(0);
        int entries = 0;
        int bytesLeft = maxBytes;
        boolean room = delete.wantPrevious();
        for (Version version : found) {
            keys.delete(version);
            int size = version.entryBytes();
            room = room && entries < Limits.ENTRIES && size <= bytesLeft;
            if (room) {
                version.write(out, true);
                entries++;
                bytesLeft -= size;
            }
        }
        out.setI4(countAt, entries);
        return bytesLeft;
    }
}
