package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.rights.Area;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator lists, reads and deletes what entities have stored. */
@Tag("real-time")
class StoredEntityRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    record Add(String item, ActorRef<Integer> replyTo) {}

    record Cart(String last, int size) {}

    private static Entities<Add> carts(String name) {
        return NODE.coordination()
                .entities(EntityType.durable(
                        name,
                        Add.class,
                        2,
                        Cart.class,
                        () -> new Cart("", 0),
                        (entity, cart, add) -> Effect.save(new Cart(add.item(), cart.size() + 1))
                                .thenReply(add.replyTo(), cart.size() + 1)));
    }

    private static int add(String type, String id, String item) throws Exception {
        return MemoryNode.get(carts(type).entity(id).<Integer>ask(to -> new Add(item, to), Duration.ofMinutes(1)));
    }

    private static JsonNode ask(String method, String path) throws IOException {
        return NODE.ask(200, method, "/entities/" + path, "");
    }

    @Test
    void statesAreListedAndRead() throws Exception {
        for (String id : List.of("bob", "ann", "a/b#c")) {
            add("listed", id, "<b>");
        }

        JsonNode some = ask("GET", "states?name=listed&prefix=a&limit=1");
        assertThat(some.findValuesAsText("id")).containsExactly("a/b#c");
        assertThat(List.of(some.path("count").asInt(), some.path("states").asInt()))
                .containsExactly(2, 3);
        assertThat(ask("GET", "state?name=listed&id=a%2Fb%23c").path("state").asText())
                .isEqualTo("{\"last\":\"<b>\",\"size\":1}");
        assertThat(ask("GET", "state?name=listed&id=eve").path("state").isNull())
                .isTrue();
        assertThat(ask("GET", "states?name=list").path("states").asInt()).isZero();
    }

    @Test
    void aRunningEntityNoticesThatItsStateWasDeleted() throws Exception {
        add("deleted", "ann", "pen");

        assertThat(ask("DELETE", "state?name=deleted&id=ann").path("deleted").asBoolean())
                .isTrue();
        assertThat(ask("DELETE", "state?name=deleted&id=ann").path("deleted").asBoolean())
                .isFalse();
        assertThat(add("deleted", "ann", "ink")).isEqualTo(1);
    }

    @Test
    void nothingIsSkippedIfNoMessageWaits() throws Exception {
        add("skipped", "ann", "pen");

        assertThat(ask("POST", "skip?name=skipped&id=ann").toString()).isEqualTo("{\"skipped\":false}");
    }

    @Test
    void badParametersAreRefused() throws IOException {
        assertThat(NODE.ask(400, "GET", "/entities/states", "").toString()).contains("name");
        assertThat(NODE.ask(400, "DELETE", "/entities/state?name=a&id=" + "x".repeat(513), "")
                        .toString())
                .contains("1 to 512 bytes");
        assertThat(NODE.ask(400, "DELETE", "/entities/dead?name=a&numbr=1", "").toString())
                .contains("numbr");
    }

    @Test
    void aUserNeedsTheRightToTheType() throws Exception {
        add("guarded", "ann", "pen");
        UserAdmin users = NODE.coordination().users();
        MemoryNode.get(users.allow(
                "readers", List.of(new Permission(Area.ENTITY.ranges("guarded").get(0), true, false))));
        MemoryNode.get(users.grant("eve", "readers"));
        ClusterStore eve = NODE.store(NODE.coordination().as(Caller.user("eve", "")));

        StoredEntityRoutes.state(eve, new Parameters("name=guarded&id=ann"));
        assertThatThrownBy(() -> StoredEntityRoutes.state(eve, new Parameters("name=other&id=ann")))
                .hasMessageContaining("eve");
        assertThatThrownBy(() -> StoredEntityRoutes.delete(eve, new Parameters("name=guarded&id=ann")))
                .hasMessageContaining("eve");
        assertThat(add("guarded", "ann", "ink")).isEqualTo(2);
    }
}
