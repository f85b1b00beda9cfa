package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.rights.RightsKeys;
import java.util.List;
import java.util.TreeSet;

/** Validates transactions without looking at the state of the store. */
final class TxnValidation {

    /**
     * Keys with this prefix are written only by commands of the toolkit, such as those for locks.
     */
    static final KeyRange RESERVED = KeyRange.prefix(Bytes.of("/_"));

    static final Bytes CLAIMS = Bytes.of("/_claims/");

    private TxnValidation() {}

    /** @throws CoordinationException if the transaction is invalid */
    static void check(Txn txn) {
        checkForm(txn);
        checkNotReserved(txn.then());
        checkNotReserved(txn.otherwise());
    }

    private static void checkNotReserved(List<Op> ops) {
        for (int i = 0; i < ops.size(); i++) {
            checkNotReserved(ops.get(i));
        }
    }

    /**
     * @param allowed prefixes of the keys that it may write
     * @throws CoordinationException if it is invalid, or writes another key
     */
    static void checkRecipe(Txn txn, List<Bytes> allowed) {
        checkForm(txn);
        txn.then().forEach(op -> checkOfRecipe(op, allowed));
        txn.otherwise().forEach(op -> checkOfRecipe(op, allowed));
    }

    /** @throws CoordinationException if it is invalid, or concerns a key that is not for rights */
    static void checkRights(Txn txn) {
        checkForm(txn);
        Input.check(txn.otherwise().isEmpty(), "a change of rights has no alternative");
        for (Compare guard : txn.guards()) {
            checkOfRights(guard.range());
        }
        for (Op op : txn.then()) {
            if (op instanceof Op.Put put) {
                checkOfRights(KeyRange.single(put.key()));
                RightsKeys.check(put.key(), put.value());
            } else {
                Input.check(op instanceof Op.Delete, "a change of rights sets or deletes single keys");
                checkOfRights(((Op.Delete) op).range());
            }
        }
    }

    private static void checkOfRights(KeyRange range) {
        Input.check(
                range.isSingle() && RightsKeys.ALL.contains(range.from()),
                "a change of rights concerns a key that is none of a user, role, password or token");
    }

    private static void checkNotReserved(Op op) {
        if (op instanceof Op.Put put) {
            checkNotReserved(put.key());
        } else if (op instanceof Op.PutSequential put) {
            checkNotReserved(put.prefix());
        } else if (op instanceof Op.Delete delete && isReserved(delete.range())) {
            throw reserved(delete.range().from());
        }
    }

    static void checkNotReserved(Bytes key) {
        if (RESERVED.contains(key)) {
            throw reserved(key);
        }
    }

    private static void checkOfRecipe(Op op, List<Bytes> allowed) {
        Bytes written = op instanceof Op.Put put
                ? put.key()
                : op instanceof Op.PutSequential put
                        ? put.prefix()
                        : op instanceof Op.Delete delete ? delete.range().from() : null;
        Input.check(
                written == null || allowed.stream().anyMatch(written::startsWith),
                "a recipe writes a key that belongs to no recipe");
        Input.check(!(op instanceof Op.Delete delete) || delete.range().isSingle(), "a recipe deletes a range of keys");
    }

    private static void checkForm(Txn txn) {
        checkCount(txn.guards().size(), Limits.GUARDS, "guards");
        for (int i = 0; i < txn.guards().size(); i++) {
            Compare guard = txn.guards().get(i);
            check(guard.range());
            checkValue(guard.value());
            checkTarget(guard);
        }
        check(txn.then());
        check(txn.otherwise());
    }

    private static void checkTarget(Compare guard) {
        Input.check(
                guard.target() != Compare.Target.HOLDS
                        || (guard.relation() == Compare.Relation.EQUAL
                                && guard.range().isSingle()
                                && LockKey.isOurs(guard.range().from())),
                "a guard on a lock holder is malformed: use Compare.holds or Compare.leads");
    }

    private static void check(List<Op> ops) {
        checkCount(ops.size(), Limits.OPS, "operations");
        for (int i = 0; i < ops.size(); i++) {
            check(ops.get(i));
        }
        if (ops.size() > 1) {
            checkOneChangePerKey(ops);
        }
    }

    private static void check(Op op) {
        if (op instanceof Op.Put put) {
            checkForm(put.key());
            checkValue(put.value());
        } else if (op instanceof Op.PutSequential put) {
            checkForm(put.prefix(), Limits.KEY_BYTES - Counter.DIGITS, "the prefix of sequential keys");
            checkValue(put.value());
        } else if (op instanceof Op.Delete delete) {
            check(delete.range());
        } else if (op instanceof Op.Range search) {
            check(search);
        }
    }

    static void check(Op.Range search) {
        check(search.range());
        Input.check(search.limit() >= 0, "the limit of a range query is negative: use 0 for no limit");
        checkRevision(search.revision());
    }

    static void checkRevision(long revision) {
        Input.check(
                revision >= 0, "the revision of a range query is negative: revisions start at 1, 0 reads the newest");
    }

    /** A key can change only once per revision: each revision has at most one entry for it. */
    private static void checkOneChangePerKey(List<Op> ops) {
        TreeSet<Bytes> set = new TreeSet<>();
        for (Op op : ops) {
            if (op instanceof Op.Put put && !set.add(put.key())) {
                throw CoordinationException.refused(
                        Reason.MALFORMED, "key " + shown(put.key()) + " is set twice in one transaction");
            }
        }
        for (Op op : ops) {
            if (op instanceof Op.Delete delete) {
                Bytes first = set.ceiling(delete.range().from());
                if (first != null && delete.range().contains(first)) {
                    throw CoordinationException.refused(
                            Reason.MALFORMED, "key " + shown(first) + " is set and deleted in one transaction");
                }
                checkNoSequenceIn(delete.range(), ops);
            }
        }
    }

    private static void checkNoSequenceIn(KeyRange deleted, List<Op> ops) {
        for (Op op : ops) {
            if (op instanceof Op.PutSequential put && overlap(deleted, Counter.keys(put.prefix()))) {
                throw CoordinationException.refused(
                        Reason.MALFORMED,
                        "sequential keys of prefix " + shown(put.prefix()) + " are set and deleted in one transaction");
            }
        }
    }

    private static boolean overlap(KeyRange one, KeyRange other) {
        return startsBelow(one.from(), other) && startsBelow(other.from(), one) && !one.isEmpty();
    }

    private static boolean startsBelow(Bytes from, KeyRange other) {
        Bytes to = other.to();
        return to == null || from.compareTo(to) < 0;
    }

    private static boolean isReserved(KeyRange range) {
        Bytes to = range.to();
        Bytes end = RESERVED.to();
        return RESERVED.contains(range.from()) && to != null && end != null && to.compareTo(end) <= 0;
    }

    static void check(KeyRange range) {
        checkSize(range.from(), Limits.KEY_BYTES, "a key");
        Bytes to = range.to();
        if (to != null) {
            checkSize(to, Limits.KEY_BYTES + 1, "the end of a range");
        }
    }

    /** Checks the key of a single put. */
    static void checkWritable(Bytes key) {
        checkForm(key);
        checkNotReserved(key);
    }

    private static void checkForm(Bytes key) {
        checkForm(key, Limits.KEY_BYTES, "a key");
    }

    private static void checkForm(Bytes key, int max, String what) {
        if (key.isEmpty()) {
            throw CoordinationException.refused(Reason.MALFORMED, what + " is empty");
        }
        checkSize(key, max, what);
    }

    private static CoordinationException reserved(Bytes key) {
        return CoordinationException.refused(
                Reason.MALFORMED,
                "key " + shown(key) + " is reserved: applications cannot write keys that start with /_");
    }

    private static void checkSize(Bytes key, int max, String what) {
        if (key.size() > max) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, what + " has " + key.size() + " bytes, the limit is " + max);
        }
    }

    private static void checkValue(Bytes value) {
        if (value.size() > Limits.VALUE_BYTES) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a value has " + value.size() + " bytes, the limit is " + Limits.VALUE_BYTES);
        }
    }

    private static void checkCount(int count, int max, String what) {
        if (count > max) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a transaction has " + count + " " + what + ", the limit is " + max);
        }
    }

    /** Returns a key for messages, truncated to 80 characters. */
    static String shown(Bytes key) {
        String text = key.utf8();
        return text.length() <= 80 ? text : text.substring(0, 80) + "...";
    }
}
