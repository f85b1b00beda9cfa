package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.WireMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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

/** A sharded worker, on real nodes in this process. */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(120)
@Tag("slow")
class ShardedWorkerTest {

    record Answer(String node, int slot, long token) implements WireMessage {}

    record Ask(ActorRef<Answer> replyTo) implements WireMessage {}

    private static final int SLOTS = 8;

    private final Map<String, TestNode> nodes = new LinkedHashMap<>();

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

    private TestNode node(String name, int expect) {
        // Slots move only after a time that is longer than the pauses of a busy machine.
        TestNode node = TestNode.joined(
                name,
                "murmuration.consensus { expect = %d, client.candidate-ttl = 6 s }".formatted(expect),
                List.copyOf(nodes.values()));
        nodes.put(name, node);
        return node;
    }

    private static Shards<Ask> run(TestNode node) {
        String name = node.membership.self().name();
        return node.coordination.sharded(
                ShardedWorker.of("rooms", Ask.class, SLOTS, (slot, token) -> behavior(name, slot, token)));
    }

    private static Behavior<Ask> behavior(String node, int slot, long token) {
        return Behaviors.receiveMessage(ask -> {
            ask.replyTo().tell(new Answer(node, slot, token));
            return Behaviors.same();
        });
    }

    /** Asks all slots until they are spread evenly over the expected number of nodes. */
    private static Map<Integer, Answer> askUntilEven(TestNode node, Shards<Ask> shards, int wanted) throws Exception {
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        ActorRef<Answer> listener = node.kit.spawn(Behaviors.receiveMessage(answer -> {
            answers.add(answer);
            return Behaviors.same();
        }));
        Map<Integer, Answer> found = new TreeMap<>();
        while (true) {
            for (int slot = 0; slot < SLOTS; slot++) {
                shards.slot(slot).tell(new Ask(listener));
            }
            for (Answer answer = answers.poll(100, TimeUnit.MILLISECONDS); answer != null; answer = answers.poll()) {
                found.merge(answer.slot(), answer, (a, b) -> a.token() > b.token() ? a : b);
            }
            Map<String, Integer> loads = new TreeMap<>();
            found.values().forEach(answer -> loads.merge(answer.node(), 1, Integer::sum));
            int most = (SLOTS + wanted - 1) / wanted;
            if (found.size() == SLOTS
                    && loads.size() == wanted
                    && loads.values().stream().allMatch(load -> load <= most)) {
                return found;
            }
        }
    }

    @Test
    void slotsAreSpreadEvenlyAndThoseOfADeadNodeRunElsewhere() throws Exception {
        List<CompletionStage<?>> starts = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            starts.add(node(name, 3).coordination.start());
        }
        starts.forEach(TestNode::get);
        Map<String, Shards<Ask>> shards = new LinkedHashMap<>();
        nodes.forEach((name, node) -> shards.put(name, run(node)));
        Map<Integer, Answer> before = askUntilEven(at(nodes, "a"), at(shards, "a"), 3);

        taken("c").close();

        Map<Integer, Answer> after = askUntilEven(at(nodes, "b"), at(shards, "b"), 2);
        before.forEach((slot, answer) -> {
            if (!answer.node().equals("c")) {
                assertThat(at(after, slot)).isEqualTo(answer);
            } else {
                assertThat(at(after, slot).token()).isGreaterThan(answer.token());
            }
        });
    }

    @Test
    void aNodeThatComesGetsItsShareAndNoMore() throws Exception {
        TestNode a = node("a", 1);
        get(a.coordination.start());
        Shards<Ask> shards = run(a);
        Map<Integer, Answer> before = askUntilEven(a, shards, 1);

        TestNode b = node("b", 1);
        get(b.coordination.start());
        run(b);

        Map<Integer, Answer> after = askUntilEven(a, shards, 2);
        long stayed = before.values().stream()
                .filter(answer -> at(after, answer.slot()).equals(answer))
                .count();
        assertThat(stayed).isEqualTo(SLOTS / 2);
    }

    @Test
    void keysHaveTheSameSlotEverywhereAndBadNumbersAreRefused() {
        Shards<Ask> here = new Shards<>(SLOTS, List.of());

        assertThat(here.slotOf("room-1")).isEqualTo(here.slotOf("room-1")).isBetween(0, SLOTS - 1);
        assertThatThrownBy(() -> ShardedWorker.of("x", Ask.class, 0, (slot, token) -> Behaviors.ignore()))
                .hasMessageContaining("not 0");
        assertThatThrownBy(() -> ShardedWorker.of("x#", Ask.class, 1, (slot, token) -> Behaviors.ignore()))
                .hasMessageContaining("'x#'");
    }
}
