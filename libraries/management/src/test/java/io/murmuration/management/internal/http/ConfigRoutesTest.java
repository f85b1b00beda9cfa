package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.config.FollowedDocument;
import io.murmuration.config.rollout.ActiveDocument;
import io.murmuration.consensus.api.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
class ConfigRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static JsonNode ask(int status, String method, String path, String body) throws IOException {
        return NODE.ask(status, method, path, body);
    }

    /** Returns JSON without times and revisions, which differ in each run. */
    private static String plain(Object json) {
        return json.toString().replaceAll("\"(when|revision)\":(\"[^\"]+\"|\\d+),?", "");
    }

    private static void publish(String edits) throws IOException {
        ask(200, "POST", "/config", "{\"who\":\"ann\",\"edits\":[" + edits.replace('\'', '"') + "]}");
    }

    @Test
    void documentsAreReadByNameOrVersion() throws IOException {
        publish("{'name':'read','content':'max=7'}");
        publish("{'name':'read','content':'max=8'}");
        publish("{'name':'read','restore':1}");

        assertThat(plain(ask(200, "GET", "/config?name=read&version=2", "")))
                .startsWith("{\"documents\":[{\"name\":\"read\",\"version\":2,\"content\":\"max=8\",\"who\":\"ann\"");
        assertThat(plain(ask(200, "GET", "/config?name=read", "")))
                .isEqualTo("{\"documents\":[{\"name\":\"read\",\"version\":3,\"content\":\"max=7\",\"who\":\"ann\","
                        + "\"restored_from\":1}]}");
        assertThat(plain(ask(200, "GET", "/config?name=read&version=9", ""))).isEqualTo("{\"documents\":[]}");
    }

    @Test
    void aHistoryHasPublishersAndTimesWithoutContents() throws IOException {
        publish("{'name':'old','content':'max=7'}");

        assertThat(ask(200, "GET", "/config/history?name=old", "").toString())
                .matches("\\{\"versions\":\\[\\{\"version\":1,\"who\":\"ann\",\"when\":\"[^\"]+Z\","
                        + "\"revision\":\\d+,\"removed\":false,\"size_bytes\":5}]}");
    }

    @Test
    void aPublicationHasAllItsEdits() throws IOException {
        publish("{'name':'c','content':'1'},{'name':'d','content':'1'}");
        publish("{'name':'d','content':'2'}");
        JsonNode answer = ask(200, "POST", "/config", """
                {"who": "ann", "keep": 5, "edits": [
                  {"name": "a", "content": "1", "if_version": 0},
                  {"name": "b", "content_base64": "/w=="},
                  {"name": "c", "remove": true},
                  {"name": "d", "restore": 1, "if_version": 2}]}""");

        assertThat(answer.path("revision").asLong()).isPositive();
        assertThat(answer.path("published").get(3)).hasToString("{\"name\":\"d\",\"version\":3}");
        assertThat(plain(ask(200, "GET", "/config?name=b", ""))).contains("\"content_base64\":\"/w==\"");
        assertThat(plain(ask(200, "GET", "/config?name=c", ""))).isEqualTo("{\"documents\":[]}");
        assertThat(plain(ask(200, "GET", "/config?name=d", ""))).contains("\"content\":\"1\"");
    }

    @Test
    void aConditionAmongTheParametersOfAPublicationIsRefused() throws IOException {
        ask(400, "POST", "/config?if_version=7", "{\"edits\":[{\"name\":\"guarded\",\"content\":\"b\"}]}");

        assertThat(plain(ask(200, "GET", "/config?name=guarded", ""))).doesNotContain("content");
    }

    @Test
    void aPublicationHasNeverLookedAtParametersAndIgnoresThem() throws IOException {
        ask(200, "POST", "/config?_=1", "{\"edits\":[{\"name\":\"any\",\"content\":\"b\"}]}");
    }

    @ParameterizedTest
    @CsvSource({
        "'\"content\":\"2\",\"if_version\":7', 409, stale_version, current_version",
        "'\"restore\":1', 404, not_kept, oldest_version"
    })
    void aRefusalHasTheVersionThatIsThere(String edit, int status, String reason, String field) throws IOException {
        String name = "{\"keep\":1,\"edits\":[{\"name\":\"" + reason + "\",";
        ask(200, "POST", "/config", name + "\"content\":\"0\"}]}");
        ask(200, "POST", "/config", name + "\"content\":\"1\"}]}");

        JsonNode answer = ask(status, "POST", "/config", name + edit + "}]}");

        assertThat(answer.path("reason").asText()).isEqualTo(reason);
        assertThat(answer.path(field).asLong()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no json",
                "[]",
                "{}",
                "{'edits':{}}",
                "{'edits':[1]}",
                "{'edits':[{'name':'a'}]}",
                "{'edits':[{'content':'1'}]}",
                "{'edits':[{'name':'a','content':1}]}",
                "{'edits':[{'name':'a','content':'1','remove':true}]}",
                "{'edits':[{'name':'a','content_base64':'?'}]}",
                "{'edits':[{'name':'a','restore':-1}]}",
                "{'edits':[{'name':'a','content':'1','if_version':1.5}]}",
                "{'edits':[{'name':'a','content':'1','version':1}]}",
                "{'edits':[],'keep':'many'}",
                "{'edits':[],'whom':'ann'}"
            })
    void anInvalidPublicationIsRefused(String body) throws IOException {
        JsonNode answer = ask(400, "POST", "/config", body.replace('\'', '"'));

        assertThat(answer.path("reason").asText()).isEqualTo("malformed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/config",
                "/config?names=a",
                "/config?name=a&version=x",
                "/config/history",
                "/config/watch?name="
            })
    void missingAndUnknownParametersAreRefused(String path) throws IOException {
        assertThat(ask(400, "GET", path, "").path("outcome").asText()).isEqualTo("not_done");
    }

    @Test
    void rolloutsAreStartedChangedPromotedAndAborted() throws IOException {
        ask(200, "PUT", "/tags", "{\"zone\":\"b\"}");
        publish("{'name':'rates','content':'max=7'}");
        String edits = "\"edits\": [{\"name\": \"rates\", \"content\": \"max=8\"}]}";
        String staged = "{\"who\": \"ann\", \"target\": {\"tag\": {\"zone\": \"b\"}}, " + edits;
        JsonNode started = ask(200, "POST", "/config/rollouts", staged);
        String name = started.path("name").asText();
        String rollout = "{\"name\":\"" + name + "\",\"target\":{\"tag\":{\"zone\":\"b\"}},\"who\":\"ann\","
                + "\"documents\":[{\"name\":\"rates\",\"base_version\":1,\"content\":\"max=8\"}],"
                + "\"nodes\":[\"alpha\"]}";

        assertThat(plain(started)).isEqualTo(rollout);
        assertThat(plain(ask(200, "GET", "/config/rollouts", ""))).isEqualTo("{\"rollouts\":[" + rollout + "]}");
        String others = "{\"name\": \"" + name + "\", \"target\": {\"nodes\": [\"b\", \"alpha\"]}}";
        assertThat(ask(200, "PUT", "/config/rollouts", others).path("nodes")).hasToString("[\"alpha\"]");
        assertThat(plain(ask(200, "POST", "/config/rollouts/promote?name=" + name + "&who=ann", "")))
                .isEqualTo("{\"published\":[{\"name\":\"rates\",\"version\":2}]}");

        String other = ask(200, "POST", "/config/rollouts", staged.replace("max=8", "max=9"))
                .path("name")
                .asText();
        ask(200, "DELETE", "/config/rollouts?name=" + other, "");
        assertThat(ask(200, "GET", "/config/rollouts", "")).hasToString("{\"rollouts\":[]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'edits':[{'name':'a','content':'1'}]}",
                "{'target':{},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'percent':0},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'percent':101},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'percent':1,'nodes':['a']},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'nodes':[]},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'nodes':[1]},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'tag':'a'},'edits':[{'name':'a','content':'1'}]}",
                "{'target':{'percent':1}}",
                "[]"
            })
    void anInvalidRolloutIsRefused(String body) throws IOException {
        JsonNode answer = ask(400, "POST", "/config/rollouts", body.replace('\'', '"'));

        assertThat(answer.path("reason").asText()).isEqualTo("malformed");
    }

    @Test
    void aDifferenceHasPathsAndLines() throws IOException {
        publish("{'name':'more.json','content':'{\\'max\\':3}'}".replace("\\'", "\\\""));
        publish("{'name':'more.json','content':'{\\'max\\':4}'}".replace("\\'", "\\\""));

        assertThat(ask(200, "GET", "/config/diff?name=more.json&from=1", ""))
                .hasToString("{\"name\":\"more.json\",\"from\":1,\"to\":2,\"changes\":[{\"path\":\"/max\",\"before\":3,"
                        + "\"after\":4}],\"lines\":[\"  /max: 3 -> 4\"]}");
    }

    @Test
    void anActiveDocumentSaysWhereItIsFrom() {
        ActiveDocument active = new ActiveDocument("limits", 3, Bytes.of("max=8"), 9, "limits");
        FollowedDocument followed = new FollowedDocument("limits", Optional.of(active), true, Duration.ofSeconds(2));

        assertThat(FollowedJson.event("current", followed))
                .hasToString("{\"type\":\"current\",\"documents\":[{\"name\":\"limits\",\"version\":3,"
                        + "\"content\":\"max=8\",\"revision\":9,\"rollout\":\"limits\","
                        + "\"from_disk\":true,\"age_ms\":2000}]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"seen", "used&active"})
    void aWatchOfADocumentIsAStream(String query) throws IOException {
        String name = query.replace("&active", "");
        publish("{'name':'" + name + "','content':'1'}");
        try (RawRequest stream = NODE.open("GET", "/config/watch?name=" + query, "")) {
            assertThat(stream.lineStarting("event:")).isEqualTo("event: current");
            assertThat(stream.lineStarting("data:"))
                    .contains("\"documents\":[{\"name\":\"" + name + "\",\"version\":1");
            publish("{'name':'" + name + "','content':'2'}");
            assertThat(stream.lineStarting("data:"))
                    .contains("\"type\":\"changed\"", "\"published\":[{\"name\":\"" + name + "\",\"version\":2")
                    .endsWith("\"removed\":[]}");
            publish("{'name':'" + name + "','remove':true}");
            assertThat(stream.lineStarting("data:")).endsWith("\"published\":[],\"removed\":[\"" + name + "\"]}");
        }
    }
}
