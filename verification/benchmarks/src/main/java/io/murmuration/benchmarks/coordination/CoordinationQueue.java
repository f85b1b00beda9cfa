package io.murmuration.benchmarks.coordination;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.QueueTarget;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.Bytes;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The queue of this project, with one consumer whose threads work on the items. */
final class CoordinationQueue extends QueueTarget {

    private static final int PREFETCH = 1_000;
    private static final int THREADS = 4;

    private final AskingNode node;
    private final Queue queue;

    private CoordinationQueue(List<String> addresses)
            throws InterruptedException, ExecutionException, TimeoutException {
        node = new AskingNode(addresses);
        queue = node.coordination().queue("load").withPrefetch(PREFETCH);
        queue.work(THREADS, item -> consumed(item.content().toArray(), null));
    }

    /** Main program of the client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, CoordinationQueue::new);
    }

    @Override
    protected void put(byte[] item) {
        queue.put(Bytes.wrap(item)).whenComplete((done, failure) -> sent(item, failure));
    }

    @Override
    public Role role(int server) {
        return node.role(server);
    }

    @Override
    public void close() {
        node.close();
    }
}
