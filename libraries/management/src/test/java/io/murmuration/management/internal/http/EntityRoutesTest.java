package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.rights.Area;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node shows of entities and of the slots of sharded workers. */
@Tag("real-time")
class EntityRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static Shards<String> rooms;

    @BeforeAll
    static void describe() {
        Entities<String> carts = NODE.coordination().entities(type("cart", 8));
        carts.entity("ann").tell("book");
        carts.entity("bob").tell("pen");
        // The elections of its slots begin like those of the carts.
        rooms = NODE.coordination()
                .sharded(ShardedWorker.of("cart/1", String.class, 3, (slot, token) -> Behaviors.ignore()));
        NODE.coordination().singleton(SingletonWorker.of("billing", String.class, token -> Behaviors.ignore()));
        until(() -> ask("/entities"), "slots:8,unplaced:0,nodes", "slots:3,unplaced:0,nodes", "active:2");
    }

    private static EntityType<String> type(String name, int slots) {
        return EntityType.of(name, String.class, slots, entity -> Behaviors.ignore());
    }

    private static String ask(String path) throws IOException {
        return NODE.ask(200, "GET", path, "").toString().replace("\"", "");
    }

    private static String metrics() throws IOException {
        try (RawRequest answer = NODE.open("GET", "/metrics", "")) {
            return answer.body();
        }
    }

    private static void until(Callable<String> text, String... parts) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(text.call()).contains(parts));
    }

    @Test
    void aTypeIsShownWithItsNodesAndTheFiguresOfThisNode() {
        until(
                () -> ask("/entities?name=cart"),
                "{self:alpha,types:[{name:cart,kind:entities,in_use:true,slots:8,unplaced:0,"
                        + "nodes:[{node:alpha,slots:8}]}],"
                        + "here:[{name:cart,slots:8,unplaced:0,active:2,started:2,waiting:0,dropped:0,refusal:,"
                        + "unknown:0,set_aside:0,late_ms:0}],workers:[]}");
        until(
                EntityRoutesTest::metrics,
                "murmuration_entity_slots_here{type=\"cart\"} 8",
                "murmuration_entities_started_total{type=\"cart\"} 2");
    }

    @Test
    void aKeyHasTheSlotThatItsWorkerGivesIt() throws IOException {
        assertThat(ask("/entities?name=cart/1&id=m%C3%BCller"))
                .contains("kind:worker", "place:{id:müller,slot:" + rooms.slotOf("müller") + ",node:alpha}", "here:[]");
    }

    @Test
    void singletonsAreListedOnlyAsWorkersOfThisNode() throws IOException {
        assertThat(ask("/entities")).doesNotContain("#");
        assertThat(ask("/entities?name=billing")).contains("types:[],here:[],workers:[{name:billing,");
        assertThat(ask("/entities?name=car")).contains("types:[],here:[]");
    }

    @Test
    void anEmptyIdAndAnImpossibleNameAreRefused() throws IOException {
        assertThat(NODE.ask(400, "GET", "/entities?id=", "").toString()).contains("'id' is empty");
        assertThat(NODE.ask(400, "GET", "/entities?name=a%23b", "").toString()).contains("without #");
    }

    @Test
    void aUserNeedsOnlyTheRightToTheElectionsOfTheSlots() throws Exception {
        UserAdmin users = NODE.coordination().users();
        MemoryNode.get(users.allow(
                "carts",
                List.of(new Permission(Area.ELECTION.ranges("_slot/cart/").get(0), true, false))));
        MemoryNode.get(users.grant("ann", "carts"));
        ClusterStore ann = NODE.store(NODE.coordination().as(Caller.user("ann", "")));
        ClusterStore node = NODE.store(NODE.coordination());

        assertThat(SlotPlaces.read(ann, node, "cart"))
                .extracting(SlotPlaces::slots)
                .containsExactly(8);
        assertThatExceptionOfType(CoordinationException.class)
                .isThrownBy(() -> SlotPlaces.read(ann, node, ""))
                .matches(refusal -> refusal.reason() == Reason.PERMISSION_DENIED);
    }

    @Test
    void electionsCanBeListedWithoutThoseOfSlots() throws IOException {
        assertThat(ask("/elections")).contains("_slot/cart/7");
        assertThat(ask("/elections?without_slots")).contains("_sharded/cart").doesNotContain("_slot/");
    }

    @Test
    void slotsThatRunNowhereAreTheHeadline() throws IOException {
        NODE.coordination().entities(type("my tills", 4).withTag("role", "till"));

        until(
                () -> ask("/console/now"),
                "state:warn,text:4 of 4 slots of my tills run nowhere.",
                "murmuration entities 'my tills'");
        assertThat(ask("/entities?name=my+tills&id=ann")).contains("unplaced:4,nodes:[]", "node:}");
        until(EntityRoutesTest::metrics, "murmuration_entity_slots_unplaced{type=\"my tills\"} 4");
    }
}
