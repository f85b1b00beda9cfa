package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real-time")
class PrometheusRouteTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static final String PATH = "/services/prometheus?";

    private static JsonNode register(String query) throws IOException {
        return NODE.ask(200, "POST", "/services?" + query, "");
    }

    private static List<String> targets(String query) throws IOException {
        List<String> targets = new ArrayList<>();
        NODE.ask(200, "GET", PATH + query, "")
                .forEach(group -> targets.add(group.path("targets").path(0).asText()));
        return targets;
    }

    private static Op put(ServiceInstance instance) {
        return new Op.Put(
                InstanceCodec.key(instance.service(), instance.id()), InstanceCodec.encode(instance), 0, false);
    }

    @Test
    void aTargetHasTheTextOfItsInstanceUnderNamesThatPrometheusTakes() throws IOException {
        JsonNode made = register("name=Web+%22App%22&address=fd00::1&port=80&id=a&health=critical&tag=b&tag=%5C%0A"
                + "&meta=a.b=loses&meta=a_b=wins&meta=9-x=%E5%BA%97");
        NODE.ask(200, "PUT", "/services/maintenance?name=Web+%22App%22&id=fd00::1:a", "");

        assertThat(made.path("tags")).extracting(JsonNode::asText).containsExactly("b", "\\\n");
        assertThat(NODE.ask(200, "GET", PATH + "name=Web+%22App%22", "")).isEqualTo(new ObjectMapper().readTree("""
                [{"targets": ["[fd00::1]:80"], "labels": {
                  "__meta_murmuration_service": "Web \\"App\\"",
                  "__meta_murmuration_id": "fd00::1:a",
                  "__meta_murmuration_node": "",
                  "__meta_murmuration_health": "critical",
                  "__meta_murmuration_maintenance": "true",
                  "__meta_murmuration_tags": ",b,\\\\\\n,",
                  "__meta_murmuration_metadata_a_b": "wins",
                  "__meta_murmuration_metadata_9_x": "\\u5e97"}}]
                """));
    }

    @Test
    void namesAddServicesAndEachTagNarrowsThem() throws IOException {
        register("name=shop&address=h&port=1&tag=x&tag=y");
        register("name=shop&address=h&port=2&tag=x");
        register("name=shop2&address=h&port=3&tag=y");
        register("name=stock&address=h&port=4");

        assertThat(targets("name=stock&name=shop&name=none&name=shop")).containsExactly("h:1", "h:2", "h:4");
        assertThat(targets("tag=y")).containsExactly("h:1", "h:3");
        assertThat(targets("tag=y&tag=x")).containsExactly("h:1");
        assertThat(NODE.ask(200, "GET", PATH + "name=none", "")).hasToString("[]");
    }

    @Test
    void whatCannotBeScrapedIsLeftOut() throws IOException {
        for (int port = 0; port < 4; port++) {
            register("name=left&address=h&port=" + port);
        }
        NODE.ask(200, "PUT", "/services/maintenance?name=left&id=h:2", "");
        NODE.ask(200, "DELETE", "/services?name=left&id=h:2", "");
        long earlierProcess = NODE.membership().self().uid() - 1;
        MemoryNode.get(NODE.coordination()
                .kv()
                .commitRecipe(Txn.of(put(new ServiceInstance(
                        "left", "alpha:5", "h", 5, Map.of(), "alpha", earlierProcess, Health.PASSING, "")))));

        assertThat(targets("name=left")).containsExactly("h:1", "h:3");
    }

    @Test
    void theInstancesOfAMemberThatHasDiedBeforeThisNodeJoinedAreOutOfRotation() throws IOException {
        register("name=late&address=h&port=1");
        MemoryNode.get(NODE.coordination()
                .kv()
                .commitRecipe(Txn.of(
                        put(new ServiceInstance("late", "dead:2", "h", 2, Map.of(), "dead", 7, Health.PASSING, "")))));

        assertThat(targets("name=late")).containsExactly("h:1");
        assertThat(NODE.ask(200, "GET", "/services?name=late", "").findValuesAsText("in_rotation"))
                .containsExactly("false", "true");
    }

    @Test
    void invalidParametersAreRefused() throws IOException {
        String many = IntStream.rangeClosed(0, PrometheusRoute.NAMES)
                .mapToObj(number -> "name=s" + number)
                .collect(Collectors.joining("&"));
        Map<String, String> refused = Map.of(
                "name=a/b",
                "without slashes",
                "name=",
                "1 to 128",
                "tags=a",
                "no parameter 'tags'",
                many,
                "at most 100");
        for (Map.Entry<String, String> each : refused.entrySet()) {
            assertThat(NODE.ask(400, "GET", PATH + each.getKey(), "")
                            .path("error")
                            .asText())
                    .contains(each.getValue());
        }
    }

    @Test
    @Tag("slow")
    void twentyThousandInstancesAreListedOnce() throws IOException {
        Map<String, String> metadata = Map.of("text", "x".repeat(500));
        for (int first = 1; first <= 20_000; first += 100) {
            Op[] puts = IntStream.range(first, first + 100)
                    .mapToObj(port -> put(new ServiceInstance(
                            "many" + port % 2, "h:" + port, "h", port, metadata, "", 0, Health.PASSING, "")))
                    .toArray(Op[]::new);
            MemoryNode.get(NODE.coordination().kv().commitRecipe(Txn.of(puts)));
        }

        assertThat(targets("name=many0&name=many1")).hasSize(20_000).doesNotHaveDuplicates();
    }
}
