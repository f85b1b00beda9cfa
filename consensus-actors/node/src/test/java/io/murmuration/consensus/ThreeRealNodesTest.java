package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.WireMessage;
import io.murmuration.membership.member.Member;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The only test of {@code ./mvnw test} with sockets and real time. A busy machine can make members
 * look dead and move the worker at any moment, so it waits for states that a cluster reaches in the
 * end, and has no deadline.
 */
class ThreeRealNodesTest {

    record Who(ActorRef<Holder> replyTo) implements WireMessage {}

    record Holder(String node, long token) implements WireMessage {}

    private record Node(Murmuration own, ActorRef<Who> worker, ActorRef<Holder> listener) {

        List<String> live() {
            return own.membership().view().live().stream().map(Member::name).toList();
        }
    }

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Looks are counted, not seconds: a machine that stands still uses none of them. */
    private static final int LOOKS_WITHOUT_PROGRESS = 1_800;

    private final Map<String, Node> nodes = new TreeMap<>();

    /** The answer that each node has received last. */
    private final Map<String, Holder> answers = new ConcurrentHashMap<>();

    private final Set<Holder> holders = ConcurrentHashMap.newKeySet();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        List.copyOf(nodes.keySet()).forEach(this::crash);
    }

    @Test
    void nodesFormAClusterElectASingletonAndSurviveTheLossOfItsNode() {
        List.of("a", "b", "c").forEach(this::start);
        await("all nodes know each other", this::allSeeTheSameMembers);
        Holder first = awaitOneHolder();

        crash(first.node());

        await("the others declare " + first.node() + " dead", this::allSeeTheSameMembers);
        assertThat(awaitOneHolder().token()).isGreaterThan(first.token());
        assertThat(holders).extracting(Holder::token).doesNotHaveDuplicates();
    }

    private void start(String name) {
        List<String> seeds = nodes.values().stream()
                .flatMap(
                        node -> node.own().membership().view().member(node.own().name()).stream())
                .map(member -> member.address().toString())
                .toList();
        Murmuration own = Murmuration.start(Map.ofEntries(
                Map.entry("murmuration.membership.name", name),
                Map.entry("murmuration.membership.bind.port", 0),
                Map.entry("murmuration.membership.seeds", seeds),
                Map.entry("murmuration.membership.profile", "fast"),
                Map.entry("murmuration.consensus.expect", 3),
                Map.entry("murmuration.consensus.data-dir", folder.resolve(name).toString()),
                Map.entry("murmuration.consensus.raft.segment-size", "1 MiB"),
                // So that a node ends without leaving.
                Map.entry("akka.coordinated-shutdown.run-by-actor-system-terminate", false)));
        ActorRef<Who> worker = own.coordination()
                .singleton(SingletonWorker.of("billing", Who.class, token -> worker(new Holder(name, token))));
        nodes.put(name, new Node(own, worker, own.system().systemActorOf(listener(name), "listener", Props.empty())));
    }

    private Behavior<Who> worker(Holder holder) {
        holders.add(holder);
        return Behaviors.receiveMessage(who -> {
            who.replyTo().tell(holder);
            return Behaviors.same();
        });
    }

    private Behavior<Holder> listener(String name) {
        return Behaviors.receiveMessage(holder -> {
            answers.put(name, holder);
            return Behaviors.same();
        });
    }

    private void crash(String name) {
        Murmuration own = nodes.remove(name).own();
        own.system().terminate();
        own.system().getWhenTerminated().toCompletableFuture().join();
        answers.remove(name);
    }

    private boolean allSeeTheSameMembers() {
        return nodes.values().stream().allMatch(node -> node.live().equals(List.copyOf(nodes.keySet())));
    }

    private Holder awaitOneHolder() {
        Set<Holder> named = new HashSet<>();
        await("one worker answers all nodes", () -> {
            nodes.values().forEach(node -> node.worker().tell(new Who(node.listener())));
            Map<String, Holder> now = Map.copyOf(answers);
            named.clear();
            named.addAll(now.values());
            return now.keySet().equals(nodes.keySet())
                    && named.size() == 1
                    && nodes.containsKey(named.iterator().next().node());
        });
        return named.iterator().next();
    }

    /** Progress is a state that was not seen before, so going in circles fails too. */
    private void await(String goal, BooleanSupplier reached) {
        Set<String> seen = new HashSet<>();
        int looks = 0;
        while (!reached.getAsBoolean()) {
            String state = state();
            looks = seen.add(state) ? 0 : looks + 1;
            assertThat(looks).as("no progress towards \"%s\":%s", goal, state).isLessThan(LOOKS_WITHOUT_PROGRESS);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private String state() {
        StringBuilder state = new StringBuilder();
        nodes.forEach((name, node) -> {
            Holder holder = answers.get(name);
            state.append("\n" + name + " sees " + node.live() + ", and has "
                    + (holder == null ? "no answer" : "an answer of " + holder.node()));
        });
        return state.toString();
    }
}
