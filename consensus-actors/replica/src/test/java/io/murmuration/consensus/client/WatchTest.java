package io.murmuration.consensus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.api.WatchEvent.Compacted;
import io.murmuration.consensus.api.WatchEvent.Ended;
import io.murmuration.consensus.api.WatchEvent.Progress;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchTest {

    private final ClientRig rig = new ClientRig("a", "b");
    private final WatchSpec all = WatchSpec.of(KeyRange.ALL);

    private void tell(String endpoint, WatchEvent... events) {
        rig.answer(
                endpoint, new Response.Watched(rig.last(Request.OpenWatch.class).id(), List.of(events)));
    }

    private static Changed changed(long revision) {
        return new Changed(revision, List.of());
    }

    @Test
    void aWatchContinuesAtAnotherReplicaAfterTheLastRevision() {
        rig.core.watch(all.from(5), rig.now);
        tell("a", changed(5), changed(8));
        rig.core.lost("a", false, "closed", rig.now);
        Request.OpenWatch again = rig.last(Request.OpenWatch.class);
        assertThat(rig.last().endpoint()).isEqualTo("b");
        assertThat(again.spec().fromRevision()).isEqualTo(9);
        tell("b", changed(9));

        assertThat(rig.events).containsExactly(changed(5), changed(8), changed(9));
    }

    @Test
    void aWatchForWhichSomebodyWaitsBeginsAtTheLeader() {
        rig.settleOn("b");

        rig.core.watch(all, rig.now);
        assertThat(rig.last().endpoint()).isEqualTo("a");
        rig.core.watchAtLeader(all, rig.now);
        assertThat(rig.last().endpoint()).isEqualTo("b");

        rig.core.lost("b", false, "closed", rig.now);
        assertThat(rig.last().endpoint())
                .as("it does not wait for the next leader")
                .isEqualTo("a");
    }

    /** The former leader may be silent: then nobody reports a lost connection. */
    @Test
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void aWatchForWhichSomebodyWaitsFollowsTheLeader() {
        rig.settleOn("a");
        rig.core.watchAtLeader(all.from(5), rig.now);
        assertThat(rig.last().endpoint()).isEqualTo("a");
        tell("a", changed(5));

        long call = rig.core.query(ReadMode.LINEARIZABLE, new byte[1], rig.in(10_000), rig.now);
        rig.answer("a", new Response.NotLeader(call, 1, "b"));
        rig.answerDone("b", rig.last());

        Request.OpenWatch again = rig.last(Request.OpenWatch.class);
        assertThat(rig.sent.stream().filter(sent -> sent.request() == again).map(ClientRig.Sent::endpoint))
                .containsExactly("b");
        assertThat(again.spec().fromRevision()).isEqualTo(6);
        assertThat(rig.all(Request.CancelWatch.class)).hasSize(1);
    }

    @Test
    void aRequestForProgressIsRepeatedAtTheNextReplica() {
        long watch = rig.core.watch(all.from(5), rig.now);
        rig.core.requestProgress(watch, 9, rig.now);
        assertThat(rig.last(Request.AckWatch.class).awaited()).isEqualTo(9);

        rig.core.lost("a", false, "closed", rig.now);
        tell("b", new Progress(7));
        tell("b", changed(8));

        assertThat(rig.last().endpoint()).isEqualTo("b");
        assertThat(rig.all(Request.AckWatch.class))
                .extracting(Request.AckWatch::awaited)
                .containsExactly(9L, 9L);
    }

    @Test
    void noRevisionIsDeliveredTwice() {
        rig.core.watch(all.from(5), rig.now);
        tell("a", changed(5), changed(6), changed(6), changed(5), new Progress(6), changed(7));

        assertThat(rig.events).containsExactly(changed(5), changed(6), changed(7));
    }

    @Test
    void progressMovesTheRevisionWhereAWatchContinues() {
        rig.core.watch(all.from(5), rig.now);
        tell("a", new Progress(100));
        rig.core.lost("a", false, "closed", rig.now);

        assertThat(rig.last(Request.OpenWatch.class).spec().fromRevision()).isEqualTo(101);
    }

    @Test
    void aWatchFromTheNextChangeOnBeginsWhereTheFirstAnswerSays() {
        rig.core.watch(all, rig.now);
        rig.core.lost("a", false, "closed", rig.now);
        assertThat(rig.last(Request.OpenWatch.class).spec().fromRevision()).isZero();
        tell("b", new Progress(0));
        assertThat(rig.events).containsExactly(new Progress(0));
        rig.core.lost("b", false, "closed", rig.now);
        rig.pass(600);

        assertThat(rig.last(Request.OpenWatch.class).spec().fromRevision()).isEqualTo(1);
    }

    @Test
    void eventsOfAnEarlierOpeningAreIgnored() {
        rig.core.watch(all.from(5), rig.now);
        Request.OpenWatch first = rig.last(Request.OpenWatch.class);
        rig.core.lost("a", false, "closed", rig.now);
        rig.answer("a", new Response.Watched(first.id(), List.of(changed(5))));

        assertThat(rig.events).isEmpty();
    }

    /** Its unacknowledged events would fill the limit of the connection for all its watches. */
    @Test
    void aWatchThatWasOpenedAgainElsewhereIsCancelledWhereItStillSendsEvents() {
        rig.core.watch(all.from(5), rig.now);
        Request.OpenWatch first = rig.last(Request.OpenWatch.class);
        // The report is about the connection before the one that the request was sent over.
        rig.core.lost("a", false, "closed", rig.now);

        rig.answer("a", new Response.Watched(first.id(), List.of(changed(5))));
        assertThat(rig.last()).isEqualTo(new ClientRig.Sent("a", new Request.CancelWatch(first.id()), rig.now));

        rig.answer("a", new Response.Watched(first.id(), List.of(new Ended("the watch was cancelled"))));
        assertThat(rig.all(Request.CancelWatch.class)).hasSize(1);
    }

    @Test
    void anUnansweredOpeningIsCancelledAndRepeatedElsewhere() {
        rig.core.watch(all.from(5), rig.now);
        Request.OpenWatch first = rig.last(Request.OpenWatch.class);
        rig.pass(4_010);

        assertThat(rig.last(Request.CancelWatch.class).id()).isEqualTo(first.id());
        assertThat(rig.last().endpoint()).isEqualTo("b");
        tell("b", changed(5));
        rig.pass(60_000);
        assertThat(rig.all(Request.OpenWatch.class)).hasSize(2);
    }

    @Test
    void aCompactedWatchEnds() {
        rig.core.watch(all.from(5), rig.now);
        tell("a", new Compacted(50), changed(51));
        rig.core.lost("a", false, "closed", rig.now);
        rig.pass(1_000);

        assertThat(rig.events).containsExactly(new Compacted(50));
        assertThat(rig.all(Request.OpenWatch.class)).hasSize(1);
        assertThat(rig.core.underWay()).isZero();
    }

    @Test
    void aWatchOfTheFirstChangeEndsWithIt() {
        rig.core.watch(all.from(5).firstOnly(), rig.now);
        tell("a", new Progress(6), changed(7), changed(8));

        assertThat(rig.events).hasSize(3).contains(changed(7)).doesNotContain(changed(8));
        assertThat(rig.events.get(2)).isInstanceOf(Ended.class);
        assertThat(rig.core.underWay()).isZero();
    }

    @Test
    void aCancelledWatchDeliversNothingMore() {
        long watch = rig.core.watch(all.from(5), rig.now);
        tell("a", changed(5));
        rig.core.cancelWatch(watch, rig.now);
        tell("a", changed(6));

        assertThat(rig.last(Request.CancelWatch.class).id())
                .isEqualTo(rig.last(Request.OpenWatch.class).id());
        assertThat(rig.events).hasSize(2).doesNotContain(changed(6));
    }

    @Test
    void deliveredEventsAreAcknowledgedOncePerTick() {
        long watch = rig.core.watch(all.from(5), rig.now);
        tell("a", changed(5), changed(6), changed(7));
        rig.core.watchTaken(watch, 5, rig.now);
        rig.core.watchTaken(watch, 7, rig.now);
        rig.core.watchTaken(watch, 6, rig.now);
        rig.pass(50);

        assertThat(rig.all(Request.AckWatch.class)).hasSize(1);
        assertThat(rig.last(Request.AckWatch.class).revision()).isEqualTo(7);
    }

    @Test
    void aWatchThatIsRefusedEverywhereEndsAndSaysWhy() {
        rig.core.watch(all.from(5), rig.now);
        for (String endpoint : List.of("a", "b")) {
            long id = rig.last(Request.OpenWatch.class).id();
            rig.answer(endpoint, new Response.Failed(id, Outcome.NOT_DONE, Reason.UNSUPPORTED, "no watches", 0));
        }

        assertThat(rig.events).containsExactly(new Ended("no watches"));
    }

    @Test
    void oneResponseBringsProgressToManyWatchesAndIsNotAcknowledged() {
        long first = rig.core.watch(all.from(5), rig.now);
        long second = rig.core.watch(all.from(5), rig.now);
        rig.core.watch(all.from(5), rig.now);
        List<Request.OpenWatch> opened = rig.all(Request.OpenWatch.class);
        assertThat(opened).allMatch(Request.OpenWatch::sharesProgress);

        List<Long> others = List.of(opened.get(1).id());
        rig.answer("a", new Response.Watched(opened.get(0).id(), List.of(new Progress(9)), others));
        rig.core.watchTaken(first, 9, rig.now);
        rig.core.watchTaken(second, 9, rig.now);
        rig.pass(50);

        assertThat(rig.all(Request.AckWatch.class)).isEmpty();
        rig.sent.clear();
        rig.core.lost("a", false, "closed", rig.now);
        assertThat(rig.all(Request.OpenWatch.class))
                .extracting(open -> open.spec().fromRevision())
                .containsExactly(10L, 10L, 5L);
    }

    @Test
    void progressAfterAChangeAcknowledgesIt() {
        long watch = rig.core.watch(all.from(5), rig.now);
        tell("a", changed(5), new Progress(9));

        rig.core.watchTaken(watch, 9, rig.now);
        rig.pass(50);

        assertThat(rig.last(Request.AckWatch.class).revision()).isEqualTo(9);
    }
}
