package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationCommand;
import io.murmuration.consensus.CoordinationCommand.AcquireLock;
import io.murmuration.consensus.CoordinationCommand.Ask;
import io.murmuration.consensus.CoordinationCommand.Find;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Leader;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mistakes of an application affect nothing else on its node. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class CallersTest {

    private static final Duration MOMENT = Duration.ofSeconds(1);

    private final List<Object> events = new ArrayList<>();

    /** Records the event, and throws. */
    private void fail(Object event) {
        events.add(event);
        throw new IllegalStateException("a bug in the listener");
    }

    @Test
    void aListenerThatThrowsStillGetsTheNextEvent(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        node.kv().watch(WatchSpec.of(KeyRange.single(Bytes.of("key"))), this::fail);
        node.config().watch("limits", this::fail);
        node.election("boss").observe(this::fail);
        cluster.time().advance(MOMENT);

        for (int round = 1; round <= 2; round++) {
            cluster.await(node.kv().put("key", "value"));
            cluster.await(node.config().publish("limits", "not a number"));
            Candidacy boss = node.election("boss").campaign("me", new Silent());
            int expected = 3 * round;
            cluster.await("all listeners are called", () -> changes() == expected);
            cluster.await(boss.withdraw());
        }
    }

    private long changes() {
        return events.stream()
                .filter(event -> event instanceof WatchEvent.Changed
                        || event instanceof ConfigEvent.Changed
                        || event instanceof Leader)
                .count();
    }

    private static final class Silent implements ElectionListener {

        @Override
        public void started(Leadership leadership) {
            // This test needs only the leadership.
        }

        @Override
        public void stopped(String why) {
            // Nothing to stop.
        }
    }

    @Test
    void aWorkerRunsAlthoughItsListenerThrows(Cluster cluster) {
        Behavior<String> recorder =
                Behaviors.receive(String.class).onAnyMessage(this::recordNote).build();
        Coordination node = cluster.node(1).coordination();
        ActorRef<String> worker = node.singleton(
                SingletonWorker.of("notes", String.class, token -> recorder).withListener(this::fail));

        worker.tell("one");
        cluster.await("the worker runs", () -> events.contains("one"));
        cluster.await(node.handOver("notes"));
        worker.tell("two");
        cluster.await("the worker runs again", () -> events.contains("two"));
    }

    private Behavior<String> recordNote(String note) {
        events.add(note);
        return Behaviors.same();
    }

    private static <T> CompletionStage<T> ask(
            Cluster cluster, akka.japi.function.Function<ActorRef<StatusReply<T>>, CoordinationCommand> message) {
        Node node = cluster.node(1);
        return AskPattern.askWithStatus(
                node.coordination().manager(),
                message,
                Duration.ofSeconds(3),
                node.system().scheduler());
    }

    @Test
    void aLockIsReleasedIfItsAskHasTimedOut(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        Lock lock = node.locks().lock("one");
        Held first = cluster.await(node.locks().lock("one").acquireAsync());

        CompletionStage<Held> asked = ask(cluster, replyTo -> new AcquireLock(lock, Duration.ofMinutes(1), replyTo));
        assertThatThrownBy(() -> cluster.await(asked)).hasMessageContaining("timed out");
        first.close();

        assertThat(cluster.await(node.locks().lock("one").acquireAsync(MOMENT)).isValid())
                .isTrue();
    }

    @Test
    void anInvalidQueryIsRefusedAndTheNextOneIsAnswered(Cluster cluster) {
        Op.Range tooLong = Op.Range.of(Bytes.of("k".repeat(5_000)));
        CompletionStage<Reading> asked = ask(cluster, replyTo -> new Find(tooLong, ReadMode.LINEARIZABLE, replyTo));
        assertThatThrownBy(() -> cluster.await(asked)).isInstanceOf(CoordinationException.class);

        cluster.await(cluster.node(1).coordination().config().publish("limits", "1"));
        CompletionStage<List<ConfigVersion>> history =
                ask(cluster, replyTo -> new Ask<>(all -> all.config().history("limits"), replyTo));
        assertThat(cluster.await(history)).hasSize(1);
    }

    @Test
    @SuppressWarnings("NullAway") // callers may pass null
    void invalidArgumentsFailAndTheNodeContinues(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        Held before = cluster.await(node.locks().lock("before").acquireAsync());

        assertThatThrownBy(() -> node.locks().lock(null).acquireAsync()).isInstanceOf(RuntimeException.class);
        Duration endless = Duration.ofSeconds(Long.MAX_VALUE);
        assertThatThrownBy(() -> node.locks().lock("late").withDelay(endless).acquireAsync())
                .isInstanceOf(RuntimeException.class);
        node.kv().watch(null, events::add);
        cluster.await("the watch ends", () -> events.stream().anyMatch(WatchEvent.Ended.class::isInstance));

        cluster.await(node.kv().put("key", "value"));
        assertThat(before.isValid()).isTrue();
    }

    @Test
    void aSessionEndsIfItsFutureWasCancelled(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        Duration ttl = Duration.ofMinutes(7);

        // A node that runs may open the session before this thread cancels.
        cluster.faults().pause(cluster.node(1));
        assertThat(node.openSession(ttl).toCompletableFuture().cancel(false)).isTrue();
        cluster.faults().resume(cluster.node(1));
        cluster.time().advance(MOMENT);

        assertThat(cluster.await(node.leases().list())).noneMatch(session -> session.ttlMillis() == ttl.toMillis());
    }

    @Test
    void anyValueOfTheAutopilotKeyLeavesReplicasRunning(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        cluster.await(node.kv().put(GroupAdmin.AUTOPILOT_PAUSED, "why".repeat(30_000)));
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(cluster.await(node.admin().autopilot()).paused()).isTrue();
        cluster.await(node.kv().put("key", "value"));
        cluster.await(node.admin().resumeAutopilot());
    }

    @Test
    void aWithdrawnCandidateCannotProclaim(Cluster cluster) {
        Candidacy candidacy = cluster.node(1).coordination().election("boss").campaign("me", new Silent());
        cluster.await(candidacy.withdraw());

        assertThatThrownBy(() -> cluster.await(candidacy.proclaim("still me")))
                .hasMessageContaining("the candidate has withdrawn");
    }
}
