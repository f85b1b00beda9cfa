package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.QueueTarget;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/**
 * Curator's queue with a lock path, so that no item is lost if its consumer dies. One session with
 * each server has a producer and a consumer; producers take turns.
 */
final class CuratorQueue extends QueueTarget {

    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 10_000;
    private static final int RETRY_MILLIS = 100;

    private final Modes modes;
    private final List<CuratorFramework> sessions = new ArrayList<>();
    private final List<DistributedQueue<byte[]>> queues = new ArrayList<>();

    private CuratorQueue(List<String> addresses) throws Exception {
        modes = new Modes(addresses);
        for (String address : addresses) {
            CuratorFramework session = CuratorFrameworkFactory.newClient(
                    address, SESSION_MILLIS, CONNECT_MILLIS, new RetryForever(RETRY_MILLIS));
            session.start();
            sessions.add(session);
            DistributedQueue<byte[]> queue = QueueBuilder.builder(session, consumer(), new Plain(), "/queue")
                    .lockPath("/locks")
                    .buildQueue();
            queue.start();
            queues.add(queue);
        }
    }

    /** Serves as the load's client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, CuratorQueue::new);
    }

    private QueueConsumer<byte[]> consumer() {
        return new QueueConsumer<>() {
            @Override
            public void consumeMessage(byte[] item) {
                consumed(item, null);
            }

            @Override
            public void stateChanged(CuratorFramework session, ConnectionState state) {
                // The session reconnects by itself.
            }
        };
    }

    private record Plain() implements QueueSerializer<byte[]> {

        @Override
        public byte[] serialize(byte[] item) {
            return item;
        }

        @Override
        public byte[] deserialize(byte[] bytes) {
            return bytes;
        }
    }

    @Override
    protected void put(byte[] item) {
        try {
            queues.get(Math.floorMod(item[Long.BYTES - 1], queues.size())).put(item);
        } catch (Exception e) {
            sent(item, e);
        }
    }

    @Override
    public Role role(int server) {
        return modes.role(server);
    }

    @Override
    public void close() {
        sessions.forEach(CuratorFramework::close);
    }
}
