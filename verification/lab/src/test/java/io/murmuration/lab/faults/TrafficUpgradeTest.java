package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.murmuration.lab.faults.TrafficNode.Target;
import io.murmuration.lab.faults.TrafficNodes.Node;
import io.murmuration.lab.faults.TrafficNodes.Traffic;
import io.murmuration.lab.upgrade.EarlierRelease;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of milestone 4 is upgraded node by node, while all nodes tell and ask. */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class TrafficUpgradeTest {

    private static final List<Target> TARGETS = List.of(Target.SINGLETON, Target.SHARDS, Target.ENTITIES);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void noMessageIsHandledTwiceAndOnlyOldWorkersLoseAny(TestReporter reporter) throws Exception {
        Program old = withTrafficNode(EarlierRelease.MILESTONE_4.program());
        try (TrafficNodes nodes = new TrafficNodes(folder, new Traffic(TARGETS, 100, 240, true, ""))) {
            nodes.add(3, old);
            for (int step = 1; step <= 3; step++) {
                nodes.add(1, Deployment.THIS_BUILD);
                if (step == 3) {
                    handSingletonOver(nodes);
                }
                nodes.stopOldest();
            }
            // The nodes that have spoken with old ones must also stop without a loss.
            nodes.add(1, Deployment.THIS_BUILD);
            nodes.stopOldest();
            nodes.stopAll();

            assertAll(TARGETS.stream().map(target -> () -> {
                var handled = TrafficJudge.noted(nodes.all, target);
                String summary = new TrafficJudge(nodes, target, handled, TrafficUpgradeTest::isOld).check();
                reporter.publishEntry(target.toString(), summary);
                assertThat(handled.stream()
                                .map(each -> kind(each.sender()) + " to " + kind(each.node()))
                                .distinct())
                        .as("the ways to %s", target)
                        .containsExactlyInAnyOrder("old to old", "old to new", "new to old", "new to new");
            }));
        }
    }

    /** The singleton would stay on old nodes until none is left to send to it. */
    private static void handSingletonOver(TrafficNodes nodes) {
        Node lastOld = nodes.running.get(0);
        List<Node> others = nodes.running.subList(1, nodes.running.size());
        nodes.await("a new node runs the singleton for an old sender", () -> {
            Files.writeString(lastOld.folder().resolve(TrafficNode.HAND_OVER), "");
            return TrafficJudge.noted(others, Target.SINGLETON).stream().anyMatch(each -> isOld(each.sender()));
        });
    }

    private static boolean isOld(int node) {
        return node < 3;
    }

    private static String kind(int node) {
        return isOld(node) ? "old" : "new";
    }

    private static Program withTrafficNode(Program release) throws Exception {
        Path tests = Path.of(TrafficNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String classPath = release.classPath() + File.pathSeparator + tests;
        return new Program(
                release.name(), classPath, List.of("-D" + TrafficNode.IS_OLD + "=true"), release.lockClient());
    }
}
