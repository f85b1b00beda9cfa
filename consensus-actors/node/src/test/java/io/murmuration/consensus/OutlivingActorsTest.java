package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.await;
import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.WorkerLocation;
import io.murmuration.security.PrivateFiles;
import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node stops, its process lives on, and the thread of an actor does not return. */
@Tag("real-time")
@Tag("slow")
class OutlivingActorsTest {

    private static final String KEEPER = "murmuration-detached-client";
    private static final String STOPS_SOON = """
            murmuration.consensus { role = client, shutdown.timeout = 5 s, client.candidate-ttl = 60 s }
            akka.actor.default-dispatcher.fork-join-executor { parallelism-min = 6, parallelism-max = 6 }
            akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1 s
            """;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.worker.StandIn");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final Map<String, CompletableFuture<Boolean>> gates = new ConcurrentHashMap<>();
    private final List<TestNode> nodes = new ArrayList<>();

    private String common;
    private TestNode other;
    private TestNode node;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
        Path file = folder.resolve("node.keys");
        PrivateFiles.create(file);
        Files.writeString(file, Authority.create("shop", Instant.now()).anyNode(Duration.ofDays(1), Instant.now()));
        common = "murmuration.security.keys = \"" + file + "\"\nmurmuration.consensus.expect = 1\n";
        other = started("other", "");
        node = started("node", STOPS_SOON);
    }

    private TestNode started(String name, String settings) {
        TestNode started =
                TestNode.joined(name, common + settings, nodes.stream().limit(1).toList());
        nodes.add(started);
        get(started.coordination.start());
        return started;
    }

    @AfterEach
    void end() {
        gates.values().forEach(gate -> gate.complete(true));
        nodes.forEach(TestNode::close);
        logger.detachAppender(appender);
        logger.setLevel(null);
    }

    private CompletableFuture<Boolean> gate(String name) {
        return gates.computeIfAbsent(name, first -> new CompletableFuture<>());
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(30, TimeUnit.SECONDS));
    }

    /** Waits for its gate at each message, and ignores interrupts. */
    private Behavior<String> deaf(String worker) {
        return Behaviors.receiveMessage(message -> {
            CompletableFuture<Boolean> gate = gate(worker);
            seen.add(worker + " is busy");
            gate.join();
            return Behaviors.same();
        });
    }

    /** Starts a singleton that is stuck on the node, and whose successor would run on the other. */
    private void stuck(String worker) throws InterruptedException {
        ActorRef<String> actor =
                node.coordination.singleton(SingletonWorker.of(worker, String.class, token -> deaf(worker)));
        actor.tell("work");
        assertThat(next()).isEqualTo(worker + " is busy");
        succeed(worker);
    }

    private void succeed(String worker) {
        other.coordination.singleton(SingletonWorker.of(worker, String.class, token -> {
            seen.add(worker + " succeeds");
            return Behaviors.ignore();
        }));
        await(() -> ElectionWatch.once(other.coordination.kv(), prefix(worker)), queue -> queue.size() == 2);
    }

    private static Bytes prefix(String singleton) {
        return Election.prefix(WorkerNames.singleton(singleton));
    }

    /** Waits until a stand-in leads, and returns its lease. */
    private long standIn(String election) {
        List<LockEntry> queue = await(
                () -> ElectionWatch.once(other.coordination.kv(), Election.prefix(election)),
                all -> all.stream().anyMatch(entry -> entry.isHeld() && entry.priority() == WorkerLocation.STAND_IN));
        return queue.stream().filter(LockEntry::isHeld).findAny().orElseThrow().session();
    }

    private static void awaitRenewal(TestNode at, long lease) {
        AtomicLong before = new AtomicLong(Long.MAX_VALUE);
        await(
                () -> at.coordination.leases().describe(lease),
                state -> state.remainingMillis() > before.getAndSet(state.remainingMillis()));
    }

    private void awaitLog(String... parts) {
        await(
                () -> CompletableFuture.completedFuture(logged),
                lines -> lines.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains)));
    }

    private static Thread keeper() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(KEEPER))
                .max(Comparator.comparingLong(Thread::threadId))
                .orElseThrow();
    }

    private static void assertEnds(Thread thread) throws InterruptedException {
        thread.join(30_000);
        assertThat(thread.isAlive()).isFalse();
    }

    @Test
    void eachWorkerKeepsItsPlaceUntilItsOwnThreadReturns() throws InterruptedException {
        stuck("billing");
        stuck("mail");

        node.leave();

        long lease = standIn(WorkerNames.singleton("mail"));
        Thread keeper = keeper();
        assertThat(keeper.isDaemon()).isTrue();
        awaitLog("worker=mail", "lease revoke " + Long.toHexString(lease), "dispatcher", "CompletableFuture.join");
        assertThat(seen).isEmpty();
        gate("billing").complete(true);
        assertThat(next()).isEqualTo("billing succeeds");
        awaitRenewal(other, lease);
        assertThat(seen).isEmpty();
        gate("mail").complete(true);
        assertThat(next()).isEqualTo("mail succeeds");
        assertEnds(keeper);
    }

    @Test
    void theThreadOfAChildWithoutAGuardKeepsThePlaceOfItsOwnWorkerOnly() throws InterruptedException {
        stuck("mail");
        node.coordination.singleton(SingletonWorker.of(
                "billing",
                String.class,
                token -> Behaviors.setup(context -> {
                    context.spawnAnonymous(deaf("billing")).tell("work");
                    return Behaviors.empty();
                })));
        assertThat(next()).isEqualTo("billing is busy");
        succeed("billing");

        node.leave();

        awaitRenewal(other, standIn(WorkerNames.singleton("billing")));
        assertThat(seen).isEmpty();
        gate("billing").complete(true);
        assertThat(next()).isEqualTo("billing succeeds");
    }

    @Test
    void thePlaceIsKeptAtTheOnlyVoterWhenThatStartsAgainInTheSameProcess(@TempDir Path data)
            throws InterruptedException {
        nodes.forEach(TestNode::close);
        nodes.clear();
        String alone =
                STOPS_SOON + "murmuration.consensus { role = voter, storage = disk, data-dir = \"" + data + "\" }";
        node = started("node", alone);
        node.coordination
                .singleton(SingletonWorker.of("billing", String.class, token -> deaf("billing")))
                .tell("work");
        assertThat(next()).isEqualTo("billing is busy");
        node.leave();
        other = TestNode.joined("node", common + alone, List.of());
        nodes.add(other);
        get(other.coordination.start());

        long lease = standIn(WorkerNames.singleton("billing"));
        awaitRenewal(other, lease);
        awaitRenewal(other, lease);
    }

    @Test
    void aPlaceThatAnAdminHasFreedIsNotTakenAgain() throws InterruptedException {
        stuck("billing");
        node.leave();
        Thread keeper = keeper();

        get(other.coordination.leases().revoke(standIn(WorkerNames.singleton("billing"))));

        assertThat(next()).isEqualTo("billing succeeds");
        awaitLog("worker=billing", "reason=the lease was revoked");
        assertEnds(keeper);
        assertThat(get(ElectionWatch.once(other.coordination.kv(), prefix("billing"))))
                .extracting(LockEntry::node)
                .containsExactly("other");
    }

    @Test
    void onlyTheSlotOfTheBusyEntityIsKept() throws InterruptedException {
        EntityType<String> type = EntityType.of("cart", String.class, 4, entity -> deaf("cart"));
        Entities<String> carts = node.coordination.entities(type);
        await(() -> CompletableFuture.completedFuture(carts.stats()), stats -> stats.slotsHere() == 4);
        carts.entity("ann").tell("work");
        assertThat(next()).isEqualTo("cart is busy");

        node.leave();

        standIn(WorkerNames.slots("cart") + carts.slotOf("ann"));
        Entities<String> successors = other.coordination.entities(type);
        await(() -> CompletableFuture.completedFuture(successors.stats()), stats -> stats.slotsHere() == 3);
        gate("cart").complete(true);
        await(() -> CompletableFuture.completedFuture(successors.stats()), stats -> stats.slotsHere() == 4);
    }

    @Test
    void noSuccessorStartsIfTheStoreStandsStillWhileTheNodeStops() throws InterruptedException {
        stuck("billing");
        CompletableFuture<Boolean> store = gate("store");
        other.kit
                .system()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("murmuration.consensus.replica-dispatcher"))
                .execute(() -> {
                    seen.add("the store stands still");
                    store.join();
                });
        assertThat(next()).isEqualTo("the store stands still");

        node.leave();
        awaitLog("worker=billing", "problem=the store is slow");
        store.complete(true);

        awaitRenewal(other, standIn(WorkerNames.singleton("billing")));
        assertThat(seen).isEmpty();
    }

    @Test
    void thePlaceIsKeptOverArteryWhenTheRemotingOfTheNodeHasEnded() throws InterruptedException {
        nodes.forEach(TestNode::close);
        nodes.clear();
        common = """
                include "murmuration-consensus-artery.conf"
                murmuration.consensus { transport = artery, expect = 1 }
                """;
        other = started("other", "");
        node = started("node", STOPS_SOON);
        stuck("billing");

        node.leave();

        long lease = standIn(WorkerNames.singleton("billing"));
        await(() -> CompletableFuture.completedFuture(hasRemoting(node)), open -> !open);
        awaitRenewal(other, lease);
        awaitRenewal(other, lease);
        assertThat(detachedThreads()).isNotEmpty().allMatch(Thread::isDaemon);
        assertThat(seen).isEmpty();
        gate("billing").complete(true);
        assertThat(next()).isEqualTo("billing succeeds");
        await(() -> CompletableFuture.completedFuture(detachedThreads()), List::isEmpty);
    }

    private static boolean hasRemoting(TestNode node) {
        Address address = node.kit.system().address();
        try (Socket socket = new Socket(address.host().get(), address.getPort().orElseThrow())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static List<Thread> detachedThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("murmuration-detached"))
                .toList();
    }

    @Test
    void thePlaceIsKeptAtAVoterThatTheNodeNeverKnew() throws InterruptedException {
        stuck("billing");
        node.leave();
        long lease = standIn(WorkerNames.singleton("billing"));
        TestNode third = started("third", "");

        get(other.coordination.decommission(Duration.ofSeconds(60)));
        awaitRenewal(third, lease);
        awaitRenewal(third, lease);
        other.leave();

        awaitRenewal(third, lease);
        awaitRenewal(third, lease);
        assertThat(seen).isEmpty();
    }
}
