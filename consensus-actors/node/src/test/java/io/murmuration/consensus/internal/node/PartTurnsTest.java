package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PartTurnsTest {

    private long nanos;
    private final PartTurns turns = new PartTurns(() -> nanos);
    private final List<String> sent = new ArrayList<>();
    private final Queue<CompletableFuture<Boolean>> line = new ArrayDeque<>();

    private CompletionStage<Boolean> give(String name, int parts, long bytes) {
        CompletionStage<Boolean> given = CompletableFuture.completedStage(true);
        for (int part = 0; part < parts; part++) {
            given = given.thenCompose(before -> turns.send(bytes, () -> {
                CompletableFuture<Boolean> stored = new CompletableFuture<>();
                sent.add(name);
                line.add(stored);
                return stored;
            }));
        }
        return given;
    }

    /** Each part takes long. */
    private void storeAll() {
        while (!line.isEmpty()) {
            nanos += 2 * PartTurns.PROMPT.toNanos();
            line.remove().complete(true);
        }
    }

    @Test
    void aSmallerLogWaitsForOnePartOfALargerOneAndThenGoesWhole() {
        CompletionStage<Boolean> archive = give("archive", 4, 1_000_000);
        give("orders", 2, 500_000);
        give("flags", 1, 20_000);

        storeAll();

        assertThat(sent).containsExactly("archive", "flags", "orders", "orders", "archive", "archive", "archive");
        assertThat(archive).isCompleted();
    }

    @Test
    void smallLogsGoTogetherUpToALimitOfTheirSum() {
        for (int group = 0; group < 40; group++) {
            give("group-" + group, 1, PartTurns.FIRST_WINDOW / 4);
        }
        assertThat(line).hasSize(4);

        storeAll();

        assertThat(sent).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void aLineThatIsLongButFastCarriesMoreWithEachRoundTrip() {
        for (int group = 0; group < 300; group++) {
            give("group-" + group, 1, 14_000);
        }

        int roundTrips = 0;
        for (; !line.isEmpty(); roundTrips++) {
            nanos += Duration.ofMillis(160).toNanos();
            for (int arrived = line.size(); arrived > 0; arrived--) {
                line.remove().complete(true);
            }
        }

        assertThat(sent).hasSize(300);
        assertThat(roundTrips).isLessThan(10);
    }

    @Test
    void noPartStartsWhileAnOfferIsUnderWay() {
        CompletionStage<Boolean> archive = give("archive", 3, 700_000);
        CompletableFuture<Boolean> offer = new CompletableFuture<>();
        turns.waitFor(offer);

        storeAll();
        assertThat(sent).hasSize(1);

        offer.completeExceptionally(new IllegalStateException("the store is away"));
        storeAll();
        assertThat(archive).isCompleted();
    }

    @Test
    void aPartThatFailsEndsOnlyItsOwnLog() {
        CompletionStage<Boolean> refused = give("refused", 2, 500_000);
        CompletableFuture<Boolean> unreadable = turns.<Boolean>send(600_000, () -> {
                    throw new IllegalStateException("the disk fails");
                })
                .toCompletableFuture();
        CompletionStage<Boolean> archive = give("archive", 3, 700_000);

        line.remove().completeExceptionally(new IllegalStateException("the store is full"));
        storeAll();

        assertThat(refused).isCompletedExceptionally();
        assertThat(unreadable).isCompletedExceptionally();
        assertThat(archive).isCompleted();
    }
}
