package io.murmuration.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.membership.swim.Cores.Puppet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leaving the cluster. A node that has left never counts as failed. */
class LeavingTest {

    private static void leave(Cores cores, Core core) {
        cores.call(core, swim -> swim.leave(cores.clock(), core));
    }

    private static void assertLeftAndNeverFailed(Cores cores, String leaver) {
        for (Core core : cores.byAddress.values()) {
            if (!core.name.equals(leaver)) {
                assertThat(core.state(leaver)).as(core.name).isEqualTo(MemberState.LEFT);
                assertThat(core.events(MembershipEvent.MemberFailed.class))
                        .as(core.name)
                        .isEmpty();
                assertThat(core.events(MembershipEvent.MemberLeft.class))
                        .as(core.name)
                        .hasSize(1);
            }
        }
    }

    @Test
    void leavingIsAcknowledgedByAllObserversFirst() {
        Cores cores = Cores.formed("a", "b", "c", "d", "e");
        Core e = cores.get("e");
        e.clear();

        leave(cores, e);
        assertThat(e.sent)
                .first()
                .satisfies(flight -> assertThat(flight.message()).isInstanceOf(SwimMessage.Leave.class));
        cores.run(60_000);

        assertThat(e.endings).containsExactly("left 4");
        assertLeftAndNeverFailed(cores, "e");
    }

    @Test
    void leavingIsRepeatedWithoutAcknowledgementUntilTheTimeout() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        cores.run(5_000);

        leave(cores, a);
        cores.run(1_999);
        assertThat(a.endings).isEmpty();
        cores.run(1);

        assertThat(a.endings).containsExactly("left 0");
        assertThat(b.received.stream().filter(flight -> flight.message() instanceof SwimMessage.Leave))
                .hasSizeBetween(2, 7);
    }

    @Test
    void aDeadMemberCanBeRemoved() {
        Cores cores = Cores.formed("a", "b", "c", "d");
        cores.crash("d");
        cores.run(15_000);
        Core a = cores.get("a");
        assertThat(a.state("d")).isEqualTo(MemberState.DEAD);

        cores.call(a, swim -> swim.remove("d", cores.clock(), a));
        cores.run(2_000);

        assertThat(List.of(
                        a.state("d"), cores.get("b").state("d"), cores.get("c").state("d")))
                .containsOnly(MemberState.LEFT);
    }

    @Test
    void aRemovedMemberThatStillRunsBecomesAMemberAgain() {
        Cores cores = Cores.formed("a", "b", "c", "d");
        Core a = cores.get("a");
        cores.lose(flight ->
                flight.from().equals(Cores.address("d")) || flight.to().equals(Cores.address("d")));
        cores.run(15_000);
        cores.call(a, swim -> swim.remove("d", cores.clock(), a));
        cores.run(15_000);
        assertThat(cores.get("b").state("d")).isEqualTo(MemberState.LEFT);

        cores.lose(flight -> false);
        cores.run(15_000);

        assertThat(cores.byAddress.values()).allMatch(each -> each.state("d") == MemberState.ALIVE);
    }

    @Test
    void aRemovedMemberThatAlsoLeavesIsReportedOnce() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        b.answers = false;
        cores.run(20_000);
        cores.call(a, swim -> swim.remove("b", cores.clock(), a));

        b.say(
                a,
                new SwimMessage.Leave(
                        5, new MemberRecord(b.record().id(), MemberRecord.LEAVE_STEP, MemberState.LEFT, null)));

        assertThat(a.events(MembershipEvent.MemberLeft.class)).hasSize(1);
    }

    @Test
    void onlyDeadMembersCanBeRemoved() {
        Cores cores = Cores.formed("a", "b", "c");
        Core a = cores.get("a");

        assertThatThrownBy(() -> a.swim.remove("b", cores.clock(), a)).hasMessageContaining("'b' is alive");
        assertThatThrownBy(() -> a.swim.remove("a", cores.clock(), a)).hasMessageContaining("'a' is alive");
        assertThatThrownBy(() -> a.swim.remove("x", cores.clock(), a)).hasMessageContaining("no member 'x'");
    }

    @Test
    void anAcknowledgedLeaveIsNotRepeated() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        Puppet c = cores.puppet("c", 1).join(a);
        cores.run(5_000);
        leave(cores, a);
        a.clear();

        b.say(a, new SwimMessage.LeaveAck(1));
        cores.run(1_000);

        assertThat(a.sent("b", SwimMessage.Leave.class)).isEmpty();
        assertThat(a.sent("c", SwimMessage.Leave.class)).isNotEmpty();
        c.say(a, new SwimMessage.LeaveAck(2));
        assertThat(a.endings).containsExactly("left 2");
    }

    @Test
    void aLeaveThatReachesOneMemberReachesAllAndNoneReportsAFailure() {
        for (String heardBy : List.of("a", "b", "c", "d", "f")) {
            Cores cores = Cores.formed("a", "b", "c", "d", "e", "f");
            cores.lose(flight ->
                    flight.from().host().equals("e") && !flight.to().host().equals(heardBy));

            leave(cores, cores.get("e"));
            cores.run(60_000);

            assertLeftAndNeverFailed(cores, "e");
        }
    }

    @Test
    void aDeadMemberMayStillLeave() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        b.answers = false;
        cores.run(20_000);
        assertThat(a.state("b")).isEqualTo(MemberState.DEAD);

        b.say(a, new SwimMessage.Leave(5, b.record().with(MemberState.LEFT)));

        assertThat(a.state("b")).isEqualTo(MemberState.LEFT);
        assertThat(a.sent("b", SwimMessage.LeaveAck.class)).containsExactly(new SwimMessage.LeaveAck(5));
    }

    @Test
    void aRepeatedLeaveIsAcknowledgedAgainButNotGossiped() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        SwimMessage leave = new SwimMessage.Leave(5, b.record().with(MemberState.LEFT));

        b.say(a, leave);
        b.say(a, leave);

        assertThat(a.sent("b", SwimMessage.LeaveAck.class)).hasSize(2);
        assertThat(a.events(MembershipEvent.MemberLeft.class)).hasSize(1);
    }

    @Test
    void aMemberCannotLeaveForAnother() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        Puppet c = cores.puppet("c", 1).join(a);

        c.say(a, new SwimMessage.Leave(5, b.record().with(MemberState.LEFT)));

        assertThat(a.state("b")).isEqualTo(MemberState.ALIVE);
    }

    @Test
    void aNodeWithoutOthersLeavesAtOnce() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);

        leave(cores, a);
        assertThat(a.endings).containsExactly("left 0");
        a.clear();
        cores.call(a, swim -> swim.updateTags(Tags.none().with("k", "v"), cores.clock(), a));
        leave(cores, a);
        cores.run(10_000);

        assertThat(a.endings).hasSize(1);
        assertThat(a.events).isEmpty();
        assertThat(a.sent).isEmpty();
    }

    @Test
    void aNodeThatIsSupersededWhileItLeavesReportsThatItIsSuperseded() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        leave(cores, a);

        b.say(a, Cores.rumour(new NodeId("a", 9), 0, MemberState.ALIVE, null));
        cores.run(10_000);

        assertThat(a.endings).containsExactly("superseded a#9");
    }

    @Test
    void aNodeThatLeavesRefutesNoAccusation() {
        Cores cores = new Cores();
        Core a = cores.start("a", 1);
        Puppet b = cores.puppet("b", 1).join(a);
        leave(cores, a);

        b.accusation = new Packet.Accusation(0, MemberState.DEAD);
        b.say(a, new SwimMessage.Ping(1, true, 0, 0, List.of()));

        assertThat(a.member("a").incarnation()).isZero();
        assertThat(a.state("a")).isEqualTo(MemberState.LEFT);
    }

    @Test
    void anIsolatedNodeCanRemoveTheOthersAndIsThenAlone() {
        Cores cores = Cores.formed("a", "b", "c");
        Core a = cores.get("a");
        cores.crash("b");
        cores.crash("c");
        cores.run(15_000);
        assertThat(a.state("b").isLive()).isTrue();

        cores.call(a, swim -> swim.remove("b", cores.clock(), a));

        assertThat(a.state("b")).isEqualTo(MemberState.LEFT);
        cores.call(a, swim -> assertThat(swim.view().isolated()).isTrue());

        cores.call(a, swim -> swim.remove("c", cores.clock(), a));
        cores.run(15_000);

        cores.call(a, swim -> assertThat(swim.view().isolated()).isFalse());
    }
}
