package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.exchange.AutopilotReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Invalid input is rejected and changes nothing. The message says what is wrong, where, and what to
 * do.
 */
@Tag("real-time")
class BadInputTest {

    private static TestNode node;
    private static Coordination coordination;

    @BeforeAll
    static void start() {
        node = TestNode.joined(
                "only",
                "murmuration.consensus { expect = 1, config.kept-versions = 2, autopilot.voters = 3 }",
                List.of());
        coordination = node.coordination;
        get(coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /**
     * Workers and the autopilot also write to the store when they start. So the call is repeated
     * until the revision stays the same. A call that writes would change it each time.
     */
    private static void assertRefused(Supplier<CompletionStage<?>> call, Reason reason, String message) {
        long before;
        int calls = 0;
        do {
            before = get(coordination.kv().status()).revision();
            assertFails(call, reason, message);
            assertThat(++calls)
                    .as("calls that were refused and changed the revision")
                    .isLessThan(1_000);
        } while (get(coordination.kv().status()).revision() != before);
    }

    private static void assertFails(Supplier<CompletionStage<?>> call, Reason reason, String message) {
        assertThatThrownBy(() -> get(call.get()))
                .cause()
                .asInstanceOf(type(CoordinationException.class))
                .returns(Outcome.NOT_DONE, CoordinationException::outcome)
                .returns(reason, CoordinationException::reason)
                .extracting(Throwable::getMessage)
                .isEqualTo(message);
    }

    @Test
    void anotherOwnerAndAStaleTokenReleaseNothing() {
        long lease = get(coordination.leases().grant(Duration.ofHours(1)));
        Bytes owner = Bytes.of("owner");
        Acquire request = Acquire.exclusive("jobs", lease, owner).from("alpha");
        Grant first = get(coordination.locks().submit(request));
        get(coordination.locks().submit(new Release(LockSpace.LOCKS, "jobs", lease, owner, first.token())));
        Grant held = get(coordination.locks().submit(request));

        assertRefused(
                () -> coordination.locks().submit(new Release(LockSpace.LOCKS, "jobs", lease, Bytes.of("stranger"), 0)),
                Reason.NOT_HOLDER,
                "lock 'jobs' is not held by who asks: alpha under token " + held.token() + " has it");
        assertRefused(
                () -> coordination.locks().submit(new Release(LockSpace.LOCKS, "jobs", lease, owner, first.token())),
                Reason.NOT_HOLDER,
                "lock 'jobs' is not held by who asks under token " + first.token() + ": alpha under token "
                        + held.token() + " has it");
        assertThat(get(coordination.locks().lock("jobs").tryAcquire())).isEmpty();
    }

    @Test
    void permitsNamesAndPrioritiesHaveBounds() {
        assertRefused(
                () -> coordination.locks().semaphore("pool", 5).permits(-1).acquireAsync(),
                Reason.MALFORMED,
                "cannot acquire -1 permits of a semaphore: choose 1 to its limit of 5");
        assertRefused(
                () -> coordination.locks().lock("x".repeat(257)).acquireAsync(),
                Reason.TOO_LARGE,
                "the name of a lock has 257 bytes, the limit is 256");
        assertThatThrownBy(() -> coordination.election("x".repeat(257)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the name of an election has 257 bytes, the limit is 256");
        assertThatThrownBy(() -> coordination.election("_mine"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not begin with _, but is '_mine'");
    }

    @Test
    void oneNameIsOfOneWorker() {
        coordination.singleton(SingletonWorker.of("billing", String.class, token -> Behaviors.ignore()));

        assertThatThrownBy(() ->
                        coordination.singleton(SingletonWorker.of("billing", Long.class, token -> Behaviors.ignore())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("worker 'billing' is described as a singleton of java.lang.Long here, and was described"
                        + " before as a singleton of java.lang.String: rename one of them, or make both descriptions"
                        + " the same");
    }

    @Test
    void editsOfAStaleVersionAndRollbacksToAMissingOneAreRejected() {
        Config config = coordination.config();
        for (String content : List.of("1", "2", "3")) {
            get(config.publish("limits", content));
        }

        assertRefused(
                () -> config.compareAndSet("limits", 1, "9"),
                Reason.STALE_VERSION,
                "document 'limits' is at version 3, not 1: read it anew, then publish");
        assertRefused(
                () -> config.rollback("limits", 1),
                Reason.NOT_KEPT,
                "version 1 of document 'limits' is not kept: 2 to 3 are");
        assertThat(get(config.get("limits")).orElseThrow().text()).isEqualTo("3");
    }

    @Test
    void moreVotersThanMembersAreAWarningAndNoChange() {
        AutopilotReport report = get(coordination.admin().autopilot());
        while (report.warnings().isEmpty()) {
            report = get(coordination.admin().autopilot());
        }

        assertThat(report.warnings())
                .containsExactly("3 voters are wanted, and only 1 member may vote: the number of voters stays 1;"
                        + " start more members, or want fewer voters");
        assertThat(get(coordination.admin().status()).replicas()).hasSize(1);
    }
}
