package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.lab.upgrade.EarlierRelease;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The first node of a rolling upgrade, whose leader does not know all of its commands. */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class WorkerUpgradeTest {

    @Test
    void aWorkerOfThisReleaseRunsUnderALeaderOfMilestone3(@TempDir Path folder) throws Exception {
        List<Integer> ports = SecuredNodes.ports(1);
        String gossip = "127.0.0.1:" + ports.get(0);
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            String[] options = {"--memory", "--expect", "1", "--bind", gossip};
            nodes.begin("old", EarlierRelease.MILESTONE_3.program(), options);
            nodes.ports("old");
            try (Murmuration node = Murmuration.start(Map.of(
                    "murmuration.membership.name",
                    "new",
                    "murmuration.membership.bind.port",
                    0,
                    "murmuration.membership.seeds",
                    gossip,
                    "murmuration.consensus.role",
                    "client"))) {
                BlockingQueue<String> bills = new LinkedBlockingQueue<>();

                node.coordination()
                        .singleton(SingletonWorker.of(
                                "billing",
                                String.class,
                                token -> Behaviors.receiveMessage(bill -> {
                                    bills.add(bill);
                                    return Behaviors.same();
                                })))
                        .tell("a bill");

                assertThat(bills.poll(60, TimeUnit.SECONDS)).isEqualTo("a bill");
            }
        } finally {
            nodes.close();
        }
    }
}
