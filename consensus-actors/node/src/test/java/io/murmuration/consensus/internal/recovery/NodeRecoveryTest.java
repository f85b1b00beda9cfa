package io.murmuration.consensus.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.backup.Spool;
import io.murmuration.consensus.life.GoneVoters;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class NodeRecoveryTest {

    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "recovery");
    private static final long STORE = GroupId.of("store");
    private static final long CLUSTER = 0x1234_5678_9abc_def0L;
    private static final Request HOLD =
            new Request.Recover(1, Request.Recover.Step.HOLD, ClusterIdLineage.successorOf(CLUSTER, 5));
    private static final List<Packet> OF_A_VOTER =
            List.of(new Packet.ToReplica(STORE, new RaftMessage.TimeoutNow(1, 2, 3)));

    private final List<Response> answers = new ArrayList<>();
    private final NodeRecovery recovery = new NodeRecovery(SYSTEM, command -> {}, new Answering());

    private final List<FormerGroups.Copy> readable = new ArrayList<>();
    private String unreadable = "";

    @BeforeEach
    void join() {
        recovery.published(new CoordinationEvent.Joined(CLUSTER, 2));
    }

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private Response ask(Request request) {
        assertThat(recovery.screen(1, List.of(new Packet.Ask(STORE, request)))).isEmpty();
        return answers.get(answers.size() - 1);
    }

    @Test
    void aHeldReplicaHearsNoOtherOne() {
        assertThat(ask(HOLD)).isInstanceOf(Response.Done.class);

        assertThat(recovery.screen(1, OF_A_VOTER)).isEmpty();
    }

    @Test
    void aUserCannotSendTheStepsOfARecovery() {
        assertThat(ask(new Request.AsUser(Caller.user(Caller.ADMIN, "10.0.0.9"), HOLD)))
                .isInstanceOfSatisfying(
                        Response.Failed.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(Reason.PERMISSION_DENIED));

        assertThat(recovery.screen(1, OF_A_VOTER)).isEqualTo(OF_A_VOTER);
    }

    @Test
    void aRecoveryOfAnotherClusterChangesNothing() {
        assertThat(ask(new Request.Recover(1, Request.Recover.Step.HOLD, 77))).isInstanceOf(Response.Failed.class);

        assertThat(recovery.screen(1, OF_A_VOTER)).isEqualTo(OF_A_VOTER);
    }

    @Test
    void anOfferReportsAnUnreadableLogUntilItIsRepaired() {
        unreadable = "a read error";
        assertThat(copy(CLUSTER, 0)).asString().contains(unreadable);

        unreadable = "";

        assertThat(ByteBuffer.wrap(copy(CLUSTER, 0)).getInt(Long.BYTES)).isZero();
    }

    @Test
    void aCopyGoesOnWhileAnotherNodeAsksForAnUnreadableLog() {
        offer("second", 2);
        unreadable = "a read error";
        long offer = ByteBuffer.wrap(copy(CLUSTER, 0)).getLong();
        unreadable = "";
        offer("first", 1);

        copy(CLUSTER, 0);

        assertThat(copy(offer, 1)).containsExactly(2);
        assertThat(copy(offer, 2)).containsExactly(1);
    }

    @Test
    void aNodeFreesItsCopiesInTheNextCluster() {
        Spool early = offer("early", 1);
        unreadable = "a read error";
        copy(CLUSTER, 0);
        unreadable = "";
        Spool late = offer("late", 2);
        copy(CLUSTER, 0);

        recovery.published(new CoordinationEvent.Joined(ClusterIdLineage.successorOf(CLUSTER, 5), 2));

        assertThat(early).isEmpty();
        assertThat(late).isEmpty();
    }

    private Spool offer(String group, int content) {
        Spool parts = new Spool(null);
        parts.add(new byte[] {(byte) content});
        Parking.Log end = new Parking.Log(2, 1, 1, List.of());
        readable.add(new FormerGroups.Copy(CLUSTER, new Backup.Group(group, 1, 1, 0), end, parts, "a test"));
        return parts;
    }

    private byte[] copy(long index, int part) {
        return ((Response.Done) ask(new Request.CopyState(1, index, part))).body();
    }

    /** A node that only answers. */
    private final class Answering implements NodeRecovery.Node, Transport {

        @Override
        public Fleet fleet() {
            return new Fleet("", List.of());
        }

        @Override
        public List<String> addresses() {
            return contacts();
        }

        @Override
        public Callable<Optional<LatestBackup>> latestBackup(long clusterId) {
            return Optional::empty;
        }

        @Override
        public LogSettings logSettings() {
            return LogSettings.DEFAULT;
        }

        @Override
        public CompletionStage<String> pauseAndReadGroups(long clusterId, ReadLogs into, ReadLogs.Wanted ofStore) {
            readable.forEach(each -> into.add(each.name(), each));
            readable.clear();
            return CompletableFuture.completedStage(unreadable);
        }

        @Override
        public void resumeGroups() {}

        @Override
        public void publish(CoordinationEvent event) {}

        @Override
        public String whyNotRecover() {
            return "";
        }

        @Override
        public GoneVoters.Help help() {
            return GoneVoters.Help.NONE;
        }

        @Override
        public QuietTimes quietTimes() {
            return QuietTimes.NONE;
        }

        @Override
        public void answer(long connection, Packet packet) {
            answers.add(((Packet.Answer) packet).response());
        }

        @Override
        public void execute(Runnable work) {
            work.run();
        }

        @Override
        public @Nullable NodeDirectory openDirectory() {
            return null;
        }

        @Override
        public Transport openTransport() {
            return this;
        }

        @Override
        public List<String> contacts() {
            return List.of("h:1");
        }

        @Override
        public void stopReplicas(Runnable then) {
            throw new AssertionError("the replicas were stopped");
        }

        @Override
        public void startOver(long clusterId) {
            throw new AssertionError("the node started over");
        }

        @Override
        public String endpoint() {
            return "h:2";
        }

        @Override
        public void markTransient() {}

        @Override
        public void identify(long clusterId) {}

        @Override
        public void send(String endpoint, Packet packet) {}

        @Override
        public void close() {}
    }
}
