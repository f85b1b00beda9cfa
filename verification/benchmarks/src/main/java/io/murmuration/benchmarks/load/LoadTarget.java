package io.murmuration.benchmarks.load;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A store of three servers, accessed through its own client. Thread-safe. Operations return at once
 * and complete on a thread of the client. Callers stop waiting after a while; the operation may
 * still take effect then.
 */
public interface LoadTarget extends Servers {

    /** Writes a key for the first time. */
    default CompletionStage<?> create(int key, byte[] value) {
        return write(key, value);
    }

    /** Overwrites a key. Completed when the write is durable on a majority. */
    CompletionStage<?> write(int key, byte[] value);

    /**
     * Reads a key, linearizably.
     *
     * @return the size of its value in bytes; fails if there is no such key
     */
    CompletionStage<Integer> read(int key);

    /**
     * Opens watches of all keys. Once they are open, a write is completed when each of them has
     * received it.
     */
    default CompletionStage<?> watch(int watchers) {
        throw new IllegalStateException("this store is not measured with watchers");
    }

    /** Executes a command that only this target knows, and returns the line that answers it. */
    default String answer(List<String> words) throws InterruptedException, ExecutionException, TimeoutException {
        return Answering.unknown(words);
    }
}
