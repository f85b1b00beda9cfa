package io.murmuration.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SuperDigestTest {

    private static String read(String written) {
        return ZooKeeperSettings.from(ConfigFactory.load(
                        ConfigFactory.parseMap(Map.of("murmuration.zookeeper.super-digest", written))))
                .server()
                .superDigest();
    }

    @Test
    void aBlankAfterTheHashIsLeftOut() {
        assertThat(read("super:lK75jTNcA+U9vtVEw5vB51mj/w4= ")).isEqualTo("super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
    }

    @Test
    void aPasswordIsRefusedAndNotShown() {
        assertThatThrownBy(() -> read("super:secret"))
                .hasMessageContaining("not the password")
                .hasMessageNotContaining("secret");
    }
}
