package io.murmuration.benchmarks.coordination;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.load.Servers.Role;
import io.murmuration.consensus.Coordination;
import io.murmuration.membership.Membership;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A node with {@code role = client} that has joined. System properties set its name and its seeds,
 * like all other settings.
 */
final class AskingNode implements AutoCloseable {

    private static final long JOIN_SECONDS = 60;
    private static final long ASK_MILLIS = 1_000;

    private final List<String> addresses;
    private final ActorSystem<Void> system;
    private final Coordination coordination;

    /** Starts it and waits until it belongs to the cluster of the servers at these addresses. */
    AskingNode(List<String> addresses) throws InterruptedException, ExecutionException, TimeoutException {
        this.addresses = addresses;
        system = ActorSystem.create(Behaviors.empty(), "load", ConfigFactory.load());
        Membership.get(system).join().toCompletableFuture().get(JOIN_SECONDS, TimeUnit.SECONDS);
        coordination = Coordination.get(system);
        coordination.start().toCompletableFuture().get(JOIN_SECONDS, TimeUnit.SECONDS);
    }

    Coordination coordination() {
        return coordination;
    }

    Role role(int server) {
        try {
            String role = coordination
                    .admin()
                    .status(addresses.get(server))
                    .toCompletableFuture()
                    .get(ASK_MILLIS, TimeUnit.MILLISECONDS)
                    .role();
            return switch (role) {
                case "leader" -> Role.LEADER;
                case "follower" -> Role.FOLLOWER;
                default -> Role.ABSENT;
            };
        } catch (ExecutionException | TimeoutException e) {
            return Role.ABSENT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Role.ABSENT;
        }
    }

    @Override
    public void close() {
        system.terminate();
    }
}
