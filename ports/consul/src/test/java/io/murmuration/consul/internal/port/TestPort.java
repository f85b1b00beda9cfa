package io.murmuration.consul.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.check.CheckOutcome;
import io.murmuration.consul.internal.check.Network;
import io.murmuration.consul.internal.check.Prober;
import io.murmuration.consul.internal.check.Redirect;
import io.murmuration.consul.internal.check.Targets;
import io.murmuration.services.api.Health;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The server of a node of the testkit, in its virtual time and without sockets. */
final class TestPort {

    /** What has come back. */
    record Reply(int status, Map<String, String> headers, String text) {

        JsonNode json() {
            assertThat(status).as(text).isEqualTo(200);
            return Json.read(text.getBytes(StandardCharsets.UTF_8));
        }

        long index() {
            return Long.parseLong(headers.get("X-Consul-Index"));
        }

        /** Returns a field of each element, which is named by a JSON pointer. */
        List<String> all(String pointer) {
            List<String> texts = new ArrayList<>();
            json().forEach(element -> texts.add(element.at(pointer).asText()));
            return texts;
        }
    }

    /** The addresses of names, for checks. */
    final Map<String, String> names = new ConcurrentHashMap<>();

    /** Where checks have connected to. */
    final List<String> probed = new CopyOnWriteArrayList<>();

    /** The health that each check reports; null = checks get no answer. */
    volatile Health found = Health.PASSING;

    /** Where the program at a host redirects checks to. */
    final Map<String, String> redirects = new ConcurrentHashMap<>();

    /** The headers of requests. */
    final Map<String, String> headers = new ConcurrentHashMap<>();

    /** Where requests come from. */
    volatile String client = "127.0.0.1";

    /** Whether clients have left when their requests are read. */
    volatile boolean isGone;

    /** The tasks that wait while the port's thread is busy; null if it is not. */
    private volatile List<Runnable> heldBack;

    private final Cluster cluster;
    private final PortThread thread;
    private final Server server;

    TestPort(Cluster cluster, Node node) {
        this.cluster = cluster;
        ActorSystem<?> system = node.system();
        thread = new PortThread(
                task -> {
                    List<Runnable> waiting = heldBack;
                    if (waiting == null) {
                        system.executionContext().execute(task);
                    } else {
                        waiting.add(task);
                    }
                },
                Timing.of(system));
        PortSettings settings = PortSettings.from(system.settings().config());
        Prober.Connector connector = (probe, addresses, outcome) -> {
            probed.add(addresses.get(0).getHostAddress() + ":" + probe.port());
            if (redirects.containsKey(probe.host())) {
                Redirect redirect = new Redirect(302, redirects.get(probe.host()));
                outcome.complete(new CheckOutcome(Health.CRITICAL, "302 Found", redirect));
            } else if (found != null) {
                outcome.complete(new CheckOutcome(found, "run " + probed.size()));
            }
        };
        Targets targets = new Targets(settings.checkNetworks(), this::lookUp, thread);
        server = cluster.await(CompletableFuture.supplyAsync(
                () -> {
                    Server made = new Server(
                            system, settings, thread, new Prober(connector, thread, targets, settings.checksAtOnce()));
                    made.start(() -> 0);
                    return made;
                },
                thread));
    }

    private InetAddress[] lookUp(String name) throws UnknownHostException {
        if (!names.containsKey(name)) {
            throw new UnknownHostException(name);
        }
        return new InetAddress[] {Network.parse(names.get(name)).address()};
    }

    /**
     * Sends a request for a path below {@code /v1/}. An apostrophe in the body stands for a quote.
     */
    CompletableFuture<Reply> send(String method, String path, String body) {
        QueryStringDecoder target = new QueryStringDecoder("/v1/" + path);
        Request request = new Request(
                method,
                Bytes.of(target.path()),
                target.parameters(),
                headers::get,
                Bytes.of(body.replace('\'', '"')),
                Network.parse(client).address(),
                null,
                isGone ? CompletableFuture.completedFuture(null) : new CompletableFuture<>());
        return PortThread.done()
                .thenComposeAsync(now -> server.answer(request), thread)
                .thenApply(answer -> {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    answer.body().parts().forEach(bytes::writeBytes);
                    return new Reply(answer.status(), answer.headers(), bytes.toString(StandardCharsets.UTF_8));
                })
                .toCompletableFuture();
    }

    /** The port's thread runs no task meanwhile. */
    void whileBusy(Runnable meanwhile) {
        List<Runnable> waiting = new CopyOnWriteArrayList<>();
        heldBack = waiting;
        meanwhile.run();
        heldBack = null;
        waiting.forEach(thread::execute);
    }

    Reply call(String method, String path, String body) {
        return cluster.await(send(method, path, body));
    }

    Reply get(String path) {
        return call("GET", path, "");
    }

    /** Sends a request that must succeed, and returns the text of its answer. */
    String put(String path, String body) {
        Reply reply = call("PUT", path, body);
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return reply.text();
    }

    void register(String body) {
        put("agent/service/register", body);
    }

    /** Sends a query that waits for a change of what a path shows now. */
    CompletableFuture<Reply> block(String path) {
        CompletableFuture<Reply> query = send(
                "GET",
                path + (path.contains("?") ? "&" : "?") + "index=" + get(path).index(),
                "");
        cluster.time().advance(Duration.ofMillis(100));
        assertThat(query).isNotDone();
        return query;
    }

    /** Returns the ids of the passing instances of a service. */
    List<String> passing(String service) {
        return get("health/service/" + service + "?passing").all("/Service/ID");
    }
}
