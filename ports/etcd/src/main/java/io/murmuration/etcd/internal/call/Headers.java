package io.murmuration.etcd.internal.call;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Makes the headers of responses. Thread-safe. */
public final class Headers {

    /** Reads whatever the nearest replica has, also without a leader. */
    public static final ReadMode NEAREST = new ReadMode.AtLeast(0);

    private final Kv kv;

    /** The highest revision in any header so far. */
    private final AtomicLong told = new AtomicLong(1);

    /** Whether {@link #told} covers what the port has told before its node was started again. */
    private volatile boolean hasReachedLeader;

    private volatile ResponseHeader plain = ResponseHeader.getDefaultInstance();

    public Headers(Coordination coordination) {
        kv = coordination.kv();
    }

    /** Sets who answers. Within a cluster the term never falls. */
    public synchronized void identify(long cluster, long member, long term) {
        if (cluster != plain.getClusterId() && plain.getClusterId() != 0) {
            told.set(1);
        }
        plain = ResponseHeader.newBuilder()
                .setClusterId(cluster)
                .setMemberId(member)
                .setRaftTerm(cluster == plain.getClusterId() ? Math.max(term, plain.getRaftTerm()) : term)
                .build();
    }

    /** Returns the header of a response that tells of no revision. */
    public ResponseHeader plain() {
        return plain;
    }

    /**
     * Returns the header of a response that tells of this revision. A new store shows 1, as etcd
     * does.
     */
    public ResponseHeader of(long revision) {
        if (revision > told.get()) {
            told.accumulateAndGet(revision, Math::max);
        }
        return plain.toBuilder().setRevision(Math.max(1, revision)).build();
    }

    /** Returns a header with the store's revision, which is read linearizably. */
    public CompletionStage<ResponseHeader> current() {
        return kv.status(ReadMode.LINEARIZABLE).thenApply(status -> of(status.revision()));
    }

    /**
     * Returns how to read without a leader. The nearest replica may not have applied a write that
     * the leader has acknowledged through this port, and then the read waits for it.
     */
    public ReadMode serializable() {
        return hasReachedLeader ? new ReadMode.AtLeast(told.get()) : ReadMode.LINEARIZABLE;
    }

    /** Returns a header with the revision of the nearest replica, or a later one that was told. */
    public CompletionStage<ResponseHeader> nearest() {
        return kv.status(NEAREST).thenApply(status -> notBefore(status.revision()));
    }

    /** Returns a header with this revision, or a later one that was told. */
    public ResponseHeader notBefore(long revision) {
        return of(Math.max(revision, told.get()));
    }

    /** Notes the revision that the first answer of a leader has had. */
    public void reachedLeader(long revision) {
        told.accumulateAndGet(revision, Math::max);
        hasReachedLeader = true;
    }
}
