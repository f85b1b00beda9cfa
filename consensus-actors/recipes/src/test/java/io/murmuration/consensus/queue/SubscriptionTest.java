package io.murmuration.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Answer;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SubscriptionTest {

    private static final long CONSUMER = 7;
    private static final Claim CLAIM = new Claim(8, 2_048);

    private static final Bytes ITEM = new QueuedItem(CLAIM.item(), 0, 0, 0, Bytes.of("letter"))
            .claimedUntil(1_000)
            .encode();

    private final List<Claim> delivered = new ArrayList<>();
    private final List<QueueCommand> sent = new ArrayList<>();
    private final List<Claim> notBegun = new ArrayList<>();
    private Subscription subscription =
            new Subscription(new QueueCommand.Subscribe("mail", 1, 1, 1_000_000_000, 5, "a"), new Recorded());

    private void watched(long revision, @Nullable Bytes value) {
        Bytes key = subscription.key(CLAIM);
        KeyValue entry = new KeyValue(key, value == null ? Bytes.EMPTY : value, 8, revision, value == null ? 0 : 1, 1);
        subscription.changed(new WatchEvent.Changed(revision, List.of(new WatchEvent.Change(entry, null))), 0);
    }

    private void settled(Action action) {
        subscription.settle(new Settlement(CLAIM, action, 500), 0);
        subscription.answered(new Answer(0, List.of(true)));
    }

    private void deliver() {
        subscription.start();
        subscription.answered(new Answer(CONSUMER, List.of()));
        watched(8, ITEM);
    }

    /** Answers and watches come over different connections. */
    @Test
    void anExtensionThatTheWatchTellsAfterTheAcknowledgementIsNoNewDelivery() {
        deliver();
        settled(Action.EXTEND);
        settled(Action.ACKNOWLEDGE);

        watched(9, ITEM);
        watched(10, null);

        assertThat(delivered).containsExactly(CLAIM);
    }

    @Test
    void aConsumerThatTakesNoMoreSaysSoTogetherWithItsAcknowledgement() {
        deliver();
        subscription.takeNoMore();

        Settlement done = new Settlement(CLAIM, Action.ACKNOWLEDGE, 0);
        subscription.settle(done, 0);

        assertThat(sent).last().isEqualTo(new QueueCommand.Resize("mail", 1, CONSUMER, 1, 0, List.of(done)));
    }

    @Test
    void aConsumerThatDrainsReturnsAnItemThatWasOnItsWay() {
        subscription = Subscription.withThreads(
                2, new QueueCommand.Subscribe("mail", 1, 2, 1_000_000_000, 5, "a"), new Recorded());
        subscription.start();
        subscription.drain();
        subscription.answered(new Answer(CONSUMER, List.of()));
        subscription.answered(new Answer(0, List.of()));
        watched(8, ITEM);
        notBegun.add(CLAIM);

        subscription.woken();

        Settlement back = new Settlement(CLAIM, Action.RETURN, 0);
        assertThat(sent).last().isEqualTo(new QueueCommand.Resize("mail", 1, CONSUMER, 2, 0, List.of(back)));
    }

    private final class Recorded implements Subscription.Effects {

        @Override
        public List<Claim> takeBack() {
            return notBegun;
        }

        @Override
        public void delivered(Claim claim, QueuedItem item) {
            delivered.add(claim);
        }

        @Override
        public void send(QueueCommand command) {
            sent.add(command);
        }

        @Override
        public void watch(KeyRange claims, long fromRevision) {}

        @Override
        public void look(KeyRange claims) {}

        @Override
        public void settled(Settlement settlement, boolean held) {}

        @Override
        public void lost(Claim claim) {}

        @Override
        public void over(@Nullable CoordinationException why) {}
    }
}
