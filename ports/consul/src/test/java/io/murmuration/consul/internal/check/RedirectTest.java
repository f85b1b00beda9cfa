package io.murmuration.consul.internal.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which request follows a redirect. */
class RedirectTest {

    private static Probe probe(String json) {
        return Probe.parse(new Fields(Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))));
    }

    private static Probe follow(Probe first, Probe last, int status, String location) {
        AnswerHead head = new AnswerHead();
        String answer = "HTTP/1.1 " + status + " X\r\nlocation: " + location + "\r\nLocation: /second\r\n\r\n";
        for (byte next : answer.getBytes(StandardCharsets.UTF_8)) {
            head.take(next);
        }
        return new Redirect(head.status(), head.location()).follow(first, last);
    }

    @ParameterizedTest
    @CsvSource({
        "http://u:p@a/health, /health/, http://u:p@a/health/",
        "http://u:p@a/health, https://a:8443, https://a:8443/",
        "https://a/health, //b/c#d, https://b/c",
        "http://a, b, http://a/b",
        "http://a/b/c?d, ?e, http://a/b/c?e",
        "http://a/b/c?d, #e, http://a/b/c?d",
        "http://a/b/c, ../../d//./e/.., http://a/d//",
        "http://a/b/c, ü x?y=|, http://a/b/%C3%BC%20x?y=%7C"
    })
    void aLocationIsResolved(String url, String location, String next) {
        Probe first = probe("{'HTTP':'" + url + "'}");

        assertThat(follow(first, first, 302, location).http().url()).hasToString(next);
    }

    @ParameterizedTest
    @CsvSource({
        "301, POST, GET, ''",
        "302, HEAD, HEAD, ''",
        "303, PUT, GET, ''",
        "307, PUT, PUT, b",
        "308, POST, POST, b"
    })
    void theStatusDecidesOnMethodAndBody(int status, String method, String nextMethod, String body) {
        Probe first = probe("{'HTTP':'http://a','Method':'" + method + "','Body':'b','Header':{'Content-Type':['c']}}");
        Probe.Http next = follow(first, first, status, "/b").http();

        assertThat(next.method()).isEqualTo(nextMethod);
        assertThat(next.body()).isEqualTo(body);
        assertThat(next.headers().containsKey("Content-Type")).isEqualTo(!body.isEmpty());
    }

    @Test
    void secretsStayWithinTheDomainOfTheCheck() {
        Probe first = probe("{'HTTP':'https://u:p@shop.test/a','Header':"
                + "{'authorization':['x'],'Cookie':['x'],'Host':['x'],'Other':['x']}}");
        Probe away = follow(first, first, 302, "http://myshop.test/");

        assertThat(follow(first, first, 302, "/b").http().headers())
                .containsOnlyKeys("authorization", "Cookie", "Host", "Other", "Referer")
                .containsEntry("Referer", List.of("https://shop.test/a"));
        assertThat(follow(first, first, 302, "https://www.Shop.test:1/").http().headers())
                .containsOnlyKeys("authorization", "Cookie", "Other", "Referer");
        assertThat(away.http().headers()).containsOnlyKeys("Other");
        assertThat(follow(first, away, 302, "https://shop.test/").http().headers())
                .containsOnlyKeys("Other", "Referer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:///a", "http:a", "//", "http://a:0/", "http://a b/", "http://[/", "/a\u0001b"})
    void aLocationThatNoCheckCanHaveIsRefused(String location) {
        Probe first = probe("{'HTTP':'http://a'}");

        assertThatThrownBy(() -> follow(first, first, 302, location)).hasMessageContaining("is no URL");
    }

    @Test
    void aLongLocationIsRefusedAndNotCut() {
        Probe first = probe("{'HTTP':'http://a'}");

        assertThatThrownBy(() -> follow(first, first, 302, "/" + "x".repeat(9_000)))
                .hasMessageContaining("4096 bytes");
    }

    @Test
    void aStoredCheckKeepsDisableRedirects() {
        Probe stored = Probe.parse(
                new Fields(probe("{'HTTP':'http://a','DisableRedirects':true}").json()));

        assertThat(stored.http().followsRedirects()).isFalse();
    }
}
