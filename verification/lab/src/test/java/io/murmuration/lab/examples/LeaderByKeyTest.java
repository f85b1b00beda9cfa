package io.murmuration.lab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes share out the feeds that they poll, without agreement. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class LeaderByKeyTest {

    private static final List<String> FEEDS =
            IntStream.range(0, 60).mapToObj(number -> "feed-" + number).toList();

    // tag::owner-of
    static List<String> feedsToPoll(Membership membership, List<String> feeds) {
        MembershipView view = membership.view();
        return feeds.stream()
                .filter(feed -> view.ownerOf(feed).map(Member::name).equals(Optional.of(view.self())))
                .toList();
    }
    // end::owner-of

    private static List<String> polledBy(Node... nodes) {
        return Stream.of(nodes)
                .flatMap(node -> feedsToPoll(node.membership(), FEEDS).stream())
                .toList();
    }

    private static void awaitLive(Cluster cluster, int live, Node... nodes) {
        cluster.await(
                live + " members are live",
                () -> Stream.of(nodes)
                        .allMatch(node -> node.membership().view().live().size() == live));
    }

    @Test
    void othersTakeOverFromACrashedNodeUntilItReturns(Cluster cluster) {
        Node one = cluster.node(1);
        Node two = cluster.node(2);
        Node three = cluster.node(3);
        awaitLive(cluster, 3, one, two, three);
        List<String> ofOne = polledBy(one);
        List<String> ofTwo = polledBy(two);
        List<String> ofThree = polledBy(three);
        assertThat(polledBy(one, two, three)).containsExactlyInAnyOrderElementsOf(FEEDS);

        cluster.faults().crash(three);
        assertThat(polledBy(one, two)).as("before the death is known").doesNotContainAnyElementsOf(ofThree);
        awaitLive(cluster, 2, one, two);
        assertThat(polledBy(one, two)).containsExactlyInAnyOrderElementsOf(FEEDS);
        assertThat(polledBy(one)).containsAll(ofOne);
        assertThat(polledBy(two)).containsAll(ofTwo);

        cluster.faults().restart(three);
        awaitLive(cluster, 3, one, two, three);
        assertThat(List.of(polledBy(one), polledBy(two), polledBy(three))).containsExactly(ofOne, ofTwo, ofThree);
    }

    @Test
    @MurmurationTest(nodes = 5)
    void eachSideOfAPartitionHasAnOwnerOfEachKey(Cluster cluster) {
        Node[] all = cluster.nodes().toArray(Node[]::new);
        Node[] few = {all[0], all[1]};
        Node[] many = {all[2], all[3], all[4]};
        awaitLive(cluster, 5, all);

        cluster.faults().isolate(few);
        awaitLive(cluster, 2, few);
        awaitLive(cluster, 3, many);
        assertThat(polledBy(few)).containsExactlyInAnyOrderElementsOf(FEEDS);
        assertThat(polledBy(many)).containsExactlyInAnyOrderElementsOf(FEEDS);

        cluster.faults().heal();
        awaitLive(cluster, 5, all);
        assertThat(polledBy(all)).containsExactlyInAnyOrderElementsOf(FEEDS);
    }
}
