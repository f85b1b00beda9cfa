package io.murmuration.lab.stack;

import io.murmuration.consensus.machine.Access;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Assessment;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.Holding;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.store.Store;
import io.murmuration.lab.simulation.Violation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A replica's store that reports what it applies to the oracle. */
final class ObservedStore implements StateMachine {

    private final Store store;
    private final StackNode node;
    private final StackCluster cluster;

    ObservedStore(Store store, StackNode node, StackCluster cluster) {
        this.store = store;
        this.node = node;
        this.cluster = cluster;
    }

    Store store() {
        return store;
    }

    @Override
    public byte[] apply(Applied at, ByteBuffer command) {
        byte[] copy = new byte[command.remaining()];
        command.duplicate().get(copy);
        byte[] response = store.apply(at, command);
        report(() -> cluster.oracle().applied(node, at, copy, response, store));
        return response;
    }

    @Override
    public void sessionsEnded(Applied at, long[] sessions) {
        store.sessionsEnded(at, sessions);
        report(() -> cluster.oracle().ended(node, at, sessions, store));
    }

    @Override
    public List<Holding> holdings(long session) {
        return store.holdings(session);
    }

    @Override
    public QuietTimes relianceOf(ByteBuffer command, LongUnaryOperator ttlNanos) {
        return store.relianceOf(command, ttlNanos);
    }

    @Override
    public QuietTimes reliance(LongUnaryOperator ttlNanos, long logNanos) {
        return store.reliance(ttlNanos, logNanos);
    }

    @Override
    public boolean isAboutVoters(ByteBuffer query) {
        return store.isAboutVoters(query);
    }

    @Override
    public long dueNanos() {
        return store.dueNanos();
    }

    @Override
    public void elapsed(Applied at) {
        store.elapsed(at);
        report(() -> cluster.oracle().elapsed(node, at, store));
    }

    /** Catches violations: the replica would treat them as exceptions of the store. */
    private void report(Runnable what) {
        try {
            what.run();
        } catch (Violation broken) {
            cluster.broke(broken);
        }
    }

    @Override
    public byte[] query(ByteBuffer question) {
        return store.query(question);
    }

    @Override
    public @Nullable String refuse(ByteBuffer command) {
        return store.refuse(command);
    }

    @Override
    public Assessment assess(ByteBuffer command, boolean overfull) {
        return store.assess(command, overfull);
    }

    @Override
    public int levelOf(ByteBuffer command) {
        return store.levelOf(command);
    }

    @Override
    public Access access() {
        return store.access();
    }

    @Override
    public Chunks freeze() {
        return store.freeze();
    }

    @Override
    public void restore(Chunks content) {
        store.restore(content);
    }

    @Override
    public IncrementalTask<Runnable> restoring(Chunks content) {
        return store.restoring(content);
    }

    @Override
    public long version() {
        return store.version();
    }

    @Override
    public void runsAt(int level) {
        store.runsAt(level);
    }

    @Override
    public long hash() {
        return store.hash();
    }

    @Override
    public long effort() {
        return store.effort();
    }

    @Override
    public long sizeBytes() {
        return store.sizeBytes();
    }
}
