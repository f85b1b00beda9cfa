package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.InternalActorRef;
import akka.actor.Kill;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each message for a worker or an entity is handled once, or reported at its sender. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class MessageEndsTest {

    enum Kind {
        SINGLETON,
        SHARDED,
        ENTITY
    }

    record Life(Node node, ActorRef<Integer> self, Leadership leadership) {}

    record Report(Node node, boolean dropped, long count) {}

    private static final int THROWS = -1;
    private static final Tags HOSTS = Tags.none().with("role", "host");

    private final List<Life> lives = new ArrayList<>();
    private final List<Integer> handled = new ArrayList<>();
    private final List<Report> reports = new ArrayList<>();
    private Cluster cluster;
    private Node sender;
    private Kind kind = Kind.ENTITY;

    @BeforeEach
    void tag(Cluster started) {
        cluster = started;
        sender = cluster.node(1);
        cluster.await(cluster.node(2).membership().updateTags(HOSTS));
        cluster.await(cluster.node(3).membership().updateTags(HOSTS));
    }

    private Behavior<Integer> actor(Node node) {
        return Behaviors.setup(context -> {
            lives.add(new Life(node, context.getSelf(), Guards.leadership(context)));
            return Behaviors.receiveMessage(number -> {
                if (number == THROWS) {
                    throw new IllegalStateException("as the test wants");
                }
                handled.add(number);
                return Behaviors.same();
            });
        });
    }

    private Consumer<WorkerEvent> listener(Node node) {
        return event -> {
            if (event instanceof WorkerEvent.Dropped dropped) {
                reports.add(new Report(node, true, dropped.count()));
            } else if (event instanceof WorkerEvent.Unknown unknown) {
                reports.add(new Report(node, false, unknown.count()));
            }
        };
    }

    private EntityType<Integer> entities(Node node) {
        return EntityType.of("it", Integer.class, 1, entity -> actor(node))
                .withTag("role", "host")
                .withListener(listener(node));
    }

    private Consumer<Integer> at(Node node) {
        Coordination coordination = node.coordination();
        return switch (kind) {
            case SINGLETON ->
                coordination.singleton(SingletonWorker.of("it", Integer.class, token -> actor(node))
                        .withTag("role", "host")
                        .withListener(listener(node)))::tell;
            case SHARDED ->
                coordination
                        .sharded(ShardedWorker.of("it", Integer.class, 1, (slot, token) -> actor(node))
                                .withTag("role", "host")
                                .withListener(listener(node)))
                        .slot(0)::tell;
            case ENTITY -> coordination.entities(entities(node)).entity("ann")::tell;
        };
    }

    /** Returns the first life, which has handled message 0. */
    private Life start(Kind chosen) {
        kind = chosen;
        cluster.nodes().forEach(this::at);
        cluster.time().advance(Duration.ofSeconds(3));
        send(0, 1);
        cluster.await("the first message", () -> handled.size() == 1);
        return lives.get(0);
    }

    private void send(int from, int to) {
        IntStream.range(from, to).forEach(at(sender)::accept);
    }

    private void allAreHandled(int count) {
        cluster.await("all messages", () -> handled.size() >= count);
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(handled).isEqualTo(IntStream.range(0, count).boxed().toList());
        assertThat(reports).isEmpty();
    }

    private Life last() {
        return lives.get(lives.size() - 1);
    }

    @ParameterizedTest
    @EnumSource
    void messagesThatAShortCutHasSwallowedArriveAfterIt(Kind chosen) {
        Node host = start(chosen).node();
        cluster.faults().cutOneWay(sender, host);
        send(1, 50);
        cluster.time().advance(Duration.ofMillis(300));
        cluster.faults().heal();
        // Now they arrive, and their confirmations are lost.
        cluster.faults().cutOneWay(host, sender);
        send(50, 100);
        cluster.time().advance(Duration.ofMillis(300));
        cluster.faults().heal();

        allAreHandled(100);
    }

    @ParameterizedTest
    @EnumSource
    void aQuickRestartGetsNoneOfTheMessagesForItsFormerProcess(Kind chosen) {
        Node host = start(chosen).node();
        cluster.faults().crash(host);
        cluster.await(
                "the sender knows",
                () -> sender.membership()
                                .view()
                                .member(host.name())
                                .orElseThrow()
                                .state()
                        == MemberState.DEAD);
        cluster.time().advance(Duration.ofMillis(100));
        send(1, 100);
        cluster.time().advance(Duration.ofSeconds(2));
        cluster.faults().restart(host);
        at(host);

        allAreHandled(100);
    }

    @ParameterizedTest
    @EnumSource
    void whatACrashedNodeMayHaveGotIsReportedAndNotRepeated(Kind chosen) {
        Node host = start(chosen).node();
        cluster.faults().crash(host);
        send(1, 11);
        cluster.await("the report", () -> !reports.isEmpty());
        send(11, 12);
        cluster.await("the successor", () -> handled.size() == 2);

        assertThat(reports).containsExactly(new Report(sender, false, 10));
        assertThat(handled).containsExactly(0, 11);
    }

    @Test
    void anAskFailsWhenItsNodeHasCrashed() {
        cluster.faults().crash(start(Kind.ENTITY).node());

        CompletionStage<String> reply =
                sender.coordination().entities(entities(sender)).entity("ann").ask(replyTo -> 1, Duration.ofHours(1));

        assertThatThrownBy(() -> cluster.await(reply))
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @ParameterizedTest
    @EnumSource
    void anExceptionCostsOnlyItsMessage(Kind chosen) {
        start(chosen);
        for (int number = 1; number < 30; number++) {
            at(sender).accept(THROWS);
            at(sender).accept(number);
        }
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(handled).isEqualTo(IntStream.range(0, 30).boxed().toList());
        assertThat(reports).allMatch(each -> each.node() == sender && !each.dropped());
        assertThat(reports.stream().mapToLong(Report::count).sum()).isEqualTo(29);
    }

    @Test
    void aHundredThousandMessagesMayWaitForAWorkerThatCanBeReached() {
        start(Kind.SINGLETON);

        send(1, 100_001);

        allAreHandled(100_001);
    }

    @Test
    void aWorkerThatRunsNowhereHasOnlyItsBufferAndAStoppingNodeReportsThat() {
        kind = Kind.SINGLETON;
        send(0, 1_001);
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(reports).containsExactly(new Report(sender, true, 1));

        cluster.faults().leave(sender);

        assertThat(reports).containsExactly(new Report(sender, true, 1), new Report(sender, true, 1_000));
    }

    @ParameterizedTest
    @EnumSource
    void aSenderThatStopsFirstGetsRidOfItsMessages(Kind chosen) {
        start(chosen);
        send(1, 5_000);

        cluster.faults().leave(sender);

        allAreHandled(5_000);
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatLosesItsTagGivesUpItsPlaceUntilItHasItAgain(Kind chosen) {
        Node first = start(chosen).node();
        cluster.await(first.membership().updateTags(Tags.none()));
        send(1, 100);
        cluster.time().advance(Duration.ofSeconds(3));
        send(100, 101);
        allAreHandled(101);
        Node second = last().node();
        assertThat(second).isNotEqualTo(first);

        cluster.await(second.membership().updateTags(Tags.none()));
        cluster.await(first.membership().updateTags(HOSTS));
        cluster.time().advance(Duration.ofSeconds(3));
        send(101, 102);

        allAreHandled(102);
        assertThat(last().node()).isEqualTo(first);
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatHasLeftTheMembershipGivesUpItsPlace(Kind chosen) {
        Node first = start(chosen).node();

        cluster.await(first.membership().leave());
        cluster.time().advance(Duration.ofSeconds(3));
        send(1, 10);

        allAreHandled(10);
        assertThat(last().node()).isNotEqualTo(first);
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatItsSenderCannotReachGivesUpItsPlace(Kind chosen) {
        // The leader of the store must not be at either end of the cut.
        sender = cluster.follower();
        Node host = cluster.nodes().stream()
                .filter(node -> node != sender && node != cluster.leader())
                .findAny()
                .orElseThrow();
        cluster.nodes()
                .forEach(node -> cluster.await(node.membership().updateTags(node == host ? HOSTS : Tags.none())));
        Life first = start(chosen);
        cluster.await(cluster.leader().membership().updateTags(HOSTS));
        cluster.time().advance(Duration.ofSeconds(5));
        cluster.faults().cut(sender, first.node());
        send(1, 10);
        cluster.time().advance(Duration.ofSeconds(8));
        assertThat(first.leadership().isValid()).isTrue();

        allAreHandled(10);
        assertThat(last().node()).isNotEqualTo(first.node());
    }

    private static InternalActorRef hostOf(Life life) {
        return ((InternalActorRef) Adapter.toClassic(life.self())).getParent();
    }

    @ParameterizedTest
    @EnumSource
    void aHostThatEndsIsReplaced(Kind chosen) {
        Life first = start(chosen);

        hostOf(first).tell(Kill.getInstance(), akka.actor.ActorRef.noSender());
        send(1, 100);

        allAreHandled(100);
        assertThat(first.leadership().isValid()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aHostThatHangsIsReplaced(Kind chosen) {
        Life first = start(chosen);

        hostOf(first).suspend();
        cluster.time().advance(Duration.ofMillis(10));
        send(1, 100);

        allAreHandled(100);
        assertThat(first.leadership().isValid()).isFalse();
        hostOf(first).resume(null);
    }
}
