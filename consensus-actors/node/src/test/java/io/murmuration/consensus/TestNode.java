package io.murmuration.consensus;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One of several real nodes in this process, with its data in memory. */
public final class TestNode implements AutoCloseable {

    private static final String SETTINGS = """
            murmuration {
              membership {
                bind.port = 0
                profile = fast
                join { retry = 50 ms, grace = 20 s }
              }
              consensus {
                storage = memory
                raft.segment-size = 1 MiB
              }
            }
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              actor.testkit.typed.system-shutdown-default = 60 s
              coordinated-shutdown.run-by-actor-system-terminate = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
              actor.default-dispatcher.fork-join-executor.parallelism-max = 2
            }
            """;

    public final ActorTestKit kit;
    final Membership membership;
    public final Coordination coordination;

    private TestNode(ActorTestKit kit) {
        this.kit = kit;
        membership = Membership.get(kit.system());
        coordination = Coordination.get(kit.system());
    }

    /**
     * Creates a node that has joined the membership of {@code others}, but has not started
     * consensus.
     */
    public static TestNode joined(String name, String settings, List<TestNode> others) {
        Config config = ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString("murmuration.membership.name = " + name))
                .withFallback(ConfigFactory.parseString(SETTINGS))
                .withFallback(ConfigFactory.parseResources("murmuration-artery.conf"))
                .withFallback(ConfigFactory.load())
                .resolve();
        TestNode node = new TestNode(ActorTestKit.create("cluster", config));
        List<Address> seeds = new ArrayList<>();
        for (TestNode other : others) {
            seeds.add(other.membership
                    .view()
                    .member(other.membership.self().name())
                    .orElseThrow()
                    .address());
        }
        get(node.membership.join(seeds));
        return node;
    }

    public static <T> T get(CompletionStage<T> future) {
        try {
            return future.toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (Exception e) {
            throw new AssertionError("not within 60 s", e);
        }
    }

    /** Repeats a request until the answer is as expected, and returns it. */
    static <T> T await(Supplier<CompletionStage<T>> question, Predicate<T> wanted) {
        CompletableFuture<T> found = new CompletableFuture<>();
        ask(question, wanted, found);
        return get(found);
    }

    private static <T> void ask(
            Supplier<CompletionStage<T>> question, Predicate<T> wanted, CompletableFuture<T> found) {
        question.get().whenComplete((answer, failure) -> {
            if (failure == null && wanted.test(answer)) {
                found.complete(answer);
            } else if (!found.isDone()) {
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)
                        .execute(() -> ask(question, wanted, found));
            }
        });
    }

    /** Stops the node like a process at SIGTERM: in order, with time to transfer leadership. */
    public void leave() {
        get(CoordinatedShutdown.get(Adapter.toClassic(kit.system())).runAll(CoordinatedShutdown.jvmExitReason()));
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }
}
