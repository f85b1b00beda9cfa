package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.lab.upgrade.EarlierRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are upgraded before the nodes, which do not know all of their commands. */
@Tag("process")
@Tag("mixed-clusters")
@ExtendWith(WholeMachine.class)
class RecipeUpgradeTest {

    private static final int ITEMS = 40;

    @Test
    void aQueueAndAJobOfThisReleaseWorkAtANodeOfMilestone2(@TempDir Path folder) throws Exception {
        String address = "127.0.0.1:" + SecuredNodes.ports(1).get(0);
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            String[] options = {"--memory", "--expect", "1", "--bind", "127.0.0.1:0", "--raft", address};
            nodes.begin("old", EarlierRelease.MILESTONE_2.program(), options);
            nodes.ports("old");
            try (MurmurationClient client = MurmurationClient.connect(address)) {
                BlockingQueue<String> runs = new LinkedBlockingQueue<>();
                BlockingQueue<Boolean> ticks = new LinkedBlockingQueue<>();
                Queue queue = client.queue("mail");
                QueueConsumer consumer = queue.work(1, item -> runs.add(item.text()));
                Coordination.Leading job = Coordination.get(client.system())
                        .every("report", Duration.ofMillis(100), run -> ticks.add(run.isRepeated()));
                for (int i = 0; i < ITEMS; i++) {
                    queue.put("letter " + i).toCompletableFuture().join();
                }

                for (int i = 0; i < ITEMS; i++) {
                    assertThat(runs.poll(60, TimeUnit.SECONDS)).isEqualTo("letter " + i);
                }
                for (int i = 0; i < 3; i++) {
                    assertThat(ticks.poll(60, TimeUnit.SECONDS)).isNotNull();
                }
                job.close();
                consumer.close();
            }
        } finally {
            nodes.close();
        }
    }
}
