package io.murmuration.consul.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consul.internal.call.Answer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UncleanPathsTest {

    @Test
    void aReadIsRedirectedAsConsulDoesAndAWriteIsRefused() {
        Map.of(
                        "/v1/kv//a", "/v1/kv/a",
                        "/v1/kv/a//b/", "/v1/kv/a/b/",
                        "/v1/kv//", "/v1/kv/",
                        "/v1/kv", "/v1/kv/",
                        "/v1/kv/a/../b%20c/.", "/v1/kv/b%20c",
                        "//v1/catalog/services", "/v1/catalog/services")
                .forEach((path, clean) -> {
                    Answer read = UncleanPaths.answer("GET", path, "recurse").orElseThrow();
                    assertThat(read.status()).isEqualTo(301);
                    assertThat(read.headers()).containsEntry("Location", clean + "?recurse");
                    assertThat(UncleanPaths.answer("DELETE", path, "recurse").map(Answer::status))
                            .contains(400);
                });
    }

    @Test
    void cleanPathsAndThoseOutsideOfTheApiStayAsTheyAre() {
        assertThat(List.of("/v1/kv/", "/v1/kv/a/", "/v1/kv/..a", "/v1/kv/%2Fa", "/", "//a/", "http://a/v1/kv/a"))
                .allMatch(path -> UncleanPaths.answer("GET", path, "").isEmpty());
    }
}
