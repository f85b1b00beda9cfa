package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Children;
import io.murmuration.consensus.api.Children.Child;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.job.JobState;
import java.util.List;

/**
 * Byte format of the commands and queries for keys, and of their responses. {@link StoreFormat} has
 * what they share with others, and the errors.
 */
public final class StoreCodec {

    static final int TXN = 1;
    static final int PUT = 2;
    static final int COMPACT = 3;
    static final int BOUNDS = 4;
    static final int CLAIM = 5;
    static final int RECIPE = 10;
    static final int RIGHTS = 13;
    static final int JOB = 14;
    static final int COUNTERS = 15;
    static final int COMPACT_ONCE = 20;
    static final int BEGIN = 21;
    static final int DESCRIPTION = 29;
    static final int SITE = 32;
    static final int CONSUL = 33;
    static final int PARK = 37;

    static final int RANGE = 1;
    static final int CHILDREN = 2;
    static final int STATUS = 3;
    static final int SESSION_KEYS = 4;
    static final int SESSION_KEYS_AFTER = 28;
    static final int FULL_STATUS = 15;
    static final int HASH = 20;

    /** The prefixes of the keys of services, scheduled jobs and rollouts of configuration. */
    public static final List<Bytes> RECIPE_KEYS =
            List.of(Bytes.of("/_services/"), Bytes.of("/_jobs/"), Bytes.of("/_rollouts/"));

    /** The prefix of the keys in which groups of applications are parked. */
    public static final Bytes GROUP_KEYS = Bytes.of("/_groups/");

    /** Before the name of a group, the claim of the replica that founds it. */
    public static final String GROUP_FOUNDER = "founder/";

    /** Before the name of a group, the claim that its founder has created its log. */
    public static final String GROUP_BEGUN = "begun/";

    /** The prefixes of the keys of scheduled jobs. */
    static final List<Bytes> JOB_KEYS = List.of(JobState.ALL, JobHistory.ALL);

    static final List<Bytes> DESCRIPTION_KEYS = List.of(claimKey(Bytes.of("worker/")));

    private StoreCodec() {}

    /** Returns the command. Decode its response with {@link #decodeTxnResult}. */
    public static byte[] encode(Txn txn) {
        TxnValidation.check(txn);
        if (txn.guards().isEmpty()
                && txn.otherwise().isEmpty()
                && txn.then().size() == 1
                && txn.then().get(0) instanceof Op.Put put) {
            int bytes = Output.PUT_BYTES + put.key().size() + put.value().size();
            return StoreFormat.encode(PUT, bytes, out -> out.put(put));
        }
        return encode(TXN, txn);
    }

    private static byte[] encode(int number, Txn txn) {
        return StoreFormat.encode(
                number, 256, out -> out.guards(txn.guards()).ops(txn.then()).ops(txn.otherwise()));
    }

    /**
     * Returns the command for a transaction that writes keys of the toolkit's recipes: those below
     * {@link #RECIPE_KEYS}, and no others. Decode its response with {@link #decodeTxnResult}.
     */
    public static byte[] encodeRecipe(Txn txn) {
        TxnValidation.checkRecipe(txn, RECIPE_KEYS);
        return encode(RECIPE, txn);
    }

    /**
     * Returns the command for a transaction that writes the state and the history of jobs. Decode
     * its response with {@link #decodeTxnResult}.
     */
    public static byte[] encodeJob(Txn txn) {
        TxnValidation.checkRecipe(txn, JOB_KEYS);
        return encode(JOB, txn);
    }

    /**
     * Returns the command for a transaction that writes the copies of linked sites. Decode its
     * response with {@link #decodeTxnResult}.
     */
    public static byte[] encodeSite(Txn txn) {
        return encode(SITE, SiteCommand.checked(txn));
    }

    /** Does the same for the keys of parked groups. */
    public static byte[] encodePark(Txn txn) {
        return encode(PARK, ParkCommand.checked(txn));
    }

    /** Does the same for a transaction that writes the keys of Consul's port. */
    public static byte[] encodeConsul(Txn txn) {
        return encode(CONSUL, ConsulCommand.checked(txn));
    }

    /**
     * Returns the command that sets and deletes keys of users, roles, passwords and tokens. Decode
     * its response with {@link #decodeTxnResult}.
     */
    public static byte[] encodeRights(Txn txn) {
        TxnValidation.checkRights(txn);
        return encode(RIGHTS, txn);
    }

    /**
     * Returns the command that compacts all revisions below this one. Decode its response with
     * {@link #decodeRevision}.
     */
    public static byte[] encodeCompact(long revision) {
        return StoreFormat.encode(COMPACT, out -> out.i8(revision));
    }

    /** As {@link #encodeCompact}, but the command fails if the revisions are compacted already. */
    public static byte[] encodeCompactOnce(long revision) {
        return StoreFormat.encode(COMPACT_ONCE, out -> out.i8(revision));
    }

    /**
     * Returns the command that brings a store at revision 0 to revision 1. Decode its response with
     * {@link #decodeRevision}.
     */
    public static byte[] encodeBegin() {
        return StoreFormat.encode(BEGIN, out -> {});
    }

    /**
     * Returns the command that changes the bounds. Decode its response with
     * {@link #decodeRevision}.
     */
    public static byte[] encodeBounds(Bounds bounds) {
        return StoreFormat.encode(BOUNDS, out -> out.i8(bounds.quotaBytes()).i8(bounds.historyBytes()));
    }

    /**
     * Returns the command that deletes counters of sequential keys: those of {@code prefix} and of
     * all prefixes that start with it, except those whose keys exist. It visits a limited number of
     * counters. Decode its response with {@link #decodeDeletedCounters}.
     *
     * @param from the first prefix to visit
     */
    public static byte[] encodeDeleteCounters(Bytes prefix, Bytes from) {
        CountersCommand.check(prefix, from);
        return StoreFormat.encode(COUNTERS, out -> out.key(prefix).key(from));
    }

    /**
     * The result of a command that deletes counters.
     *
     * @param count how many it has deleted
     * @param next the prefix where the next command has to go on; empty = none is left
     */
    public record DeletedCounters(long count, Bytes next) {}

    public static DeletedCounters decodeDeletedCounters(byte[] answer) {
        return StoreFormat.decode(answer, input -> {
            input.i8();
            return new DeletedCounters(input.i8(), input.key());
        });
    }

    /**
     * Returns the command that binds a name to the value of the first client that claims it,
     * permanently. Its response is that of a transaction, which succeeds for the first client; for
     * others it contains the value of the first.
     */
    public static byte[] encodeClaim(Bytes name, Bytes value) {
        return StoreFormat.encode(CLAIM, out -> out.put(new Op.Put(claimKey(name), value, 0, false)));
    }

    /**
     * Returns the command for a transaction that writes the descriptions of workers. Decode its
     * response with {@link #decodeTxnResult}.
     */
    public static byte[] encodeDescription(Txn txn) {
        TxnValidation.checkRecipe(txn, DESCRIPTION_KEYS);
        return encode(DESCRIPTION, txn);
    }

    /** Returns the key that stores who claimed a name. */
    public static Bytes claimKey(Bytes name) {
        return TxnValidation.CLAIMS.concat(name);
    }

    /** Returns the query. Decode its response with {@link #decodeRange}. */
    public static byte[] encode(Op.Range search) {
        TxnValidation.check(search);
        return StoreFormat.encode(RANGE, out -> out.search(search));
    }

    /**
     * Returns the query for the children of a path. Decode its response with
     * {@link #decodeChildren}.
     *
     * @param path with or without a slash at its end
     * @param revision to read at; 0 = the newest
     */
    public static byte[] encodeChildren(Bytes path, long revision) {
        TxnValidation.check(Op.Range.of(path));
        TxnValidation.checkRevision(revision);
        return StoreFormat.encode(CHILDREN, out -> out.i8(revision).key(path));
    }

    /**
     * Returns the query that all releases know. Its response says nothing about counters. Decode it
     * with {@link #decodeStatus}.
     */
    public static byte[] encodeStatus() {
        return StoreFormat.encode(STATUS, out -> {});
    }

    /** Returns the query. Decode its response with {@link #decodeStatus}. */
    public static byte[] encodeFullStatus() {
        return StoreFormat.encode(FULL_STATUS, out -> {});
    }

    /**
     * Returns the query for the keys of a session or lease. Decode its response with
     * {@link #decodeSessionKeys}.
     */
    public static byte[] encodeSessionKeys(long session) {
        return StoreFormat.encode(SESSION_KEYS, out -> out.i8(session));
    }

    /** The same for the keys after one. */
    public static byte[] encodeSessionKeys(long session, Bytes after) {
        return StoreFormat.encode(SESSION_KEYS_AFTER, out -> out.i8(session).key(after));
    }

    public static TxnResult decodeTxnResult(byte[] answer) {
        return StoreFormat.decode(
                answer,
                input -> new TxnResult(
                        input.i8(), input.flag(), input.list(input.count(Limits.OPS, "results"), StoreCodec::result)));
    }

    static OpResult result(Input input) {
        int kind = input.u1();
        return switch (kind) {
            case Input.PUT -> {
                Bytes key = input.key();
                yield new OpResult.Put(key, input.flag() ? input.entry() : null);
            }
            case Input.DELETE -> {
                long count = input.i8();
                yield new OpResult.Deleted(count, entries(input));
            }
            case Input.RANGE -> {
                boolean more = input.flag();
                long count = input.i8();
                yield new OpResult.Found(entries(input), count, more);
            }
            default -> throw StoreFormat.unknown("result", kind);
        };
    }

    private static List<KeyValue> entries(Input input) {
        return input.list(input.count(Limits.ENTRIES, "entries"), Input::entry);
    }

    public static RangeResult decodeRange(byte[] answer) {
        return StoreFormat.decode(answer, input -> {
            long revision = input.i8();
            boolean more = input.flag();
            long count = input.i8();
            return new RangeResult(revision, entries(input), count, more);
        });
    }

    public static Children decodeChildren(byte[] answer) {
        return StoreFormat.decode(answer, input -> {
            long revision = input.i8();
            boolean more = input.flag();
            List<Child> children = input.list(input.count(Limits.ENTRIES, "children"), StoreCodec::child);
            return new Children(revision, children, more);
        });
    }

    private static Child child(Input input) {
        Bytes name = input.key();
        int flags = input.u1();
        return new Child(name, (flags & 1) != 0, (flags & 2) != 0);
    }

    public static StoreStatus decodeStatus(byte[] answer) {
        return StoreFormat.decode(
                answer,
                input -> new StoreStatus(
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.i8(),
                        input.hasMore() ? input.i8() : 0,
                        input.hasMore() ? input.i8() : 0));
    }

    /** Returns the keys in order, at most the first 10,000. */
    public static List<Bytes> decodeSessionKeys(byte[] answer) {
        return StoreFormat.decode(answer, input -> {
            input.i8();
            input.flag();
            return input.list(input.count(Limits.ENTRIES, "keys"), Input::key);
        });
    }

    /** Returns the newest revision after the command. */
    public static long decodeRevision(byte[] answer) {
        return StoreFormat.decode(answer, Input::i8);
    }
}
