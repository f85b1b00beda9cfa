package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node stops while one of its workers or entities is in a message. */
@Tag("real-time")
@Tag("slow")
class BusyActorsTest {

    private static TestNode other;

    private TestNode node;
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final Semaphore mayEnd = new Semaphore(0);

    @BeforeAll
    static void start() {
        other = TestNode.joined("other", "murmuration.consensus.expect = 1", List.of());
        get(other.coordination.start());
    }

    @AfterAll
    static void stop() {
        other.close();
    }

    @BeforeEach
    void join() {
        node = TestNode.joined("node", """
                murmuration.consensus { role = client, shutdown.timeout = 8 s, client.candidate-ttl = 30 s }
                akka.actor.default-dispatcher.fork-join-executor { parallelism-min = 4, parallelism-max = 4 }
                akka.coordinated-shutdown.phases.murmuration-workers-stop.timeout = 8 s
                """, List.of(other));
        get(node.coordination.start());
    }

    @AfterEach
    void end() {
        mayEnd.release(10);
        node.close();
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(30, TimeUnit.SECONDS));
    }

    private Behavior<String> actor(String at) {
        return Behaviors.receiveMessage(message -> {
            seen.add(message + " at " + at);
            try {
                switch (message) {
                    case "waits" -> mayEnd.acquire();
                    case "is deaf" -> mayEnd.acquireUninterruptibly();
                    default -> {}
                }
            } catch (InterruptedException e) {
                seen.add("interrupted");
                throw e;
            }
            return Behaviors.same();
        });
    }

    private EntityRef<String> entity(TestNode at, String type) {
        String name = at.membership.self().name();
        return at.coordination
                .entities(EntityType.of(type, String.class, 1, entity -> actor(name))
                        .withStopMessage("finish", Duration.ofMinutes(1))
                        .withDispatcher(DispatcherSelector.blocking()))
                .entity("ann");
    }

    private ActorRef<String> worker(TestNode at, String worker) {
        String name = at.membership.self().name();
        return at.coordination.singleton(SingletonWorker.of(
                worker,
                String.class,
                token -> Behaviors.setup(context -> {
                    seen.add("starts at " + name);
                    return actor(name);
                })));
    }

    @Test
    void anEntityIsInterruptedBeforeItsNextLifeWhichGetsItsOtherMessages() throws InterruptedException {
        EntityRef<String> entity = entity(node, "waiting");
        CompletionStage<String> reply = entity.ask(replyTo -> "waits", Duration.ofMinutes(1));
        assertThat(next()).isEqualTo("waits at node");
        entity.tell("the next one");
        entity(other, "waiting");

        get(node.coordination.stopWorkers(Duration.ofMillis(400)));

        assertThat(List.of(next(), next())).containsExactly("interrupted", "the next one at other");
        assertThatThrownBy(() -> get(reply)).cause().isInstanceOfSatisfying(CoordinationException.class, failure -> {
            assertThat(failure.reason()).isEqualTo(Reason.UNAVAILABLE);
            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        });
    }

    @Test
    void aWorkerIsInterruptedBeforeTheNextOneStarts() throws InterruptedException {
        worker(node, "billing").tell("waits");
        assertThat(List.of(next(), next())).containsExactly("starts at node", "waits at node");
        worker(other, "billing");

        node.leave();

        assertThat(List.of(next(), next())).containsExactly("interrupted", "starts at other");
    }

    @Test
    void aSlotIsInterruptedThoughAnotherOneIsInItsFactory() throws InterruptedException {
        Shards<String> slots = node.coordination.sharded(ShardedWorker.of("mixed", String.class, 2, (slot, token) -> {
            if (slot == 1) {
                seen.add("in the factory");
                mayEnd.acquireUninterruptibly();
            }
            return actor("node");
        }));
        String key = "key";
        while (slots.slotOf(key) != 0) {
            key += key.length();
        }
        slots.at(key).tell("waits");
        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("in the factory", "waits at node");

        get(node.coordination.stopWorkers(Duration.ofMillis(400)));

        assertThat(next()).isEqualTo("interrupted");
    }

    @Test
    void aFactoryIsInterruptedLikeAMessage() throws InterruptedException {
        node.coordination.singleton(SingletonWorker.of("factory", String.class, token -> {
            seen.add("in the factory");
            try {
                mayEnd.acquire();
            } catch (InterruptedException e) {
                seen.add("interrupted");
            }
            return Behaviors.empty();
        }));
        assertThat(next()).isEqualTo("in the factory");

        get(node.coordination.stopWorkers(Duration.ofMillis(400)));

        assertThat(next()).isEqualTo("interrupted");
    }

    @Test
    void anEntityThatIgnoresTheInterruptKeepsItsSlotWhileItsNodeLives() throws InterruptedException {
        entity(node, "deaf").tell("is deaf");
        assertThat(next()).isEqualTo("is deaf at node");
        EntityRef<String> fromOther = entity(other, "deaf");

        get(node.coordination.stopWorkers(Duration.ofMillis(400)));

        assertThat(holder(WorkerNames.slots("deaf") + 0).node()).isEqualTo("node");
        fromOther.tell("the next one");
        mayEnd.release();
        assertThat(next()).isEqualTo("the next one at other");
    }

    @Test
    void theSuccessorsOfActorsThatOutliveTheirNodeWaitForALease() throws InterruptedException {
        entity(node, "outliving").tell("is deaf");
        assertThat(next()).isEqualTo("is deaf at node");
        worker(node, "stubborn").tell("is deaf");
        assertThat(List.of(next(), next())).containsExactly("starts at node", "is deaf at node");
        EntityRef<String> fromOther = entity(other, "outliving");
        worker(other, "stubborn");

        node.leave();

        LockEntry slot = holder(WorkerNames.slots("outliving") + 0);
        LockEntry singleton = holder(WorkerNames.singleton("stubborn"));
        assertThat(List.of(slot, singleton)).extracting(LockEntry::priority).containsOnly(WorkerLocation.STAND_IN);
        fromOther.tell("the next one");
        get(other.coordination.leases().revoke(slot.session()));
        get(other.coordination.leases().revoke(singleton.session()));
        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("starts at other", "the next one at other");
    }

    @Test
    void aWorkerWhoseFactoryOutlastsItsSessionDoesNotStart() throws InterruptedException {
        node.coordination.singleton(SingletonWorker.of("late", String.class, token -> {
            seen.add("in the factory");
            mayEnd.acquireUninterruptibly();
            return Behaviors.setup(context -> {
                seen.add("starts at node");
                return Behaviors.empty();
            });
        }));
        assertThat(next()).isEqualTo("in the factory");
        worker(other, "late");
        node.leave();
        get(other.coordination
                .leases()
                .revoke(holder(WorkerNames.singleton("late")).session()));
        assertThat(next()).isEqualTo("starts at other");

        mayEnd.release();
        node.close();

        assertThat(seen).isEmpty();
    }

    @Test
    void aBehaviorThatIsCreatedTooLateForAWorkerGetsOnlyPostStop() throws InterruptedException {
        ActorRef<String> worker = node.coordination.singleton(SingletonWorker.of("port", String.class, token -> {
            seen.add("in the factory");
            mayEnd.acquireUninterruptibly();
            return releasing();
        }));
        assertThat(next()).isEqualTo("in the factory");
        worker.tell("too late");
        node.leave();
        get(other.coordination
                .leases()
                .revoke(holder(WorkerNames.singleton("port")).session()));

        mayEnd.release();

        assertThat(next()).isEqualTo("released");
    }

    private Behavior<String> releasing() {
        return Behaviors.receive(
                (context, message) -> {
                    seen.add(message);
                    return Behaviors.same();
                },
                (context, signal) -> {
                    seen.add(signal instanceof PostStop ? "released" : signal.toString());
                    return Behaviors.same();
                });
    }

    @Test
    void theSuccessorAlsoWaitsIfOtherCodeUsesUpTheTimeOfTheShutdown() throws InterruptedException {
        worker(node, "second").tell("is deaf");
        assertThat(List.of(next(), next())).containsExactly("starts at node", "is deaf at node");
        Thread locking = new Thread(() -> {
            try {
                node.coordination.locked("stuck", Duration.ofMinutes(1), grant -> {
                    seen.add("locked");
                    mayEnd.acquireUninterruptibly();
                });
            } catch (Exception e) {
                // Its node has stopped.
            }
        });
        locking.start();
        assertThat(next()).isEqualTo("locked");

        node.leave();

        assertThat(holder(WorkerNames.singleton("second")).priority()).isEqualTo(WorkerLocation.STAND_IN);
    }

    @Test
    void theSuccessorAlsoWaitsIfTheShutdownComesDuringALongerStop() throws InterruptedException {
        worker(node, "patient").tell("is deaf");
        assertThat(List.of(next(), next())).containsExactly("starts at node", "is deaf at node");
        CompletionStage<?> stopped = node.coordination.stopWorkers(Duration.ofHours(1));

        node.leave();

        assertThat(stopped.toCompletableFuture()).isNotDone();
        assertThat(holder(WorkerNames.singleton("patient")).priority()).isEqualTo(WorkerLocation.STAND_IN);
    }

    private static LockEntry holder(String election) {
        return get(ElectionWatch.once(other.coordination.kv(), Election.prefix(election))).stream()
                .filter(LockEntry::isHeld)
                .findAny()
                .orElseThrow();
    }
}
