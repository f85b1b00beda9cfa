package io.murmuration.consensus.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.autopilot.HandoverCore.Outcome;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A voter leaves. In most cases, its only partner has ended without a handover. */
class HandoverCoreTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long NEVER = 1_000;
    private static final ReplicaAddress SELF = new ReplicaAddress(1, "n1", "h:1");
    private static final ReplicaAddress PARTNER = new ReplicaAddress(2, "n2", "h:2");

    @Test
    void itWaitsUntilItHasTakenTheStoreOver() {
        assertThat(new Leaver(true, 10, 0).leave()).isEqualTo("LAST at 10 s");
    }

    @Test
    void itsLastBackupWaitsUntilItHasTakenTheOtherGroupsOver() {
        assertThat(new Leaver(true, 2, 8).leave()).isEqualTo("LAST at 8 s");
        assertThat(new Leaver(true, 2, NEVER).leave()).isEqualTo("LAST at 24 s");
    }

    @Test
    void itWaitsOnlyWithinItsPatienceAndWithAnArbiter() {
        assertThat(new Leaver(true, NEVER, NEVER).leave()).isEqualTo("STAYS at 22 s");
        assertThat(new Leaver(false, NEVER, NEVER).leave()).isEqualTo("STAYS at 5 s");
    }

    @Test
    void withoutBackupsItOutlastsAnOutageThatIsLongerThanItsPatience() {
        assertThat(new Leaver(false, 8, 0).seeingAll().leaveWithin(4)).isEqualTo("LAST at 8 s");
        assertThat(new Leaver(false, NEVER, 0).seeingAll().leaveWithin(4)).isEqualTo("STAYS at 10 s");
    }

    @Test
    void anHeirMayBePromotedAfterItsPatienceUntilItsWorkersHaveEnded() {
        Leaver leaver = new Leaver(false, 0, 0);
        HandoverCore core = new HandoverCore(leaver, new Goal(3, SECOND, true, List.of()), Duration.ofSeconds(1));
        core.begin(0);
        while (leaver.now < 10 * SECOND) {
            leaver.due.remove().run();
        }
        assertThat(leaver.keepsVote).isFalse();

        core.await();
        while (leaver.ended.isEmpty()) {
            leaver.due.remove().run();
        }

        assertThat(leaver.keepsVote).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 0"})
    void itSavesWhileItsWorkersRunIfItsRecordIsMissing(boolean isMissing, int backups) {
        Leaver leaver = new Leaver(true, 0, 0);
        leaver.missesRecord = isMissing;
        new HandoverCore(leaver, new Goal(3, SECOND, true, List.of()), Duration.ofSeconds(24)).begin(0);

        while (leaver.now < 12 * SECOND) {
            leaver.due.remove().run();
        }

        assertThat(leaver.backups).isEqualTo(backups);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "8, true", "9, false"})
    void itSavesAGroupUnlessItsHeirHasEachEntry(long indexOfHeir, boolean saves) {
        Relieved leaver = new Relieved(indexOfHeir);

        assertThat(leaver.leave()).isEqualTo("OUT at 0 s");
        assertThat(leaver.hasSavedGroups).isEqualTo(saves);
    }

    /** Its heir n2 leads the store and can write backups. The other group has committed 9. */
    private static final class Relieved extends Leaver {
        private final long indexOfHeir;
        private boolean hasLeftStore;
        private boolean hasSavedGroups;

        Relieved(long indexOfHeir) {
            super(true, 0, 0);
            this.indexOfHeir = indexOfHeir;
        }

        @Override
        public void status(String endpoint, Duration within, Then<GroupStatus> then) {
            List<ReplicaStatus> replicas = hasLeftStore
                    ? List.of(
                            new ReplicaStatus(new ReplicaAddress(3, "n3", "h:3"), "leader", 9, true, ""),
                            new ReplicaStatus(PARTNER, "learner", indexOfHeir, true, "replicate"))
                    : List.of(new ReplicaStatus(PARTNER, "leader", 9, true, ""));
            long leader = replicas.get(0).address().replica();
            GroupStatus status =
                    new GroupStatus("any", 7, leader, "leader", leader, 2, 9, 9, 1, 9, 0, true, replicas, 1);
            super.due.add(() -> then.take(status, null, super.now));
        }

        @Override
        public void releaseStore() {
            hasLeftStore = true;
        }

        @Override
        public long termOfHeirAfter(long index) {
            return 2;
        }

        @Override
        public List<String> withLogs() {
            return List.of("other");
        }

        @Override
        public void saveGroups(Consumer<Boolean> then) {
            hasSavedGroups = true;
            then.accept(true);
        }
    }

    /** A node with the store and one other group, each of which it takes over at some second. */
    private static class Leaver implements HandoverCore.Node, HandoverCore.Replicas, GroupCalls {
        private final boolean hasArbiter;
        private final long storeSecond;
        private final long otherSecond;
        private final ArrayDeque<Runnable> due = new ArrayDeque<>();
        private final TreeMap<String, Member> members = new TreeMap<>();
        private long now;
        private boolean keepsVote;
        private boolean missesRecord;
        private int backups;
        private String ended = "";

        Leaver(boolean hasArbiter, long storeSecond, long otherSecond) {
            this.hasArbiter = hasArbiter;
            this.storeSecond = storeSecond;
            this.otherSecond = otherSecond;
        }

        Leaver seeingAll() {
            for (String name : List.of("n1", "n2")) {
                Attributes attributes = new Attributes(1, new Address(name, 7100), Map.of(), Tags.none(), 1, 1);
                members.put(name, new Member(new NodeId(name, 1), 0, MemberState.ALIVE, attributes));
            }
            return this;
        }

        String leave() {
            return leaveWithin(24);
        }

        String leaveWithin(int seconds) {
            HandoverCore core =
                    new HandoverCore(this, new Goal(3, SECOND, true, List.of()), Duration.ofSeconds(seconds));
            core.await();
            core.begin(now);
            while (ended.isEmpty() && now < NEVER * SECOND) {
                due.remove().run();
            }
            return ended;
        }

        private HandoverCore.Replica replica(String group, long second) {
            return new HandoverCore.Replica(
                    group,
                    () -> new OwnReplica(
                            1,
                            now < second * SECOND ? Configuration.of(1, 2) : Configuration.of(1),
                            List.of(SELF, PARTNER)),
                    this,
                    keeps -> {});
        }

        @Override
        public void readPause(Duration within, Then<String> then) {
            due.add(() -> then.take(null, now < storeSecond * SECOND ? new TimeoutException() : null, now));
        }

        @Override
        public void status(String endpoint, Duration within, Then<GroupStatus> then) {
            List<ReplicaStatus> alone = List.of(new ReplicaStatus(SELF, "leader", 9, true, "replicate"));
            GroupStatus status = new GroupStatus("store", 7, 1, "leader", 1, 2, 9, 9, 1, 9, 0, true, alone, 1);
            due.add(() -> then.take(status, null, now));
        }

        @Override
        public void change(String endpoint, LongFunction<Request> request, Duration within, Then<Void> then) {
            throw new AssertionError("there is nobody to hand over to");
        }

        @Override
        public void after(Duration delay, LongConsumer input) {
            now += delay.toNanos();
            due.add(() -> input.accept(now));
        }

        @Override
        public void ended(Outcome outcome) {
            ended = outcome + " at " + now / SECOND + " s";
        }

        @Override
        public MembershipView view() {
            return new MembershipView(1, 1, "n1", members, false);
        }

        @Override
        public HandoverCore.Replicas replicas() {
            return this;
        }

        @Override
        public HandoverCore.Replica store() {
            return replica("store", storeSecond);
        }

        @Override
        public List<HandoverCore.Replica> others() {
            return List.of(replica("other", otherSecond));
        }

        @Override
        public boolean hasArbiter() {
            return hasArbiter;
        }

        @Override
        public boolean canSave() {
            return hasArbiter;
        }

        @Override
        public boolean missesRecord() {
            return missesRecord;
        }

        @Override
        public void saveAhead() {
            backups++;
        }

        @Override
        public boolean hasBegun() {
            return true;
        }

        @Override
        public boolean hasLostStore() {
            return false;
        }

        @Override
        public boolean isFounding() {
            return false;
        }

        @Override
        public boolean isStarting() {
            return false;
        }

        @Override
        public void releaseStore() {
            throw new AssertionError("the store was not handed over");
        }

        @Override
        public void leaves(Stage stage) {}

        @Override
        public void keepVote(Consumer<Boolean> then) {
            keepsVote = true;
            then.accept(false);
        }

        @Override
        public void extended() {}

        @Override
        public void waits(String group, String reason) {}

        @Override
        public void notRelieved(String group, String reason) {}

        @Override
        public void lastOf(String group) {}
    }
}
