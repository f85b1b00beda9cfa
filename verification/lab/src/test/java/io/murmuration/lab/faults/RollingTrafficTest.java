package io.murmuration.lab.faults;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.murmuration.lab.faults.TrafficNode.Target;
import io.murmuration.lab.faults.TrafficNodes.Size;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Instances are replaced again and again, while each sends to a singleton and to entities. */
@Tag("process")
@Tag("messages")
@ExtendWith(WholeMachine.class)
class RollingTrafficTest {

    private static final Size SIZE = Size.of("murmuration.messages", 100_000, 1_000, 2);
    private static final List<Target> TARGETS = List.of(Target.SINGLETON, Target.ENTITIES);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void eachMessageIsHandledOnceAndInOrder(TestReporter reporter) throws Exception {
        try (TrafficNodes nodes = new TrafficNodes(folder, SIZE.traffic(TARGETS, ""))) {
            nodes.update(Deployment.THIS_BUILD, SIZE);

            assertAll(TARGETS.stream().map(target -> () -> {
                var judge = new TrafficJudge(nodes, target, TrafficJudge.noted(nodes.all, target), node -> false);
                reporter.publishEntry(target.toString(), judge.check());
            }));
        }
    }
}
