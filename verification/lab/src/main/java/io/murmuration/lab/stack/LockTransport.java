package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchSpec;

/**
 * The process of a {@link StackClient} as its lock requests see it. Reports their requests to the
 * oracle.
 */
final class LockTransport implements LockRequests.Host {

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;

    LockTransport(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
    }

    private StackClient client() {
        return clientWorkload.client();
    }

    @Override
    public long command(long session, byte[] command) {
        return clientWorkload.lockCommand(session, command);
    }

    @Override
    public long query(byte[] question) {
        return clientWorkload.lockQuery(question);
    }

    @Override
    public long watch(WatchSpec spec) {
        return client().core().watch(spec, nowNanos());
    }

    @Override
    public void cancelWatch(long watch) {
        client().core().cancelWatch(watch, nowNanos());
    }

    @Override
    public void watchTaken(long watch, long revision) {
        client().core().watchTaken(watch, revision, nowNanos());
    }

    @Override
    public long validUntil(long session) {
        return client().core().validUntil(session);
    }

    @Override
    public long nowNanos() {
        return client().localNanos();
    }

    @Override
    public void later(long nanos, Runnable work) {
        client().later(nanos, work);
    }

    @Override
    public void asks(Acquire request, byte[] command) {
        cluster.oracle().locks().asks(clientWorkload.locks(), request, command);
    }

    @Override
    public void asks(Release release, byte[] command) {
        cluster.oracle().locks().asks(release, command);
    }

    @Override
    public void notDone(byte[] command) {
        cluster.oracle().locks().notDone(Bytes.copyOf(command));
    }

    @Override
    public boolean goesOn() {
        cluster.step(client());
        return !client().isDead();
    }

    @Override
    public void woken() {
        cluster.tally().add(Count.LOCK_WAKE_UPS);
    }
}
