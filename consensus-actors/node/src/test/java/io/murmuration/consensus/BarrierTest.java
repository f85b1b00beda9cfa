package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.pattern.StatusReply;
import io.murmuration.consensus.CoordinationCommand.ArriveAtBarrier;
import io.murmuration.consensus.CoordinationCommand.AwaitLatch;
import io.murmuration.consensus.CoordinationCommand.CountDown;
import io.murmuration.consensus.CoordinationCommand.EnterBarrier;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The public API of barriers and latches, on a cluster of one node. */
@Tag("real-time")
class BarrierTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private TestNode node;
    private Coordination coordination;

    @BeforeEach
    void start() {
        node = TestNode.joined("only", "murmuration.consensus { expect = 1 }", List.of());
        coordination = node.coordination;
        get(coordination.start());
        // Opens the session, so that later requests are sent in their order.
        get(coordination.locks().lock("first").tryAcquire());
    }

    @AfterEach
    void stop() {
        awaitWaiting(0);
        node.close();
    }

    /** Waits until the cluster knows this number of parties. */
    private void awaitWaiting(int parties) {
        TestNode.await(
                () -> coordination.kv().find(Op.Range.of(KeyRange.ALL), ReadMode.LINEARIZABLE),
                found -> parties
                        == found.entries().stream()
                                .filter(entry -> entry.key().utf8().startsWith("/_barrier/"))
                                .count());
    }

    private static void assertFails(CompletionStage<?> call, Reason reason) {
        assertThatThrownBy(() -> get(call))
                .cause()
                .asInstanceOf(InstanceOfAssertFactories.type(CoordinationException.class))
                .returns(reason, CoordinationException::reason);
    }

    @Test
    void allPartiesGoOnWhenTheLastHasArrivedAgainAndAgain() {
        Barrier barrier = coordination.barrier("start", 3);
        for (int round = 0; round < 3; round++) {
            CompletionStage<Void> first = barrier.arrive(LONG);
            CompletionStage<Void> second = barrier.arrive(LONG);
            assertFails(coordination.barrier("start", 4).arrive(LONG), Reason.MALFORMED);
            assertThat(first.toCompletableFuture()).isNotDone();

            get(barrier.arrive(LONG));

            get(first);
            get(second);
        }
    }

    @Test
    void aPartyThatGivesUpDoesNotCount() throws InterruptedException {
        Barrier barrier = coordination.barrier("patience", 2);
        assertThatThrownBy(() -> barrier.await(Duration.ofMillis(50)))
                .hasMessageContaining("was not complete within 50 ms: 2 parties have to arrive");
        CompletableFuture<Void> cancelled = barrier.arrive(LONG).toCompletableFuture();
        awaitWaiting(1);
        cancelled.cancel(false);
        awaitWaiting(0);
        CompletableFuture<Void> timedOut = barrier.arrive(Duration.ofHours(1)).toCompletableFuture();
        awaitWaiting(1);
        timedOut.completeExceptionally(new TimeoutException());
        awaitWaiting(0);
        assertFails(barrier.arrive(Duration.ofMillis(200)), Reason.DEADLINE);

        CompletionStage<Void> other = barrier.arrive(LONG);
        barrier.await(LONG);
        get(other);
    }

    @Test
    void aDoubleBarrierIsEnteredAndLeftTogether() throws InterruptedException {
        DoubleBarrier barrier = coordination.doubleBarrier("phase", 3);
        List<CompletableFuture<DoubleBarrier.Inside>> entering = IntStream.range(0, 3)
                .mapToObj(party -> barrier.enterAsync(LONG).toCompletableFuture())
                .toList();
        DoubleBarrier.Inside first = get(entering.get(0));
        DoubleBarrier.Inside second = get(entering.get(1));
        CompletionStage<Void> leaving = first.leaveAsync(LONG);
        assertFails(second.leaveAsync(Duration.ofMillis(50)), Reason.DEADLINE);
        assertThat(leaving.toCompletableFuture()).isNotDone();

        get(entering.get(2)).leave(LONG);

        get(leaving);
    }

    @Test
    void partiesOfTheNextGroupDoNotDisturbThoseInside() throws InterruptedException {
        DoubleBarrier barrier = coordination.doubleBarrier("groups", 2);
        CompletionStage<DoubleBarrier.Inside> one = barrier.enterAsync(LONG);
        DoubleBarrier.Inside two = barrier.enter(LONG);
        CompletionStage<Void> leaving = get(one).leaveAsync(LONG);
        CompletableFuture<DoubleBarrier.Inside> three = barrier.enterAsync(LONG).toCompletableFuture();
        awaitWaiting(3);

        two.leave(LONG);
        get(leaving);

        assertThat(three).isNotDone();
        CompletionStage<Void> last = barrier.enter(LONG).leaveAsync(LONG);
        get(three).leave(LONG);
        get(last);
    }

    @Test
    void allWhoWaitForALatchGoOn() {
        Latch latch = coordination.latch("many", 1);
        List<CompletionStage<Void>> waiting = List.of(
                latch.awaitAsync(LONG),
                latch.awaitAsync(LONG),
                coordination.latch("many", 1).awaitAsync(LONG));
        get(latch.countDown());
        waiting.forEach(TestNode::get);
    }

    @Test
    void aLatchOpensWhenItIsCountedDown() throws InterruptedException {
        Latch latch = coordination.latch("ready", 3);
        CompletionStage<Void> waiting = latch.awaitAsync(LONG);
        assertThat(get(latch.countDown())).isEqualTo(2);
        Latch.Promise promise = get(latch.promise());
        assertThat(get(promise.countDown())).isEqualTo(1);
        assertFails(promise.countDown(), Reason.NOT_HOLDER);
        assertFails(latch.awaitAsync(Duration.ofMillis(50)), Reason.DEADLINE);
        assertThat(get(latch.left())).isOne();
        assertThat(get(latch.countDown(5))).isZero();

        get(waiting);
        latch.await(LONG);
        get(latch.reset());
        assertThat(get(latch.left())).isEqualTo(3);
    }

    @Test
    void anotherTotalOfALatchIsRefused() {
        get(coordination.latch("ready", 3).countDown());
        Latch other = coordination.latch("ready", 4);
        assertFails(other.countDown(), Reason.MALFORMED);
        assertFails(other.left(), Reason.MALFORMED);
    }

    @Test
    void aPartyThatStopsEnteringDoesNotCount() {
        DoubleBarrier barrier = coordination.doubleBarrier("entrance", 2);
        CompletableFuture<DoubleBarrier.Inside> cancelled =
                barrier.enterAsync(LONG).toCompletableFuture();
        awaitWaiting(1);

        cancelled.cancel(false);

        awaitWaiting(0);
    }

    @Test
    void actorsMeetAtABarrierAndThoseThatStopDoNotCount() {
        Barrier barrier = coordination.barrier("actors", 2);
        TestProbe<StatusReply<Done>> gone = node.kit.createTestProbe();
        coordination.manager().tell(new ArriveAtBarrier(barrier, LONG, gone.ref()));
        awaitWaiting(1);
        gone.stop();
        awaitWaiting(0);
        TestProbe<StatusReply<Done>> first = node.kit.createTestProbe();
        TestProbe<StatusReply<Done>> second = node.kit.createTestProbe();

        coordination.manager().tell(new ArriveAtBarrier(barrier, LONG, first.ref()));
        coordination.manager().tell(new ArriveAtBarrier(barrier, LONG, second.ref()));

        assertThat(first.receiveMessage(LONG).isSuccess()).isTrue();
        assertThat(second.receiveMessage(LONG).isSuccess()).isTrue();
        coordination.manager().tell(new ArriveAtBarrier(barrier, Duration.ofMillis(50), first.ref()));
        assertThat(first.receiveMessage(LONG).getError()).hasMessageContaining("was not complete within 50 ms");
    }

    @Test
    void actorsEnterADoubleBarrierTogether() {
        DoubleBarrier barrier = coordination.doubleBarrier("actors", 2);
        TestProbe<StatusReply<DoubleBarrier.Inside>> gone = node.kit.createTestProbe();
        coordination.manager().tell(new EnterBarrier(barrier, LONG, gone.ref()));
        awaitWaiting(1);
        gone.stop();
        awaitWaiting(0);
        TestProbe<StatusReply<DoubleBarrier.Inside>> both = node.kit.createTestProbe();

        coordination.manager().tell(new EnterBarrier(barrier, LONG, both.ref()));
        coordination.manager().tell(new EnterBarrier(barrier, LONG, both.ref()));

        CompletionStage<Void> first = both.receiveMessage(LONG).getValue().leaveAsync(LONG);
        get(both.receiveMessage(LONG).getValue().leaveAsync(LONG));
        get(first);
    }

    @Test
    void actorsCountALatchDownAndAwaitIt() {
        Latch latch = coordination.latch("actors", 3);
        TestProbe<StatusReply<Done>> open = node.kit.createTestProbe();
        TestProbe<StatusReply<Integer>> left = node.kit.createTestProbe();
        coordination.manager().tell(new AwaitLatch(latch, LONG, open.ref()));

        coordination.manager().tell(new CountDown(latch, 1, left.ref()));
        assertThat(left.receiveMessage(LONG).getValue()).isEqualTo(2);
        coordination.manager().tell(new AwaitLatch(latch, Duration.ofMillis(50), open.ref()));
        // On a busy machine, the error is that of the first read, which has only half of that time.
        assertThat(open.receiveMessage(LONG).getError())
                .asInstanceOf(InstanceOfAssertFactories.type(CoordinationException.class))
                .returns(Reason.DEADLINE, CoordinationException::reason);
        coordination.manager().tell(new CountDown(latch, 2, left.ref()));

        assertThat(left.receiveMessage(LONG).getValue()).isZero();
        assertThat(open.receiveMessage(LONG).isSuccess()).isTrue();
    }

    @Test
    void aBarrierOfNobodyIsRefused() {
        assertThatThrownBy(() -> coordination.barrier("none", 0))
                .hasMessage("a barrier cannot have 0 parties: choose 1 to 1000");
        assertThatThrownBy(() -> coordination.latch("none", 0)).hasMessageContaining("a latch cannot count 0");
        assertThatThrownBy(() -> coordination.doubleBarrier("a#b", 2)).hasMessageContaining("must not contain #");
    }
}
