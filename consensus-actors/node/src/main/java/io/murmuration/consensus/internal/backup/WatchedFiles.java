package io.murmuration.consensus.internal.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Uses files on a thread of its own, since the JVM cannot end a call that hangs. Such a call fails
 * after a while, and all others fail at once until it has returned.
 */
public final class WatchedFiles {

    private final int patienceSeconds;
    private final Executor executor =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                Thread thread = new Thread(work, "murmuration-backup-files");
                thread.setDaemon(true);
                return thread;
            });

    private final AtomicInteger silentSeconds = new AtomicInteger();
    private volatile CompletableFuture<?> givenUp = CompletableFuture.completedFuture(true);

    public WatchedFiles(int patienceSeconds) {
        this.patienceSeconds = patienceSeconds;
    }

    /** Only reads of arrays are watched, so the caller needs a buffer. */
    InputStream open(Callable<InputStream> file) throws IOException {
        return new FilterInputStream(await(file)) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                return await(() -> in.read(bytes, from, length));
            }

            @Override
            public int available() {
                return 0;
            }

            // A file would wait here for its read.
            @Override
            public void close() throws IOException {
                if (givenUp.isDone()) {
                    in.close();
                } else {
                    closeLater(in);
                }
            }
        };
    }

    private void closeLater(Object answer) {
        if (answer instanceof InputStream file) {
            var _ = begin(() -> {
                file.close();
                return true;
            });
        }
    }

    private <T> CompletableFuture<T> begin(Callable<T> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                executor);
    }

    /** Gives a long call more time, on any thread. */
    public void progress() {
        silentSeconds.set(0);
    }

    public <T> T await(Callable<T> call) throws IOException {
        if (!givenUp.isDone()) {
            throw new IOException("an earlier call has not ended");
        }
        CompletableFuture<T> result = begin(call);
        if (!ends(result)) {
            givenUp = result.thenAccept(this::closeLater);
            throw new IOException("no answer for " + patienceSeconds + " s");
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** Seconds are counted and not measured, so that a pause of the process is no hang. */
    private boolean ends(CompletableFuture<?> call) {
        progress();
        while (!call.isDone() && silentSeconds.getAndIncrement() < patienceSeconds) {
            call.handle((done, failure) -> true)
                    .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                    .join();
        }
        return call.isDone();
    }
}
