package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.membership.Groups;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class MurmurationTest {

    private static Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "murmuration.membership.name", "alone",
                "murmuration.membership.bind.port", 0,
                "murmuration.membership.profile", "fast",
                "murmuration.consensus.expect", 1,
                "murmuration.consensus.storage", "memory",
                "murmuration.consensus.raft.segment-size", "1 MiB"));
        settings.putAll(more);
        return settings;
    }

    @Test
    void aNodeIsUsedWithoutAnActorSystem() throws InterruptedException {
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            node.awaitCluster(Duration.ofMinutes(1));

            Coordination coordination = node.coordination();
            coordination.locked(
                    "count",
                    Duration.ofSeconds(30),
                    held -> assertThat(get(coordination.kv().commit(Txn.onlyIf(held.guard(), Op.put("count", "1"))))
                                    .succeeded())
                            .isTrue());

            assertThat(get(coordination.kv().get("count")).orElseThrow().value().utf8())
                    .isEqualTo("1");
            assertThat(node.name()).isEqualTo("alone");
            assertThat(node.membership().view().live()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"lock, false", ".log, false", ".log, true", ".snap, false"})
    void anIdleNodeThatLosesAFileAnswersNoReadButGivesABackup(String ending, boolean isReplaced, @TempDir Path folder)
            throws Exception {
        Map<String, Object> onDisk =
                Map.of("murmuration.consensus.storage", "disk", "murmuration.consensus.data-dir", folder.toString());
        try (Murmuration node = Murmuration.start(settings(onDisk))) {
            node.awaitCluster(Duration.ofMinutes(1));
            Kv kv = node.coordination().kv().within(Duration.ofSeconds(1));
            long revision = get(node.coordination().kv().put("kept", "yes"));
            CompletableFuture<String> stopped = new CompletableFuture<>();
            node.coordination()
                    .listen(
                            event -> {
                                if (event instanceof CoordinationEvent.Stopped stop) {
                                    stopped.complete(stop.why());
                                }
                            },
                            Runnable::run);

            try (Stream<Path> files = Files.list(folder.resolve("groups/store"))) {
                Path lost = files.filter(file -> file.toString().endsWith(ending))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
                if (isReplaced) {
                    Files.move(Files.copy(lost, folder.resolve("copy")), lost, StandardCopyOption.ATOMIC_MOVE);
                } else {
                    Files.delete(lost);
                }
            }

            assertThat(get(stopped)).contains("was deleted");
            assertThat(get(node.coordination().backup()).revision()).isEqualTo(revision);
            assertThat(kv.get("any").toCompletableFuture())
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(CoordinationException.class);
        }
    }

    @Test
    @Tag("slow")
    void anInstanceStartsAndSavesItsStoreWhileTheCommonPoolIsBlocked(@TempDir Path folder) throws InterruptedException {
        Map<String, Object> settings = new HashMap<>(settings(Map.of(
                "murmuration.consensus.transient",
                true,
                "murmuration.consensus.storage",
                "disk",
                "murmuration.consensus.data-dir",
                folder.resolve("first").toString(),
                "murmuration.consensus.arbiter.url",
                folder.resolve("arbiter").toString())));
        Semaphore end = new Semaphore(0);
        int threads = ForkJoinPool.getCommonPoolParallelism();
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(end::acquireUninterruptibly);
        }
        try {
            assertTimeoutPreemptively(Duration.ofMinutes(2), () -> {
                try (Murmuration first = Murmuration.start(settings)) {
                    first.awaitCluster(Duration.ofMinutes(1));
                    get(first.membership().stats());
                    get(first.coordination().kv().put("kept", "yes"));
                }
            });
        } finally {
            end.release(threads);
        }

        settings.put("murmuration.consensus.data-dir", folder.resolve("next").toString());
        try (Murmuration next = Murmuration.start(settings)) {
            next.awaitCluster(Duration.ofMinutes(1));
            assertThat(get(next.coordination().kv().get("kept"))).isPresent();
        }
    }

    @Test
    void aMessageThatAnActorSendsAsTheSystemEndsIsReported() {
        CompletableFuture<WorkerEvent.Dropped> reported = new CompletableFuture<>();
        EntityType<Integer> type = EntityType.of("it", Integer.class, 1, entity -> Behaviors.<Integer>ignore())
                .withListener(event -> {
                    if (event instanceof WorkerEvent.Dropped dropped) {
                        reported.complete(dropped);
                    }
                });
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            EntityRef<Integer> entity = node.coordination().entities(type).entity("ann");
            Behavior<Object> lastWord = Behaviors.receiveSignal((context, signal) -> {
                entity.tell(1);
                return Behaviors.same();
            });
            node.system().systemActorOf(lastWord, "last-word", Props.empty());
        }

        assertThat(reported)
                .succeedsWithin(Duration.ofSeconds(30))
                .extracting(WorkerEvent.Dropped::count)
                .isEqualTo(1L);
    }

    @Test
    void codeUnderALockMayAskForTheSameLockAgain() throws InterruptedException {
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            Coordination coordination = node.coordination();
            List<Long> tokens = new ArrayList<>();

            coordination.locked("a", Duration.ofSeconds(30), outer -> {
                tokens.add(outer.token());
                coordination.locked("b", Duration.ofSeconds(30), other -> {
                    coordination.locked("a", Duration.ZERO, inner -> tokens.add(inner.token()));
                    assertThat(outer.isValid()).isTrue();
                });
            });

            assertThat(tokens).hasSize(2);
            assertThat(tokens.get(1)).isEqualTo(tokens.get(0));
        }
    }

    @Test
    void aLockThatIsGrantedWhileItsThreadIsInterruptedIsReleased() throws InterruptedException {
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            node.awaitCluster(Duration.ofMinutes(1));
            Coordination coordination = node.coordination();
            CompletableFuture<Held> granted =
                    coordination.locks().lock("a").acquireAsync().toCompletableFuture();
            get(granted);

            Lock.withdraw(granted);

            coordination.locks().lock("a").acquire(Duration.ofSeconds(30)).release();
        }
    }

    @Test
    void aListenerMayCloseItsNode() throws Exception {
        Murmuration node = Murmuration.start(settings(Map.of()));
        node.awaitCluster(Duration.ofMinutes(1));

        node.coordination().kv().put("last", "word").thenRun(node::close);

        node.system().getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    @Tag("slow")
    void aNodeDoesNotWaitForTheConsumerThatClosesIt() throws Exception {
        Murmuration node = Murmuration.start(settings(Map.of("murmuration.consensus.shutdown.timeout", "10 m")));
        node.awaitCluster(Duration.ofMinutes(1));
        DurableTopic orders = node.coordination().topic("orders");
        orders.publish("stop");

        orders.consume("billing", DurableTopic.Start.oldest(), message -> node.close());

        node.system().getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @Test
    void aThreadWithAnotherClassLoaderStartsANode() throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            assertThat(node.name()).isEqualTo("alone");
            assertThat(thread.getContextClassLoader()).isEqualTo(ClassLoader.getPlatformClassLoader());
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void aShadedJarWithTheDefaultsOfOneLibraryIsNamed() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(new ClassLoader(before) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                List<URL> all = Collections.list(super.getResources(name));
                return Collections.enumeration(name.equals("reference.conf") ? all.subList(0, 1) : all);
            }
        });
        try {
            assertThatThrownBy(() -> Murmuration.start(settings(Map.of())))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("a shaded jar must append");
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void groupsWithoutRemotingNameTheSettingToRemove() {
        try (Murmuration node = Murmuration.start(settings(Map.of("akka.actor.provider", "local")))) {
            ActorRef<String> actor = node.system().systemActorOf(Behaviors.empty(), "member", Props.empty());

            assertThatThrownBy(() -> node.membership().groups().join(Groups.Key.of("a", String.class), actor))
                    .hasMessageContaining("remove akka.actor.provider = local");
        }
    }

    @Test
    void aRequestBeforeThereIsAClusterSaysWhatTheNodeWaitsFor() {
        try (Murmuration node = Murmuration.start(settings(Map.of("murmuration.consensus.expect", 3)))) {
            var request =
                    node.coordination().kv().within(Duration.ofMillis(500)).put("key", "value");

            assertThatThrownBy(() -> request.toCompletableFuture().get())
                    .hasMessageContaining("alone sees 1 of 3 voters: [alone]; start the others");
        }
    }

    @Test
    void aTakenPortIsNamed() throws Exception {
        try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            Map<String, Object> settings = settings(Map.of("murmuration.membership.bind.port", taken.getLocalPort()));

            assertThatThrownBy(() -> Murmuration.start(settings))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("bind.port")
                    .hasMessageContaining(Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void aTakenPortOfConsensusIsNamedAtOnce() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, Object> settings = settings(Map.of("murmuration.consensus.bind.port", taken.getLocalPort()));

            assertThatThrownBy(() -> Murmuration.start(settings))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("cannot listen at 127.0.0.1:" + taken.getLocalPort());
        }
    }

    @Test
    void aMissingEnvironmentVariableAndAWrongSettingAreNamed() {
        Config missing = ConfigFactory.parseString("murmuration.membership.name = ${NO_SUCH_NODE}");
        assertThatThrownBy(() -> Murmuration.start(missing))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("set the environment variable NO_SUCH_NODE");

        assertThatThrownBy(() -> Murmuration.start(settings(Map.of("murmuration.membership.bind.port", "abc"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("murmuration.membership.bind.port = \"abc\": must be a whole number");
    }

    @Test
    void aNodeThatMissesOthersSaysSo() {
        try (Murmuration node = Murmuration.start(settings(Map.of("murmuration.consensus.expect", 3)))) {
            assertThatThrownBy(() -> node.awaitCluster(Duration.ofSeconds(3)))
                    .isInstanceOf(CoordinationException.class)
                    .hasMessageContaining("no cluster after 3.0 s")
                    .hasMessageContaining("3");

            CompletableFuture<CoordinationEvent> first = new CompletableFuture<>();
            node.coordination().listen(first::complete, Runnable::run);
            assertThat(first.orTimeout(30, TimeUnit.SECONDS).join())
                    .as("a late listener hears what the node waits for")
                    .isInstanceOf(CoordinationEvent.Waiting.class);
        }
    }

    @Test
    void jobsAndCallbacksHaveTheClassLoaderOfTheThreadThatStartedTheNode() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        ClassLoader own = new ClassLoader(before) {};
        CompletableFuture<ClassLoader> ofJob = new CompletableFuture<>();
        CompletableFuture<ClassLoader> ofCallback = new CompletableFuture<>();
        thread.setContextClassLoader(own);
        try (Murmuration node = Murmuration.start(settings(Map.of()))) {
            thread.setContextClassLoader(before);
            node.coordination()
                    .kv()
                    .watch(
                            WatchSpec.of(KeyRange.ALL),
                            event -> ofCallback.complete(Thread.currentThread().getContextClassLoader()));
            node.coordination()
                    .every(
                            "job",
                            Duration.ofMillis(100),
                            run -> ofJob.complete(Thread.currentThread().getContextClassLoader()));

            assertThat(List.of(get(ofJob), get(ofCallback))).containsOnly(own);
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
