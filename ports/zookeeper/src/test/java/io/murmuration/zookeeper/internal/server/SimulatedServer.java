package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A {@link TestPort} whose effects are late, or wait. Its calls of the store and its writes to
 * sockets are its steps. It tells the {@link Judge} what its replica applies.
 */
final class SimulatedServer implements Server.Effects, ZnodeListener {
    private static final int MOST_DELAY_MILLIS = 30;

    final Node node;
    final TestPort port;

    /** While set, the node's client is stuck, and the replica and the sockets are not. */
    boolean isStalled;

    /** While set, no step takes effect. */
    boolean isFrozen;

    boolean isDead;

    /** Runs before each step. */
    Runnable beforeStep = () -> {};

    int snapshots;

    private final Judge judge;
    private final SplittableRandom random;
    private final Kv kv;
    private final ArrayDeque<Runnable> calls = new ArrayDeque<>();
    private final ArrayDeque<Runnable> writes = new ArrayDeque<>();
    private Server.Effects real;

    SimulatedServer(Cluster cluster, Node node, Judge judge, SplittableRandom random) {
        this.node = node;
        this.judge = judge;
        this.random = random;
        kv = node.coordination().kv();
        port = new TestPort(cluster, node, TestPort.SETTINGS, effects -> {
            real = effects;
            return this;
        });
        port.thread.execute(() -> LocalTree.get(node.system()).listen(this, judge::failed));
        cluster.time().advance(Duration.ZERO);
    }

    /** Runs work on the server's thread a little later, so never beside the test's thread. */
    void soon(Runnable work) {
        kv.client()
                .timing()
                .after(Duration.ofMillis(1 + random.nextInt(MOST_DELAY_MILLIS)), () -> port.thread.execute(work));
    }

    /** Lets the steps that wait take effect. */
    void goOn() {
        isFrozen = false;
        isStalled = false;
        soon(this::drain);
    }

    private void drain() {
        while (!isFrozen && !writes.isEmpty()) {
            writes.remove().run();
        }
        while (!isFrozen && !isStalled && !calls.isEmpty()) {
            calls.remove().run();
        }
    }

    /** The server does something to a socket. */
    void writes(Runnable step) {
        beforeStep.run();
        writes.add(step);
        while (!isFrozen && !writes.isEmpty()) {
            writes.remove().run();
        }
    }

    @Override
    public void call(
            ClientActor.Ask ask, Duration within, Consumer<Response> done, Consumer<CoordinationException> failed) {
        beforeStep.run();
        calls.add(() -> real.call(ask, within, done, failed));
        soon(this::drain);
    }

    @Override
    public long nowNanos() {
        return real.nowNanos();
    }

    @Override
    public void wake() {
        real.wake();
    }

    @Override
    public void changed(Change change, String path, AccessList acl, long zxid) {
        port.server.changed(change, path, acl, zxid);
    }

    @Override
    public void applied(ZnodeRequest request, Outcome outcome) {
        if (request instanceof ZnodeRequest.Write write
                && outcome.error() == null
                && !write.ops().isEmpty()) {
            judge.written(write, outcome.zxid());
        }
        port.server.applied(request, outcome);
    }

    @Override
    public void sessionEnded(long session, long zxid) {
        judge.ended(session, zxid, nowNanos());
        port.server.sessionEnded(session, zxid);
    }

    @Override
    public void replaced() {
        snapshots++;
        port.server.replaced();
    }
}
