package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches between nodes, when messages may be lost and the published view is behind. */
@Tag("real-time")
class WatchActorTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final NodeId OTHER = new NodeId("other", 7);

    private final ActorTestKit kit = ActorTestKit.create("cluster", TestNode.config("a", ""));
    private final PublishedView published =
            new PublishedView(new Identity(MembershipSettings.from(TestNode.config("a", "")), Optional.empty()));
    private final TestProbe<SubscriptionsActor.Command> subscriptions = kit.createTestProbe();
    private final TestProbe<WatchActor.Command> requester = kit.createTestProbe();
    private final ActorRef<WatchActor.Command> actor = kit.spawn(WatchActor.create(published, subscriptions.getRef()));
    private final ActorRef<Object> subject = kit.spawn(Behaviors.ignore());

    @BeforeEach
    void request() {
        actor.tell(new WatchActor.Request(OTHER, 1, subject, requester.getRef(), false, null));
        requester.expectMessage(SOON, new WatchActor.Accepted(1, null, true, null));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aRepeatedRequestIsAcceptedAgainAndWatchedOnce() {
        actor.tell(new WatchActor.Request(OTHER, 1, subject, requester.getRef(), false, null));
        requester.expectMessage(SOON, new WatchActor.Accepted(1, null, false, null));

        kit.stop(subject);

        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
        actor.tell(new WatchActor.Seen(OTHER, 1, null));
        actor.tell(new WatchActor.Request(OTHER, 2, kit.spawn(Behaviors.ignore()), requester.getRef(), false, null));
        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, null));
    }

    @Test
    void aSubjectThatHasAlreadyStoppedIsReportedAtOnce() {
        kit.stop(subject);
        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));

        actor.tell(new WatchActor.Request(OTHER, 2, subject, requester.getRef(), false, null));

        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, null));
        requester.expectMessage(SOON, new WatchActor.Stopped(2, actor, null));
    }

    @Test
    void aRequestByNameWatchesTheActorThatHasTheNameNow() {
        ActorRef<Object> earlier = kit.spawn(Behaviors.ignore(), "service");
        kit.stop(earlier);
        ActorRef<Object> now = kit.spawn(Behaviors.ignore(), "service");

        actor.tell(new WatchActor.Request(OTHER, 2, earlier, requester.getRef(), true, null));
        actor.tell(new WatchActor.Request(OTHER, 3, earlier, requester.getRef(), false, null));

        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, now));
        requester.expectMessage(SOON, new WatchActor.Accepted(3, null, true, null));
        requester.expectMessage(SOON, new WatchActor.Stopped(3, actor, null));
        kit.stop(now);
        requester.expectMessage(SOON, new WatchActor.Stopped(2, actor, null));
    }

    @Test
    void aWithdrawnRequestIsNotReported() {
        actor.tell(new WatchActor.Request(OTHER, 2, subject, requester.getRef(), false, null));
        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, null));
        actor.tell(new WatchActor.Withdrawn(OTHER, 1));

        kit.stop(subject);

        requester.expectMessage(SOON, new WatchActor.Stopped(2, actor, null));
        requester.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aReportIsRepeatedToALiveMemberUntilItIsConfirmed() {
        published.view(TestViews.with(OTHER));

        kit.stop(subject);

        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
        assertThat(subscriptions.receiveMessage(SOON)).isInstanceOf(SubscriptionsActor.Follow.class);
    }

    @Test
    void manyReportsGoOneWindowAtATime() {
        published.view(TestViews.with(OTHER));
        int watches = 5 * WatchOutbox.WINDOW;
        for (int number = 2; number <= watches; number++) {
            actor.tell(new WatchActor.Request(OTHER, number, subject, requester.getRef(), false, null));
        }
        requester.receiveSeveralMessages(watches - 1, SOON);

        kit.stop(subject);

        List<WatchActor.Command> first = requester.receiveSeveralMessages(WatchOutbox.WINDOW + 1, SOON);
        WatchActor.Stopped mark = (WatchActor.Stopped) first.get(WatchOutbox.WINDOW);
        assertThat(mark.number()).isNegative();
        // The window stays shut until the mark is confirmed.
        requester.expectMessage(SOON, mark);
        Set<Long> reported = new HashSet<>();
        while (reported.size() < watches) {
            if (requester.receiveMessage(SOON) instanceof WatchActor.Stopped report) {
                actor.tell(new WatchActor.Seen(OTHER, report.number(), null));
                if (report.number() > 0) {
                    reported.add(report.number());
                }
            }
        }
    }

    @Test
    void oneRepeatedReportCarriesTheOthersWhileTheWindowIsShut() {
        published.view(TestViews.with(OTHER));
        int watches = 5 * WatchOutbox.WINDOW;
        for (int number = 2; number <= watches; number++) {
            actor.tell(new WatchActor.Request(OTHER, number, subject, requester.getRef(), false, null));
        }

        kit.stop(subject);

        WatchActor.Stopped all = (WatchActor.Stopped) last(requester.fishForMessage(
                SOON,
                each -> each instanceof WatchActor.Stopped report
                                && report.more() != null
                                && report.more().size() == watches - 1
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore()));
        actor.tell(new WatchActor.Seen(OTHER, all.number(), all.more()));
        // The node has forgotten the last of these watches.
        actor.tell(
                new WatchActor.Request(OTHER, watches, kit.spawn(Behaviors.ignore()), requester.getRef(), false, null));
        requester.fishForMessage(
                SOON,
                each -> each.equals(new WatchActor.Accepted(watches, null, true, null))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
    }

    private static <T> T last(List<T> all) {
        return all.get(all.size() - 1);
    }

    @Test
    void eachWatchThatAReportCarriesGetsItsNotice() {
        published.view(TestViews.with().apply(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE))));
        List<TestProbe<String>> watchers = List.of(kit.createTestProbe(), kit.createTestProbe());
        watchers.forEach(each -> actor.tell(new WatchActor.Watch<>(actorOfOther(), each.getRef(), "gone")));

        actor.tell(new WatchActor.Stopped(1, requester.getRef(), List.of(2L)));

        watchers.forEach(each -> each.expectMessage(SOON, "gone"));
        requester.expectMessage(SOON, new WatchActor.Seen(published.self(), 1, List.of(2L)));
    }

    @Test
    void aNodeAsksWhetherTheWatchesThatItServesAreStillNeeded() {
        published.view(TestViews.with(OTHER));

        actor.tell(WatchActor.Renew.INSTANCE);

        requester.expectMessage(SOON, new WatchActor.Accepted(1, actor, false, null));
    }

    @Test
    void aReportGoesToItsRequesterAndNotToWhoeverHasThatAddress() {
        MembershipView view = TestViews.with().apply(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE)));
        published.view(view);
        // This node then knows the other one by its path, too.
        actor.tell(new WatchActor.Watch<>(
                actorOfOther(), kit.<String>createTestProbe().getRef(), "gone"));

        kit.stop(subject);

        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
    }

    @Test
    void aWatchThatHasEndedIsWithdrawnWhenItsServerAsks() {
        actor.tell(new WatchActor.Accepted(77, requester.getRef(), false, null));

        requester.expectMessage(SOON, new WatchActor.Withdrawn(published.self(), 77));
    }

    @Test
    void aWatchEndsAtOnceIfItsMemberHasEndedBeforeTheViewIsPublished() {
        MembershipView before = TestViews.with().apply(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE)));
        published.view(before);
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(before)));
        TestProbe<String> watcher = kit.createTestProbe();

        happens(new MembershipEvent.MemberLeft(3, other(MemberState.LEFT)));
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "gone"));

        watcher.expectMessage(SOON, "gone");
    }

    @Test
    void aWatchLastsIfItsMemberIsUpBeforeTheViewIsPublished() {
        published.view(TestViews.with());
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(published.view())));
        TestProbe<String> watcher = kit.createTestProbe();

        happens(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE)));
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "gone"));

        actor.tell(new WatchActor.Request(OTHER, 2, subject, requester.getRef(), false, null));
        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, null));
        watcher.expectNoMessage(Duration.ZERO);

        happens(new MembershipEvent.MemberLeft(3, other(MemberState.LEFT)));
        watcher.expectMessage(SOON, "gone");
    }

    @Test
    void aWatchBelongsToTheLatestOfTwoMembersAtOneAddress() {
        Member earlier = other(MemberState.ALIVE);
        Member later = new Member(new NodeId("renamed", 8), 0, MemberState.ALIVE, earlier.attributes());
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(TestViews.with())));
        happens(new MembershipEvent.MemberUp(2, earlier));
        happens(new MembershipEvent.MemberUp(3, later));
        TestProbe<String> watcher = kit.createTestProbe();
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "first"));

        happens(new MembershipEvent.MemberLeft(4, other(MemberState.LEFT)));
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "second"));
        // The second call has kept the number of the first.
        actor.tell(new WatchActor.Stopped(1, requester.getRef(), null));

        watcher.expectMessage(SOON, "second");
    }

    @Test
    void aWatchByNameThatIsRepeatedGetsTheReportOfTheFirstRequest() {
        published.view(TestViews.with().apply(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE))));
        ActorRef<Object> byName = ActorRefResolver.get(kit.system()).resolveActorRef(otherSystem() + "/user/named");
        TestProbe<String> watcher = kit.createTestProbe();
        actor.tell(new WatchActor.Watch<>(byName, watcher.getRef(), "first"));
        actor.tell(new WatchActor.Watch<>(byName, watcher.getRef(), "second"));

        actor.tell(new WatchActor.Stopped(1, requester.getRef(), null));

        watcher.expectMessage(SOON, "second");
    }

    /** The other node may have given the watch up, and the name may have a successor by then. */
    @Test
    void aWatchByNameIsRenewedForTheActorThatItHasFound() {
        ActorTestKit other = ActorTestKit.create("cluster", TestNode.config(OTHER.name(), ""));
        try {
            TestProbe<WatchActor.Command> peer = other.createTestProbe();
            other.system()
                    .systemActorOf(
                            Behaviors.monitor(WatchActor.Command.class, peer.getRef(), Behaviors.ignore()),
                            MembershipNode.WATCH_NAME,
                            Props.empty());
            ActorRef<Object> first = other.spawn(Behaviors.ignore(), "named");
            String address = other.system().address().toString();
            published.view(TestViews.with().apply(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE, address))));
            ActorRef<Object> byName = ActorRefResolver.get(kit.system()).resolveActorRef(address + "/user/named");
            actor.tell(
                    new WatchActor.Watch<>(byName, kit.<String>createTestProbe().getRef(), "gone"));
            WatchActor.Request asked = peer.expectMessageClass(WatchActor.Request.class, SOON);
            assertThat(asked.byName()).isTrue();

            asked.replyTo().tell(new WatchActor.Accepted(asked.number(), null, true, first));

            WatchActor.Request renewal =
                    new WatchActor.Request(asked.from(), asked.number(), first, asked.replyTo(), false, OTHER);
            peer.fishForMessage(
                    SOON,
                    each -> each.equals(renewal) ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore());
        } finally {
            other.shutdownTestKit();
        }
    }

    @Test
    void aRequestForAnEarlierProcessAtThisAddressIsIgnored() {
        NodeId earlier = new NodeId(published.self().name(), published.self().uid() - 1);

        actor.tell(new WatchActor.Request(OTHER, 2, subject, requester.getRef(), false, earlier));
        actor.tell(new WatchActor.Request(OTHER, 3, subject, requester.getRef(), false, published.self()));

        requester.expectMessage(SOON, new WatchActor.Accepted(3, null, true, null));
    }

    @Test
    void aRestartEndsOnlyTheWatchesThatTheFormerProcessHasAccepted() {
        Member earlier = other(MemberState.ALIVE);
        Member later = new Member(new NodeId(OTHER.name(), 8), 0, MemberState.ALIVE, earlier.attributes());
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(TestViews.with())));
        happens(new MembershipEvent.MemberUp(2, earlier));
        TestProbe<String> ofLater = kit.createTestProbe();
        TestProbe<String> ofEarlier = kit.createTestProbe();
        actor.tell(new WatchActor.Watch<>(actorOfOther(), ofLater.getRef(), "gone"));
        actor.tell(new WatchActor.Watch<>(actorOfOther(), ofEarlier.getRef(), "gone"));
        actor.tell(new WatchActor.Accepted(2, null, true, null));

        happens(new MembershipEvent.MemberRestarted(3, OTHER, later));

        ofEarlier.expectMessage(SOON, "gone");
        ofLater.expectNoMessage(Duration.ZERO);
        actor.tell(new WatchActor.Stopped(3, requester.getRef(), null));
        ofLater.expectMessage(SOON, "gone");
    }

    @Test
    void aRestartEndsAWatchByNameThatNoProcessHasAccepted() {
        Member earlier = other(MemberState.ALIVE);
        Member later = new Member(new NodeId(OTHER.name(), 8), 0, MemberState.ALIVE, earlier.attributes());
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(TestViews.with())));
        happens(new MembershipEvent.MemberUp(2, earlier));
        TestProbe<String> watcher = kit.createTestProbe();
        ActorRef<Object> guardian = ActorRefResolver.get(kit.system()).resolveActorRef(otherSystem() + "/user");
        actor.tell(new WatchActor.Watch<>(guardian, watcher.getRef(), "gone"));

        happens(new MembershipEvent.MemberRestarted(3, OTHER, later));

        watcher.expectMessage(SOON, "gone");
    }

    @Test
    void aWatchMovesToASuccessorWhoseClockIsBehind() {
        Member earlier = other(MemberState.ALIVE);
        Member later = new Member(new NodeId("renamed", 6), 0, MemberState.ALIVE, earlier.attributes());
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Snapshot(TestViews.with())));
        happens(new MembershipEvent.MemberUp(2, earlier));
        happens(new MembershipEvent.MemberUp(3, later));
        TestProbe<String> watcher = kit.createTestProbe();
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "first"));

        happens(new MembershipEvent.MemberLeft(4, other(MemberState.LEFT)));
        actor.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "second"));
        actor.tell(new WatchActor.Stopped(2, requester.getRef(), null));

        watcher.expectMessage(SOON, "second");
    }

    @Test
    void aNodeThatHasNoIdYetServesWatchesOnceItHasOne() {
        PublishedView nameless = new PublishedView(new Identity(
                MembershipSettings.from(TestNode.config("\"\"", "murmuration.membership.bind.port = 0")),
                Optional.empty()));
        assertThat(nameless.hasSelf()).isFalse();
        ActorRef<WatchActor.Command> early = kit.spawn(WatchActor.create(nameless, subscriptions.getRef()));
        TestProbe<String> watcher = kit.createTestProbe();
        early.tell(new WatchActor.Stopped(-1, requester.getRef(), null));
        // No member has that address, so this notice shows that the report has been handled.
        early.tell(new WatchActor.Watch<>(actorOfOther(), watcher.getRef(), "gone"));
        watcher.expectMessage(SOON, "gone");

        nameless.self(new NodeId("late", 1));
        early.tell(new WatchActor.Request(OTHER, 2, subject, requester.getRef(), false, null));

        requester.expectMessage(SOON, new WatchActor.Accepted(2, null, true, null));
    }

    @Test
    void aMessageThatFailsCostsNoOtherWatch() {
        // An event before the first view is such a message.
        happens(new MembershipEvent.MemberUp(2, other(MemberState.ALIVE)));

        kit.stop(subject);

        requester.expectMessage(SOON, new WatchActor.Stopped(1, actor, null));
    }

    private void happens(MembershipEvent event) {
        actor.tell(new WatchActor.Updated(new MembershipUpdate.Changed(event)));
    }

    private Member other(MemberState state) {
        return other(state, otherSystem());
    }

    private static Member other(MemberState state, String system) {
        Attributes plain =
                TestViews.with(OTHER).member(OTHER.name()).orElseThrow().attributes();
        return new Member(
                OTHER,
                0,
                state,
                new Attributes(1, plain.address(), Map.of(Attributes.AKKA, system), plain.tags(), 1, 1));
    }

    /** Returns the address of a system that never answers: its port belongs to this one. */
    private String otherSystem() {
        return kit.system().address().toString().replace("cluster@", "other@");
    }

    private ActorRef<Object> actorOfOther() {
        return ActorRefResolver.get(kit.system()).resolveActorRef(otherSystem() + "/user/worker#1");
    }
}
