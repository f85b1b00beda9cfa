package io.murmuration.services.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InstanceChoiceTest {

    private static ServiceInstance instance(int number, String zone) {
        return new ServiceInstance(
                "billing",
                "node-" + number + ":8080",
                "10.0.0." + number,
                65_535,
                Map.of("zone", zone),
                "node-" + number,
                number,
                Health.WARNING,
                "ärger");
    }

    private static List<ServiceInstance> instances(int count) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            instances.add(instance(i, i % 2 == 0 ? "even" : "odd"));
        }
        return instances;
    }

    private static ServiceInstance ofKey(List<ServiceInstance> instances, int key) {
        return InstanceChoice.ofKey(
                instances, instances.stream().mapToLong(InstanceChoice::hash).toArray(), "user-" + key);
    }

    @Test
    void keysMoveOnlyFromTheInstanceThatGoesAndAreSpreadEvenly() {
        List<ServiceInstance> all = instances(10);
        List<ServiceInstance> less = new ArrayList<>(all);
        ServiceInstance gone = less.remove(3);
        Map<String, Integer> shares = new TreeMap<>();
        for (int key = 0; key < 10_000; key++) {
            ServiceInstance before = ofKey(all, key);
            shares.merge(before.id(), 1, Integer::sum);
            if (!before.equals(gone)) {
                assertThat(ofKey(less, key)).isEqualTo(before);
            }
        }
        assertThat(shares).hasSize(10);
        assertThat(shares.values()).allSatisfy(share -> assertThat(share).isBetween(850, 1_150));
    }

    @Test
    void aKeyHasTheSameInstanceInEveryRelease() {
        assertThat(IntStream.range(0, 12)
                        .mapToObj(key -> ofKey(instances(10), key).uid()))
                .containsExactly(3L, 6L, 3L, 10L, 8L, 6L, 6L, 2L, 3L, 4L, 3L, 2L);
    }

    @Test
    void instancesOfTheSameZoneComeFirstIfThereAreAny() {
        assertThat(InstanceChoice.near(instances(4), "odd"))
                .extracting(ServiceInstance::uid)
                .containsExactly(1L, 3L);
        assertThat(InstanceChoice.near(instances(4), "other")).hasSize(4);
        assertThat(InstanceChoice.near(instances(4), "")).hasSize(4);
    }

    @Test
    void whatIsStoredIsReadAgainAndDamagedEntriesAreRefused() {
        ServiceInstance instance = instance(7, "b");
        Bytes key = InstanceCodec.key("billing", instance.id());
        Bytes value = InstanceCodec.encode(instance);
        assertThat(InstanceCodec.decode(key, value)).isEqualTo(instance);
        assertThat(key).isEqualTo(Bytes.of("/_services/billing/node-7:8080"));
        for (int length = 0; length < value.size(); length++) {
            Bytes damaged = Bytes.wrap(Arrays.copyOf(value.toArray(), length));
            assertThatThrownBy(() -> InstanceCodec.decode(key, damaged)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
