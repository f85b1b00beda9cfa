package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.MILLI;
import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class GroundsTest {

    private static final Address OWN = new Address("127.0.0.1", 7100);
    private static final Address VOTER = new Address("127.0.0.2", 7100);
    private static final Address OTHER = new Address("127.0.0.3", 7100);
    private static final GroupStatus STATUS = new GroupStatus(
                    "store", 5, 9, "learner", 0, 4, 9, 9, 1, 9, 0, false, List.of(), 1)
            .with(new GroupStatus.LogAccount(true, 4, List.of(), 1));

    private final ArbitrationEffects nothing = (ArbitrationEffects) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ArbitrationEffects.class}, (proxy, method, all) -> null);
    private final RecordCalls calls = new RecordCalls(nothing, new SplittableRandom(1), 0);
    private Grounds grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 0, 300 * MILLI), calls);
    private Survey survey = new Survey(List.of());
    private List<Member> restarting = List.of();
    private List<Fleet.Instance> others = List.of();

    private String whyNot(long now, Address... seeds) {
        Attributes attributes = new Attributes(1, OWN, Map.of(), Tags.none(), 1, 1);
        Member self = new Member(new NodeId("a", 1), 0, MemberState.ALIVE, attributes);
        NodeAdvertisement said = new NodeAdvertisement(
                        "a:1", 0, 0, true, 1, NodeAdvertisement.State.EMPTY, FeatureLevel.NEWEST)
                .as(NodeAdvertisement.Kind.TRANSIENT);
        List<Fleet.Instance> all = new ArrayList<>(List.of(new Fleet.Instance(self, said)));
        all.addAll(others);
        Fleet fleet = new Fleet("a", all, List.of(), restarting);
        return grounds.whyNot(new Situation(0, List.of(), fleet, survey), List.of(seeds), false, now);
    }

    @Test
    void aSlowCallDoesNotBeginTheTurnOfANodeAnew() {
        calls.read(0);
        calls.found(null, null, 0);
        assertThat(whyNot(0, OWN)).contains("prepares");

        calls.read(0);
        calls.look(SECOND);
        calls.look(2 * SECOND);
        assertThat(whyNot(2 * SECOND, OWN)).contains("waits for the arbiter");
        calls.found(null, null, 2_200 * MILLI);

        assertThat(whyNot(2_200 * MILLI, OWN)).isEmpty();
    }

    private void findExpiredRecord() {
        ClusterRecord open = ClusterRecord.after(null, 5, 1);
        open.state = ClusterRecord.State.OPEN;
        open.leaseMillis = 6_000;
        open.waitMillis = 0;
        open.voters.add(VOTER);
        calls.read(0);
        calls.found("v", open, 0);
    }

    @Test
    void aVoterThatRestartsDelaysAClaimForThirtySecondsAtMost() {
        findExpiredRecord();
        restarting = List.of(new Member(
                new NodeId("b", 1), 0, MemberState.ALIVE, new Attributes(1, VOTER, Map.of(), Tags.none(), 1, 1)));

        assertThat(whyNot(0, OWN)).contains("waits for a voter that restarts");
        assertThat(whyNot(29 * SECOND, OWN)).isNotEmpty();
        assertThat(whyNot(30 * SECOND, OWN)).isEmpty();
    }

    @Test
    void anEmptyNodeDoesNotReplaceAReplicaWhoseDiskHangsUnlessItCanAskForABackup() {
        findExpiredRecord();
        assertThat(whyNot(0, OWN)).isEmpty();

        survey = new Survey(List.of(), List.of("b:1"));

        assertThat(whyNot(0, OWN)).contains("the replica at b:1, whose disk hangs");

        others = List.of(other(MemberState.ALIVE, 9));

        assertThat(whyNot(0, OWN)).isEmpty();
    }

    @Test
    void aListedAddressDelaysAClaimOnlyIfASilentReplicaMayBeThere() {
        grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 120 * SECOND, 0), calls);
        findExpiredRecord();
        assertThat(whyNot(0, OWN, OTHER)).contains("waits for the instance at 127.0.0.3:7100");

        for (MemberState state : MemberState.values()) {
            boolean isSilent = state == MemberState.SUSPECT || state == MemberState.DEAD;
            others = List.of(other(state, 9));
            assertThat(whyNot(0, OWN)).isEmpty();
            assertThat(whyNot(0, OWN, OTHER).contains("may have logs"))
                    .as("%s", state)
                    .isEqualTo(isSilent);
            others = List.of(other(state, 0));
            assertThat(whyNot(0, OWN)).isEmpty();
            assertThat(whyNot(0, OWN, OTHER)).doesNotContain("may have logs");
        }

        others = List.of(other(MemberState.DEAD, 9));
        calls.read(120 * SECOND);
        calls.found("v", calls.record(), 120 * SECOND);
        assertThat(whyNot(120 * SECOND, OWN, OTHER)).isEmpty();
    }

    @Test
    void anOutageOfTheArbiterInterruptsTheWaitForAVoterButDoesNotBeginItAnew() {
        grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 120 * SECOND, 0), calls);
        findExpiredRecord();
        findAgain(100 * SECOND);
        calls.read(600 * SECOND);
        calls.failed("it is away", 600 * SECOND);

        findAgain(619 * SECOND);
        assertThat(whyNot(619 * SECOND, OWN, VOTER)).contains("waits for the voter");
        findAgain(620 * SECOND);
        assertThat(whyNot(620 * SECOND, OWN, VOTER)).isEmpty();
    }

    @Test
    void aReplicaThatHasAnsweredGetsTheWholeWaitOnceHoweverOftenItCrashes() {
        grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 120 * SECOND, 0), calls);
        findExpiredRecord();
        List<Integer> awaited = new ArrayList<>();

        for (int second = 100; second < 500; second++) {
            boolean isUp = second % 40 == 20;
            others = List.of(other(isUp ? MemberState.ALIVE : MemberState.DEAD, 9));
            survey = new Survey(isUp ? List.of(new Survey.Answer("b:1", STATUS)) : List.of());
            findAgain(second * SECOND);
            if (whyNot(second * SECOND, OWN, OTHER).contains("may have logs")) {
                awaited.add(second);
            }
        }

        // It has answered at 100 s, and for one second each at 140 s, 180 s and 220 s.
        assertThat(awaited).startsWith(101).endsWith(222);
    }

    @Test
    void aReplicaThatHasCrashedIsAlsoAwaitedAtTheAddressOfADeadVoter() {
        grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 120 * SECOND, 0), calls);
        findExpiredRecord();
        others = List.of(other(MemberState.ALIVE, 9));
        survey = new Survey(List.of(new Survey.Answer("b:1", STATUS)));
        findAgain(110 * SECOND);
        assertThat(whyNot(110 * SECOND, OWN, VOTER, OTHER)).contains("waits for the voter");

        survey = new Survey(List.of());
        findAgain(120 * SECOND);
        assertThat(whyNot(120 * SECOND, OWN, VOTER, OTHER)).doesNotContain("waits for the voter");

        others = List.of(other(MemberState.SUSPECT, 9));
        findAgain(229 * SECOND);
        assertThat(whyNot(229 * SECOND, OWN, VOTER)).contains("waits for the voter");
        findAgain(230 * SECOND);
        assertThat(whyNot(230 * SECOND, OWN, VOTER)).doesNotContain("waits for the voter");
    }

    @Test
    void formerProcessesOfAReplicaDoNotProlongItsWait() {
        grounds = new Grounds(new Arbitration.Settings(1, 0, 1, 1, 120 * SECOND, 0), calls);
        findExpiredRecord();
        others = List.of(other(MemberState.ALIVE, 9), former("c"), former("d"));
        survey = new Survey(List.of(new Survey.Answer("b:1", STATUS)));
        for (int second = 0; second <= 200; second += 10) {
            findAgain(second * SECOND);
            assertThat(whyNot(second * SECOND, OWN, VOTER, OTHER).contains("waits for the voter"))
                    .as("at %d s", second)
                    .isEqualTo(second < 120);
        }

        others = List.of(other(MemberState.DEAD, 9), former("c"), former("d"));
        survey = new Survey(List.of());
        findAgain(319 * SECOND);
        assertThat(whyNot(319 * SECOND, OWN, VOTER)).contains("waits for the voter");
        findAgain(320 * SECOND);
        assertThat(whyNot(320 * SECOND, OWN, VOTER)).doesNotContain("waits for the voter");
    }

    private static Fleet.Instance former(String name) {
        Attributes attributes = new Attributes(1, VOTER, Map.of(), Tags.none(), 1, 1);
        return new Fleet.Instance(
                new Member(new NodeId(name, 1), 0, MemberState.DEAD, attributes),
                other(MemberState.DEAD, 9).advertisement());
    }

    private void findAgain(long now) {
        calls.read(now);
        calls.found("v", calls.record(), now);
    }

    private static Fleet.Instance other(MemberState state, long replica) {
        return new Fleet.Instance(
                new Member(new NodeId("b", 1), 0, state, new Attributes(1, OTHER, Map.of(), Tags.none(), 1, 1)),
                new NodeAdvertisement(
                                "b:1", 5, replica, true, 1, NodeAdvertisement.State.INITIALISED, FeatureLevel.NEWEST)
                        .as(NodeAdvertisement.Kind.TRANSIENT));
    }

    @Test
    void aSilentAddressDelaysAClaimForFifteenSecondsUnlessAVoterOfTheRecordHadIt() {
        ClusterRecord closed = ClusterRecord.after(null, 5, 1);
        closed.state = ClusterRecord.State.CLOSED;
        Address voter = new Address("127.0.0.2", 7100);
        closed.voters.add(voter);
        calls.read(0);
        calls.found("v", closed, 0);

        assertThat(whyNot(0, OWN, voter)).isEmpty();
        assertThat(whyNot(0, OWN, OTHER)).contains("127.0.0.3:7100, where no instance has answered");
        calls.read(15 * SECOND);
        calls.found("v", closed, 15 * SECOND);
        assertThat(whyNot(15 * SECOND, OWN, OTHER)).isEmpty();
    }
}
