package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.dispatch.Futures;
import akka.persistence.state.DurableStateStoreProvider;
import akka.persistence.state.scaladsl.DurableStateStore;
import akka.persistence.state.scaladsl.DurableStateUpdateStore;
import akka.persistence.state.scaladsl.GetObjectResult;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.state.RecoveryCompleted;
import akka.persistence.typed.state.javadsl.CommandHandler;
import akka.persistence.typed.state.javadsl.DurableStateBehavior;
import akka.persistence.typed.state.javadsl.SignalHandler;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.concurrent.Future;

@Tag("cluster")
@MurmurationTest(nodes = 1, config = """
        akka.persistence.state.plugin = empty
        empty.class = "io.murmuration.testkit.cluster.DurableStateRecoveryTest$EmptyStore"
        """)
class DurableStateRecoveryTest {

    /** Has no states. */
    public static final class EmptyStore implements DurableStateStoreProvider, DurableStateUpdateStore<Object> {

        @Override
        public DurableStateStore<Object> scaladslDurableStateStore() {
            return this;
        }

        @Override
        @SuppressWarnings("NullAway") // Behaviors use only the other one.
        public akka.persistence.state.javadsl.DurableStateStore<Object> javadslDurableStateStore() {
            return null;
        }

        @Override
        public Future<GetObjectResult<Object>> getObject(String id) {
            return Futures.successful(new GetObjectResult<>(Option.empty(), 0));
        }

        @Override
        public Future<Done> upsertObject(String id, long revision, Object value, String tag) {
            return Futures.successful(Done.done());
        }

        @Override
        @SuppressWarnings("deprecation") // The interface demands it.
        public Future<Done> deleteObject(String id) {
            return Futures.successful(Done.done());
        }

        @Override
        public Future<Done> deleteObject(String id, long revision) {
            return Futures.successful(Done.done());
        }
    }

    private final List<String> handled = new ArrayList<>();

    /** Its first recovery fails. */
    private final class Account extends DurableStateBehavior<String, String> {

        Account() {
            super(PersistenceId.ofUniqueId("account"));
        }

        @Override
        public String emptyState() {
            return "";
        }

        @Override
        public SignalHandler<String> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.instance(), _ -> {
                        handled.add("recovers");
                        if (handled.size() == 1) {
                            throw new IllegalStateException("as the test wants");
                        }
                    })
                    .build();
        }

        @Override
        public CommandHandler<String, String> commandHandler() {
            return (_, command) -> Effect().persist(command).thenRun(() -> handled.add(command));
        }
    }

    @Test
    void anEntityThatWouldResumeWithinItsRecoveryFailsInstead(Cluster cluster) {
        EntityRef<String> ann = cluster.node(1)
                .coordination()
                .entities(EntityType.<String>of(
                        "account",
                        String.class,
                        1,
                        _ -> Behaviors.<String>supervise(new Account()).onFailure(SupervisorStrategy.resume())))
                .entity("ann");

        cluster.await(ann.send("pay"));
        cluster.time().advance(Duration.ofSeconds(40));

        assertThat(handled).containsExactly("recovers", "recovers", "pay");
    }
}
