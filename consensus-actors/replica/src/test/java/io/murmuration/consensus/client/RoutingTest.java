package io.murmuration.consensus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.wire.Handshake;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutingTest {

    private final ClientRig rig = new ClientRig("a", "b", "c");

    private long query() {
        return query(ReadMode.LINEARIZABLE);
    }

    private long query(ReadMode mode) {
        return rig.core.query(mode, ClientRig.BODY, rig.in(3_000), rig.now);
    }

    private long bare() {
        return rig.core.command(0, ClientRig.BODY, rig.in(3_000), rig.now);
    }

    private void fail(String endpoint, long call, Outcome outcome, Reason reason) {
        rig.answer(endpoint, new Response.Failed(call, outcome, reason, "no", 0));
    }

    @Test
    void callsThatHaveWaitedForTheFirstEndpointAreSentAtOnce() {
        ClientRig early = new ClientRig();
        long atLeader = early.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, early.in(9_000), early.now);
        long anywhere = early.core.query(new ReadMode.AtLeast(1), ClientRig.BODY, early.in(9_000), early.now);
        early.core.query(new ReadMode.AtLeast(1), ClientRig.BODY, early.in(1_000), early.now);
        early.pass(2_000);

        early.core.endpoints(List.of("a"), early.now);

        assertThat(early.sent).extracting(one -> one.request().id()).containsExactlyInAnyOrder(atLeader, anywhere);
    }

    @Test
    void aLostConnectionIsNoticedAmongHundredsOfEndpoints() {
        ClientRig large =
                new ClientRig(IntStream.range(0, 250).mapToObj(i -> "n" + i).toArray(String[]::new));
        large.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, large.in(9_000), large.now);

        large.core.lost("n0", true, "refused", large.now);

        assertThat(large.sent).extracting(ClientRig.Sent::endpoint).containsExactly("n0", "n1");
    }

    @Test
    void aRedirectIsFollowedAtOnceAndRemembered() {
        long first = query();
        rig.answer("a", new Response.NotLeader(first, 3, "c"));
        rig.answerDone("c", rig.last().request());
        query();

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "c", "c");
        assertThat(rig.sent.get(1).atNanos()).isEqualTo(rig.sent.get(0).atNanos());
        assertThat(rig.done).containsOnlyKeys(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "command of unknown kind 11: is its sender a newer release?",
                "unknown kind of command: 14; the sender may run a newer release"
            })
    void aCommandThatAnOlderReplicaDoesNotKnowNeedsAnUpgradeOfAllNodes(String answer) {
        long call = bare();

        rig.answer("a", new Response.Failed(call, Outcome.NOT_DONE, Reason.MALFORMED, answer, 0));

        assertThat(rig.failure(call)).hasMessageContaining("upgrade all of them first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientWithFixedEndpointsFindsTheLeaderAmongThem(boolean late) {
        ClientRig fixed = new ClientRig(ClientSettings.DEFAULT.withFixedEndpoints(true), "a", "b", "c");
        long call = fixed.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, fixed.in(9_000), fixed.now);
        fixed.pass(late ? 1_100 : 0);
        for (String follower : List.of("a", "b")) {
            fixed.answer(follower, new Response.NotLeader(call, 3, "inner"));
            fixed.pass(50);
        }
        fixed.answerDone("c", fixed.last());
        fixed.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, fixed.in(9_000), fixed.now);

        assertThat(fixed.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "b", "c", "c");
        assertThat(fixed.done).containsOnlyKeys(call);
    }

    @Test
    void everyTryHasTheSameId() {
        long call = query();
        rig.answer("a", new Response.NotLeader(call, 3, "c"));
        rig.core.lost("c", false, "closed", rig.now);

        assertThat(rig.sent).hasSize(3).allMatch(one -> one.request().id() == call);
    }

    @Test
    void aCallThatIsRedirectedTwiceBacksOff() {
        long call = query();
        rig.answer("a", new Response.NotLeader(call, 2, "b"));
        rig.answer("b", new Response.NotLeader(call, 1, "a"));

        assertThat(rig.sent).hasSize(2);
        rig.pass(20);
        assertThat(rig.sent).hasSize(3);
        assertThat(rig.last().endpoint()).isEqualTo("a");
    }

    @Test
    void withoutALeaderOneCallSearchesAndTheOthersWait() {
        for (int call = 0; call < 100; call++) {
            query();
        }
        for (int round = 0; round < 100; round++) {
            ClientRig.Sent one = rig.last();
            rig.answer(one.endpoint(), new Response.NotLeader(one.request().id(), 0, ""));
            rig.pass(20);
        }

        assertThat(rig.sent).hasSizeBetween(6, 40);
        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).contains("a", "b", "c");
    }

    @Test
    void waitingCallsAreSentWhenALeaderIsFound() {
        for (int call = 0; call < 5; call++) {
            query();
        }
        rig.answerDone("a", rig.last().request());

        assertThat(rig.sent).hasSize(5).allMatch(one -> one.endpoint().equals("a"));
        assertThat(rig.sent.stream().map(one -> one.request().id())).isSorted();
    }

    @Test
    void theNextCallSearchesWhenTheFirstOneIsOver() {
        long first = rig.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, rig.in(50), rig.now);
        long second = query();
        rig.pass(60);

        assertThat(rig.failed).containsOnlyKeys(first);
        assertThat(rig.last().request().id()).isEqualTo(second);
    }

    @Test
    void aConnectionThatIsLostSendsItsCallsElsewhere() {
        rig.settleOn("a");
        long first = query();
        long second = query();
        rig.core.lost("a", false, "closed", rig.now);
        rig.answer("b", new Response.NotLeader(first, 3, "c"));
        rig.answerDone("c", rig.last().request());

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "a", "b", "c", "c");
        assertThat(rig.done).containsKey(first);
        assertThat(rig.last().request().id()).isEqualTo(second);
    }

    @Test
    void anEndpointThatIsDownIsTriedByOneCallAtATime() {
        ClientRig alone = new ClientRig("a");
        for (int call = 0; call < 50; call++) {
            alone.core.query(new ReadMode.AtLeast(1), ClientRig.BODY, alone.in(60_000), alone.now);
        }
        alone.sent.clear();
        alone.core.lost("a", true, "closed", alone.now);
        for (int refusals = 0; refusals < 5; refusals++) {
            for (int wait = 0; wait < 200 && alone.sent.isEmpty(); wait++) {
                alone.pass(10);
            }
            alone.pass(100);
            assertThat(alone.sent).hasSize(1);
            alone.sent.clear();
            alone.core.lost("a", true, "closed", alone.now);
        }
    }

    @Test
    void aCallGoesToAnotherEndpointAfterATimeout() {
        long call = query();
        rig.pass(990);
        assertThat(rig.sent).hasSize(1);
        rig.pass(20);

        assertThat(rig.last().endpoint()).isEqualTo("b");
        rig.answerDone("a", new Request.Query(call, ReadMode.LINEARIZABLE, ClientRig.BODY));
        assertThat(rig.done).containsOnlyKeys(call);
    }

    @Test
    void theTimeoutGrowsToFourTimesTheUsualWhileNoEndpointAnswers() {
        long begun = rig.now;
        rig.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, rig.in(60_000), rig.now);
        rig.pass(17_000);

        assertThat(rig.sent)
                .extracting(one -> (one.atNanos() - begun) / 1_000_000_000 + one.endpoint())
                .containsExactly("0a", "1b", "2c", "4a", "8b", "12c", "16a");
    }

    @Test
    void aLeaderThatAReplicaHasNamedGetsTwiceTheTime() {
        rig.answer("a", new Response.NotLeader(query(), 3, "c"));
        rig.pass(1_990);
        assertThat(rig.sent).hasSize(2);

        rig.pass(20);

        assertThat(rig.sent).hasSize(3);
    }

    @Test
    void aSilentLeaderGetsNoMoreTimeIfAReplicaStillNamesIt() {
        long call = query();
        rig.pass(1_010);
        rig.answer("b", new Response.NotLeader(call, 1, "a"));

        rig.pass(1_010);

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "b", "a", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callsThatAreShorterThanATimeoutLeaveASilentEndpoint(boolean needsLeader) {
        rig.settleOn("a");
        rig.sent.clear();

        for (int i = 0; i < 5; i++) {
            ReadMode mode = needsLeader ? ReadMode.LINEARIZABLE : new ReadMode.AtLeast(1);
            rig.core.query(mode, ClientRig.BODY, rig.in(250), rig.now);
            rig.pass(260);
        }

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "a", "a", "a", "b");
    }

    @Test
    void aRedirectThatComesAfterItsTimeoutIsFollowed() {
        long call = query();
        rig.pass(1_010);

        rig.answer("a", new Response.NotLeader(call, 3, "c"));

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "b", "c");
    }

    @Test
    void aLeaderThatHasAnsweredLateGetsTheNextCall() {
        query();
        rig.pass(1_010);
        rig.answerDone("a", rig.last().request());

        query();

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "b", "a");
    }

    @Test
    void theSearchForANewLeaderBeginsAtAReplicaThatIsConnected() {
        rig.settleOn("c");
        long call = query();

        rig.core.lost("c", false, "closed", rig.now);

        assertThat(rig.last().endpoint()).isEqualTo("a");
        assertThat(rig.last().request().id()).isEqualTo(call);
    }

    @Test
    void aClientThatWasPausedReadsItsAnswerBeforeItLeavesTheLeader() {
        rig.settleOn("a");
        long call = query();
        rig.sleep(2_000);
        rig.pass(10);

        rig.answerDone("a", rig.last().request());

        assertThat(rig.done).containsKey(call);
        assertThat(rig.sent).hasSize(1);
    }

    @Test
    void aSecondAnswerToAKeepAliveDoesNotCountForTheNextOne() {
        rig.core.openSession(10_000, rig.in(3_000), rig.now);
        rig.answerDone("a", rig.last().request());
        rig.pass(3_500);
        Request.KeepAlive first = (Request.KeepAlive) rig.last().request();
        rig.renew("a", first);
        long validUntil = rig.core.validUntil(first.sessions()[0]);
        int sent = rig.sent.size();
        rig.pass(3_500);
        assertThat(rig.sent).hasSizeGreaterThan(sent);

        rig.renew("a", first);

        assertThat(rig.core.validUntil(first.sessions()[0])).isEqualTo(validUntil);
    }

    @Test
    void aSessionLivesOnALeaderThatAnswersEachKeepAliveAfterItsTimeout() {
        rig.core.openSession(10_000, rig.in(3_000), rig.now);
        rig.answerDone("a", rig.last().request());

        for (int answered = rig.sent.size(), step = 0; step < 600; step++) {
            rig.pass(100);
            for (;
                    answered < rig.sent.size()
                            && rig.in(-1_500) - rig.sent.get(answered).atNanos() >= 0;
                    answered++) {
                ClientRig.Sent one = rig.sent.get(answered);
                if (one.endpoint().equals("a")) {
                    rig.renew("a", (Request.KeepAlive) one.request());
                } else {
                    rig.answer(
                            one.endpoint(), new Response.NotLeader(one.request().id(), 1, "a"));
                }
            }
        }

        assertThat(rig.states).startsWith(SessionState.CONNECTED).doesNotContain(SessionState.LOST);
    }

    @Test
    void aLeaderThatIsHeardIsNotLeftBecauseOneCallIsSlow() {
        rig.settleOn("a");
        query();
        rig.pass(500);
        long other = query();
        rig.answerDone("a", rig.last().request());
        rig.pass(600);

        assertThat(rig.done).containsKey(other);
        assertThat(rig.sent).hasSize(3).allMatch(one -> one.endpoint().equals("a"));
    }

    @Test
    void readsThatAnyReplicaAnswersGoToTheNearestAndThenTheNext() {
        rig.settleOn("c");
        long call = query(new ReadMode.AtLeast(5));
        assertThat(rig.last().endpoint()).isEqualTo("a");
        rig.core.lost("a", false, "closed", rig.now);
        assertThat(rig.last().endpoint()).isEqualTo("b");
        rig.answerDone("b", rig.last().request());

        assertThat(rig.done).containsKey(call);
        query(new ReadMode.AtLeast(5));
        assertThat(rig.last().endpoint()).isEqualTo("b");
    }

    @Test
    void aStaleReadIsRefusedWhenEveryReplicaIsTooStale() {
        long call = query(new ReadMode.Stale(Duration.ofMillis(5)));
        for (String endpoint : List.of("a", "b", "c")) {
            assertThat(rig.last().endpoint()).isEqualTo(endpoint);
            assertThat(rig.failed).isEmpty();
            rig.answer(endpoint, new Response.Failed(call, Outcome.NOT_DONE, Reason.TOO_STALE, "old", 77));
        }

        assertThat(rig.failure(call).reason()).isEqualTo(Reason.TOO_STALE);
        assertThat(rig.failure(call).detail()).isEqualTo(77);
    }

    @Test
    void aCommandThatAFullLeaderRefusesIsTriedElsewhereAndItsErrorSaysWhy() {
        String full = "refused: " + new Handshake("flock", "a").full("it has 1 of them");
        long call = bare();

        for (int answered = 0; rig.failed.isEmpty(); rig.pass(10)) {
            for (; answered < rig.sent.size(); answered++) {
                String endpoint = rig.sent.get(answered).endpoint();
                if (endpoint.equals("a")) {
                    rig.core.lost("a", false, full, rig.now);
                } else {
                    rig.answer(endpoint, new Response.NotLeader(call, 1, "a"));
                }
            }
        }

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).contains("b", "c");
        assertThat(rig.failure(call).outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(rig.failure(call)).hasMessageContaining("node a has no room for more clients");
    }

    @Test
    void aFinalRejectionIsNotRetried() {
        long call = query();
        fail("a", call, Outcome.NOT_DONE, Reason.FUTURE_REVISION);

        assertThat(rig.failure(call).reason()).isEqualTo(Reason.FUTURE_REVISION);
        assertThat(rig.sent).hasSize(1);
        assertThat(rig.core.underWay()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEADLINE", "OVERLOADED"})
    void aCallThatTheLeaderRefusesForNowHoldsNoOthersUpAndStaysBeforeThem(Reason reason) {
        long first = query();
        long second = query();
        fail("a", first, Outcome.NOT_DONE, reason);

        assertThat(rig.sent).extracting(one -> one.request().id()).containsExactly(first, first, second);
        assertThat(rig.sent).allMatch(one -> one.endpoint().equals("a"));
    }

    @Test
    void aFullQueueDoesNotShowTheLeader() {
        long first = query();
        query();
        rig.answer("a", new Response.Failed(first, Outcome.NOT_DONE, Reason.OVERLOADED, Response.Failed.QUEUE_FULL, 0));
        rig.pass(20);

        assertThat(rig.sent).extracting(ClientRig.Sent::endpoint).containsExactly("a", "b");
    }

    @Test
    void anOverloadedLeaderIsAskedAgainLater() {
        rig.settleOn("b");
        long call = query();
        fail("b", call, Outcome.NOT_DONE, Reason.OVERLOADED);
        assertThat(rig.sent).hasSize(1);
        rig.pass(20);

        assertThat(rig.sent).hasSize(2).allMatch(one -> one.endpoint().equals("b"));
    }

    @Test
    void aCommandWithoutSessionIsUnknownAtOnceWhenItsConnectionIsLost() {
        long call = bare();
        rig.core.lost("a", false, "closed", rig.now);

        assertThat(rig.failure(call).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(rig.sent).hasSize(1);
    }

    @Test
    void aCommandWithoutSessionGoesElsewhereWhileItIsCertainlyNotDone() {
        long call = bare();
        rig.core.lost("a", true, "closed", rig.now);
        rig.answer("b", new Response.NotLeader(call, 3, "c"));
        assertThat(rig.last().endpoint()).isEqualTo("c");
        fail("c", call, Outcome.UNKNOWN, Reason.NOT_LEADER);

        assertThat(rig.failure(call).outcome()).isEqualTo(Outcome.UNKNOWN);
        rig.pass(5_000);
        assertThat(rig.sent).hasSize(3);
    }

    @Test
    void theErrorSaysWhyThereIsNoConnection() {
        ClientRig alone = new ClientRig("far:7300");
        long call = alone.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, alone.in(1_000), alone.now);
        for (int tries = 0; tries < 110; tries++) {
            alone.core.lost("far:7300", true, "unknown host name far", alone.now);
            alone.pass(10);
        }

        assertThat(alone.failure(call)).hasMessageContaining("no connection to far:7300: unknown host name far");
    }

    @Test
    void aPartOfALogIsNotRequestedTwiceOverASlowLine() {
        long call = rig.core.askAt("c", id -> new Request.CopyState(id, 7, 1), rig.in(15_000), rig.now);

        rig.pass(14_000);

        assertThat(rig.sent).filteredOn(each -> each.request().id() == call).hasSize(1);
        assertThat(rig.failed).isEmpty();
    }

    @Test
    void aCommandWithoutSessionIsNotSentTwiceHoweverSlowTheAnswer() {
        long call = bare();
        rig.pass(2_900);
        assertThat(rig.sent).hasSize(1);
        rig.pass(110);

        assertThat(rig.failure(call).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(rig.failure(call).reason()).isEqualTo(Reason.DEADLINE);
    }

    @Test
    void anUnansweredCommandWithoutSessionDelaysNoOtherCall() {
        bare();
        long other = query();
        assertThat(rig.sent).hasSize(1);
        rig.pass(1_010);

        assertThat(rig.last().request().id()).isEqualTo(other);
        assertThat(rig.last().endpoint()).isEqualTo("b");
    }

    @Test
    void aCallThatEveryoneRejectedIsNotDoneAtItsDeadline() {
        long call = bare();
        rig.answer("a", new Response.NotLeader(call, 0, ""));
        for (int round = 0; round < 400; round++) {
            if (!rig.failed.containsKey(call)) {
                rig.answer(rig.last().endpoint(), new Response.NotLeader(call, 0, ""));
            }
            rig.pass(10);
        }

        CoordinationException why = rig.failure(call);
        assertThat(why.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(why.reason()).isEqualTo(Reason.NO_QUORUM);
        assertThat(why).hasMessageContaining("is not the leader");
    }

    @Test
    void theLastErrorDoesNotHideTheOnesBefore() {
        long call = query();
        rig.core.lost("a", true, "the certificate is of another CA", rig.now);
        rig.pass(3_000);

        assertThat(rig.failure(call))
                .hasMessageContaining("last error: no answer from ")
                .hasMessageContaining("before that: no connection to a: the certificate is of another CA");
    }

    @Test
    void aWaitingCallReportsWhyNoLeaderWasFound() {
        long scout = query();
        long waiting = query();
        while (!rig.failed.containsKey(waiting)) {
            rig.answer(rig.last().endpoint(), new Response.NotLeader(scout, 0, ""));
            rig.pass(10);
        }

        assertThat(rig.failure(waiting).reason()).isEqualTo(Reason.NO_QUORUM);
        assertThat(rig.failure(waiting)).hasMessageContaining("is not the leader");
    }

    @Test
    void aCallReportsThatAllEndpointsAreOfAnotherCluster() {
        for (String endpoint : List.of("a", "b", "c")) {
            assertThat(failureOf(query()).reason()).isEqualTo(Reason.DEADLINE);
            rig.core.foreign(endpoint, "wrong cluster id: 1 and 2");
            rig.core.lost(endpoint, false, "closed", rig.now);
        }

        assertThat(failureOf(query()).reason()).isEqualTo(Reason.WRONG_CLUSTER);
        assertThat(failureOf(query(new ReadMode.AtLeast(1)))).hasMessage("wrong cluster id: 1 and 2");
    }

    private CoordinationException failureOf(long call) {
        rig.pass(3_010);
        return rig.failure(call);
    }

    @Test
    void aLeaderThatDoesNotAnswerIsNotReportedAsALostQuorum() {
        long call = query();
        rig.answer("a", new Response.NotLeader(call, 2, "b"));
        rig.pass(4_000);

        assertThat(rig.failure(call).reason()).isEqualTo(Reason.DEADLINE);
    }

    @Test
    void readsAreNeverUnknown() {
        long call = query();
        rig.core.lost("a", false, "closed", rig.now);
        rig.pass(4_000);

        assertThat(rig.failure(call).outcome()).isEqualTo(Outcome.NOT_DONE);
    }

    @Test
    void callsBeyondTheLimitFailAfterTheirMethodHasReturned() {
        ClientRig small =
                new ClientRig(new ClientSettings(5_000_000, 500_000_000, 1_000_000_000, 30_000, 0.05, 0.5, 2), "a");
        for (int call = 0; call < 2; call++) {
            small.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, small.in(100), small.now);
        }
        long third = small.core.query(ReadMode.LINEARIZABLE, ClientRig.BODY, small.in(100), small.now);
        assertThat(small.failed).isEmpty();
        small.core.tick(small.now);

        assertThat(small.failed).containsOnlyKeys(third);
        assertThat(small.failure(third).reason()).isEqualTo(Reason.OVERLOADED);
        assertThat(small.failure(third).outcome()).isEqualTo(Outcome.NOT_DONE);
    }

    @Test
    void releasesAndClosedSessionsHaveALimitOfTheirOwn() {
        ClientRig small =
                new ClientRig(new ClientSettings(5_000_000, 500_000_000, 1_000_000_000, 30_000, 0.05, 0.5, 2), "a");
        small.settleOn("a");
        long session = small.core.openSession(5_000, small.in(100), small.now).session();
        small.answerDone("a", small.last());
        for (int waiting = 0; waiting < 2; waiting++) {
            small.core.watch(WatchSpec.of(KeyRange.single(Bytes.of("lock"))), small.now);
        }

        long refused = small.core.command(session, ClientRig.BODY, small.in(100), small.now);
        long release = small.core.release(session, ClientRig.BODY, small.in(100), small.now);
        small.answerDone("a", small.last(Request.Command.class));
        long end = small.core.closeSession(session, small.in(100), small.now);
        small.answerDone("a", small.last(Request.CloseSession.class));

        assertThat(small.failed).containsOnlyKeys(refused);
        assertThat(small.done).containsKeys(release, end);
    }

    @Test
    void aClosedSessionIsNotKeptAliveEvenIfTheRequestIsRejected() {
        ClientRig small =
                new ClientRig(new ClientSettings(5_000_000, 500_000_000, 1_000_000_000, 30_000, 0.05, 0.5, 1), "a");
        small.settleOn("a");
        long session = small.core.openSession(5_000, small.in(100), small.now).session();
        small.answerDone("a", small.last());
        small.core.release(session, ClientRig.BODY, small.in(100), small.now);
        small.core.release(session, ClientRig.BODY, small.in(100), small.now);

        long end = small.core.closeSession(session, small.in(100), small.now);
        small.core.tick(small.now);

        assertThat(small.failure(end).reason()).isEqualTo(Reason.OVERLOADED);
        assertThat(small.core.sessions()).isEmpty();
    }

    @Test
    void theGroupIsDescribedByTheLeaderOrTheGivenEndpoint() {
        ReplicaAddress leader = new ReplicaAddress(2, "two", "b");
        List<GroupStatus.ReplicaStatus> replicas =
                List.of(new GroupStatus.ReplicaStatus(leader, "leader", -1, true, ""));
        long call = rig.core.ask(Request.DescribeGroup::new, rig.in(3_000), rig.now);
        GroupStatus seen = new GroupStatus("g", 9, 1, "follower", 2, 4, 5, 5, 1, 5, 0, true, replicas, 1);
        rig.answer("a", new Response.Group(call, seen));
        assertThat(rig.last().endpoint()).isEqualTo("b");
        assertThat(rig.done).isEmpty();

        long fixed = rig.core.askAt("c", Request.DescribeGroup::new, rig.in(3_000), rig.now);
        assertThat(rig.last().endpoint()).isEqualTo("c");
        rig.answer("c", new Response.Group(fixed, seen));
        assertThat(rig.done).containsOnlyKeys(fixed);
    }

    @Test
    void theSameSeedGivesTheSameWaits() {
        ClientRig one = new ClientRig("a", "b");
        ClientRig other = new ClientRig("a", "b");
        for (ClientRig each : List.of(one, other)) {
            for (int call = 0; call < 3; call++) {
                each.core.command(ClientRig.BODY, each.in(2_000), each.now);
                each.core.lost("a", false, "closed", each.now);
                each.pass(900);
            }
        }

        assertThat(one.sent).hasSameSizeAs(other.sent).hasSizeGreaterThan(3);
        for (int at = 0; at < one.sent.size(); at++) {
            assertThat(one.sent.get(at).endpoint()).isEqualTo(other.sent.get(at).endpoint());
            assertThat(one.sent.get(at).atNanos()).isEqualTo(other.sent.get(at).atNanos());
        }
    }
}
