package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.lock.LockTable;
import io.murmuration.consensus.lock.LockWait;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RoleCodec;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreTreeLockTest {

    private final Queues queues = new Queues();

    private static Acquire writing(String path, long session) {
        return Acquire.tree(path, LockMode.EXCLUSIVE, session, Queues.ME);
    }

    private Grant write(String path, long session) {
        return queues.ask(writing(path, session));
    }

    private Grant read(String path, long session) {
        return queues.ask(Acquire.tree(path, LockMode.SHARED, session, Queues.ME));
    }

    private void release(String path, long session) {
        queues.giveBack(LockSpace.TREES, path, session, 0);
    }

    private List<Long> holders(String path) {
        return queues.requests(LockSpace.TREES, path).stream()
                .filter(LockEntry::isHeld)
                .map(LockEntry::session)
                .toList();
    }

    @Test
    void locksOnNamesAreIndependentOfTreesAndOfEachOther() {
        assertThat(List.of(write("a", 1), queues.lock("a", 2), queues.lock("a/", 3), queues.lock("a/b", 4)))
                .allMatch(Grant::isHeld);
    }

    @Test
    void aWaiterHoldsUpOnlyThoseWhomItExcludes() {
        write("t/1", 1);

        assertThat(write("t/1", 2).isHeld()).isFalse();
        assertThat(write("t/2", 3).isHeld()).isTrue();
        assertThat(read("t", 4).isHeld()).isFalse();
        assertThat(read("t/3", 5).isHeld()).isTrue();
        assertThat(write("t/4", 6).isHeld()).isFalse();
    }

    @Test
    void anOwnerReadsAllAndWritesAPart() {
        read("t", 1);

        assertThat(write("t/1", 1).isHeld()).isTrue();
        assertThat(read("t/2", 2).isHeld()).isTrue();
        assertThat(read("t", 3).isHeld()).isFalse();
        release("t/1", 1);
        assertThat(holders("t")).containsExactly(1L, 3L);
    }

    @Test
    void anOwnerPassesTheWriterThatWaitsForItAndAllBehindThatWriter() {
        write("t/1", 1);
        write("t", 2);
        write("t/2", 3);

        assertThat(write("t/2", 1).isHeld()).isTrue();
        release("t/1", 1);
        release("t/2", 1);
        assertThat(holders("t")).containsExactly(2L);
        assertThat(holders("t/2")).isEmpty();
    }

    @Test
    void anOwnerPassesNobodyWhoCameBeforeThoseThatWaitForIt() {
        read("t/config", 1);
        write("t/1", 2);
        write("t/config", 3);
        write("t/1", 4);

        assertThat(read("t/config", 2).isHeld()).isFalse();
    }

    @Test
    void aTokenGuardsThePathThatItWasGrantedFor() {
        long token = write("t/1", 1).token();

        assertThat(queues.guard(Compare.holdsTree("t/1", token))).isTrue();
        assertThat(queues.guard(Compare.holdsTree("t", token))).isFalse();
        assertThat(queues.holds("t/1", token)).isFalse();
        queues.end(1L);
        assertThat(queues.guard(Compare.holdsTree("t/1", token))).isFalse();
    }

    @Test
    void waitsNameTheHoldersOnOtherPaths() {
        write("t/1", 1);
        queues.lock("t", 2);
        read("t", 3);
        write("t/2", 4);

        assertThat(LockWait.among(queues.keys(LockSpace.LOCKS.prefix()).stream()
                        .map(LockEntry::of)
                        .toList()))
                .map(wait -> wait.waiter().session() + " " + wait.name() + " "
                        + wait.blocker().session())
                .containsExactly("3 t/ 1", "4 t/2/ 3");
    }

    @Test
    void aReleaseCostsTheSameHoweverManyWait() {
        for (int i = 0; i < 500; i++) {
            queues.ask(Acquire.tree(i % 2 == 0 ? "t" : "t/" + i, LockMode.EXCLUSIVE, 1, Bytes.of("o" + i)));
        }
        queues.apply(LockMessages.encode(new Release(LockSpace.TREES, "t", 1, Bytes.of("o0"), 0)));
        long before = queues.store.locks().effort();

        queues.apply(LockMessages.encode(new Release(LockSpace.TREES, "t/1", 1, Bytes.of("o1"), 0)));

        assertThat(holders("t")).hasSize(1);
        assertThat(queues.store.locks().effort() - before).isBetween(1L, 200L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/a", "a/", "a//b", "a/#tree", "a\n"})
    void anInvalidPathIsRefused(String path) {
        assertThat(Stores.refused(() -> write(path, 1)).reason()).isEqualTo(Reason.MALFORMED);
    }

    @Test
    void depthLengthAndThePathsOfAnOwnerAreLimited() {
        assertThat(List.of(write("a/".repeat(15) + "a", 1), write("b".repeat(255), 1)))
                .allMatch(Grant::isHeld);
        for (int i = 0; i < LockTable.MAX_PATHS; i++) {
            write("t/" + i, 1);
        }
        long revision = queues.store.revision();

        for (String path : List.of("a/".repeat(16) + "a", "b".repeat(256), "t/more")) {
            assertThat(Stores.refused(() -> write(path, 1)).reason()).isEqualTo(Reason.TOO_LARGE);
        }
        assertThat(queues.store.revision()).isEqualTo(revision);
        assertThat(write("t/more", 2).isHeld()).isTrue();
    }

    @Test
    void aStoreFromABackupKeepsThePathsOfFormerHoldersClosedForTheirTtl() {
        long former = write("t/1", 1).token();
        write("t", 2);
        Store.Anew anew = queues.store.beginAnew(
                Stores.AT, new long[] {1, 2}, session -> 5_000, new RevisionContinuation(Stores.NOON, false));
        queues.store = new Store(queues.live::contains);
        Iterator<byte[]> parts = Stores.drain(anew.content()).iterator();
        queues.store.restore(() -> parts.hasNext() ? parts.next() : null);

        assertThat(write("t/2", 3).token()).isGreaterThan(former);
        assertThat(read("t/1/x", 4).isHeld()).isFalse();
        queues.pass(5_000);
        assertThat(holders("t/1/x")).containsExactly(4L);
    }

    @Test
    void onlyCommandsForTreesNeedTheirLevel() {
        assertThat(List.of(
                        LockMessages.encode(writing("t", 1)),
                        LockMessages.encode(new Release(LockSpace.TREES, "t", 1, Queues.ME, 0)),
                        LockMessages.encode(Acquire.exclusive("t", 1, Queues.ME))))
                .map(command -> queues.store.levelOf(ByteBuffer.wrap(command)))
                .containsExactly(15, 15, FeatureLevel.LOCKS);
    }

    @ParameterizedTest
    @CsvSource({"t/7/, t/7, true", "t/7/, t/7/x, true", "t/7/, t, false", "t/7/, t/70, false", "t/7, t/7, false"})
    void aUserNeedsTheRightToAllLocksBelowThePath(String right, String path, boolean isAllowed) {
        List<Permission> permissions =
                List.of(new Permission(Area.LOCK.ranges(right).get(0), true, true));
        List<Op> ops = List.of(
                new Op.Put(RightsKeys.role("r"), RoleCodec.encode(permissions), 0, false),
                new Op.Put(RightsKeys.user("ann"), RoleCodec.encodeNames(List.of("r")), 0, false));
        queues.apply(StoreCodec.encodeRights(new Txn(List.of(), ops, List.of())));

        queues.store.access().opened(Caller.user("ann", ""), 1);
        byte[] answer = queues.store.apply(
                new Applied(1, 0, 0, 1, FeatureLevel.NEWEST, Caller.user("ann", "")),
                ByteBuffer.wrap(LockMessages.encode(writing(path, 1))));

        if (isAllowed) {
            assertThat(LockMessages.decode(answer).isHeld()).isTrue();
        } else {
            assertThat(Stores.refused(() -> LockMessages.decode(answer)).reason())
                    .isEqualTo(Reason.PERMISSION_DENIED);
        }
    }
}
