package io.murmuration.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class JsonSchemaTest {

    private static void check(String schema, String json) {
        JsonSchema.parse(schema).check("limits", json);
    }

    @Test
    void theErrorNamesThePaths() {
        assertThatThrownBy(() -> check("""
                {"properties": {"pool": {"properties": {"size": {"type": "integer"}}}}, "required": ["name"]}""", """
                {"pool": {"size": "many"}}"""))
                .hasMessageContaining("/pool/size: string found, integer expected")
                .hasMessageContaining("/: required property 'name' not found");
    }

    @Test
    void olderDraftsAreKnown() {
        check("{\"$schema\": \"http://json-schema.org/draft-07/schema#\", \"type\": \"object\"}", "{}");
        check("{\"$schema\": \"https://json-schema.org/draft/2019-09/schema\", \"type\": \"object\"}", "{}");
        check("{\"$ref\": \"https://json-schema.org/draft/2020-12/schema\"}", "{\"type\": \"object\"}");
    }

    @Test
    void whatIsNoSchemaIsRefused() {
        for (String schema : new String[] {
            "",
            "7",
            "{\"type\": \"nonsense\"}",
            "{\"properties\": {\"a\": {\"pattern\": \"(\"}}}",
            "{\"$ref\": \"#/nowhere\"}",
            "{\"$schema\": \"https://json-schema.org/draft/none\"}",
            "{\"$ref\": \"#/$defs/a\", \"$defs\": {\"a\": {\"$ref\": \"#/$defs/a\"}}}"
        }) {
            assertThatThrownBy(() -> JsonSchema.parse(schema)).as(schema).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aReferenceToAnotherAddressIsNeverFetched() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(1);
            String address = "http://127.0.0.1:" + server.getLocalPort() + "/schema.json";
            for (String schema :
                    new String[] {"{\"$ref\": \"" + address + "\"}", "{\"$schema\": \"" + address + "\"}"}) {
                assertThatThrownBy(() -> check(schema, "{}"))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("not allowed to be loaded");
            }
            assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void documentsAreReadByTheEndOfTheirNames() {
        assertThat(JsonText.parse("limits.conf", "max = 3").path("max").intValue())
                .isEqualTo(3);
        assertThatThrownBy(() -> JsonText.parse("limits", "max = 3")).hasMessageStartingWith("it is not JSON: ");
    }

    @Test
    void propertiesAreReadAsJavaDoes() {
        JsonSchema anything = JsonSchema.parse("{\"type\": \"object\"}");
        for (String line : new String[] {
            "url=http://example.com:8080/x",
            "colour=#ff0000",
            "folder=C:\\\\temp",
            "! comment",
            "names=a, b, c",
            "long=one \\\n  two",
            "max 3",
            "sure=?",
            "every=*/5 * * * *",
            "a=1\na.b=2"
        }) {
            anything.check("shop.properties", line);
        }
        assertThat(JsonText.parse("shop.properties", "server.port : 80\nserver.name=a=b\nserver=x"))
                .hasToString("{\"server\":\"x\",\"server.name\":\"a=b\",\"server.port\":80}");
        assertThatThrownBy(() -> anything.check("shop.properties", "home=C:\\users"))
                .hasMessageContaining("a backslash is written \\\\");
    }

    @Test
    void theSchemaSaysWhatTheTextOfAPropertyIs() {
        JsonSchema schema = JsonSchema.parse("""
                {"properties": {"max": {"type": "integer", "maximum": 10}, "zip": {"type": "string", "maxLength": 5},
                                "on": {"type": "boolean"}, "share": {"type": "number"}, "one": {"const": 1},
                                "server": {"properties": {"port": {"enum": [80, 443]}}, "required": ["port"]}}}""");

        schema.check("a.properties", "max=3\non=true\none=1\nshare=0.50\nserver.port=80");
        schema.check("a.properties", "zip=01234\nmax=3\nserver.port=443");
        schema.check("a.properties", "zip=12345\non=false");
        for (String wrong : new String[] {"max=11", "max=many", "zip=123456", "on=1", "server.port=81", "server.x=1"}) {
            assertThatThrownBy(() -> schema.check("a.properties", wrong))
                    .as(wrong)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("/" + wrong.replaceAll("\\W.*", ""));
        }
    }

    @Test
    void aSchemaMayHaveARelativeId() {
        for (String draft : new String[] {"", "\"$schema\": \"http://json-schema.org/draft-07/schema#\", "}) {
            for (String id : new String[] {"server.schema.json", "/schemas/server", "../server.json", "server"}) {
                JsonSchema schema = JsonSchema.parse("{" + draft + "\"$id\": \"" + id + """
                        ", "properties": {"max": {"$ref": "#/definitions/max"}, "below": {"$ref": "%s"}},
                        "definitions": {"max": {"type": "integer"}}}""".formatted(id));

                schema.check("limits", "{\"max\": 3, \"below\": {\"max\": 4}}");
                assertThatThrownBy(() -> schema.check("limits", "{\"below\": {\"max\": \"many\"}}"))
                        .hasMessage("/below/max: string found, integer expected");
            }
        }
        assertThatThrownBy(() -> check("{\"$ref\": \"other.json\"}", "{}")).hasMessageContaining("other.json");
    }

    @Test
    void aDocumentThatIsNestedTooDeepIsNamed() throws Exception {
        String deep = "[".repeat(900) + "]".repeat(900);
        JsonSchema schema =
                JsonSchema.parse("{\"items\": {\"allOf\": [{\"allOf\": [{\"allOf\": [{\"$ref\": \"#\"}]}]}]}}");
        FutureTask<?> check = new FutureTask<>(() -> schema.check("limits", deep), null);
        new Thread(null, check, "small stack", 256 * 1024).start();

        assertThatThrownBy(check::get)
                .hasRootCauseInstanceOf(StackOverflowError.class)
                .cause()
                .hasMessage("it is nested 900 levels deep, too deep to be checked");
    }
}
