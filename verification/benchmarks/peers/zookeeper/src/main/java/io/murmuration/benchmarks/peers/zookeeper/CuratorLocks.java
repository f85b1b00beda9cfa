package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.LockClient;
import io.murmuration.benchmarks.load.LockTarget;
import io.murmuration.benchmarks.load.Turns;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/**
 * One session with each server; a waiter is a thread with a mutex of its own, on one of them in
 * turn. The token is the number that ZooKeeper gave to the waiter's node.
 */
final class CuratorLocks implements LockTarget {

    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 10_000;
    private static final int RETRY_MILLIS = 100;
    private static final int DIGITS_OF_A_NUMBER = 10;

    private final Modes modes;
    private final List<CuratorFramework> sessions = new ArrayList<>();

    private CuratorLocks(List<String> addresses) {
        modes = new Modes(addresses);
        for (String address : addresses) {
            CuratorFramework session = CuratorFrameworkFactory.newClient(
                    address, SESSION_MILLIS, CONNECT_MILLIS, new RetryForever(RETRY_MILLIS));
            session.start();
            sessions.add(session);
        }
    }

    /** Serves as the client process whose waiters contend. */
    public static void main(String[] arguments) throws Exception {
        LockClient.main(arguments, CuratorLocks::new);
    }

    @Override
    public void contend(String lock, int waiters, Turns turns) {
        for (int i = 0; i < waiters; i++) {
            Mutex mutex = new Mutex(sessions.get(i % sessions.size()), "/" + lock);
            int waiter = i;
            Thread thread = new Thread(() -> comeAndGo(mutex, waiter, turns), "waiter-" + i);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void comeAndGo(Mutex mutex, int waiter, Turns turns) {
        while (!turns.isOver()) {
            try {
                mutex.acquire();
                turns.taken(waiter, mutex.token());
                turns.givingBack();
                mutex.release();
            } catch (Exception e) {
                // Whatever it is, this turn is lost; Curator has waited long enough by itself.
                turns.failed(e);
            }
        }
        turns.left();
    }

    @Override
    public Role role(int server) {
        return modes.role(server);
    }

    @Override
    public void close() {
        sessions.forEach(CuratorFramework::close);
    }

    /** The mutex as it is, with its node's number made visible. */
    private static final class Mutex extends InterProcessMutex {

        Mutex(CuratorFramework session, String path) {
            super(session, path);
        }

        /** Only for the thread that holds it. */
        long token() {
            String path = getLockPath();
            return Long.parseLong(path.substring(path.length() - DIGITS_OF_A_NUMBER));
        }
    }
}
