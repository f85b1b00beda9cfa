package io.murmuration.consul.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an HTTP check sends, and which answers it understands. */
class ProbeTest {

    private static AnswerHead read(String answer) {
        AnswerHead head = new AnswerHead();
        for (byte next : answer.getBytes(StandardCharsets.UTF_8)) {
            if (!head.take(next)) {
                break;
            }
        }
        return head;
    }

    @ParameterizedTest
    @CsvSource({
        "http://monitor@shop.test:secret@127.0.0.1/, monitor@shop.test:secret, 127.0.0.1",
        "http://monitor:p@ss@[::1]:80/a@b, monitor:p@ss, ::1",
        "http://a+b:c%2Fd@shop_web_1:/#x#y, a+b:c/d, shop_web_1",
        "http://token@host, token:, host",
        "http://host/a@b, '', host"
    })
    void theUserOfAUrlIsSentWithItsPassword(String url, String credentials, String host) {
        Probe probe = Probe.parse(new Fields(Json.object().put("HTTP", url)));

        assertThat(probe.http().credentials()).isEqualTo(credentials);
        assertThat(probe.host()).isEqualTo(host);
    }

    @Test
    void noHeaderKeepsAStatusFromCounting() {
        assertThat(List.of(
                        "HTTP/1.1 200 OK\r\nA: " + "x".repeat(100_000) + "\r\n\r\n",
                        "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n",
                        "HTTP/1.1 200 " + "OK".repeat(5_000) + "\r\nA b : c\r\n d\r\n\r\n",
                        "HTTP/1.0 200\n\nbody",
                        "HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\nHTTP/1.1 200 OK\r\n\r\n"))
                .map(answer -> read(answer).status())
                .containsOnly(200);
    }

    @Test
    void anAnswerWithoutAWholeHeadHasNoStatus() {
        assertThat(read("HTTP/1.1 200 OK\r\nA: b\r\n").status()).isZero();
        assertThat(List.of("SSH-2", "HTTP/1.1 20 OK\r\n", "\n"))
                .map(answer -> read(answer).problem())
                .containsOnly("the answer is no HTTP");
        assertThat(read("HTTP/1.1 200 OK\r\n" + "x".repeat(10 << 20)).problem()).contains("10 MiB");
    }
}
