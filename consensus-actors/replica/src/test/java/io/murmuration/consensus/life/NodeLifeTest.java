package io.murmuration.consensus.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.Standing;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeLifeTest {

    private final List<String> calls = new ArrayList<>();
    private Runnable replicasStopped = () -> {};

    /** Returns an object that notes its calls, and answers them with these values or with zero. */
    private <T> T noting(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            calls.add(method.getName());
            if (method.getName().equals("abandon")) {
                replicasStopped = (Runnable) given[0];
            }
            Map<Class<?>, Object> zeros = Map.of(boolean.class, false, long.class, 0L);
            return answers.getOrDefault(method.getName(), zeros.get(method.getReturnType()));
        }));
    }

    @Test
    void aNodeForgetsItsClusterOnlyWhenItsReplicasHaveStopped() {
        NodeProcess process = noting(
                NodeProcess.class,
                Map.of(
                        "discover", List.of(),
                        "identity", new BootstrapSettings("a", "a:1", true, 3, List.of(), 1, 1),
                        "newReplicas", noting(LocalReplicas.class, Map.of("begin", ""))));
        NodeFiles files = noting(NodeFiles.class, Map.of("standing", new Standing.Initialised(7, 1)));
        LifeSettings settings = new LifeSettings(new Goal(3, 0), 3, Duration.ZERO, Duration.ZERO, false);
        NodeLife life = new NodeLife(settings, process, files, null);
        life.refresh();
        assertThat(calls).contains("joined");

        life.leaveCluster(() -> calls.add("then"));
        assertThat(calls).contains("abandon").doesNotContain("forgetCluster", "then");

        replicasStopped.run();
        assertThat(calls).endsWith("forgetCluster", "then");
    }
}
