package io.murmuration.benchmarks.coordination;

import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The store of this project. */
final class CoordinationLoad implements LoadTarget {

    private final AskingNode node;
    private final Kv store;

    private CoordinationLoad(List<String> addresses) throws InterruptedException, ExecutionException, TimeoutException {
        node = new AskingNode(addresses);
        store = node.coordination().kv();
    }

    /** Main program of the client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, CoordinationLoad::new);
    }

    private static Bytes key(int key) {
        return Bytes.of("k" + key);
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        return store.put(key(key), Bytes.wrap(value));
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        return store.find(Op.Range.of(key(key)), ReadMode.LINEARIZABLE)
                .thenApply(found -> found.first().orElseThrow().value().size());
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
