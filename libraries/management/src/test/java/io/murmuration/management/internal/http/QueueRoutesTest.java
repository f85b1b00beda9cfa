package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.QueueItem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
class QueueRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static JsonNode ask(int status, String method, String path, String body) throws IOException {
        return NODE.ask(status, method, path, body);
    }

    private static JsonNode take(String queue) throws IOException {
        return ask(200, "POST", "/queues/take?name=" + queue, "").path("item");
    }

    @Test
    void itemsArePutTogetherAndCounted() throws IOException {
        JsonNode answer = ask(200, "POST", "/queues", """
                {"name": "mail", "items": [
                  {"content": "a", "priority": 5, "delay_ms": 3600000}, {"content_base64": "/w=="}]}""");
        String mail = "{\"name\":\"mail\",\"ready\":1,\"delayed\":1,\"claimed\":0,\"dead\":0,\"consumers\":0}";

        assertThat(answer.path("name").asText()).isEqualTo("mail");
        assertThat(answer.path("number").asLong()).isPositive();
        assertThat(answer.path("count").asInt()).isEqualTo(2);
        assertThat(ask(200, "GET", "/queues?name=mail", "")).hasToString("{\"queues\":[" + mail + "]}");
        assertThat(ask(200, "GET", "/queues", "").toString()).contains(mail);
    }

    @Test
    void anItemIsTakenAndSettledByItsId() throws IOException {
        ask(200, "POST", "/queues", "{\"name\":\"work\",\"items\":[{\"content\":\"hello\",\"priority\":1}]}");
        JsonNode item = ask(200, "POST", "/queues/take?name=work&wait_ms=10000&claim_ms=60000", "")
                .path("item");
        String id = item.path("id").asText();

        assertThat(item.path("content").asText()).isEqualTo("hello");
        assertThat(item.path("priority").asInt()).isEqualTo(1);
        assertThat(item.path("deliveries").asInt()).isEqualTo(1);
        assertThat(item.path("token").asLong()).isPositive();
        assertThat(take("work").isNull()).as("nothing is left").isTrue();
        ask(200, "POST", "/queues/extend?id=" + id + "&claim_ms=60000", "");
        ask(200, "POST", "/queues/retry?id=" + id, "");

        JsonNode again = take("work");
        assertThat(again.path("number")).isEqualTo(item.path("number"));
        assertThat(again.path("deliveries").asInt()).isEqualTo(2);
        String acknowledge = "/queues/acknowledge?id=" + again.path("id").asText();
        assertThat(ask(200, "POST", acknowledge, "").path("id")).isEqualTo(again.path("id"));
        ask(409, "POST", acknowledge, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acknowledge", "retry", "extend"})
    void aStrangerCannotSettleAnItem(String action) throws IOException {
        JsonNode refused = ask(409, "POST", "/queues/" + action + "?id=yours", "");

        assertThat(refused.path("reason").asText()).isEqualTo("not_holder");
    }

    @Test
    void deadItemsAreListedRetriedAndDeleted() throws Exception {
        Queue queue = NODE.coordination().queue("bad").withDeliveries(1);
        MemoryNode.get(queue.put(
                QueueItem.of("bad").withPriority(3),
                QueueItem.of(Bytes.wrap(new byte[] {(byte) 0xff})),
                QueueItem.of("")));
        kill(queue, 3);

        JsonNode two = ask(200, "GET", "/queues/dead?name=bad&limit=2", "").path("items");
        long first = two.path(0).path("number").asLong();
        assertThat(two).hasSize(2);
        assertThat(two.path(0))
                .hasToString("{\"number\":" + first + ",\"priority\":3,\"deliveries\":1,\"content\":\"bad\"}");
        assertThat(two.path(1).toString()).endsWith("\"priority\":0,\"deliveries\":1,\"content_base64\":\"/w==\"}");

        String one = "/queues/dead?name=bad&number=";
        assertThat(ask(200, "POST", one + first, "")).hasToString("{\"retried\":1}");
        assertThat(ask(200, "DELETE", one + first, "")).hasToString("{\"deleted\":0}");
        assertThat(ask(200, "POST", "/queues/dead?name=bad", "")).hasToString("{\"retried\":2}");
        kill(queue, 3);
        assertThat(ask(200, "DELETE", "/queues/dead?name=bad", "")).hasToString("{\"deleted\":3}");
    }

    private static void kill(Queue queue, int items) throws InterruptedException {
        for (int i = 0; i < items; i++) {
            Delivery last = queue.poll(Duration.ofSeconds(60)).orElseThrow();
            MemoryNode.get(last.retryAfter(Duration.ZERO));
        }
    }

    @Test
    void otherRequestsAreAnsweredWhileManyWaitForItems() throws Exception {
        List<CompletableFuture<JsonNode>> waiting = new ArrayList<>();
        for (int i = 0; i < QueueRoutes.MAX_TAKING; i++) {
            waiting.add(CompletableFuture.supplyAsync(QueueRoutesTest::takeFromSlow, task -> new Thread(task).start()));
        }
        Awaitility.await("all wait").atMost(60, TimeUnit.SECONDS).until(QueueRoutesTest::isFull);

        ask(200, "GET", "/kv/status", "");

        String item = "{\"content\":\"a\"}";
        String items = String.join(",", Collections.nCopies(QueueRoutes.MAX_TAKING, item));
        ask(200, "POST", "/queues", "{\"name\":\"slow\",\"items\":[" + items + "]}");
        for (CompletableFuture<JsonNode> each : waiting) {
            each.get(60, TimeUnit.SECONDS);
        }
        take("empty");
    }

    private static boolean isFull() throws IOException {
        try (RawRequest answer = NODE.open("POST", "/queues/take?name=empty", "")) {
            return answer.status() == 503 && answer.body().contains("\"reason\":\"overloaded\"");
        }
    }

    private static JsonNode takeFromSlow() {
        try {
            return ask(200, "POST", "/queues/take?name=slow&wait_ms=10000", "");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "POST /queues/take",
                "POST /queues/take?name=mail&wait_ms=10001",
                "POST /queues/take?name=mail&claim_ms=86400001",
                "POST /queues/take?name=mail&wait=5",
                "POST /queues/acknowledge",
                "POST /queues/acknowledge?id=mine&delay_ms=1",
                "GET /queues/dead",
                "DELETE /queues/dead?name=mail&limit=1",
                "DELETE /queues/dead?name=mail&number=",
                "GET /queues/dead?name=mail&number=257"
            })
    void missingAndUnknownParametersAreRefused(String method, String path) throws IOException {
        assertThat(ask(400, method, path, "").path("reason").asText()).isEqualTo("malformed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "{'items':[{'content':'a'}]}",
                "{'name':'mail','items':[{}]}",
                "{'name':'mail','items':[{'content':1}]}",
                "{'name':'mail','items':[{'content':'a','priority':-1}]}",
                "{'name':'mail','items':[{'content':'a','delay':1}]}",
                "{'name':'mail','item':'a'}"
            })
    void invalidItemsAreRefused(String body) throws IOException {
        assertThat(ask(400, "POST", "/queues", body.replace('\'', '"'))
                        .path("reason")
                        .asText())
                .isEqualTo("malformed");
    }
}
