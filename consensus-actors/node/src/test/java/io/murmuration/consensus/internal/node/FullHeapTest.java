package io.murmuration.consensus.internal.node;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import io.murmuration.consensus.TestNode;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.log.WriteAheadLog;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node whose heap is full ends, so that it is started again. */
@Tag("real-time")
@Timeout(120)
class FullHeapTest {

    /** Akka ends the process, or only the actor system if the settings say so. */
    @Test
    void aNodeWhoseLogFindsNoMemoryDoesNotGoOnWithoutItsStore() {
        String settings = "murmuration.consensus.expect = 1, akka.jvm-exit-on-fatal-error = off";
        try (TestNode node = TestNode.joined("a", settings, List.of())) {
            get(node.coordination.start());

            Adapter.toClassic(node.kit.system())
                    .actorSelection("/system/murmuration-coordination/group-store")
                    .tell(new RaftActor.LogFailed(withoutMemory()), ActorRef.noSender());

            get(node.kit.system().getWhenTerminated());
        }
    }

    /** Returns what a log reports that finds no memory for a write. */
    private static LogException withoutMemory() {
        List<LogException> reported = new ArrayList<>();
        LogSettings settings = LogSettings.DEFAULT.inHeap();
        SegmentedLog log = new GroupLogs(NodeDirectory.inMemory("a"), settings).make("a", new ReplicaIdentity(1, 1));
        WriteAheadLog.Listener listener = new WriteAheadLog.Listener() {
            @Override
            public void durable(StorageAppend append) {
                throw new OutOfMemoryError("planted");
            }

            @Override
            public void failed(LogException reason) {
                reported.add(reason);
            }
        };
        try (WriteAheadLog failing = new WriteAheadLog(log, settings, listener)) {
            failing.offer(new StorageAppend(new HardState(1, 0, 0), List.of(), null, List.of(), false));
        }
        assertThat(reported).hasSize(1);
        return reported.get(0);
    }
}
