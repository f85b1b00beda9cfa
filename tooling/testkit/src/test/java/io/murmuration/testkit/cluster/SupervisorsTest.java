package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.PublishedEvent;
import akka.persistence.typed.internal.PublishedEventImpl;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Guards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** Akka's supervisors let no work begin after the session, in a worker or a guarded child. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class SupervisorsTest {

    private final List<String> log = new CopyOnWriteArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void keep(Cluster started) {
        cluster = started;
    }

    private ActorRef<Integer> worker(Behavior<Integer> behavior) {
        return cluster.node(1).coordination().singleton(SingletonWorker.of("it", Integer.class, _ -> behavior));
    }

    @Test
    void aWorkerBeginsNoNoticeFromTheStashOfItsBackoffAfterTheEndOfItsSession() {
        Duration pause = Duration.ofMillis(500);
        ActorRef<Integer> worker = worker(Behaviors.supervise(Behaviors.<Integer>receive(
                        (context, _) -> {
                            for (int i = 0; i < 3; i++) {
                                context.watch(context.spawnAnonymous(Behaviors.setup(_ -> Behaviors.stopped())));
                            }
                            throw new IllegalStateException("as the test wants");
                        },
                        (context, signal) -> {
                            if (signal instanceof Terminated) {
                                log.add("notice");
                                Guards.leadership(context).invalidate();
                            }
                            return Behaviors.same();
                        }))
                .onFailure(
                        SupervisorStrategy.restartWithBackoff(pause, pause, 0).withStopChildren(false)));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("notice");
    }

    @Test
    void aChildKeepsItsGuardIfASupervisorAroundThatResumesAfterAFailureInAStash() {
        Behavior<Integer> working = Behaviors.receive((context, item) -> {
            log.add("item " + item);
            if (item == 0) {
                throw new IllegalStateException("as the test wants");
            }
            Guards.leadership(context).invalidate();
            return Behaviors.same();
        });
        Behavior<Integer> loading = Behaviors.withStash(
                1,
                stash -> Behaviors.receiveMessage(item -> {
                    stash.stash(item);
                    return stash.unstashAll(working);
                }));
        ActorRef<Integer> worker = worker(Behaviors.receive((context, _) -> {
            ActorRef<Integer> child = context.spawnAnonymous(
                    Behaviors.supervise(Coordination.guardChild(loading)).onFailure(SupervisorStrategy.resume()));
            List.of(0, 1, 2).forEach(child::tell);
            return Behaviors.same();
        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 0", "item 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageThatOutlastsTheSessionAndFailsRestartsNothing(boolean isChild) {
        Behavior<Integer> work = Behaviors.supervise(Behaviors.<Integer>setup(context -> {
                    log.add("starts, valid: " + Guards.leadership(context).isValid());
                    return Behaviors.receiveMessage(_ -> {
                        Guards.leadership(context).invalidate();
                        throw new IllegalStateException("as the test wants");
                    });
                }))
                .onFailure(SupervisorStrategy.restart());
        ActorRef<Integer> worker = worker(
                !isChild
                        ? work
                        : Behaviors.receive((context, item) -> {
                            context.spawnAnonymous(Coordination.guardChild(work))
                                    .tell(item);
                            return Behaviors.same();
                        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsOnly("starts, valid: true");
    }

    @Test
    void aSupervisorThatGetsAStashRestartsNothingAfterTheSession() {
        Behavior<Integer> work = Behaviors.supervise(Behaviors.<Integer>setup(context -> {
                    log.add("starts, valid: " + Guards.leadership(context).isValid());
                    return Behaviors.receiveMessage(_ -> {
                        Guards.leadership(context).invalidate();
                        throw new IllegalStateException("as the test wants");
                    });
                }))
                .onFailure(SupervisorStrategy.restart());

        worker(Behaviors.withStash(
                        1,
                        stash -> Behaviors.receiveMessage(item -> {
                            stash.stash(item);
                            return Guards.unstashAll(stash, work);
                        })))
                .tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("starts, valid: true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSupervisorThatIsNewInAnUnstashingToSameRestartsNothingAfterTheSession(boolean isChild) {
        Behavior<Integer> work = Behaviors.supervise(Behaviors.<Integer>setup(context -> {
                    log.add("starts, valid: " + Guards.leadership(context).isValid());
                    return Behaviors.receiveMessage(_ -> {
                        Guards.leadership(context).invalidate();
                        throw new IllegalStateException("as the test wants");
                    });
                }))
                .onFailure(SupervisorStrategy.restart());
        Behavior<Integer> loading = Behaviors.withStash(
                2,
                stash -> Behaviors.receiveMessage(item -> {
                    if (item != 0) {
                        return work;
                    }
                    List.of(1, 2).forEach(stash::stash);
                    return Guards.unstashAll(stash, Behaviors.same());
                }));

        worker(
                        !isChild
                                ? loading
                                : Behaviors.receive((context, item) -> {
                                    context.spawnAnonymous(Coordination.guardChild(loading))
                                            .tell(item);
                                    return Behaviors.same();
                                }))
                .tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("starts, valid: true");
    }

    /** Item 0 unstashes the given items to same. Item 1 and 2 throw, and 3 ends the session. */
    private Behavior<Integer> unstashing(Supplier<List<Integer>> items) {
        return Behaviors.withStash(
                9,
                stash -> Behaviors.receive((context, item) -> {
                    log.add("item " + item);
                    switch (item) {
                        case 0 -> {
                            items.get().forEach(stash::stash);
                            return Guards.unstashAll(stash, Behaviors.same());
                        }
                        case 1 -> throw new IllegalArgumentException("as the test wants");
                        case 2 -> throw new IllegalStateException("as the test wants");
                        case 3 -> Guards.leadership(context).invalidate();
                        default -> {}
                    }
                    return Behaviors.same();
                }));
    }

    private void tellChild(Behavior<Integer> child, List<Integer> items) {
        worker(Behaviors.receive((context, _) -> {
                    items.forEach(context.spawnAnonymous(child)::tell);
                    return Behaviors.same();
                }))
                .tell(0);
        cluster.time().advance(Duration.ofSeconds(3));
    }

    @Test
    void theRestOfAStashIsGuardedAfterARestartAroundTheGuard() {
        tellChild(
                Behaviors.supervise(Coordination.guardChild(unstashing(() -> List.of(1, 3, 4))))
                        .onFailure(SupervisorStrategy.restart()),
                List.of(0));

        assertThat(log).containsExactly("item 0", "item 1", "item 3");
    }

    @Test
    void theRestOfAStashIsGuardedAfterRestartsInTwoNestedUnstashings() {
        Iterator<List<Integer>> stashes =
                List.of(List.of(1, 0), List.of(1, 3, 4)).iterator();
        tellChild(
                Behaviors.supervise(Coordination.guardChild(unstashing(stashes::next)))
                        .onFailure(SupervisorStrategy.restart()),
                List.of(0));

        assertThat(log).containsExactly("item 0", "item 1", "item 0", "item 1", "item 3");
    }

    @Test
    void aChildKeepsItsGuardIfAnUnstashingReordersItsSupervisors() {
        Behavior<Integer> active = Behaviors.supervise(unstashing(() -> List.of(1)))
                .onFailure(IllegalStateException.class, SupervisorStrategy.restart());
        Behavior<Integer> idle = Behaviors.receiveMessage(item -> {
            if (item == 2) {
                throw new IllegalStateException("as the test wants");
            }
            return active;
        });

        tellChild(
                Coordination.guardChild(Behaviors.supervise(idle)
                        .onFailure(IllegalArgumentException.class, SupervisorStrategy.restart())),
                List.of(9, 0, 2, 3, 4));

        assertThat(log).containsExactly("item 0", "item 1", "item 3");
    }

    @Test
    void noticesThatHaveWaitedPassAnInterceptorAfterARestartWithinAnUnstashing() {
        Duration pause = Duration.ofMillis(500);
        Behavior<Integer> watching = Behaviors.withStash(
                1,
                stash -> Behaviors.receive(
                        (context, item) -> {
                            if (item == 0) {
                                stash.stash(1);
                                return Guards.unstashAll(stash, Behaviors.same());
                            } else if (item == 1) {
                                for (int i = 0; i < 2; i++) {
                                    ActorRef<Integer> helper =
                                            context.spawnAnonymous(Behaviors.receiveMessage(_ -> Behaviors.stopped()));
                                    context.watch(helper);
                                    context.scheduleOnce(Duration.ofMillis(200), helper, 0);
                                }
                                context.getSelf().tell(2);
                                throw new IllegalStateException("as the test wants");
                            }
                            log.add("item " + item);
                            return Behaviors.same();
                        },
                        (_, signal) -> {
                            if (signal instanceof Terminated) {
                                log.add("notice");
                            }
                            return Behaviors.same();
                        }));

        worker(Behaviors.supervise(Behaviors.withMdc(Integer.class, Map.of("a", "b"), watching))
                        .onFailure(SupervisorStrategy.restartWithBackoff(pause, pause, 0)
                                .withStopChildren(false)))
                .tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 2", "notice", "notice");
    }

    @Test
    void aWorkerGoesOnIfTheSetupOfARestartFailsWithinAnUnstashing() {
        AtomicInteger starts = new AtomicInteger();
        Behavior<Integer> body = Behaviors.setup(_ -> {
            if (starts.incrementAndGet() == 2) {
                throw new IllegalStateException("as the test wants");
            }
            return unstashing(() -> List.of(1, 4));
        });
        Duration pause = Duration.ofMillis(500);
        ActorRef<Integer> worker = worker(Behaviors.supervise(Behaviors.supervise(body)
                        .onFailure(IllegalArgumentException.class, SupervisorStrategy.restart()))
                .onFailure(Exception.class, SupervisorStrategy.restartWithBackoff(pause, pause, 0)));

        List.of(0, 5).forEach(worker::tell);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 0", "item 1", "item 4", "item 5");
    }

    /** Item 10 unstashes to a behavior, 11 and 12 to same. 13 begins a state with a backoff. */
    private Behavior<Integer> batches() {
        Duration pause = Duration.ofMillis(200);
        return Behaviors.withStash(
                9,
                stash -> Behaviors.receiveMessage(item -> {
                    if (item >= 10 && item <= 12) {
                        List.of(List.of(4), List.of(1), List.of(13, 2, 5))
                                .get(item - 10)
                                .forEach(stash::stash);
                        return Guards.unstashAll(stash, item == 10 ? batches() : Behaviors.same());
                    } else if (item == 13) {
                        return Behaviors.supervise(batches())
                                .onFailure(
                                        IllegalStateException.class,
                                        SupervisorStrategy.restartWithBackoff(pause, pause, 0));
                    }
                    log.add("item " + item);
                    return switch (item) {
                        case 1 -> throw new IllegalArgumentException("as the test wants");
                        case 2 -> throw new IllegalStateException("as the test wants");
                        default -> Behaviors.same();
                    };
                }));
    }

    @Test
    void theGuardOfAnEarlierUnstashingThatHasOutlastedARestartDropsNothing() {
        ActorRef<Integer> worker = worker(Behaviors.supervise(batches()).onFailure(SupervisorStrategy.restart()));

        List.of(10, 11, 12).forEach(worker::tell);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 4", "item 1", "item 2", "item 5");
    }

    private Behavior<Integer> guardedAgain(List<Integer> depths) {
        return Coordination.guardChild(Behaviors.receiveMessage(_ -> {
            depths.add(new Throwable().getStackTrace().length);
            return guardedAgain(depths);
        }));
    }

    @Test
    void guardsDoNotPileUpIfEachStateOfAChildHasOne() {
        List<Integer> depths = new ArrayList<>();
        ActorRef<Integer> worker = worker(Behaviors.receive((context, _) -> {
            List.of(1, 2, 3).forEach(context.spawnAnonymous(guardedAgain(depths))::tell);
            return Behaviors.same();
        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(depths).hasSize(3).containsOnly(depths.getFirst());
    }

    @Test
    void aChildKeepsItsGuardIfARestartTakesAnInnerOneAway() {
        Behavior<Integer> failing = Behaviors.receiveMessage(_ -> {
            throw new IllegalStateException("as the test wants");
        });
        Behavior<Integer> first = Behaviors.receive((context, item) -> {
            log.add("item " + item);
            if (item == 2) {
                Guards.leadership(context).invalidate();
            }
            return item == 0 ? Coordination.guardChild(failing) : Behaviors.same();
        });
        ActorRef<Integer> worker = worker(Behaviors.receive((context, _) -> {
            ActorRef<Integer> child = context.spawnAnonymous(
                    Coordination.guardChild(Behaviors.supervise(first).onFailure(SupervisorStrategy.restart())));
            List.of(0, 1, 2, 3).forEach(child::tell);
            return Behaviors.same();
        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("item 0", "item 2");
    }

    @Test
    void guardsDoNotPileUpIfASupervisorAroundThemRestartsWithinAnUnstashing() {
        List<Integer> depths = new ArrayList<>();
        Behavior<Integer> failing = Behaviors.withStash(
                1,
                stash -> Behaviors.receive((_, item) -> {
                    if (item == 0) {
                        throw new IllegalStateException("as the test wants");
                    }
                    depths.add(new Throwable().getStackTrace().length);
                    stash.stash(0);
                    return Guards.unstashAll(stash, Behaviors.same());
                }));
        ActorRef<Integer> worker = worker(Behaviors.receive((context, _) -> {
            ActorRef<Integer> child = context.spawnAnonymous(
                    Behaviors.supervise(Coordination.guardChild(failing)).onFailure(SupervisorStrategy.restart()));
            List.of(1, 2, 3, 4).forEach(child::tell);
            return Behaviors.same();
        }));

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(depths.subList(1, 4)).containsOnly(depths.get(1));
    }

    @Test
    void aMessageOfAPublicClassOfPersistenceWaitsForABackoffAsAnyOther() {
        Duration pause = Duration.ofMillis(500);
        Behavior<Object> projection = Behaviors.receive((context, message) -> {
            if (message instanceof PersistenceId named) {
                log.add(named.id());
                return Behaviors.same();
            } else if (message instanceof PublishedEvent published) {
                log.add(published.event().toString());
                return Behaviors.same();
            } else if (!message.equals(0)) {
                log.add(message.toString());
                return Behaviors.same();
            }
            PersistenceId id = PersistenceId.ofUniqueId("second");
            List.of("first", id, new PublishedEventImpl(id, 1, "third", 0, Option.empty(), Option.empty()))
                    .forEach(context.getSelf()::tell);
            throw new IllegalStateException("as the test wants");
        });
        ActorRef<Integer> worker = worker(Behaviors.supervise(projection)
                .onFailure(SupervisorStrategy.restartWithBackoff(pause, pause, 0))
                .narrow());

        worker.tell(0);
        cluster.time().advance(Duration.ofSeconds(3));

        assertThat(log).containsExactly("first", "second", "third");
    }
}
