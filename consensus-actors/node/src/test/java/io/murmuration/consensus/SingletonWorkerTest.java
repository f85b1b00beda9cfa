package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Singleton workers, on real nodes in this process. */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(120)
class SingletonWorkerTest {

    /** The worker's answer. */
    record Answer(String node, long token, int number) implements WireMessage {}

    sealed interface Command extends WireMessage permits Ask, Fail, Goodbye, Bulk {}

    record Ask(int number, ActorRef<Answer> replyTo) implements Command {}

    record Fail() implements Command {}

    record Goodbye() implements Command {}

    record Bulk(String text) implements Command {}

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, TestNode> nodes = new LinkedHashMap<>();
    private final BlockingQueue<WorkerEvent> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

    private static <K, V> V at(Map<K, V> map, K key) {
        return Objects.requireNonNull(map.get(key));
    }

    private TestNode taken(String name) {
        return Objects.requireNonNull(nodes.remove(name));
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(TestNode::close);
    }

    private void start(String... names) {
        startWithTtl("10 s", names);
    }

    /** Starts nodes whose workers move {@code ttl} after the last sign of the node. */
    private void startWithTtl(String ttl, String... names) {
        List<CompletionStage<Joined>> starts = new ArrayList<>();
        for (String name : names) {
            TestNode node = TestNode.joined(name, """
                    murmuration.consensus { expect = %d, client.candidate-ttl = %s }
                    """.formatted(names.length, ttl), List.copyOf(nodes.values()));
            nodes.put(name, node);
            starts.add(node.coordination.start());
        }
        starts.forEach(TestNode::get);
    }

    private SingletonWorker<Command> worker(String node) {
        return SingletonWorker.of("billing", Command.class, token -> behavior(node, token))
                .withListener(events::add);
    }

    private Behavior<Command> behavior(String node, long token) {
        return Behaviors.receive(Command.class)
                .onMessage(Ask.class, ask -> {
                    ask.replyTo().tell(new Answer(node, token, ask.number()));
                    return Behaviors.same();
                })
                .onMessage(Fail.class, fail -> {
                    throw new IllegalStateException("wanted by the test");
                })
                .onMessage(Goodbye.class, goodbye -> Behaviors.stopped())
                .onSignal(PostStop.class, signal -> {
                    ends.add(node);
                    return Behaviors.same();
                })
                .build();
    }

    private Answer ask(String from, ActorRef<Command> worker) {
        TestProbe<Answer> probe = at(nodes, from).kit.createTestProbe(Answer.class);
        worker.tell(new Ask(1, probe.getRef()));
        return probe.receiveMessage(PATIENCE);
    }

    private Answer askUntilAnswered(String from, ActorRef<Command> worker) {
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        ActorRef<Answer> listener = at(nodes, from).kit.spawn(Behaviors.receiveMessage(answer -> {
            answers.add(answer);
            return Behaviors.same();
        }));
        try {
            while (true) {
                worker.tell(new Ask(1, listener));
                Answer answer = answers.poll(100, TimeUnit.MILLISECONDS);
                if (answer != null) {
                    return answer;
                }
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T found = queue.poll(30, TimeUnit.SECONDS);
        assertThat(found).isNotNull();
        return found;
    }

    private Map<String, ActorRef<Command>> everywhere() {
        Map<String, ActorRef<Command>> proxies = new LinkedHashMap<>();
        nodes.forEach((name, node) -> proxies.put(name, node.coordination.singleton(worker(name))));
        return proxies;
    }

    @Test
    void everyNodeReachesTheRunningWorker() {
        start("a", "b", "c");

        Map<String, ActorRef<Command>> proxies = everywhere();

        Answer first = askUntilAnswered("a", at(proxies, "a"));
        assertThat(askUntilAnswered("b", at(proxies, "b"))).isEqualTo(first);
        assertThat(askUntilAnswered("c", at(proxies, "c"))).isEqualTo(first);
    }

    @Test
    void aNodeThatLeavesHandsTheWorkerOver() throws InterruptedException {
        start("a", "b", "c");
        Map<String, ActorRef<Command>> proxies = everywhere();
        Answer before = ask("a", at(proxies, "a"));
        String other = before.node().equals("a") ? "b" : "a";
        TestNode leaving = taken(before.node());

        CompletionStage<?> gone = CoordinatedShutdown.get(Adapter.toClassic(leaving.kit.system()))
                .runAll(CoordinatedShutdown.unknownReason());
        assertThat(next(ends)).isEqualTo(before.node());
        Answer after = askUntilAnswered(other, at(proxies, other));
        assertThat(after.node()).isNotEqualTo(before.node());
        assertThat(after.token()).isGreaterThan(before.token());
        get(gone);
        leaving.close();
    }

    @Test
    @Tag("slow")
    void aMessageThatIsTooLargeForRemotingIsReportedAsLost() throws InterruptedException {
        start("a", "b", "c");
        Map<String, ActorRef<Command>> proxies = everywhere();
        String other = ask("a", at(proxies, "a")).node().equals("a") ? "b" : "a";
        ask(other, at(proxies, other));

        at(proxies, other).tell(new Bulk("x".repeat(300_000)));

        WorkerEvent event = next(events);
        while (!(event instanceof WorkerEvent.Dropped)) {
            event = next(events);
        }
        assertThat(((WorkerEvent.Dropped) event).why())
                .contains(Bulk.class.getName(), "akka.remote.artery.advanced.maximum-frame-size");
        assertThat(ask(other, at(proxies, other)).number()).isEqualTo(1);
    }

    /** Waits for another candidate: without one the worker would start on the same node again. */
    private void awaitCandidates(String worker, int count) {
        Kv kv = nodes.values().iterator().next().coordination.kv();
        while (get(ElectionWatch.once(kv, Election.prefix(WorkerNames.singleton(worker))))
                        .size()
                < count) {
            Thread.onSpinWait();
        }
    }

    @Test
    void aNodeThatStaysHandsTheWorkerOverOnRequest() throws InterruptedException {
        start("a", "b", "c");
        Map<String, ActorRef<Command>> proxies = everywhere();
        Answer before = ask("a", at(proxies, "a"));
        String other = before.node().equals("a") ? "b" : "a";
        awaitCandidates("billing", 3);
        assertThat(get(at(nodes, other).coordination.handOver("billing"))).isFalse();

        assertThat(get(at(nodes, before.node()).coordination.handOver("billing")))
                .isTrue();

        assertThat(next(ends)).isEqualTo(before.node());
        assertThat(askUntilAnswered(other, at(proxies, other)).node()).isNotEqualTo(before.node());
    }

    @Test
    void anotherNodeRunsTheWorkerWhenItsNodeDies() {
        startWithTtl("1 s", "a", "b", "c");
        Map<String, ActorRef<Command>> proxies = everywhere();
        Answer before = ask("a", at(proxies, "a"));
        taken(before.node()).close();
        String other = nodes.keySet().iterator().next();

        Answer after = askUntilAnswered(other, at(proxies, other));

        assertThat(after.token()).isGreaterThan(before.token());
    }

    @Test
    void aFailedWorkerRestartsWithTheSameToken() throws InterruptedException {
        start("a");
        ActorRef<Command> worker = at(nodes, "a").coordination.singleton(worker("a"));
        Answer before = ask("a", worker);

        worker.tell(new Fail());
        next(ends);

        // Messages that were sent before the death was detected are lost.
        assertThat(askUntilAnswered("a", worker)).isEqualTo(before);
    }

    @Test
    void anotherTypeUnderTheNameIsRefusedWithBoth() throws InterruptedException {
        start("a");
        TestNode node = at(nodes, "a");
        ActorRef<Command> worker = node.coordination.singleton(worker("a"));
        SingletonWorker<String> other =
                SingletonWorker.of("billing", String.class, token -> Behaviors.<String>ignore());

        assertThat(node.coordination.singleton(worker("a"))).isEqualTo(worker);
        assertThatThrownBy(() -> node.coordination.singleton(other))
                .hasMessageContaining("'billing'")
                .hasMessageContaining(String.class.getName())
                .hasMessageContaining(Command.class.getName());
        assertThat(ask("a", worker).node()).isEqualTo("a");
    }

    @Test
    void anotherTypeOnAnotherNodeIsRefusedThere() throws InterruptedException {
        start("a", "b", "c");
        ask("a", at(nodes, "a").coordination.singleton(worker("a")));
        BlockingQueue<WorkerEvent> heard = new LinkedBlockingQueue<>();
        ActorRef<String> other = at(nodes, "b")
                .coordination
                .singleton(SingletonWorker.of("billing", String.class, token -> Behaviors.<String>ignore())
                        .withListener(heard::add));
        other.tell("hello");

        assertThat(next(heard)).isInstanceOf(WorkerEvent.Refused.class);
        assertThat(next(heard)).isInstanceOf(WorkerEvent.Dropped.class);
    }

    @Test
    void tagsSayWhereItMayRun() {
        start("a");
        TestNode node = at(nodes, "a");
        SingletonWorker<Command> elsewhere = worker("a").withTag("disk", "fast").withBuffer(0);
        ActorRef<Command> worker = node.coordination.singleton(elsewhere);
        worker.tell(new Fail());

        assertThat(get(node.coordination.election("other").candidates())).isEmpty();
        assertThat(ends).isEmpty();
    }
}
