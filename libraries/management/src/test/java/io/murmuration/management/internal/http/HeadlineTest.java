package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeadlineTest {

    private static final String[] NAMES = {"alpha", "beta", "gamma"};

    /** Returns the answer to {@code GET /raft} if these of three voters answer: {@code yyn}. */
    private static JsonNode group(String answers, String leader) throws JsonProcessingException {
        ObjectNode group = (ObjectNode) new ObjectMapper().readTree("{\"waiting\":\"\",\"replicas\":[]}");
        group.put("leader", leader);
        for (int i = 0; i < answers.length(); i++) {
            group.withArray("replicas")
                    .addObject()
                    .put("node", NAMES[i])
                    .put("role", "voter")
                    .put("answers", answers.charAt(i) == 'y');
        }
        return group;
    }

    private static Member member(int place, char state) {
        return StubNode.member(
                NAMES[place],
                switch (state) {
                    case 's' -> MemberState.SUSPECT;
                    case 'd' -> MemberState.DEAD;
                    default -> MemberState.ALIVE;
                });
    }

    /** The cluster has the states of members, whether their replicas answer, and the leader. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "aaa yyy alpha | ok | All is well: 3 members. The store can lose 1 voter. | ''",
                "aad yyn alpha | warn | gamma has failed. The store works, and stops if one more voter fails."
                        + " | Start gamma again. If it is gone for good: murmuration raft remove gamma, and"
                        + " murmuration members --remove gamma",
                "aaa yyn alpha | warn | The store works, and stops if one more voter fails. | gamma",
                "aas yyy alpha | warn | gamma may have failed: there is no sign of life. | ''",
                "add ynn | bad | The store has no leader: it accepts no writes and grants no locks."
                        + " | Start beta, gamma: 2 of 3 voters must run and reach each other.",
                "a y alpha | ok | All is well: 1 member. The store has one voter: with three, it can lose one. | ''",
                "aaa | ok | 'All is well: 3 members. ' | ''",
            })
    void aSentenceSaysWhatIsWrongAndWhatToDo(String cluster, String state, String text, String advice)
            throws JsonProcessingException {
        String[] parts = cluster.split(" ", -1);
        String members = parts[0];
        Member[] all = new Member[members.length()];
        for (int i = 0; i < all.length; i++) {
            all[i] = member(i, members.charAt(i));
        }
        MembershipView view = StubNode.view(1, all);
        @Nullable JsonNode group = parts.length == 1 ? null : group(parts[1], parts.length == 2 ? "" : parts[2]);

        Headline headline = Headline.of(view, group);

        assertThat(headline.state()).isEqualTo(state);
        assertThat(headline.text()).isEqualTo(text);
        assertThat(String.join(" ", headline.advice())).contains(advice);
    }

    @Test
    void aMemberThatHasStoppedConsensusIsNamedAlthoughItIsNoReplica() throws JsonProcessingException {
        Member well = StubNode.member("delta", MemberState.ALIVE);
        Member stopped = new Member(
                well.id(), well.incarnation(), well.state(), well.attributes().withEndpoint("store", "stopped"));
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'), stopped);

        assertThat(Headline.of(view, group("yyy", "alpha")))
                .isEqualTo(new Headline(
                        "warn",
                        "Consensus has stopped on delta. The store can lose 1 voter.",
                        List.of("Read in the log of delta why consensus has stopped there.")));
    }

    private static Member goneForGood(String name) {
        Member dead = StubNode.member(name, MemberState.DEAD);
        String advertised = new NodeAdvertisement("h:1", 1, 1, true, 1, NodeAdvertisement.State.INITIALISED, 1)
                .as(NodeAdvertisement.Kind.TRANSIENT)
                .text();
        Attributes attributes =
                new Attributes(1, dead.address(), Map.of(NodeAdvertisement.ENDPOINT, advertised), dead.tags(), 1, 1);
        return new Member(dead.id(), dead.incarnation(), dead.state(), attributes);
    }

    @Test
    void aTransientInstanceThatWasKilledIsAProblemOnlyWhileItHasAVote() throws JsonProcessingException {
        MembershipView replaced = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'), goneForGood("old"));
        MembershipView voting = StubNode.view(1, member(0, 'a'), member(1, 'a'), goneForGood("gamma"));

        assertThat(Headline.of(replaced, group("yyy", "alpha")).state()).isEqualTo("ok");
        assertThat(Headline.of(voting, group("yyn", "alpha")))
                .isEqualTo(new Headline(
                        "warn",
                        "The store works, and stops if one more voter fails.",
                        List.of("The vote of gamma goes to another instance, as soon as one runs.")));
    }

    @Test
    void slowAnswersAreNoMissingLeaderAndNobodyIsToStartARunningNode() throws JsonProcessingException {
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));

        assertThat(Headline.of(view, ((ObjectNode) group("ynn", "alpha")).put("quorum", true)))
                .isEqualTo(new Headline(
                        "warn",
                        "Most voters of the store answer slowly.",
                        List.of("See why there is no answer from beta, gamma, which may be busy.")));
        assertThat(Headline.of(view, group("", "")).text()).isEqualTo("No replica of the store has answered in time.");
        assertThat(Headline.of(view, group("ynn", "")).advice()).noneMatch(advice -> advice.startsWith("Start"));
    }

    @Test
    void aNodeWithoutTheStoreOfItsClusterCannotSayThatAllIsWell() {
        Member voter = new Member(
                goneForGood("beta").id(),
                1,
                MemberState.ALIVE,
                goneForGood("beta").attributes());

        assertThat(Headline.of(StubNode.view(1, member(0, 'a'), voter), null).advice())
                .containsExactly("Ask one that does: murmuration status --node beta");
    }

    @Test
    void twoVotersWithAnArbiterCanLoseOne() throws JsonProcessingException {
        ObjectNode group = (ObjectNode) group("yy", "alpha");
        group.putObject("autopilot").put("word", "2 voters and an arbiter, 1 may fail");

        assertThat(Headline.of(StubNode.view(1, member(0, 'a'), member(1, 'a')), group)
                        .text())
                .isEqualTo("All is well: 2 members. The store can lose 1 voter.");
    }

    @Test
    void aStoreThatAnswersNoReadIsNotSaidToWork() {
        assertThat(new Headline("warn", "The store works.", List.of())
                        .with(List.of(new StuckWork.Trouble(StuckWork.NO_ANSWER, "why"))))
                .isEqualTo(new Headline("bad", StuckWork.NO_ANSWER, List.of("why")));
    }

    @Test
    void troubleOfAnotherNodeIsAWarningWhereTheStoreWorks() throws JsonProcessingException {
        ObjectNode group = (ObjectNode) group("yyy", "alpha");
        group.put("quorum", true).put("waiting", "beta belongs to another cluster");
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));

        assertThat(Headline.of(view, group))
                .isEqualTo(new Headline(
                        "warn",
                        "The store can lose 1 voter, but needs attention.",
                        List.of("beta belongs to another cluster")));
        assertThat(Headline.of(view, group.put("quorum", false)).text()).isEqualTo("This node has no store yet.");
    }

    @Test
    void anArbiterThatFailsIsAWarningAndAPossibleLossIsTold() throws JsonProcessingException {
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));
        ObjectNode group = (ObjectNode) group("yyy", "alpha");
        group.putObject("arbiter").put("problem", "it is away").put("loss", "a backup");

        assertThat(Headline.of(view, group))
                .isEqualTo(new Headline(
                        "warn",
                        "The arbiter does not work.",
                        List.of(
                                "Mend the arbiter: it is away.",
                                "Acknowledged writes may be lost: this cluster continues from a backup.")));
    }

    @Test
    void aWaitForFormerHoldersIsAWarning() throws JsonProcessingException {
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));
        ObjectNode group = (ObjectNode) group("yyy", "alpha");
        group.putObject("quiet").put("text", "the cluster waits");

        assertThat(Headline.of(view, group))
                .isEqualTo(new Headline(
                        "warn", "The store can lose 1 voter, but needs attention.", List.of("The cluster waits")));
    }

    @Test
    void aLostMajorityIsShownAlsoByTheOnlyNodeThatIsLeft() throws JsonProcessingException {
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));
        MembershipView alone = new MembershipView(view.epoch(), 1, "alpha", view.byName(), true);
        ObjectNode group = ((ObjectNode) group("ynn", "")).put("lost_majority", "the voters beta and gamma died");

        assertThat(Headline.of(view, group).advice()).containsExactly("The voters beta and gamma died");
        assertThat(Headline.of(alone, group).state()).isEqualTo("bad");
        assertThat(Headline.of(alone, group).advice()).startsWith("The voters beta and gamma died");
    }

    @Test
    void anIsolatedNodeSaysWhetherItAcceptsWrites() throws JsonProcessingException {
        MembershipView view = StubNode.view(1, member(0, 'a'), member(1, 'a'), member(2, 'a'));
        MembershipView alone = new MembershipView(view.epoch(), 1, "alpha", view.byName(), true);

        assertThat(Headline.of(alone, group("ynn", "")).text())
                .isEqualTo("This node hears from no other node, and accepts no writes.");
        assertThat(Headline.of(alone, null).text()).isEqualTo("This node hears from no other node.");
    }

    private static CoordinationStats.Replica replicaOf(String group, long leader) {
        GroupStatus status = new GroupStatus(group, 1, 1, "", leader, 1, 0, 0, 0, 0, 0, leader != 0, List.of(), 1);
        return new CoordinationStats.Replica(status, 0, null, null);
    }

    @Test
    void aGroupOfAnApplicationWithoutALeaderIsATrouble() {
        assertThat(StuckWork.ofGroups(List.of(replicaOf("store", 0), replicaOf("led", 2), replicaOf("memo", 0))))
                .extracting(StuckWork.Trouble::text)
                .containsExactly("The Raft group memo has no leader.");
    }
}
