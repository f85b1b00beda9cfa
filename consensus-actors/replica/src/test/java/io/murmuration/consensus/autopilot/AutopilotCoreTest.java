package io.murmuration.consensus.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Kind;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.raft.Role;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Replica 1 leads three transient voters, of which one leaves. */
class AutopilotCoreTest {

    private static final long CLUSTER = 7;

    @Test
    void aLeaderThatLeavesPassesTheLeadOnlyUntilItsDepartureChoosesTheNext() {
        Leader leader = new Leader(1);
        assertThat(leader.tick()).singleElement().isInstanceOf(Request.TransferLeader.class);

        leader.core.keepLead(true);
        assertThat(leader.tick()).isEmpty();

        leader.core.keepLead(false);
        assertThat(leader.tick()).singleElement().isInstanceOf(Request.TransferLeader.class);
    }

    @Test
    void aLeaderThatKeepsTheLeadStillRemovesOthers() {
        Leader leader = new Leader(3);

        leader.core.keepLead(true);

        assertThat(leader.tick()).containsExactly(new Request.Reseat(1, 0, 0, 3));
    }

    private static final class Leader implements AutopilotCore.Node, GroupCalls {
        private final TreeMap<String, Member> members = new TreeMap<>();
        private final List<ReplicaStatus> replicas = new ArrayList<>();
        private final ArrayDeque<Runnable> due = new ArrayDeque<>();
        private final List<Request> requests = new ArrayList<>();
        private final AutopilotCore core = new AutopilotCore(
                this, new Goal(3, 0, true, List.of()), new AutopilotCore.Group(true, CLUSTER, "n1:1", this));

        Leader(long leaving) {
            for (long id = 1; id <= 3; id++) {
                String name = "n" + id;
                ReplicaAddress address = new ReplicaAddress(id, name, name + ":1", FeatureLevel.HANDOVER);
                replicas.add(new ReplicaStatus(address, id == 1 ? "leader" : "voter", 9, true, "replicate"));
                var said = new NodeAdvertisement(name + ":1", CLUSTER, id, true, 0, State.INITIALISED, address.level())
                        .as(Kind.TRANSIENT)
                        .at(id == leaving ? Stage.LEAVING : Stage.STAYING);
                Map<String, String> endpoints = Map.of(NodeAdvertisement.ENDPOINT, said.text());
                Attributes attributes = new Attributes(1, new Address(name, 7100), endpoints, Tags.none(), 1, 1);
                members.put(name, new Member(new NodeId(name, 1), 0, MemberState.ALIVE, attributes));
            }
            core.published(new GroupEvent.LeaderChanged(Role.LEADER, 1, 1, true));
        }

        /** Returns the changes that the core asks for. */
        List<Request> tick() {
            requests.clear();
            core.tick(0);
            while (!due.isEmpty()) {
                due.remove().run();
            }
            return List.copyOf(requests);
        }

        @Override
        public void readPause(Duration within, Then<String> then) {
            due.add(() -> then.take(null, null, 0));
        }

        @Override
        public void status(String endpoint, Duration within, Then<GroupStatus> then) {
            var status = new GroupStatus("store", CLUSTER, 1, "leader", 1, 1, 9, 9, 1, 9, 0, true, replicas, 1);
            due.add(() -> then.take(status, null, 0));
        }

        @Override
        public void change(String endpoint, LongFunction<Request> request, Duration within, Then<Void> then) {
            requests.add(request.apply(1));
            due.add(() -> then.take(null, null, 0));
        }

        @Override
        public MembershipView view() {
            return new MembershipView(1, 1, "n1", members, false);
        }

        @Override
        public void wakeAfter(Duration delay) {}

        @Override
        public void report(AutopilotReport report) {}

        @Override
        public void news(String step, List<String> warnings) {}

        @Override
        public void warn(String warning) {}

        @Override
        public void stepBegins(String step, String group) {}

        @Override
        public void stepFailed(String step, Throwable failure) {
            throw new AssertionError(step, failure);
        }

        @Override
        public void lookFailed(Throwable failure) {
            throw new AssertionError(failure);
        }
    }
}
