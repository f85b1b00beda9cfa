package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class NumberRoutesTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    /** Returns the response without its name, and without quotes. */
    private static String ask(String method, String path, String body) throws IOException {
        return NODE.ask(200, method, path, body).toString().replace("\"", "").replaceAll("^\\{name:\\w+,?|}$", "");
    }

    private static String ask(String method, String path) throws IOException {
        return ask(method, path, "");
    }

    @Test
    void aCounterIsChangedAndWatched() throws IOException {
        try (RawRequest stream = NODE.open("GET", "/counters/watch?name=c", "")) {
            assertThat(stream.lineStarting("data:")).isEqualTo("data: {\"name\":\"c\",\"value\":0}");

            assertThat(ask("POST", "/counters?name=c")).isEqualTo("value:1");
            assertThat(ask("POST", "/counters?name=c&add=-3")).isEqualTo("value:-2");
            assertThat(ask("PUT", "/counters?name=c&value=9&expected=1")).isEqualTo("succeeded:false");
            assertThat(ask("PUT", "/counters?name=c&value=9")).isEqualTo("succeeded:true,previous:-2");
            assertThat(ask("GET", "/counters?name=c")).isEqualTo("value:9");
            assertThat(ask("DELETE", "/counters?name=c")).isEqualTo("previous:9");
            for (long number : new long[] {1, -2, 9, 0}) {
                assertThat(stream.lineStarting("data:")).endsWith(":" + number + "}");
            }
        }
    }

    @Test
    void aValueIsChangedAndWatched() throws IOException {
        try (RawRequest stream = NODE.open("GET", "/values/watch?name=v", "")) {
            assertThat(stream.lineStarting("data:")).endsWith(":null}");

            assertThat(ask("PUT", "/values?name=v&if_absent", "a\nb")).isEqualTo("succeeded:true");
            assertThat(ask("PUT", "/values?name=v&if_absent", "c")).isEqualTo("succeeded:false");
            assertThat(ask("DELETE", "/values?name=v&expected=c")).isEqualTo("succeeded:false");
            assertThat(ask("PUT", "/values?name=v&expected=a%0Ab", "c")).isEqualTo("succeeded:true");
            assertThat(ask("DELETE", "/values?name=v")).isEqualTo("succeeded:true,previous:c");
            assertThat(ask("GET", "/values?name=v")).isEqualTo("value:null");
            assertThat(stream.lineStarting("data:")).endsWith(":\"a\\nb\"}");
        }
    }

    @Test
    void idsComeInBlocks() throws IOException {
        assertThat(ask("POST", "/ids?name=i")).isEqualTo("first:1,last:1");
        assertThat(ask("PUT", "/ids?name=i&skip_to=100")).isEqualTo("value:100");
        assertThat(ask("POST", "/ids?name=i&count=10")).isEqualTo("first:101,last:110");
        try (RawRequest stream = NODE.open("GET", "/ids/watch?name=i", "")) {
            assertThat(stream.lineStarting("data:")).endsWith(":110}");
        }
        ask("DELETE", "/ids?name=i");
        assertThat(ask("GET", "/ids?name=i")).isEqualTo("value:0");
    }

    @Test
    void aRefusalSaysWhenToTryAgain() throws IOException {
        String take = "/limits?name=l&rate=1&period_ms=86400000&burst=3&permits=2";

        assertThat(ask("POST", take)).isEqualTo("granted:true");
        assertThat(ask("POST", take)).matches("granted:false,retry_after_ms:86\\d{6}");
    }

    @Test
    void parametersInABodyAreRefusedAndChangeNothing() throws IOException {
        for (String path : new String[] {"/counters?name=b", "/ids?name=b", "/limits?name=b&rate=1"}) {
            assertThat(NODE.ask(400, "POST", path, "add=10").toString()).contains("has no body");
        }
        assertThat(ask("GET", "/counters?name=b")).isEqualTo("value:0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "GET /counters",
                "GET /counters/watch?name=",
                "POST /counters?name=bad&add=1.5",
                "POST /counters?name=bad&by=2",
                "PUT /counters?name=bad",
                "PUT /counters?name=bad&value=9223372036854775808",
                "PUT /values?name=bad&expected=a&if_absent",
                "POST /ids?name=bad&count=0",
                "PUT /ids?name=bad&skip_to=-1",
                "POST /limits?name=bad",
                "POST /limits?name=bad&rate=1&period_ms=0",
                "POST /limits?name=bad&rate=1&permits=2"
            })
    void missingAndInvalidParametersAreRefused(String method, String path) throws IOException {
        assertThat(NODE.ask(400, method, path, "").toString()).contains("\"reason\":\"malformed\"");
    }
}
