package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Transient nodes whose processes restart in the same pods. */
@Tag("process")
@Tag("rollouts")
@ExtendWith(WholeMachine.class)
class TransientRestartTest {

    @Test
    void nodesWithoutNameAndDirectoryKeepTheirStoreWhenAllAreKilled(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Function<Instance, List<String>> options = each -> List.of("--transient", "--expect", "3");
        try (Deployment deployment = new Deployment(folder);
                SteadyCalls calls = new SteadyCalls()) {
            List<Instance> all = deployment.add(3, options);
            calls.begin(all);
            String cluster = deployment.status().path("cluster").asText();
            var replicas = deployment.replicas();
            calls.end(all);

            for (Instance each : all) {
                each.process().kill();
            }
            deployment.start(all, Deployment.THIS_BUILD, options);

            calls.begin(all);
            calls.assertNothingIsLost(all.get(0));
            assertThat(deployment.status().path("cluster").asText())
                    .isNotEmpty()
                    .isEqualTo(cluster);
            deployment
                    .await("the same nodes vote")
                    .untilAsserted(
                            () -> assertThat(deployment.replicas()).hasSize(3).isEqualTo(replicas));
        }
    }
}
