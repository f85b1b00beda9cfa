package io.murmuration.consensus.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAdvertisementTest {

    @Test
    void theTextOfVersionOneStaysAsItIs() {
        assertThat(new NodeAdvertisement("h:1", 0, 0, true, 3, State.EMPTY, 1).text())
                .isEqualTo("1;e;v;3;0;0;h:1");
        assertThat(new NodeAdvertisement("[::1]:7", -1, 0xab, false, 0, State.INITIALISED, 1).text())
                .isEqualTo("1;i;-;0;ffffffffffffffff;ab;[::1]:7");
        assertThat(new NodeAdvertisement("h:1", 0, 0, true, 3, State.EMPTY, 2).text())
                .isEqualTo("1;e;v;3;0;0;h:1;2");
    }

    @Test
    void theTextShowsEveryFigure() {
        for (State state : State.values()) {
            long cluster = state == State.EMPTY ? 0 : Long.MIN_VALUE;
            NodeAdvertisement nodeAdvertisement =
                    new NodeAdvertisement("host.example:25521", cluster, 77, true, 5, state, 12);

            assertThat(NodeAdvertisement.parse(nodeAdvertisement.text())).isEqualTo(nodeAdvertisement);
            assertThat(NodeAdvertisement.parse(nodeAdvertisement.text() + ";of a newer release"))
                    .isEqualTo(nodeAdvertisement);
        }
    }

    @Test
    void theMarkOfTheArbiterFollowsTheFieldsThatOlderReleasesRead() {
        NodeAdvertisement own = new NodeAdvertisement("a:1", 0xc, 0xd, true, 3, State.INITIALISED, 16)
                .withArbiterMark(0xab)
                .as(NodeAdvertisement.Kind.TRANSIENT);

        assertThat(own.text()).isEqualTo("1;i;v;3;c;d;a:1;16;;t;ab");
        assertThat(own.after(0xf).text()).isEqualTo("1;i;v;3;c;d;a:1;16;f;t;ab");
        assertThat(NodeAdvertisement.parse(own.text() + ";of a newer release")).isEqualTo(own);
        assertThat(own.withArbiterMark(0x1234_5678_00abL).text()).isEqualTo("1;i;v;3;c;d;a:1;16;;t;ab;12345678");
    }

    @Test
    void arbitersWhoseShortHashesAreEqualDifferByTheirDetails() {
        long mark = ArbiterMark.of(99, 5);
        for (int bytes = 1; bytes <= 71; bytes++) {
            String text = new NodeAdvertisement("x".repeat(bytes), -1, -1, true, 3, State.INITIALISED, 16)
                    .as(NodeAdvertisement.Kind.TRANSIENT)
                    .withArbiterMark(mark | 0xf000_0000_0000L)
                    .text();
            long heard = NodeAdvertisement.parse(text).arbiterMark() & ~0xf000_0000_0000L;

            assertThat(ArbiterMark.haveSameRecord(heard, mark)).isTrue();
            assertThat(ArbiterMark.haveSamePlace(heard, ArbiterMark.of(99 + 255)))
                    .isEqualTo(bytes > 62);
            assertThat(ArbiterMark.haveSameRecord(heard, ArbiterMark.of(99, 5 + 127)))
                    .isEqualTo(bytes > 62);
        }
    }

    @Test
    void theMarkOutlastsTheFormerProcessBesideALongEndpoint() {
        for (int bytes = 1; bytes <= NodeAdvertisement.ENDPOINT_BYTES_MAX; bytes++) {
            String text = new NodeAdvertisement("x".repeat(bytes), -1, -1, true, 3, State.INITIALISED, 16)
                    .as(NodeAdvertisement.Kind.TRANSIENT)
                    .after(-1)
                    .withArbiterMark(0xffff)
                    .text();

            assertThat(text).hasSizeLessThanOrEqualTo(NodeAdvertisement.TEXT_BYTES_MAX);
            assertThat(NodeAdvertisement.parse(text).arbiterMark()).isEqualTo(bytes <= 71 ? 0xffff : 0);
        }
    }

    @Test
    void theLongestTextFits() {
        String endpoint = "x".repeat(NodeAdvertisement.ENDPOINT_BYTES_MAX);
        NodeAdvertisement longest = new NodeAdvertisement(endpoint, -1, -1, true, 999, State.ACCEPTED, 999);

        assertThat(longest.text().getBytes(UTF_8)).hasSizeLessThanOrEqualTo(NodeAdvertisement.TEXT_BYTES_MAX);
        assertThatThrownBy(() -> new NodeAdvertisement(endpoint + "x", 0, 0, true, 3, State.EMPTY, 1))
                .hasMessageContaining("73 bytes")
                .hasMessageContaining("shorter host name");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2;e;v;3;0;0;h:1",
                "1;e;v;3;0;0",
                "1;x;v;3;0;0;h:1",
                "1;e;v;-3;0;0;h:1",
                "1;e;v;3;0;0;",
                "1;i;v;3;0;0;h:1",
                "1;e;v;3;zz;0;h:1",
                "1;e;v;3;0;0;h:1;0",
                "1;e;v;3;0;0;h:1;1000"
            })
    void malformedTextIsRejected(String text) {
        assertThatThrownBy(() -> NodeAdvertisement.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
