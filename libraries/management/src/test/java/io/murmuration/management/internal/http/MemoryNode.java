package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.management.Management;
import io.murmuration.membership.Membership;
import io.murmuration.services.Services;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A cluster of one node in memory with its endpoint, for all tests of a class. */
final class MemoryNode implements BeforeAllCallback, AfterAllCallback {

    private static final ObjectMapper JSON = new ObjectMapper();

    private ActorSystem<Void> system;
    private Path folder;
    private InetSocketAddress address;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        folder = Files.createTempDirectory("run");
        system = ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString("""
                        murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                        murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                        # A job that has never run is listed only while this session lives, also on a busy machine.
                        murmuration.consensus.client.candidate-ttl = 10 minutes
                        murmuration.management { bind.port = 0, run-dir = "%s" }
                        """.formatted(folder)).withFallback(ConfigFactory.load()));
        address = get(Management.get(system).start());
        get(coordination().kv().put("ready", ""));
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
        Files.delete(folder);
    }

    Coordination coordination() {
        return Coordination.get(system);
    }

    /** Returns the store with the rights of this access. */
    ClusterStore store(Coordination access) {
        return new ClusterStore(access, membership(), system, () -> "");
    }

    ActorSystem<?> system() {
        return system;
    }

    LocalTree tree() {
        return LocalTree.get(system);
    }

    Membership membership() {
        return Membership.get(system);
    }

    Services services() {
        return Services.get(system);
    }

    static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    RawRequest open(String method, String path, String body) throws IOException {
        return new RawRequest(address, method, path, "Host: 127.0.0.1:" + address.getPort() + "\r\n", body);
    }

    /** Sends a request, and returns its response if it has this status. */
    JsonNode ask(int status, String method, String path, String body) throws IOException {
        try (RawRequest answer = open(method, path, body)) {
            String text = answer.body();
            if (answer.head().stream().anyMatch("Transfer-Encoding: chunked"::equalsIgnoreCase)) {
                text = text.replaceAll("(^|\r\n)\\p{XDigit}+\r\n", "");
            }
            assertThat(answer.status()).as(text).isEqualTo(status);
            return JSON.readTree(text);
        }
    }
}
