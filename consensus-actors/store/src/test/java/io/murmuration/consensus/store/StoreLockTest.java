package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreLockTest {

    private static final long SECOND = 1_000_000_000L;

    private final Queues queues = new Queues();

    @Test
    void aFreeLockIsGrantedWithItsRevisionAsToken() {
        Grant grant = queues.lock("jobs", 1);

        assertThat(grant).isEqualTo(new Grant(1, 1, 1, 1, 1_000));
        assertThat(queues.keys(Bytes.of("/_locks/"))).singleElement().satisfies(entry -> {
            assertThat(entry.key().utf8()).isEqualTo("/_locks/jobs#0000000000000001");
            assertThat(entry.session()).isEqualTo(1);
        });
    }

    @Test
    void aReleaseGrantsTheNextRequestAtTheSameRevision() {
        Grant first = queues.lock("jobs", 1);
        Grant second = queues.lock("jobs", 2);
        queues.lock("jobs", 3);
        assertThat(second.isHeld()).isFalse();

        Grant released = queues.release("jobs", 1, first.token());

        assertThat(queues.holders("jobs")).containsExactly(2L);
        assertThat(queues.requests("jobs").get(0).token()).isEqualTo(released.revision());
        assertThat(changesOf(released.revision()))
                .containsExactly("/_locks/jobs#0000000000000001", "/_locks/jobs#0000000000000002");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 1_000})
    void aReleaseChangesTwoKeysHoweverManyWait(int waiters) {
        Grant first = queues.lock("jobs", 1);
        for (int i = 0; i < waiters; i++) {
            queues.ask(Acquire.exclusive("jobs", 2, Bytes.of("owner " + i)));
        }

        Grant released = queues.release("jobs", 1, first.token());

        assertThat(changesOf(released.revision())).hasSize(2);
    }

    private List<String> changesOf(long revision) {
        List<String> keys = new ArrayList<>();
        queues.store.read(revision, 1, (at, changes) -> {
            for (Change change : changes) {
                keys.add(change.entry().key().utf8());
            }
        });
        return keys;
    }

    @Test
    void anOwnerAcquiresItAgainUnderTheSameToken() {
        Grant first = queues.lock("jobs", 1);
        Grant again = queues.lock("jobs", 1);
        assertThat(again.token()).isEqualTo(first.token());
        assertThat(again.count()).isEqualTo(2);
        queues.lock("jobs", 2);

        assertThat(queues.release("jobs", 1, first.token()).count()).isEqualTo(1);
        assertThat(queues.holders("jobs")).containsExactly(1L);
        queues.release("jobs", 1, first.token());
        assertThat(queues.holders("jobs")).containsExactly(2L);
    }

    @Test
    void anotherOwnerOfTheSameSessionWaits() {
        queues.lock("jobs", 1);

        assertThat(queues.ask(Acquire.exclusive("jobs", 1, Bytes.of("other"))).isHeld())
                .isFalse();
    }

    @Test
    void aRequestThatDoesNotWaitChangesNothing() {
        queues.lock("jobs", 1);
        long hash = queues.store.hash();

        Grant refused = queues.ask(Acquire.exclusive("jobs", 2, Queues.ME).atOnce());

        assertThat(refused).isEqualTo(new Grant(1, 0, 0, 0, 1_000));
        assertThat(queues.store.hash()).isEqualTo(hash);
    }

    @Test
    void sharedRequestsWaitBehindAnExclusiveOne() {
        Grant first = queues.share("table", 1);
        queues.share("table", 2);
        queues.lock("table", 3);
        queues.share("table", 4);
        queues.share("table", 5);
        assertThat(queues.holders("table")).containsExactly(1L, 2L);

        queues.release("table", 1, first.token());
        assertThat(queues.holders("table")).containsExactly(2L);
        queues.cancel("table", 2);
        assertThat(queues.holders("table")).containsExactly(3L);
        queues.cancel("table", 3);
        assertThat(queues.holders("table")).containsExactly(4L, 5L);
    }

    @Test
    void aWithdrawnExclusiveRequestLetsSharedOnesPass() {
        queues.share("table", 1);
        queues.lock("table", 3);
        queues.share("table", 4);

        queues.cancel("table", 3);

        assertThat(queues.holders("table")).containsExactly(1L, 4L);
    }

    @Test
    void permitsAreGrantedInTheOrderOfRequests() {
        queues.permits("pool", 2, 3, 1);
        queues.permits("pool", 2, 3, 2);
        queues.permits("pool", 1, 3, 3);
        assertThat(queues.holders("pool")).containsExactly(1L);

        queues.cancel("pool", 1);

        assertThat(queues.holders("pool")).containsExactly(2L, 3L);
    }

    @Test
    void permitsAreReleasedAfterTheirHoldLimit() {
        Grant first = queues.ask(Acquire.permits("pool", 2, 2, 1, Queues.ME).heldFor(30 * SECOND));
        queues.permits("pool", 1, 2, 2);

        queues.pass(30 * SECOND - 1);
        assertThat(queues.holders("pool")).containsExactly(1L);
        queues.pass(1);

        assertThat(queues.holders("pool")).containsExactly(2L);
        assertThat(queues.holds("pool", first.token())).isFalse();
        assertThat(queues.store.dueNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theHoldLimitStartsWithTheGrant() {
        queues.lock("jobs", 1);
        queues.ask(Acquire.exclusive("jobs", 2, Queues.ME).heldFor(10 * SECOND));
        queues.pass(60 * SECOND);
        queues.cancel("jobs", 1);

        queues.pass(10 * SECOND - 1);
        assertThat(queues.holders("jobs")).containsExactly(2L);
        queues.pass(1);
        assertThat(queues.holders("jobs")).isEmpty();
    }

    @Test
    void theDelayStartsWhenTheSessionOfAHolderEnds() {
        queues.ask(Acquire.exclusive("jobs", 1, Queues.ME).delayedBy(15 * SECOND));
        queues.lock("jobs", 2);
        queues.end(1L);
        queues.restart();

        assertThat(queues.holders("jobs")).isEmpty();
        assertThat(queues.ask(Acquire.exclusive("jobs", 3, Queues.ME).atOnce()).isHeld())
                .isFalse();
        queues.pass(15 * SECOND - 1);
        assertThat(queues.holders("jobs")).isEmpty();
        queues.pass(1);
        assertThat(queues.holders("jobs")).containsExactly(2L);
        assertThat(queues.keys(Bytes.of("/_locks/jobs#delay"))).isEmpty();
    }

    @Test
    void aReleaseCausesNoDelay() {
        Grant grant = queues.ask(Acquire.exclusive("jobs", 1, Queues.ME).delayedBy(15 * SECOND));
        queues.lock("jobs", 2);

        queues.release("jobs", 1, grant.token());

        assertThat(queues.holders("jobs")).containsExactly(2L);
    }

    @Test
    void anEndedSessionLosesItsRequestsAndTheNextOneIsGrantedAtOneRevision() {
        queues.lock("jobs", 1);
        queues.lock("jobs", 2);
        queues.lock("jobs", 3);
        long before = queues.store.revision();

        queues.end(1L, 2L);

        assertThat(queues.holders("jobs")).containsExactly(3L);
        assertThat(queues.store.revision()).isEqualTo(before + 1);
    }

    @Test
    void severalLocksAreGrantedTogetherUnderOneToken() {
        queues.lock("b", 1);
        Grant waiting = queues.all(2, "c", "a", "b");
        assertThat(waiting.isHeld()).isFalse();
        assertThat(queues.lock("a", 3).isHeld()).as("a later request").isFalse();

        queues.cancel("b", 1);

        for (String name : List.of("a", "b", "c")) {
            assertThat(queues.holders(name)).containsExactly(2L);
            assertThat(queues.requests(name).get(0).token()).isEqualTo(queues.store.revision());
        }
        queues.cancel("c", 2);
        assertThat(queues.holders("a")).containsExactly(3L);
        assertThat(queues.keys(Bytes.of("/_locks/"))).hasSize(1);
    }

    @Test
    void overlappingRequestsForSeveralLocksNeverDeadlock() {
        queues.lock("a", 1);
        queues.all(2, "a", "b");
        queues.all(3, "b", "c");
        queues.all(4, "a", "c");

        queues.cancel("a", 1);
        assertThat(queues.holders("b")).containsExactly(2L);
        queues.cancel("a", 2);
        assertThat(queues.holders("c")).containsExactly(3L);
        queues.cancel("b", 3);
        assertThat(queues.holders("c")).containsExactly(4L);
    }

    @Test
    void theCandidateWithTheHighestPriorityIsNext() {
        queues.stand("boss", 0, 1);
        queues.stand("boss", 5, 2);
        queues.stand("boss", 200, 3);
        queues.stand("boss", 200, 4);

        queues.end(1L);

        LockEntry leader = queues.requests(LockSpace.ELECTIONS, "boss").get(0);
        assertThat(leader.session()).isEqualTo(3);
        assertThat(leader.value().utf8()).isEqualTo("of 3");
        assertThat(queues.guard(Compare.leads("boss", leader.token()))).isTrue();
        queues.proclaim("boss", 3, leader.token(), Bytes.of("new"));
        assertThat(queues.requests(LockSpace.ELECTIONS, "boss").get(0).value().utf8())
                .isEqualTo("new");
        queues.giveBack(LockSpace.ELECTIONS, "boss", 3, leader.token());
        assertThat(queues.requests(LockSpace.ELECTIONS, "boss"))
                .extracting(LockEntry::session, LockEntry::state)
                .containsExactly(tuple(4L, LockState.HELD), tuple(2L, LockState.WAITING));
    }

    @Test
    void tokensGrowAcrossAllLocks() {
        long one = queues.lock("a", 1).token();
        long two = queues.lock("b", 1).token();
        queues.cancel("a", 1);
        long three = queues.lock("a", 2).token();

        assertThat(List.of(one, two, three)).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aTransactionIsFencedByItsToken() {
        Grant old = queues.lock("account", 1);
        queues.lock("account", 2);
        assertThat(queues.holds("account", old.token())).isTrue();
        queues.end(1L);
        Txn late = new Txn(
                List.of(Compare.holds("account", old.token())), List.of(Stores.put("balance", "lost")), List.of());

        assertThat(StoreCodec.decodeTxnResult(queues.apply(StoreCodec.encode(late)))
                        .succeeded())
                .isFalse();
        assertThat(queues.holds("account", queues.requests("account").get(0).token()))
                .isTrue();
        assertThat(queues.holds("other", old.token())).isFalse();
    }

    @Test
    void aReleaseByAnotherClientIsRejectedWithTheHoldersName() {
        queues.ask(Acquire.exclusive("jobs", 1, Queues.ME).from("node-1"));
        queues.lock("jobs", 2);

        assertRefused(() -> queues.release("jobs", 3, 0), Reason.NOT_HOLDER, "node-1 under token 1");
        assertRefused(() -> queues.release("jobs", 1, 9), Reason.NOT_HOLDER, "under token 9");
        assertRefused(() -> queues.release("jobs", 2, 2), Reason.NOT_HOLDER, "node-1");
        assertRefused(() -> queues.release("free", 1, 0), Reason.NOT_HOLDER, "nobody");
        queues.stand("boss", 0, 1);
        assertRefused(() -> queues.proclaim("boss", 2, 0, Bytes.EMPTY), Reason.NOT_HOLDER, "boss");
    }

    @Test
    void invalidOrConflictingRequestsAreRejected() {
        queues.permits("pool", 1, 3, 1);
        assertRefused(() -> queues.permits("pool", 1, 4, 2), Reason.MALFORMED, "has 3 permits, not 4");
        assertRefused(() -> queues.permits("pool", 2, 3, 1), Reason.HELD_OTHERWISE, "another way");
        assertRefused(() -> queues.lock("pool", 2), Reason.MALFORMED, "semaphore");
        assertRefused(() -> queues.permits("x", -1, 3, 2), Reason.MALFORMED, "-1 permits");
        assertRefused(() -> queues.permits("x", 4, 3, 2), Reason.MALFORMED, "limit of 3");
        assertRefused(() -> queues.permits("x", 1, 0, 2), Reason.MALFORMED, "cannot have 0 permits");
        assertRefused(() -> queues.lock("", 1), Reason.MALFORMED, "empty");
        assertRefused(() -> queues.lock("a#b", 1), Reason.MALFORMED, "#");
        assertRefused(() -> queues.lock("a\nb", 1), Reason.MALFORMED, "control");
        assertRefused(() -> queues.lock("x".repeat(257), 1), Reason.TOO_LARGE, "257");
        assertRefused(() -> queues.lock("x", 0), Reason.MALFORMED, "session 0");
        assertRefused(() -> queues.lock("x", 77), Reason.UNKNOWN_SESSION, "4d");
        assertRefused(() -> queues.all(1, "a", "a"), Reason.MALFORMED, "duplicates");
        assertRefused(() -> queues.stand("boss", 256, 1), Reason.MALFORMED, "256");
    }

    @Test
    void anOwnerThatHoldsOneLockCannotWaitForItAmongSeveral() {
        queues.lock("b", 1);

        assertRefused(() -> queues.all(1, "a", "b"), Reason.HELD_OTHERWISE, "'b'");
    }

    @Test
    void theLongestDelayOfAnOwnerCountsFromLevel16On() {
        for (int level : List.of(15, 16)) {
            queues.level = level;
            String name = "lock" + level;
            Acquire request = Acquire.exclusive(name, level - 14, Queues.ME);
            List.of(5L, 100L, 0L).forEach(delay -> queues.ask(request.delayedBy(delay)));
            queues.release(name, request.session(), 0);
            queues.lock(name, 3);
            queues.end(request.session());

            queues.pass(99);
            assertThat(queues.holders(name)).hasSize(level == 15 ? 1 : 0);
            queues.pass(1);
            assertThat(queues.holders(name)).containsExactly(3L);
        }
    }

    @Test
    void aRepeatedRequestChangesItsValueAndIsRefusedWithAnotherHoldLimit() {
        queues.stand("boss", 0, 1);
        queues.ask(Acquire.candidate("boss", 0, Bytes.of("new"), 1, Queues.ME));
        queues.ask(Acquire.candidate("boss", 0, Bytes.EMPTY, 1, Queues.ME));
        assertThat(queues.requests(LockSpace.ELECTIONS, "boss"))
                .extracting(LockEntry::value)
                .containsExactly(Bytes.of("new"));

        Acquire permit = Acquire.permits("pool", 1, 3, 1, Queues.ME);
        queues.ask(permit.heldFor(10));
        assertRefused(() -> queues.ask(permit.heldFor(20)), Reason.HELD_OTHERWISE, "another hold limit");
        assertRefused(() -> queues.ask(permit), Reason.HELD_OTHERWISE, "another hold limit");
        assertThat(queues.ask(permit.heldFor(10)).count()).isEqualTo(2);
    }

    private void assertRefused(ThrowingCallable request, Reason reason, String words) {
        long hash = queues.store.hash();
        CoordinationException refused = Stores.refused(request);
        assertThat(refused).hasMessageContaining(words);
        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(queues.store.hash()).as("nothing changed").isEqualTo(hash);
    }

    @Test
    void aFullStoreRejectsRequestsAndStillGrantsWaitingOnes() {
        queues.store = new Store(queues.live::contains, new Bounds(800, 1 << 20));
        Grant first = queues.lock("jobs", 1);
        queues.lock("jobs", 2);
        queues.lock("jobs", 3);

        assertRefused(() -> queues.lock("jobs", 4), Reason.QUOTA, "full");

        queues.release("jobs", 1, first.token());
        assertThat(queues.holders("jobs")).containsExactly(2L);
    }

    @Test
    void otherCommandsCannotWriteTheKeysOfQueues() {
        queues.lock("jobs", 1);

        assertThat(Stores.refused(() -> StoreCodec.encode(Txn.of(Stores.put("/_locks/jobs#0000000000000001", "x"))))
                        .reason())
                .isEqualTo(Reason.MALFORMED);
        queues.apply(StoreCodec.encode(Txn.of(new Op.Delete(KeyRange.ALL, false))));

        assertThat(queues.holders("jobs")).containsExactly(1L);
    }

    @Test
    void queuesAreRestoredFromASnapshot() {
        Grant first = queues.lock("jobs", 1);
        queues.lock("jobs", 2);
        queues.ask(Acquire.permits("pool", 1, 1, 3, Queues.ME).heldFor(SECOND));
        queues.stand("boss", 7, 4);
        queues.restart();

        queues.release("jobs", 1, first.token());
        assertThat(queues.holders("jobs")).containsExactly(2L);
        assertThat(queues.store.dueNanos()).isEqualTo(1_000 + SECOND);
        queues.pass(SECOND);
        assertThat(queues.holders("pool")).isEmpty();
    }

    @Test
    void aKeyContainsThePositionInTheQueue() {
        LockKey key = new LockKey(LockSpace.ELECTIONS, "a/b", 1, 0x1f);

        assertThat(key.bytes().utf8()).isEqualTo("/_elections/a/b#fe000000000000001f");
        assertThat(LockKey.of(key.bytes())).isEqualTo(key);
        assertThat(LockKey.of(Bytes.of("/_locks/a#delay"))).isNull();
        assertThat(LockKey.of(Bytes.of("/other#0000000000000001"))).isNull();
    }
}
