package io.murmuration.benchmarks.coordination;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.config.ConfigFormat;
import io.murmuration.config.ConfigService;
import io.murmuration.config.Settings;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.membership.Membership;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A node that follows configuration. It says {@code ready} once it belongs to the cluster, and
 * answers one command a line:
 *
 * <pre>
 * watch N          watching: N settings follow a document that has the time of its publication
 * publish N MS     published NANOS: N versions of it, one every MS ms; the median duration
 * delays           delays NANOS...: from the publication until each reader had it; forgets them
 * fill N           filled MS: N documents of 100 bytes
 * follow N         following MS: these documents are followed, and all were read
 * </pre>
 *
 * <p>Settings are told by system properties.
 */
final class ConfigHost {

    private static final long SECONDS = 120;
    private static final String MEASURED = "measured";
    private static final int AT_ONCE = 64;

    private final ConfigService config;
    private final Queue<Long> delays = new ConcurrentLinkedQueue<>();

    private ConfigHost(ConfigService config) {
        this.config = config;
    }

    public static void main(String[] arguments) {
        try {
            serve();
            Runtime.getRuntime().halt(0);
        } catch (Exception e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void serve() throws Exception {
        PrintStream out = System.out;
        System.setOut(System.err);
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "bench",
                ConfigFactory.load(ConfigFactory.parseResources("murmuration-artery.conf")));
        get(Membership.get(system).join());
        get(Coordination.get(system).start());
        ConfigHost host = new ConfigHost(ConfigService.get(system));
        say(out, "ready");
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                say(out, host.answer(line.split(" ")));
            }
        }
    }

    private String answer(String[] command) throws Exception {
        int count = command.length > 1 ? Integer.parseInt(command[1]) : 0;
        long begun = System.nanoTime();
        switch (command[0]) {
            case "watch" -> {
                watch(count);
                return "watching";
            }
            case "publish" -> {
                return "published " + publish(count, TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[2])));
            }
            case "delays" -> {
                String all = delays.stream().map(String::valueOf).collect(Collectors.joining(" "));
                delays.clear();
                return "delays " + all;
            }
            case "fill" -> {
                fill(count);
                return "filled " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }
            case "follow" -> {
                follow(count);
                return "following " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }
            default -> throw new IllegalArgumentException("no such command: " + command[0]);
        }
    }

    private void watch(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            Settings<Long> published = config.settings(MEASURED, ConfigFormat.json(Long.class), 0L);
            get(published.ready());
            published.follow(sent -> delays.add(System.nanoTime() - sent));
        }
    }

    private long publish(int count, long pauseNanos) throws Exception {
        long[] took = new long[count];
        for (int i = 0; i < count; i++) {
            long begun = System.nanoTime();
            get(config.publish(ConfigEdit.set(MEASURED, Long.toString(begun))));
            took[i] = System.nanoTime() - begun;
            LockSupport.parkNanos(pauseNanos);
        }
        Arrays.sort(took);
        return took[count / 2];
    }

    private void fill(int count) throws Exception {
        for (int from = 0; from < count; from += AT_ONCE) {
            List<ConfigEdit> edits = new ArrayList<>();
            for (int i = from; i < Math.min(count, from + AT_ONCE); i++) {
                edits.add(ConfigEdit.set("document-" + i, "x".repeat(100)));
            }
            get(config.publish(edits.toArray(ConfigEdit[]::new)));
        }
    }

    private void follow(int count) throws Exception {
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(config.settings("document-" + i, ConfigFormat.text(), "")
                    .ready()
                    .toCompletableFuture());
        }
        get(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
        if (all.stream().anyMatch(each -> each.join().isEmpty())) {
            throw new IllegalStateException("a document is missing");
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(SECONDS, TimeUnit.SECONDS);
    }

    private static void say(PrintStream out, String line) {
        out.println(line);
        out.flush();
    }
}
