package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * One session with each server, used in turn. A read is {@code sync} and {@code getData} sent one
 * behind the other: a session's requests are served in order, so the second sees what the first
 * waited for, and the pair costs one wait.
 */
final class ZooKeeperLoad implements LoadTarget {

    private static final int SESSION_MILLIS = 10_000;
    private static final String TOP = "/k";

    private final Modes modes;
    private final List<ZooKeeper> sessions = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();

    private ZooKeeperLoad(List<String> addresses) throws IOException {
        modes = new Modes(addresses);
        for (String address : addresses) {
            sessions.add(new ZooKeeper(address, SESSION_MILLIS, event -> {}));
        }
    }

    /** Serves as the load's client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, ZooKeeperLoad::new);
    }

    private ZooKeeper session() {
        return sessions.get(Math.floorMod(turn.getAndIncrement(), sessions.size()));
    }

    static String path(int key) {
        return TOP + key;
    }

    @Override
    public CompletionStage<?> create(int key, byte[] value) {
        return create(session(), path(key), value);
    }

    static CompletionStage<?> create(ZooKeeper session, String znode, byte[] value) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        session.create(
                znode,
                value,
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, path, context, name) -> end(done, code, path, value.length),
                null);
        return done;
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        return write(session(), path(key), value);
    }

    static CompletionStage<?> write(ZooKeeper session, String znode, byte[] value) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        session.setData(znode, value, -1, (code, path, context, stat) -> end(done, code, path, value.length), null);
        return done;
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        ZooKeeper session = session();
        return sync(session, path(key)).thenCombine(read(session, path(key), null), (nothing, size) -> size);
    }

    static CompletionStage<Integer> read(ZooKeeper session, String znode, @Nullable Watcher watcher) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        session.getData(
                znode,
                watcher,
                (code, path, context, value, stat) -> end(done, code, path, value == null ? 0 : value.length),
                null);
        return done;
    }

    static CompletableFuture<Integer> sync(ZooKeeper session, String znode) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        session.sync(znode, (code, path, context) -> end(done, code, path, 0), null);
        return done;
    }

    static void end(CompletableFuture<Integer> operation, int code, String path, int size) {
        if (code == Code.OK.intValue()) {
            operation.complete(size);
        } else {
            operation.completeExceptionally(KeeperException.create(Code.get(code), path));
        }
    }

    @Override
    public Role role(int server) {
        return modes.role(server);
    }

    @Override
    public void close() {
        close(sessions);
    }

    static void close(Collection<ZooKeeper> sessions) {
        for (ZooKeeper session : sessions) {
            try {
                session.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
