package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.consul.ConsulCodec;
import io.murmuration.consensus.consul.ConsulStoreCommand;
import io.murmuration.consensus.lock.AcquireCommand;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.QuietTimes.Kind;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeCommand;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * For how long the holders and waiters of a store rely on it: the TTL of their session plus their
 * delay. It is no part of the replicated state.
 *
 * <p>It remembers the one of each kind that relies longest. When that one has left, the search for
 * another ends at the first that relies as long. So it visits all only when the time falls.
 */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are never stored
final class Reliance {

    /** A key that somebody relies on. */
    private record Holder(Bytes key, long session, long millis) {}

    private static final Holder NOBODY = new Holder(Bytes.EMPTY, 0, 0);

    /** Where a put has its session: after the number, the version and a flag. */
    private static final int SESSION_OF_PUT = 3;

    /** Where a step has its kind, and a put in it the session. */
    private static final int KIND_OF_STEP = 2;

    private static final int SESSION_OF_STEP = 6;

    private final Store store;
    private final LongUnaryOperator openTtlNanos;
    private final Holder[] longest = new Holder[Kind.values().length];

    /** Nobody of a kind relies longer than this. */
    private final long[] boundMillis = new long[longest.length];

    Reliance(Store store) {
        this.store = store;
        openTtlNanos = session -> store.sessions().ttlMillis(session) * 1_000_000;
        Arrays.fill(longest, NOBODY);
        Arrays.fill(boundMillis, Long.MAX_VALUE);
    }

    /** Says without reading all of a command whether it may make a holder. */
    static boolean mayGrant(ByteBuffer command) {
        int at = command.position();
        return switch (command.remaining() > KIND_OF_STEP ? command.get(at) : 0) {
            case StoreCodec.PUT -> hasSession(command, SESSION_OF_PUT);
            case StoreFormat.STEP ->
                command.get(at + KIND_OF_STEP) == EtcdStepCodec.IF
                        || (command.get(at + KIND_OF_STEP) == EtcdStepCodec.PUT
                                && hasSession(command, SESSION_OF_STEP));
            case ZnodeCodec.COMMAND -> ZnodeCodec.isAttach(command);
            case StoreCodec.TXN, StoreCodec.CONSUL, LockMessages.ACQUIRE, LockMessages.ACQUIRE_IN_TREE -> true;
            case ConsulCodec.NUMBER -> true;
            default -> false;
        };
    }

    private static boolean hasSession(ByteBuffer command, int offset) {
        return command.remaining() >= offset + Long.BYTES && command.getLong(command.position() + offset) != 0;
    }

    /** Returns for how long the sender may rely on a command, whichever branch it takes. */
    QuietTimes of(StoreCommand command, LongUnaryOperator ttlNanos) {
        return switch (command) {
            case AcquireCommand acquire -> {
                Acquire request = acquire.request();
                yield times(kindOf(request.space()), millis(request.session(), request.delayNanos(), ttlNanos));
            }
            case PutCommand put -> times(Kind.ETCD, ofKey(put.key(), put.session(), ttlNanos));
            case TxnCommand txn ->
                times(Kind.ETCD, Math.max(ofOps(txn.txn.then(), ttlNanos), ofOps(txn.txn.otherwise(), ttlNanos)));
            case EtcdStepCommand step -> times(Kind.ETCD, ofStep(step.step(), ttlNanos));
            case ZnodeCommand znode -> times(Kind.ZOOKEEPER, millis(znode.attachedSession(), 0, ttlNanos));
            case ConsulStoreCommand consul -> times(Kind.CONSUL, consul.reliedMillis());
            default -> QuietTimes.NONE;
        };
    }

    private static QuietTimes times(Kind kind, long millis) {
        return millis == 0 ? QuietTimes.NONE : QuietTimes.of(kind, millis);
    }

    private static Kind kindOf(LockSpace space) {
        return space == LockSpace.ELECTIONS ? Kind.ELECTIONS : Kind.LOCKS;
    }

    private static long millis(long session, long delayNanos, LongUnaryOperator ttlNanos) {
        return session == 0 ? 0 : Quiet.millis(ttlNanos.applyAsLong(session)) + Quiet.millis(delayNanos);
    }

    private long ofKey(Bytes key, long session, LongUnaryOperator ttlNanos) {
        long ttl = session != 0 && store.sessions().isLease(session) ? ttlNanos.applyAsLong(session) : 0;
        return ttl > 0 && FormerLeases.isReliedOn(key, session, ttl) ? Quiet.millis(ttl) : 0;
    }

    private long ofOps(List<Op> ops, LongUnaryOperator ttlNanos) {
        long most = 0;
        for (Op op : ops) {
            if (op instanceof Op.Put put) {
                most = Math.max(most, ofKey(put.key(), put.session(), ttlNanos));
            } else if (op instanceof Op.PutSequential put) {
                most = Math.max(most, ofKey(put.prefix(), put.session(), ttlNanos));
            }
        }
        return most;
    }

    private long ofStep(EtcdStep step, LongUnaryOperator ttlNanos) {
        if (step instanceof EtcdStep.If choice) {
            return Math.max(ofSteps(choice.then(), ttlNanos), ofSteps(choice.otherwise(), ttlNanos));
        }
        return step instanceof EtcdStep.Put put ? ofKey(put.op().key(), put.op().session(), ttlNanos) : 0;
    }

    private long ofSteps(List<EtcdStep> steps, LongUnaryOperator ttlNanos) {
        long most = 0;
        for (EtcdStep each : steps) {
            most = Math.max(most, ofStep(each, ttlNanos));
        }
        return most;
    }

    /** Notes a command that was applied. */
    void applied(StoreCommand command) {
        QuietTimes more = of(command, openTtlNanos);
        if (!more.equals(QuietTimes.NONE)) {
            for (Kind kind : Kind.values()) {
                boundMillis[kind.ordinal()] = Math.max(boundMillis[kind.ordinal()], more.millis(kind));
            }
        }
    }

    /** Returns the longest time of each kind among the present holders and waiters. */
    QuietTimes ofHolders(LongUnaryOperator ttlNanos) {
        return QuietTimes.of(kind -> {
            if (kind == Kind.CONSUL) {
                return store.consul().reliedMillis();
            }
            int i = kind.ordinal();
            if (!remains(longest[i]) || longest[i].millis() < boundMillis[i]) {
                longest[i] = boundMillis[i] == 0 ? NOBODY : search(kind, boundMillis[i], ttlNanos);
                boundMillis[i] = longest[i].millis();
            }
            return boundMillis[i];
        });
    }

    private boolean remains(Holder holder) {
        Version now = store.keys().get(holder.key());
        return now != null && now.session == holder.session();
    }

    /** Returns the first that relies for {@code enough}, or else the one that relies longest. */
    private Holder search(Kind kind, long enough, LongUnaryOperator ttlNanos) {
        Holder[] found = {NOBODY};
        if (kind == Kind.LOCKS || kind == Kind.ELECTIONS) {
            store.locks().visit(kind == Kind.ELECTIONS ? LockSpace.ELECTIONS : LockSpace.LOCKS, request -> {
                long millis = millis(request.session(), request.delayNanos(), ttlNanos);
                found[0] = millis > found[0].millis() ? holder(request, millis) : found[0];
                return millis < enough;
            });
            return found[0];
        }
        for (long session : store.keys().boundSessions()) {
            long millis = millis(session, 0, ttlNanos);
            if (millis > found[0].millis()) {
                Bytes key = kind == Kind.ETCD ? keyOfLease(session, ttlNanos) : ZnodeKeys.session(session);
                Holder holder = new Holder(key, session, millis);
                found[0] = remains(holder) ? holder : found[0];
            }
            if (found[0].millis() >= enough) {
                break;
            }
        }
        return found[0];
    }

    private static Holder holder(LockEntry request, long millis) {
        LockKey key = new LockKey(request.space(), request.names().get(0), request.priority(), request.ticket());
        return new Holder(key.bytes(), request.session(), millis);
    }

    /** Returns a key that somebody relies on; empty if this is no lease or has none. */
    private Bytes keyOfLease(long session, LongUnaryOperator ttlNanos) {
        if (store.sessions().isLease(session)) {
            for (Bytes key : store.keys().boundTo(session)) {
                if (ofKey(key, session, ttlNanos) > 0) {
                    return key;
                }
            }
        }
        return Bytes.EMPTY;
    }
}
