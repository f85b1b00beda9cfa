package io.murmuration.benchmarks.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The process that loads a store. It reads one command a line and answers each by one line, until
 * its input ends:
 *
 * <pre>
 * roles                           roles LEADER FOLLOWER ABSENT
 * preload                         preloaded 1024
 * watch N                         watching N
 * window write|read N MILLIS      see {@link Window#toLine}
 * failover PID MILLIS             failover NANOS, or failover none
 * </pre>
 *
 * <p>Other commands go to {@link LoadTarget#answer}. What cannot be done is answered by {@code
 * error} and the reason. One thread at a time.
 */
public final class LoadClient {

    private static final int PRELOADED_AT_ONCE = 64;
    private static final long PRELOAD_SECONDS = 20;
    private static final long WATCH_SECONDS = 60;

    private final LoadTarget target;
    private final int keys;
    private final ClosedLoop loop;

    LoadClient(LoadTarget target, int keys, int valueBytes) {
        this.target = target;
        this.keys = keys;
        this.loop = new ClosedLoop(target, keys, valueBytes);
    }

    /** Creates the target after the arguments were parsed. */
    public interface Opening {
        /** Opens a client of the servers at these addresses, each {@code host:port}. */
        LoadTarget open(List<String> addresses) throws Exception;
    }

    /**
     * The main program of a peer's client. Its arguments are three addresses, the number of keys
     * and the size of a value. Ends the JVM when its input ends, even if the peer's client still
     * has threads.
     */
    public static void main(String[] arguments, Opening opening) throws Exception {
        PrintStream answers = Answering.ownOutput();
        if (arguments.length != Servers.COUNT + 2) {
            System.err.println("expected three addresses, the number of keys and the bytes of a value");
            System.exit(2);
        }
        List<String> addresses = List.of(arguments).subList(0, Servers.COUNT);
        int keys = Integer.parseInt(arguments[Servers.COUNT]);
        int valueBytes = Integer.parseInt(arguments[Servers.COUNT + 1]);
        try (LoadTarget target = opening.open(addresses);
                BufferedReader commands = Answering.input()) {
            new LoadClient(target, keys, valueBytes).serve(commands, answers);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    void serve(BufferedReader commands, PrintStream answers) throws IOException, InterruptedException {
        Answering.serve(commands, answers, words -> switch (words.get(0)) {
            case "roles" -> target.rolesLine();
            case "preload" -> preload();
            case "watch" -> watch(Integer.parseInt(words.get(1)));
            case "window" -> window(words.get(1).equals("write"), words.get(2), words.get(3));
            case "failover" -> failover(Long.parseLong(words.get(1)), Duration.ofMillis(Long.parseLong(words.get(2))));
            default -> target.answer(words);
        });
    }

    private String preload() throws InterruptedException, ExecutionException, TimeoutException {
        for (int first = 0; first < keys; first += PRELOADED_AT_ONCE) {
            List<CompletableFuture<?>> creations = new ArrayList<>();
            for (int key = first; key < Math.min(keys, first + PRELOADED_AT_ONCE); key++) {
                creations.add(target.create(key, loop.value(key)).toCompletableFuture());
            }
            CompletableFuture.allOf(creations.toArray(CompletableFuture<?>[]::new))
                    .get(PRELOAD_SECONDS, TimeUnit.SECONDS);
        }
        return "preloaded " + keys;
    }

    private String watch(int watchers) throws InterruptedException, ExecutionException, TimeoutException {
        target.watch(watchers).toCompletableFuture().get(WATCH_SECONDS, TimeUnit.SECONDS);
        return "watching " + watchers;
    }

    private String window(boolean writes, String inFlight, String millis) throws InterruptedException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(millis));
        return loop.run(writes, Integer.parseInt(inFlight), nanos).toLine();
    }

    private String failover(long leader, Duration within) throws InterruptedException {
        ProcessHandle process = ProcessHandle.of(leader)
                .orElseThrow(() -> new IllegalStateException("no process has the id " + leader));
        return new FailoverProbe(target, loop, keys, System::nanoTime)
                .nextWriteAfter(process::destroyForcibly, within)
                .map(time -> "failover " + time.toNanos())
                .orElse("failover none");
    }
}
