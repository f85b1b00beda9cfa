package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.membership.WireMessage;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The session of a slot ends while an entity is created, or reads a message. */
@Tag("real-time")
@Tag("slow")
class LateEntitiesTest {

    /** Runs once, when the next {@link Note} is constructed. */
    private static final AtomicReference<Runnable> ON_READ = new AtomicReference<>(() -> {});

    record Note(String text) implements WireMessage {

        Note {
            ON_READ.getAndSet(() -> {}).run();
        }
    }

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final CompletableFuture<Long> firstToken = new CompletableFuture<>();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private TestNode other;
    private TestNode node;

    @BeforeEach
    void start() {
        String patient = "murmuration.consensus.client.candidate-ttl = 30 s\n";
        other = TestNode.joined("other", patient + "murmuration.consensus.expect = 1", List.of());
        get(other.coordination.start());
        node = TestNode.joined("node", patient + "murmuration.consensus.role = client", List.of(other));
        get(node.coordination.start());
    }

    @AfterEach
    void stop() {
        lost.complete(null);
        node.close();
        other.close();
    }

    private EntityRef<Note> entity(TestNode at, Function<EntityContext, Behavior<Note>> factory) {
        return at.coordination
                .entities(EntityType.of("late", Note.class, 1, factory)
                        .withDispatcher(DispatcherSelector.blocking())
                        .withListener(event -> {
                            if (event instanceof WorkerEvent.Started started) {
                                firstToken.complete(started.token());
                            } else if (event instanceof WorkerEvent.Stopped) {
                                lost.complete(null);
                            }
                        }))
                .entity("ann");
    }

    private String life(EntityContext entity) {
        return entity.token() == firstToken.join() ? "the first" : "the next";
    }

    private Behavior<Note> noting(EntityContext entity) {
        return Behaviors.receive(Note.class)
                .onAnyMessage(note -> {
                    seen.add(life(entity) + " handles " + note.text());
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, signal -> {
                    seen.add(life(entity) + " stops");
                    return Behaviors.same();
                })
                .build();
    }

    /** Returns when the node knows that its first session has ended. */
    private void outlastTheSession() {
        if (!lost.isDone()) {
            seen.add("waits");
            lost.join();
        }
    }

    private void endTheSession() throws InterruptedException {
        assertThat(next()).isEqualTo("waits");
        LockEntry holder =
                get(ElectionWatch.once(other.coordination.kv(), Election.prefix(WorkerNames.slots("late") + 0)))
                        .stream()
                        .filter(LockEntry::isHeld)
                        .findAny()
                        .orElseThrow();
        get(other.coordination.leases().revoke(holder.session()));
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void aMessageThatIsReadTooLateGoesToTheNextLife() throws InterruptedException {
        entity(node, this::noting);
        get(firstToken);
        Note note = new Note("it");
        ON_READ.set(this::outlastTheSession);
        entity(other, this::noting).tell(note);

        endTheSession();

        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("the first stops", "the next handles it");
    }

    @Test
    void aSetupThatIsCreatedTooLateDoesNotRun() throws InterruptedException {
        entity(node, entity -> {
                    outlastTheSession();
                    return Behaviors.setup(context -> {
                        seen.add(life(entity) + " starts");
                        return noting(entity);
                    });
                })
                .tell(new Note("it"));

        endTheSession();

        assertThat(List.of(next(), next())).containsExactly("the next starts", "the next handles it");
    }

    @Test
    void anotherBehaviorThatIsCreatedTooLateGetsOnlyPostStop() throws InterruptedException {
        entity(node, entity -> {
                    outlastTheSession();
                    return noting(entity);
                })
                .tell(new Note("it"));

        endTheSession();

        assertThat(List.of(next(), next())).containsExactly("the first stops", "the next handles it");
    }
}
