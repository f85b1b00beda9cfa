package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.QuietTimes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupPermitTest {

    private static final long HOLDER = CounterMachine.LOCK;
    private static final long OTHER = 0xdef;
    private static final long TTL_MILLIS = 2_000;
    private static final int TTL_TICKS = 40;
    private static final String WHY = "the lease has ended";
    private static final QuietTimes NEEDED = QuietTimes.of(QuietTimes.Kind.LOCKS, TTL_MILLIS);

    private final Cluster cluster = new Cluster(3);
    private final Node leader = cluster.leader();
    private String why = "";
    private String whyNoCommands = "";
    private QuietTimes recorded = QuietTimes.NONE;

    GroupPermitTest() {
        cluster.nodes
                .values()
                .forEach(node -> node.obey(new Permit() {
                    @Override
                    public String whyNotServe(long nowNanos) {
                        return why;
                    }

                    @Override
                    public String whyNoCommands(boolean isStore) {
                        return whyNoCommands;
                    }

                    @Override
                    public boolean mayGrant(QuietTimes reliance, long nowNanos) {
                        return recorded.covers(reliance);
                    }
                }));
        cluster.open(leader, HOLDER, TTL_MILLIS);
    }

    @Test
    void requestsWaitForAShortGap() {
        why = WHY;
        List<Request> requests = send(requestsOfEachKind());
        cluster.ticks(PermitGate.MAX_TICKS - 2);
        assertThat(requests).allMatch(each -> leader.answer(each.id()) == null);
        assertThat(leader.machine.sum()).isZero();

        why = "";
        cluster.settle();

        assertThat(requests)
                .extracting(each -> leader.answer(each.id()))
                .hasOnlyElementsOfTypes(Response.Done.class, Response.Renewed.class);
    }

    @Test
    void requestsAreRefusedWithTheReasonInALongGap() {
        why = WHY;
        List<Request> requests = send(requestsOfEachKind());
        cluster.ticks(PermitGate.MAX_TICKS);
        requests.forEach(each -> assertRefused(leader.answer(each.id()), Outcome.NOT_DONE, WHY));

        for (Request each : requestsOfEachKind()) {
            assertRefused(cluster.ask(leader, each), Outcome.NOT_DONE, WHY);
        }
        assertThat(leader.replica.facts(cluster.now).leads()).isTrue();
    }

    @Test
    void aWriteThatWasProposedBeforeAGapIsAcknowledgedAfterIt() {
        Request write = writeThatEndsInAGap();

        why = "";
        cluster.settle();

        assertThat(leader.answer(write.id())).isInstanceOf(Response.Done.class);
    }

    @Test
    void aWriteThatWasProposedBeforeALongGapHasAnUnknownOutcome() {
        Request write = writeThatEndsInAGap();

        cluster.ticks(PermitGate.MAX_TICKS);

        assertRefused(leader.answer(write.id()), Outcome.UNKNOWN, WHY);
    }

    private Request writeThatEndsInAGap() {
        Request write = cluster.command(HOLDER, 1, 5);
        leader.ask(write);
        leader.work();
        why = WHY;
        cluster.settle();
        assertThat(leader.machine.sum()).isEqualTo(5);
        assertThat(leader.answer(write.id())).isNull();
        return write;
    }

    @Test
    void staleReadsAndChangesOfReplicasGoOn() {
        why = WHY;
        cluster.ticks(3 * QuorumMonitor.LOST_TICKS);
        Node follower = cluster.follower();

        assertThat(cluster.ask(follower, cluster.query(new ReadMode.Stale(Duration.ofSeconds(1)))))
                .isInstanceOf(Response.Done.class);
        assertThat(cluster.ask(
                        leader,
                        new Request.AddReplica(
                                cluster.nextId(), cluster.newcomer(4).self())))
                .isInstanceOf(Response.Done.class);
        assertThat(cluster.ask(
                        leader,
                        new Request.AddReplica(cluster.nextId(), Node.address(4).atLevel(99))))
                .isInstanceOf(Response.Done.class);
    }

    @Test
    void aSessionOutlastsAGapAndThenHasItsWholeTtl() {
        cluster.ticks(TTL_TICKS - 2);
        why = WHY;
        cluster.ticks(3 * TTL_TICKS);
        why = "";

        cluster.ticks(TTL_TICKS - 1);
        assertThat(leader.machine.ended).isEmpty();
        cluster.ticks(4);
        assertThat(leader.machine.ended).containsExactly(HOLDER);
    }

    @Test
    void noDelayRunsOutDuringAGap() {
        cluster.add(leader, 1);
        leader.machine.dueNanos = leader.machine.logTimes.get(0) + 10 * Cluster.TICK_NANOS;
        why = WHY;
        cluster.ticks(30);
        why = "";

        cluster.ticks(9);
        assertThat(leader.machine.elapsed).isEmpty();
        cluster.ticks(2);
        assertThat(leader.machine.elapsed).hasSize(1);
    }

    @Test
    void aNewClusterHoldsUpOnlyCommands() {
        whyNoCommands = "it lacks voters";

        assertRefused(cluster.add(leader, 1), Outcome.NOT_DONE, "it lacks voters");
        assertThat(cluster.open(leader, OTHER, TTL_MILLIS)).isInstanceOf(Response.Done.class);
        assertThat(cluster.keepAlive(leader, OTHER)).isInstanceOf(Response.Renewed.class);
        assertThat(cluster.ask(leader, cluster.query(new ReadMode.Linearizable())))
                .isInstanceOf(Response.Done.class);

        whyNoCommands = "";
        assertThat(Cluster.number(cluster.add(leader, 1))).isEqualTo(1);
    }

    @Test
    void aGrantWaitsForTheRecordWithItsSessionAlone() {
        cluster.open(leader, OTHER, TTL_MILLIS);
        List<Request> own = send(List.of(
                cluster.command(HOLDER, 1, CounterMachine.LOCK),
                new Request.Command(cluster.nextId(), HOLDER, 2, 1, CounterMachine.number(10)),
                new Request.CloseSession(cluster.nextId(), HOLDER)));
        assertThat(Cluster.number(cluster.add(leader, OTHER, 1, 100))).isEqualTo(100);
        assertThat(own).allMatch(each -> leader.answer(each.id()) == null);

        recorded = NEEDED;
        cluster.settle();

        assertThat(own.subList(0, 2))
                .extracting(each -> leader.answer(each.id()) instanceof Response.Done done ? Cluster.number(done) : -1)
                .containsExactly(107L, 117L);
        assertThat(leader.machine.ended).containsExactly(HOLDER);
    }

    @Test
    void aGrantThatIsNotRecordedInTimeIsRefused() {
        Request lock = cluster.command(HOLDER, 1, CounterMachine.LOCK);
        send(List.of(lock));

        cluster.ticks(PermitGate.MAX_TICKS);

        assertRefused(leader.answer(lock.id()), Outcome.NOT_DONE, "has not recorded");
    }

    @Test
    void theRelianceCoversAGrantUntilItIsApplied() {
        recorded = NEEDED;
        leader.ask(cluster.command(HOLDER, 1, CounterMachine.LOCK));
        leader.work();
        assertThat(leader.replica.facts(cluster.now).reliance()).isEqualTo(NEEDED);

        cluster.settle();

        assertThat(leader.replica.facts(cluster.now).reliance()).isEqualTo(QuietTimes.NONE);
    }

    private List<Request> requestsOfEachKind() {
        return List.of(
                cluster.command(HOLDER, 1, 5),
                cluster.query(new ReadMode.Linearizable()),
                cluster.query(new ReadMode.Lease()),
                new Request.KeepAlive(cluster.nextId(), new long[] {HOLDER}),
                new Request.OpenSession(cluster.nextId(), OTHER, TTL_MILLIS, false));
    }

    private List<Request> send(List<Request> requests) {
        requests.forEach(leader::ask);
        cluster.settle();
        return requests;
    }

    private static void assertRefused(@Nullable Response response, Outcome outcome, String text) {
        assertThat(response).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.outcome()).isEqualTo(outcome);
            assertThat(failed.message()).contains(text);
        });
    }
}
