package io.murmuration.benchmarks.coordination;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.benchmarks.load.Answering;
import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.node.LocalTree;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A process with members that have the default settings, each with its own actor system, sockets
 * and folder. Nodes 0 to 2 found the cluster. It answers each command with numbers:
 *
 * <pre>
 * start FROM TO            starts these nodes at once, without the last number
 * serving                  how many of the nodes have a replica that serves
 * seeing COUNT             how many of them see exactly so many live members
 * singleton                makes those a candidate that are none yet
 * token                    the token of the last singleton that has started here
 * write CALLS PAUSE MILLIS the newest node writes: writes and failures
 * own                      the median time of a write and a local read of it, in microseconds
 * leader                   its messages and processor nanoseconds so far, batched learners, term
 * </pre>
 */
public final class ManyMembers {

    private static final String VALUE = "x".repeat(256);

    private final List<Murmuration> nodes = new ArrayList<>();
    private final AtomicLong token = new AtomicLong();
    private int candidates;

    private ManyMembers() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        PrintStream answers = Answering.ownOutput();
        Answering.serve(Answering.input(), answers, new ManyMembers()::answer);
        Runtime.getRuntime().halt(0);
    }

    private String answer(List<String> words) throws InterruptedException, ExecutionException {
        int[] numbers = words.stream().skip(1).mapToInt(Integer::parseInt).toArray();
        return switch (words.get(0)) {
            case "start" -> start(numbers[0], numbers[1]);
            case "serving" ->
                count(node -> onReplica(node, LocalTree::whyNotReady).isEmpty());
            case "seeing" -> count(node -> node.membership().view().live().size() == numbers[0]);
            case "singleton" -> singleton();
            case "token" -> token.toString();
            case "write" -> write(numbers[0], numbers[1], numbers[2]);
            case "own" -> own();
            case "leader" -> leader();
            default -> Answering.unknown(words);
        };
    }

    private String start(int from, int to) {
        List<CompletableFuture<Murmuration>> starting = IntStream.range(from, to)
                .mapToObj(node -> CompletableFuture.supplyAsync(() -> start(node), work -> new Thread(work).start()))
                .toList();
        starting.forEach(each -> nodes.add(each.join()));
        return Integer.toString(to - from);
    }

    private static Murmuration start(int node) {
        return Murmuration.start(Map.of(
                "murmuration.membership.name", MemberHost.name(node),
                "murmuration.membership.bind.port", MemberHost.port(node),
                "murmuration.membership.seeds", List.of(MemberHost.address(0)),
                "murmuration.consensus.data-dir", MemberHost.name(node)));
    }

    private String count(Predicate<Murmuration> counts) {
        return Long.toString(nodes.stream().filter(counts).count());
    }

    private static <T> T onReplica(Murmuration node, Function<LocalTree, T> question) {
        LocalTree replica = LocalTree.get(node.system());
        return CompletableFuture.supplyAsync(() -> question.apply(replica), replica.thread())
                .join();
    }

    private String singleton() {
        for (; candidates < nodes.size(); candidates++) {
            nodes.get(candidates).coordination().singleton(SingletonWorker.of("one", String.class, given -> {
                token.set(given);
                return Behaviors.ignore();
            }));
        }
        return "1";
    }

    private Kv newest() {
        return nodes.get(nodes.size() - 1).coordination().kv();
    }

    private String write(int inFlight, int pauseMillis, int millis) throws InterruptedException {
        Semaphore free = new Semaphore(inFlight);
        AtomicLong failed = new AtomicLong();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        long writes = 0;
        while (System.nanoTime() - end < 0) {
            free.acquire();
            newest().put("key/" + (writes++ % 100), VALUE).whenComplete((revision, failure) -> {
                failed.addAndGet(failure == null ? 0 : 1);
                free.release();
            });
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
        free.acquire(inFlight);
        return writes + " " + failed;
    }

    private String own() throws InterruptedException, ExecutionException {
        long[] micros = new long[21];
        for (int i = 0; i < micros.length; i++) {
            TimeUnit.MILLISECONDS.sleep(50);
            long begun = System.nanoTime();
            long revision = newest().put("own", VALUE).toCompletableFuture().get();
            newest().status(new ReadMode.AtLeast(revision))
                    .toCompletableFuture()
                    .get();
            micros[i] = (System.nanoTime() - begun) / 1_000;
        }
        Arrays.sort(micros);
        return Long.toString(micros[micros.length / 2]);
    }

    private String leader() {
        for (Murmuration node : nodes) {
            String counted = onReplica(node, ManyMembers::counted);
            if (!counted.isEmpty()) {
                return counted;
            }
        }
        return "error no node of this process leads";
    }

    private static String counted(LocalTree replica) {
        GroupStatus status = replica.status();
        long batched = status.replicas().stream()
                .filter(each -> each.state().equals("batched"))
                .count();
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        return status.role().equals("leader")
                ? replica.messages() + " " + nanos + " " + batched + " " + status.term()
                : "";
    }
}
