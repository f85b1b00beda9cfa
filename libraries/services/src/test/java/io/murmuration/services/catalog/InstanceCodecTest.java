package io.murmuration.services.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InstanceCodecTest {

    private static final Bytes KEY = InstanceCodec.key("Web App", "n:a/b");

    /** Format, health, port, uid, node, address, reason and one entry of metadata. */
    private static final String BEFORE_TAGS =
            "01" + "01" + "1f90" + "0000000000000007" + "00016e" + "000168" + "000172" + "0001" + "00016b" + "000176";

    private static ServiceInstance instance(String... tags) {
        return new ServiceInstance(
                "Web App", "n:a/b", "h", 8080, Map.of("k", "v"), "n", 7, Health.WARNING, "r", "", List.of(tags));
    }

    private static String hex(Bytes value) {
        return HexFormat.of().formatHex(value.toArray());
    }

    @Test
    void tagsAndDetailsAreReadAsTheyWereWritten() {
        for (ServiceInstance each : List.of(instance(), instance("b", "", "\u5e97,a", "b"))) {
            for (Bytes details : List.of(Bytes.EMPTY, Bytes.wrap(new byte[] {0, 1, -1}))) {
                assertThat(InstanceCodec.stored(KEY, InstanceCodec.encode(each, details)))
                        .isEqualTo(new InstanceCodec.Stored(each, details));
            }
        }
    }

    @Test
    void anInstanceWithoutThemHasTheBytesOfEarlierReleasesAndTagsFollowThese() {
        assertThat(hex(InstanceCodec.encode(instance()))).isEqualTo(BEFORE_TAGS);
        assertThat(hex(InstanceCodec.encode(instance("t")))).isEqualTo(BEFORE_TAGS + "0001" + "000174");
    }

    @Test
    void aValueThatIsCutOffIsRefusedUnlessItEndsWhereTheTagsBegin() {
        byte[] whole = InstanceCodec.encode(instance("one", "two")).toArray();
        for (int length = 0; length < whole.length; length++) {
            Bytes cut = Bytes.wrap(Arrays.copyOf(whole, length));
            if (hex(cut).equals(BEFORE_TAGS)) {
                assertThat(InstanceCodec.decode(KEY, cut)).isEqualTo(instance());
            } else {
                assertThatThrownBy(() -> InstanceCodec.decode(KEY, cut), "%d bytes", length)
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void aValueWithAnImpossibleNumberIsRefused() {
        String rest = BEFORE_TAGS.substring(4);
        for (String damaged : List.of("0201" + rest, "0109" + rest, BEFORE_TAGS + "ffff", BEFORE_TAGS + "0001ffff74")) {
            Bytes value = Bytes.wrap(HexFormat.of().parseHex(damaged));
            assertThatThrownBy(() -> InstanceCodec.decode(KEY, value), damaged)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
