package io.murmuration.benchmarks.coordination;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import io.murmuration.consensus.AtomicCounter;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** One counter of this project: a write adds one. */
final class CoordinationCounter implements LoadTarget {

    private final AskingNode node;
    private final AtomicCounter counter;

    private CoordinationCounter(List<String> addresses)
            throws InterruptedException, ExecutionException, TimeoutException {
        node = new AskingNode(addresses);
        counter = node.coordination().counter("load");
    }

    /** Main program of the client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, CoordinationCounter::new);
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        return counter.increment();
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        throw new UnsupportedOperationException("reads of a counter are not measured");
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
