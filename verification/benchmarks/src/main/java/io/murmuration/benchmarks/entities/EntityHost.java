package io.murmuration.benchmarks.entities;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.entities.Echo.Ping;
import io.murmuration.benchmarks.entities.Echo.Pong;
import io.murmuration.benchmarks.load.Answering;
import java.io.BufferedReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * One of three nodes that run entities and a singleton. It answers commands, one a line, each with
 * its first word and some numbers:
 *
 * <pre>
 * locate                        the node of the singleton
 * settle                        nothing, when the entities are spread and no longer move
 * window TARGET IN_FLIGHT MS    asks a second to other nodes; TARGET is entities or singleton
 * sweep IDS TIMEOUT_MS          nothing, when each of so many ids has answered
 * heap                          bytes in use after a full collection, and actors alive
 * load                          nothing; it asks entities and singleton from now on
 * unload                        asks answered and failed since then: of entities, of the singleton
 * stop                          nothing; the node leaves in good order, and the process ends
 * </pre>
 */
public final class EntityHost {

    /** The name of the actor system. */
    public static final String NAME = "bench";

    /** Slots, or shards: ten for each node of a cluster that may grow to ten. */
    public static final int SLOTS = 100;

    public static final int NODES = 3;

    /**
     * With this system property, each ping of an entity is saved. It has the URL of Akka's journal.
     */
    public static final String SAVES = "benchmark.saves";

    private static final int IN_FLIGHT = 256;
    private static final String TEXT = "sixteen letters.";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final int SETTLE_SECONDS = 60;
    private static final List<String> BUSY_IDS =
            IntStream.range(0, 1_500).mapToObj(i -> "busy-" + i).toList();

    /** A library that runs the actors. */
    @FunctionalInterface
    public interface Library {

        /** Joins the cluster, and offers to run entities and the singleton. */
        Node start(ActorSystem<Void> system, Echo echo) throws Exception;
    }

    /** Asks an entity with {@link #ping}. */
    @FunctionalInterface
    public interface Asking {

        CompletionStage<Pong> ask(String id, Duration timeout);
    }

    /** The ways to the actors, wherever they run. */
    public record Node(Asking entities, ActorRef<Echo.Command> singleton) {}

    private final int number;
    private final ActorSystem<Void> system;
    private final Echo echo;
    private final Node node;
    private final List<AskLoop> loads = new ArrayList<>();
    private List<String> elsewhere = List.of();

    private EntityHost(int number, ActorSystem<Void> system, Library library) throws Exception {
        this.number = number;
        this.system = system;
        echo = new Echo(number);
        node = library.start(system, echo);
    }

    /** Runs the node with this number. Ends the JVM when its input or its actor system ends. */
    public static void run(int number, Config settings, Library library) {
        PrintStream answers = Answering.ownOutput();
        try (BufferedReader commands = Answering.input()) {
            Config binding = ConfigFactory.parseString(
                    "akka.actor.serialization-bindings { \"" + Echo.Wire.class.getName() + "\" = jackson-cbor }");
            ActorSystem<Void> system =
                    ActorSystem.create(Behaviors.empty(), NAME, ConfigFactory.load(binding.withFallback(settings)));
            system.getWhenTerminated().thenRun(() -> Runtime.getRuntime().halt(0));
            Answering.serve(commands, answers, new EntityHost(number, system, library)::answer);
        } catch (Exception e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Returns the message of every ask. */
    public static Echo.Command ping(ActorRef<Pong> replyTo) {
        return new Ping(TEXT, replyTo);
    }

    private String answer(List<String> words) throws InterruptedException, ExecutionException, TimeoutException {
        String numbers = "";
        switch (words.get(0)) {
            case "locate" -> numbers = " " + places(1, any -> askSingleton(SHORT_TIMEOUT))[0];
            case "settle" -> settle();
            case "window" ->
                numbers = " " + window(words.get(1), Integer.parseInt(words.get(2)), Long.parseLong(words.get(3)));
            case "sweep" -> {
                Duration timeout = Duration.ofMillis(Long.parseLong(words.get(2)));
                places(Integer.parseInt(words.get(1)), i -> node.entities().ask("idle-" + i, timeout));
            }
            case "heap" -> numbers = " " + heap() + " " + echo.alive();
            case "load" -> {
                loads.add(endless(inTurn(BUSY_IDS)));
                loads.add(endless(any -> askSingleton(TIMEOUT)));
            }
            case "unload" -> numbers = unload();
            case "stop" -> system.terminate();
            default -> {
                return Answering.unknown(words);
            }
        }
        return words.get(0) + numbers;
    }

    private CompletionStage<Pong> askSingleton(Duration timeout) {
        return AskPattern.ask(node.singleton(), EntityHost::ping, timeout, system.scheduler());
    }

    private LongFunction<CompletionStage<Pong>> inTurn(List<String> ids) {
        return i -> node.entities().ask(ids.get((int) (i % ids.size())), TIMEOUT);
    }

    /** Returns the node that has answered, for each of so many asks. */
    private static int[] places(int count, LongFunction<CompletionStage<Pong>> ask)
            throws InterruptedException, ExecutionException, TimeoutException {
        int[] places = new int[count];
        new AskLoop(ask, (pong, i) -> places[(int) i] = pong.node())
                .start(IN_FLIGHT, count)
                .await();
        return places;
    }

    private void settle() throws InterruptedException, ExecutionException, TimeoutException {
        int[] before = {};
        for (int second = 0; second < SETTLE_SECONDS; second++) {
            int[] places = places(BUSY_IDS.size(), inTurn(BUSY_IDS));
            if (Arrays.equals(before, places) && isSpread(places)) {
                elsewhere = IntStream.range(0, places.length)
                        .filter(i -> places[i] != number)
                        .mapToObj(BUSY_IDS::get)
                        .toList();
                return;
            }
            before = places;
            TimeUnit.SECONDS.sleep(1);
        }
        throw new TimeoutException("the entities still move, or are not spread, after " + SETTLE_SECONDS + " s");
    }

    private static boolean isSpread(int[] places) {
        int[] counts = new int[NODES];
        Arrays.stream(places).forEach(place -> counts[place]++);
        // Similar ids do not fill the slots evenly, so a third of the slots may have far fewer.
        return Arrays.stream(counts).allMatch(count -> count >= places.length / (3 * NODES));
    }

    private double window(String target, int inFlight, long millis)
            throws InterruptedException, ExecutionException, TimeoutException {
        AtomicBoolean here = new AtomicBoolean();
        AskLoop loop = new AskLoop(
                target.equals("singleton") ? any -> askSingleton(TIMEOUT) : inTurn(elsewhere), (pong, any) -> {
                    if (pong.node() == number) {
                        here.set(true);
                    }
                });
        long begun = System.nanoTime();
        loop.start(inFlight, Long.MAX_VALUE);
        TimeUnit.MILLISECONDS.sleep(millis);
        double rate = loop.answered() * 1e9 / (System.nanoTime() - begun);
        loop.finish();
        if (here.get() || loop.failed() > 0) {
            throw new IllegalStateException(here.get() ? "an actor has moved to the node that asks" : loop.failure());
        }
        return rate;
    }

    /**
     * Reads what the collection has left. The present use would include the new buffer of each
     * thread.
     */
    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static AskLoop endless(LongFunction<CompletionStage<Pong>> ask) {
        return new AskLoop(ask, (pong, any) -> {}).start(IN_FLIGHT, Long.MAX_VALUE);
    }

    private String unload() throws InterruptedException, ExecutionException, TimeoutException {
        StringBuilder numbers = new StringBuilder();
        for (AskLoop load : loads) {
            load.finish();
            numbers.append(' ').append(load.answered()).append(' ').append(load.failed());
            if (load.failed() > 0) {
                System.err.println(load.failed() + " asks have failed, the last with " + load.failure());
            }
        }
        loads.clear();
        return numbers.toString();
    }
}
