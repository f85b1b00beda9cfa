package io.murmuration.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InstancesTest {

    private static URI uri(String address, Map<String, String> metadata) {
        return Instances.forSpring(
                        new ServiceInstance("web", "a:8080", address, 8080, metadata, "a", 1, Health.PASSING, "", ""))
                .getUri();
    }

    @Test
    void theNameOfAnApplicationBecomesOneOfTheCatalogue() {
        assertThat(Instances.service("Order_Service v2.eu")).isEqualTo("order-service-v2-eu");
    }

    @Test
    void anInstanceIsCalledWithHttpsOnlyIfItsMetadataSaysSo() {
        assertThat(uri("10.0.0.1", Map.of())).hasToString("http://10.0.0.1:8080");
        assertThat(uri("10.0.0.1", Map.of("secure", "true"))).hasToString("https://10.0.0.1:8080");
    }

    @Test
    void anAddressOfIpv6HasBracketsOnlyInAUri() {
        assertThat(uri("fd00::1", Map.of())).hasToString("http://[fd00::1]:8080");
        assertThat(Instances.address("[fd00::1]")).isEqualTo("fd00::1");
    }
}
