package io.murmuration.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.management.internal.http.ManagementApi;
import io.murmuration.management.internal.node.NodeEndpoint;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.management.JMException;
import javax.management.ObjectName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A service of its own with an endpoint. */
@Tag("real-time")
class ManagementTest {

    private static final String ON = "murmuration.management.enabled = on\n";
    private static final String STORE = "murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }\n";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private ActorSystem<Void> service(String settings) {
        String usual = "murmuration.membership { name = alpha, bind.port = 0, profile = fast }\n"
                + "murmuration.management { bind.port = 0, run-dir = \"" + folder + "\" }\n";
        return ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString(usual + settings).withFallback(ConfigFactory.load()));
    }

    private static void stop(ActorSystem<Void> service) {
        service.terminate();
        service.getWhenTerminated().toCompletableFuture().join();
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private HttpResponse<String> ask(ActorSystem<Void> service, String method, String path)
            throws IOException, InterruptedException {
        int port = get(Management.get(service).start()).getPort();
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Waits until this node is a member for which {@code condition} holds. */
    private static Member await(ActorSystem<Void> service, Predicate<Member> condition) {
        CompletableFuture<Member> found = new CompletableFuture<>();
        Membership.Listening listening = Membership.get(service)
                .listen(
                        new MembershipListener() {
                            @Override
                            public void onSnapshot(MembershipView view) {
                                view.member("alpha").filter(condition).ifPresent(found::complete);
                            }

                            @Override
                            public void onEvent(MembershipEvent event) {
                                if (event instanceof MembershipEvent.MemberChanged change
                                        && condition.test(change.member())) {
                                    found.complete(change.member());
                                }
                            }
                        },
                        Runnable::run);
        try {
            return get(found);
        } finally {
            listening.close();
        }
    }

    private static long connectionsInHeap() throws JMException {
        Object histogram = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return histogram
                .toString()
                .lines()
                .filter(line -> line.contains(" sun.net.httpserver.HttpConnection "))
                .mapToLong(line -> Long.parseLong(line.trim().split("\\s+", -1)[1]))
                .sum();
    }

    @Test
    void connectionsThatEndEarlyTakeNoHeap() throws Exception {
        ActorSystem<Void> service = service(ON);
        try {
            int port = get(Management.get(service).start()).getPort();
            long before = connectionsInHeap();

            for (int each = 0; each < 200; each++) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.getOutputStream()
                            .write("PUT /tags HTTP/1.1\r\nContent-Length: 9\r\n\r\n{".getBytes(StandardCharsets.UTF_8));
                    socket.shutdownOutput();
                    socket.getInputStream().readAllBytes();
                }
            }

            assertThat(connectionsInHeap() - before).isLessThan(100);
        } finally {
            stop(service);
        }
    }

    /** As after a start that failed: the process would never end. */
    @Test
    void anEndpointThatStartsAfterTheActorSystemHasEndedIsClosed() throws Exception {
        ActorSystem<Void> service = service(STORE);
        Membership.get(service);
        stop(service);

        NodeEndpoint endpoint = NodeEndpoint.start(
                service,
                Optional.empty(),
                Optional.empty(),
                ManagementApi.Settings.at(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false, List.of()));

        Awaitility.await("the port is closed")
                .atMost(60, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThatIOException()
                        .isThrownBy(() -> new Socket(
                                        InetAddress.getLoopbackAddress(),
                                        endpoint.address().getPort())
                                .close()));
    }

    @Test
    void aServiceHasAnEndpointBeforeAndAfterItJoins() throws Exception {
        ActorSystem<Void> service = service(ON + STORE);
        try {
            assertThat(ask(service, "GET", "/health/live").statusCode()).isEqualTo(200);
            assertThat(ask(service, "GET", "/health/ready").body()).contains("has not joined");
            for (String request : new String[] {"GET /kv?all", "GET /kv/watch?all", "PUT /tags", "POST /leave"}) {
                HttpResponse<String> refused = ask(service, request.split(" ", -1)[0], request.split(" ", -1)[1]);
                assertThat(refused.statusCode()).as(request).isEqualTo(503);
                assertThat(refused.body()).as(request).contains("has not joined the cluster yet");
            }

            get(Membership.get(service).join());

            InetSocketAddress address = get(Management.get(service).start());
            Member self = await(service, member -> member.endpoint("http").isPresent());
            assertThat(self.endpoint("http")).contains("http://127.0.0.1:" + address.getPort());
            assertThat(new RunDirectory(folder).running())
                    .extracting(RunFile::name)
                    .containsExactly("alpha");
            assertThat(ask(service, "GET", "/members").body()).contains("\"name\":\"alpha\"");
            assertThat(ask(service, "PUT", "/kv?key=a").statusCode()).isEqualTo(200);
            assertThat(ask(service, "GET", "/health/ready?agreement").body().strip())
                    .isEqualTo("{\"ready\":true}");
        } finally {
            stop(service);
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void theLeaderHasTheMetricsOfQueuesAndJobs() throws Exception {
        ActorSystem<Void> service = service(ON + STORE);
        try {
            get(Membership.get(service).join());
            Queue queue = Coordination.get(service).queue("mail");
            get(queue.put(QueueItem.of("one"), QueueItem.of("two").withPriority(3)));
            Coordination.get(service).every("good", Duration.ofMillis(100), run -> {});
            Coordination.get(service).every("bad", Duration.ofMillis(100), run -> {
                throw new IOException("disk full");
            });

            Awaitility.await("the next reading")
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> ask(service, "GET", "/metrics")
                            .body()
                            .contains("murmuration_queue_ready{queue=\"mail\"} 2"));
            Awaitility.await("a later one")
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> ask(service, "GET", "/metrics")
                            .body()
                            .matches("(?s).*murmuration_queue_oldest_seconds\\{queue=\"mail\"} [1-9].*"));
            assertThat(ask(service, "GET", "/metrics").body())
                    .contains("murmuration_queue_dead{queue=\"mail\"} 0", "murmuration_queues_left_out 0");
            Awaitility.await("the jobs' first runs")
                    .atMost(60, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(
                                    ask(service, "GET", "/metrics").body())
                            .containsPattern("murmuration_job_last_success_timestamp_seconds\\{name=\"good\"} [1-9]")
                            .doesNotContain("murmuration_job_last_success_timestamp_seconds{name=\"bad\"}")
                            .contains("murmuration_job_failures{name=\"good\"} 0")
                            .containsPattern("murmuration_job_failures\\{name=\"bad\"} [1-9]")
                            .contains("murmuration_jobs_left_out 0"));
        } finally {
            stop(service);
        }
    }

    @Test
    void aNodeThatIsToldToLeaveLeavesAndItsServiceGoesOn() throws Exception {
        ActorSystem<Void> service = service(ON);
        try {
            get(Membership.get(service).join());
            await(service, member -> member.endpoint("http").isPresent());

            assertThat(ask(service, "POST", "/leave").statusCode()).isEqualTo(202);

            await(service, member -> member.state() == MemberState.LEFT);
            assertThat(service.getWhenTerminated().toCompletableFuture()).isNotDone();
            assertThat(ask(service, "GET", "/health/ready").statusCode()).isEqualTo(503);
        } finally {
            stop(service);
        }
    }

    @Test
    void anEndpointThatIsOffTouchesNothing() {
        ActorSystem<Void> service = service("");
        try {
            assertThat(Management.get(service).started).isFalse();
            assertThat(service.hasExtension(Membership.Id.getInstance())).isFalse();
        } finally {
            stop(service);
        }
    }

    @Test
    void aTakenPortIsReplacedOrLoggedInOneLine() throws Exception {
        CompletableFuture<ILoggingEvent> error = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                error.complete(event);
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(Management.class);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = "murmuration.management.bind.port = " + taken.getLocalPort() + "\n";
            ActorSystem<Void> moved = service(ON + port);
            assertThat(get(Management.get(moved).start()).getPort()).isNotEqualTo(taken.getLocalPort());
            stop(moved);

            log.addAppender(appender);
            ActorSystem<Void> without = service(ON + port + "murmuration.management.any-port = off");
            assertThat(get(error.thenApply(ILoggingEvent::getFormattedMessage)))
                    .contains(":" + taken.getLocalPort(), "murmuration.management.bind.port")
                    .doesNotContain("\n");
            assertThat(get(error).getThrowableProxy()).isNull();
            assertThat(get(Membership.get(without).join()).self()).isEqualTo("alpha");
            stop(without);
        } finally {
            log.detachAppender(appender);
        }
    }
}
