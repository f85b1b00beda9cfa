package io.murmuration.benchmarks;

import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.store.Home;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.api.RateLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures how exact a rate limit is, and how long a permit takes. */
@Command(
        name = "limit",
        description = "Ten rate limiters at one durable node, or one of them, ask for twice the rate: what they get "
                + "in any 10 s. And the time of a permit below the limit.",
        mixinStandardHelpOptions = true)
final class LimitCommand implements Callable<Integer> {

    private static final int INSTANCES = 10;
    private static final long MAX_RATE = 1_000_000;
    private static final long MILLI = 1_000_000;
    private static final int WINDOW_MILLIS = 10_000;
    private static final int RUN_MILLIS = 13_000;
    private static final int PERMITS = 5_000_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--rates", split = ",", description = "Permits a second, and burst (default: ${DEFAULT-VALUE}).")
    private List<Long> rates = List.of(100L, 10_000L, MAX_RATE);

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (!rates.stream().allMatch(rate -> rate >= 1 && rate <= MAX_RATE)) {
            throw new ParameterException(spec.commandLine(), "--rates must be from 1 to " + MAX_RATE + ": " + rates);
        }
        Map<String, Object> settings = Map.of(
                "akka.actor.provider", "local",
                "murmuration.membership.name", "bench",
                "murmuration.membership.bind.port", "0",
                "murmuration.consensus.expect", 1,
                "murmuration.consensus.data-dir", Home.told().freshWork("limit").toString());
        try (Murmuration node = Murmuration.start(ConfigFactory.parseMap(settings))) {
            List<Figure> figures = new ArrayList<>(List.of(speed(node.coordination())));
            for (long rate : rates) {
                for (int instances : List.of(INSTANCES, 1)) {
                    String subject = rate + " a second, " + instances + " calling";
                    printing.say("limit: " + subject);
                    figures.addAll(shares(subject, rate, ask(node.coordination(), subject, rate, instances)));
                }
            }
            return printing.print("limit", figures);
        }
    }

    private static Figure speed(Coordination coordination) throws InterruptedException {
        RateLimiter limiter = coordination.rateLimiter("speed", RateLimit.perSecond(1_000_000_000));
        List<Double> nanos = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            long begun = System.nanoTime();
            long got = 0;
            for (int i = 0; i < PERMITS; i++) {
                got += limiter.tryAcquire() ? 1 : 0;
            }
            nanos.add((double) (System.nanoTime() - begun) / got);
        }
        return new Figure(
                "below the limit", "ns for a permit, requests included", Spread.of(nanos), Bound.atMost(1_000));
    }

    /** Returns the permits of each millisecond. */
    private static AtomicLongArray ask(Coordination coordination, String name, long rate, int instances)
            throws InterruptedException, ExecutionException {
        AtomicLongArray got = new AtomicLongArray(RUN_MILLIS);
        long begun = System.nanoTime();
        Callable<Long> instance = () -> {
            RateLimiter limiter = coordination.rateLimiter(name, RateLimit.perSecond(rate));
            for (long asked = 0, millis = 0; millis < RUN_MILLIS; millis = (System.nanoTime() - begun) / MILLI) {
                if (asked > 2 * rate * millis / 1_000 / instances) {
                    LockSupport.parkNanos(MILLI);
                    continue;
                }
                asked++;
                if (limiter.tryAcquire() && (millis = (System.nanoTime() - begun) / MILLI) < RUN_MILLIS) {
                    got.incrementAndGet((int) millis);
                }
            }
            return begun;
        };
        ExecutorService threads = Executors.newFixedThreadPool(instances);
        try {
            for (Future<Long> each : threads.invokeAll(Collections.nCopies(instances, instance))) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        return got;
    }

    private static List<Figure> shares(String subject, long rate, AtomicLongArray got) {
        long[] before = new long[RUN_MILLIS + 1];
        for (int i = 0; i < RUN_MILLIS; i++) {
            before[i + 1] = before[i] + got.get(i);
        }
        LongSummaryStatistics windows = IntStream.rangeClosed(WINDOW_MILLIS, RUN_MILLIS)
                .mapToLong(end -> before[end] - before[end - WINDOW_MILLIS])
                .summaryStatistics();
        double refill = rate * WINDOW_MILLIS / 1_000.0;
        return List.of(
                share(
                        subject,
                        "most in 10 s, % of burst and refill",
                        windows.getMax() / (rate + refill),
                        Bound.atMost(101)),
                share(
                        subject,
                        "first 10 s, % of burst and refill",
                        before[WINDOW_MILLIS] / (rate + refill),
                        Bound.atLeast(95)),
                share(subject, "fewest in 10 s, % of refill", windows.getMin() / refill, Bound.atLeast(95)));
    }

    private static Figure share(String subject, String measure, double share, Bound bound) {
        return new Figure(subject, measure, Spread.of(List.of(100 * share)), bound);
    }
}
