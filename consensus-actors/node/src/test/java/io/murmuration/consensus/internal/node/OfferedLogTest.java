package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class OfferedLogTest {

    private static final Parking.Log END = new Parking.Log(7, 2, 9, List.of());
    private static final List<byte[]> PARTS = List.of(new byte[] {1}, new byte[] {2, 3});

    private final List<Runnable> timers = new ArrayList<>();
    private final Queue<ClientActor.Command> sent = new ArrayDeque<>();
    private boolean isNeeded = true;

    private final Timing timing = new Timing() {
        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public Runnable after(Duration delay, Runnable work) {
            timers.add(work);
            return () -> {};
        }

        @Override
        public Runnable again(Duration most, Runnable work) {
            return after(most, work);
        }
    };

    private final GroupClient group = new GroupClient(1, sent::add, Duration.ofSeconds(1), timing);
    private final OfferedLog.Line line = new OfferedLog.Line("a:1", timing::nowNanos);
    private final CompletableFuture<Spool> copy = copyOver(line).toCompletableFuture();

    private CompletionStage<Spool> copyOver(OfferedLog.Line from) {
        Spool parts = new Spool(null);
        return new OfferedLog(group, from, END, Runnable::run, () -> isNeeded)
                .copyTo(parts, new byte[0], parts::heapBytes);
    }

    private static byte[] part(Parking.Log end, int number) {
        Spool parts = new Spool(null);
        parts.addAll(PARTS);
        return OfferedLog.answer(new GroupLogs.State("memo", null, parts, end, true), number);
    }

    private void answer(byte[] body) {
        ((ClientActor.Call) sent.remove()).answer().complete(new Response.Done(1, 0, 0, body));
        runTimers();
    }

    private void runTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    @Test
    void aCopyWaitsWhileTheOtherNodeReadsItsLog() {
        answer(new byte[0]);
        answer(part(END, 1));
        answer(part(END, 2));

        assertThat(copy.getNow(null)).containsExactlyElementsOf(PARTS);
        assertThat(timers).isEmpty();
    }

    @Test
    void aCopyEndsIfTheReadOfTheOtherNodeHangs() {
        for (int round = 0; round < 100 && !sent.isEmpty(); round++) {
            answer(new byte[0]);
        }

        assertThatThrownBy(() -> copy.getNow(null)).hasMessageContaining("still reads it");
    }

    @Test
    void aLogOfAnotherNodeDoesNotWaitForThisLine() {
        CompletionStage<Spool> behind = copyOver(line);
        assertThat(sent).hasSize(1);
        sent.clear();

        CompletionStage<Spool> other = copyOver(new OfferedLog.Line("b:1", timing::nowNanos));
        answer(part(END, 1));
        answer(part(END, 2));

        assertThat(other).isCompleted();
        assertThat(behind).isNotDone();
    }

    @Test
    void aLogThatHasBegunIsCopiedWholeBeforeTheNextOneBegins() {
        CompletionStage<Spool> next = copyOver(line);

        answer(part(END, 1));
        answer(part(END, 2));

        assertThat(copy).isCompleted();
        assertThat(next).isNotDone();
    }

    @Test
    void aLineCountsCopiesWithEqualPartsSeparately() {
        line.copies.addAll(List.of(new Spool(null), new Spool(null)));

        assertThat(line.copies.size()).isEqualTo(2);
    }

    @Test
    void aNodeThatStopsFetchesNoFurtherPartOfAParkedLog() {
        ParkedGroup parked = new ParkedGroup("memo", 1, Parking.NONE.with(END, 2));

        assertThatThrownBy(() -> parked.state(new Kv(group), () -> false)
                        .toCompletableFuture()
                        .getNow(null))
                .hasMessageContaining("this node stops");
    }

    @Test
    void partsOfTwoLogsAreNeverMixed() {
        answer(part(END, 1));
        answer(part(new Parking.Log(7, 2, 10, List.of()), 2));

        assertThatThrownBy(() -> copy.getNow(null)).hasMessageContaining("has changed");
    }

    @Test
    void aNodeThatStopsWaitsForNoAnswer() {
        isNeeded = false;
        runTimers();

        assertThatThrownBy(() -> copy.getNow(null)).hasMessageContaining("no longer waits");
    }
}
