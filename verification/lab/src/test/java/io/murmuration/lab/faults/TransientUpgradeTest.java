package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.upgrade.EarlierRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The two rolling updates of docs/operation/upgrade.md, from milestone 3 to transient instances.
 */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class TransientUpgradeTest {

    @Test
    void aClusterOfMilestone3BecomesTransientInTwoRollingUpdates(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        Program milestone = EarlierRelease.MILESTONE_3.program();
        try (Deployment deployment = new Deployment(folder);
                SteadyCalls calls = new SteadyCalls()) {
            List<Instance> old = deployment.create(3);
            deployment.start(old, milestone, each -> withInitialMembers(each, old));
            calls.begin(old);
            String cluster = deployment.status().path("cluster").asText();

            for (Instance each : old) {
                calls.end(List.of(each));
                deployment.stop(List.of(each));
                deployment.start(List.of(each), Deployment.THIS_BUILD, Deployment.LASTING);
                calls.begin(List.of(each));
            }
            for (Instance each : old) {
                List<Instance> added = deployment.add(1, Deployment.TRANSIENT);
                assertThat(deployment.replicas())
                        .as("an instance that is needed is ready only with a replica")
                        .containsKey(added.get(0).name());
                calls.begin(added);
                calls.end(List.of(each));
                deployment.remove(List.of(each));
            }

            calls.awaitProgress();
            deployment.awaitAllVote();
            calls.assertNothingIsLost(deployment.leader());
            assertThat(deployment.status().path("cluster").asText())
                    .isNotEmpty()
                    .isEqualTo(cluster);
        }
    }

    private static List<String> withInitialMembers(Instance instance, List<Instance> members) {
        List<String> options = new ArrayList<>(Deployment.LASTING.apply(instance));
        members.forEach(each -> options.addAll(List.of("--initial-member", each.name())));
        return options;
    }
}
