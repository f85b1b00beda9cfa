package io.murmuration.benchmarks.coordination;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.Membership;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A node of three that all may run one worker. It says {@code ready} once it belongs to the
 * cluster, {@code running TOKEN} and {@code stopped TOKEN} when the worker does so here, and
 * answers one command a line:
 *
 * <pre>
 * role    role leader, or what else its replica is
 * lead    leading, once it is asked for: refused or not, role tells what came of it
 * leave   nothing: it leaves in good order
 * </pre>
 *
 * <p>Settings are told by system properties; the only argument is its own endpoint.
 */
final class SingletonHost {

    private static final long SECONDS = 60;
    private static final String WORKER = "measured";

    private SingletonHost() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream out = System.out;
        System.setOut(System.err);
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "bench",
                ConfigFactory.load(ConfigFactory.parseResources("murmuration-artery.conf")));
        system.getWhenTerminated().thenRun(() -> Runtime.getRuntime().halt(0));
        get(Membership.get(system).join());
        Coordination coordination = Coordination.get(system);
        get(coordination.start());
        coordination.singleton(SingletonWorker.of(WORKER, String.class, token -> Behaviors.ignore())
                .withListener(event -> {
                    if (event instanceof WorkerEvent.Started started) {
                        say(out, "running " + started.token());
                    } else if (event instanceof WorkerEvent.Stopped stopped) {
                        say(out, "stopped " + stopped.token());
                    }
                }));
        say(out, "ready");
        serve(system, coordination.admin(), arguments[0], out);
    }

    private static void serve(ActorSystem<Void> system, GroupAdmin admin, String endpoint, PrintStream out)
            throws Exception {
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                if (line.equals("leave")) {
                    system.terminate();
                } else {
                    say(out, answer(line, admin, endpoint));
                }
            }
        }
    }

    private static String answer(String command, GroupAdmin admin, String endpoint) throws InterruptedException {
        try {
            if (command.equals("role")) {
                return "role " + get(admin.status(endpoint)).role();
            }
            if (command.equals("lead")) {
                long replica = get(admin.status(endpoint)).replica();
                // Rejected until the leader has heard from a restarted node again.
                return get(admin.transfer(replica).handle((done, refused) -> "leading"));
            }
            return "error no such command: " + command;
        } catch (ExecutionException | TimeoutException e) {
            return "error " + e;
        }
    }

    private static <T> T get(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(SECONDS, TimeUnit.SECONDS);
    }

    private static void say(PrintStream out, String line) {
        synchronized (out) {
            out.println(line);
            out.flush();
        }
    }
}
