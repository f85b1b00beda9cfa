package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.log.Disk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Work on a disk that may hang. It has a thread of its own, since the JVM cannot end a call that
 * hangs, and is given up only if no call returns for a while.
 */
final class WatchedRead {

    private final int patienceSeconds;

    /** Counted and not measured, so that a pause of the process is no hang. */
    private final AtomicInteger silentSeconds = new AtomicInteger();

    private volatile String place;
    private volatile boolean isGivenUp;

    /** @param name stands for the folder until that is open */
    WatchedRead(String name, int patienceSeconds) {
        place = name;
        this.patienceSeconds = patienceSeconds;
    }

    /**
     * Returns the result of the work, or throws its failure.
     *
     * @param discard takes a result that comes too late
     * @throws IllegalStateException if the disk hangs
     */
    <T> T await(Supplier<Disk> folder, Function<Disk, T> work, Consumer<T> discard) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    Disk disk = folder.get();
                    place = disk.place();
                    return work.apply(watched(Disk.class, disk));
                },
                WatchedRead::start);
        while (!result.handle((done, failure) -> true)
                .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                .join()) {
            if (silentSeconds.incrementAndGet() > patienceSeconds) {
                isGivenUp = true;
                result.minimalCompletionStage().thenAccept(discard);
                throw new IllegalStateException(place + ": the disk has not answered for " + patienceSeconds + " s");
            }
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    boolean isGivenUp() {
        return isGivenUp;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "murmuration-log-reader");
        thread.setDaemon(true);
        thread.start();
    }

    /** Work that was given up may only close its files, as the folder may have another log now. */
    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (isGivenUp
                            && method.getExceptionTypes().length > 0
                            && !method.getName().equals("close")) {
                        throw new IOException("the read was given up");
                    }
                    try {
                        Object answer = method.invoke(target, arguments);
                        return answer instanceof Disk.File file ? watched(Disk.File.class, file) : answer;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    } finally {
                        silentSeconds.set(0);
                    }
                }));
    }
}
