package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.QuietTimes.Kind;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeRequest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What holders rely on, and how a store that follows another one waits for them. */
class StoreQuietTest {

    private static final long MILLI = 1_000_000;
    private static final long HOUR = 3_600_000;
    private static final Bytes ME = Bytes.of("me");
    private static final QuietTimes RECORDED = new QuietTimes(10_000, 5_000, 20_000, 30_000, 0);

    private final SessionTable sessions = new SessionTable();
    private Store store = new Store(sessions);
    private long logNanos = 100 * HOUR * MILLI;
    private int level = FeatureLevel.NEWEST;
    private long lastId = 0xa0;
    private long ttlsAsked;

    private Applied at() {
        return new Applied(1, logNanos, 7, 0, level);
    }

    private long ttlNanos(long session) {
        ttlsAsked++;
        return sessions.ttlMillis(session) * MILLI;
    }

    private long session(long ttlMillis) {
        sessions.open(++lastId, ttlMillis, false);
        return lastId;
    }

    private long lease(long ttlMillis) {
        sessions.open(++lastId, ttlMillis, true);
        return lastId;
    }

    private void end(long session) {
        store.sessionsEnded(at(), sessions.end(new long[] {session}));
    }

    private void pass(long millis) {
        logNanos += millis * MILLI;
        if (store.dueNanos() <= logNanos) {
            store.elapsed(at());
        }
    }

    private byte[] apply(byte[] command) {
        return store.apply(at(), ByteBuffer.wrap(command));
    }

    private boolean acquire(Acquire request) {
        return LockMessages.decode(apply(LockMessages.encode(request))).isHeld();
    }

    private static Acquire candidate(long session) {
        return Acquire.candidate("chief", 0, Bytes.EMPTY, session, ME);
    }

    private static Op.Put bound(String key, long session) {
        return new Op.Put(Bytes.of(key), Bytes.EMPTY, session, false);
    }

    private static byte[] put(String key, long session) {
        return StoreCodec.encode(Txn.of(bound(key, session)));
    }

    /** Returns each command that can bind a key. */
    private static List<byte[]> puts(long session) {
        EtcdStep step = new EtcdStep.Put(bound("key", session), false, false);
        return List.of(
                put("key", session),
                StoreCodec.encode(Txn.onlyIf(Compare.absent(Bytes.of("other")), bound("key", session))),
                StoreCodec.encode(Txn.of(new Op.PutSequential(Bytes.of("line/"), Bytes.EMPTY, session))),
                EtcdStepCodec.encode(step),
                EtcdStepCodec.encode(new EtcdStep.If(List.of(), List.of(step), List.of())));
    }

    private static byte[] attach(long session) {
        return ZnodeCodec.encode(new ZnodeRequest.Attach(session, 1, true, Bytes.wrap(new byte[32])));
    }

    private void follow(boolean complete, QuietTimes quiet) {
        long[] all = sessions.ids();
        FormerLeases.await(
                store, at(), Arrays.stream(all).filter(sessions::isLease).toArray(), this::ttlNanos);
        RevisionContinuation continuation = new RevisionContinuation(Stores.NOON, complete, quiet);
        Chunks content =
                store.beginAnew(at(), all, this::ttlNanos, continuation).content();
        sessions.end(all);
        restore(content);
    }

    private void restore(Chunks content) {
        store = new Store(sessions);
        store.restore(content);
        pass(0);
    }

    private QuietTimes left() {
        return QuietMessages.decode(store.query(ByteBuffer.wrap(QuietMessages.encodeQuery())));
    }

    private QuietTimes reliance() {
        return store.reliance(this::ttlNanos, logNanos);
    }

    private QuietTimes relianceOf(byte[] command) {
        ByteBuffer bytes = ByteBuffer.allocate(5 + command.length).position(5);
        return store.relianceOf(bytes.put(command).position(5), this::ttlNanos);
    }

    private List<String> held() {
        return Stores.find(store, Op.Range.of(KeyRange.ALL)).entries().stream()
                .filter(entry -> LockKey.of(entry.key()) != null)
                .map(LockEntry::of)
                .filter(LockEntry::isHeld)
                .map(entry -> entry.names().get(0))
                .toList();
    }

    private void askForEveryKind() {
        long session = session(1_000);
        assertThat(List.of(
                        candidate(session),
                        Acquire.exclusive("a", session, ME),
                        Acquire.shared("b", session, ME),
                        Acquire.permits("c", 1, 2, session, ME),
                        Acquire.tree("d/e", LockMode.EXCLUSIVE, session, ME)))
                .noneMatch(this::acquire);
    }

    @Test
    void eachKindWaitsForItsOwnTime() {
        follow(false, RECORDED);
        askForEveryKind();
        assertThat(left()).isEqualTo(RECORDED);

        pass(4_999);
        assertThat(held()).isEmpty();
        pass(1);
        assertThat(held()).containsExactly("chief");
        pass(4_999);
        assertThat(held()).containsExactly("chief");
        pass(1);
        assertThat(held()).containsExactly("chief", "a", "b", "c", "d/e");
        assertThat(left()).isEqualTo(new QuietTimes(0, 0, 10_000, 20_000, 0));
        pass(19_999);
        assertThat(store.znodes().isClosed()).isTrue();
        pass(1);
        assertThat(store.znodes().isClosed()).isFalse();
        assertThat(store.dueNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aWaiterThatLeavesPassesNothingOnInTheQuietTime() {
        follow(false, RECORDED);
        long first = session(1_000);
        acquire(Acquire.exclusive("a", first, ME));
        askForEveryKind();

        end(first);

        assertThat(held()).isEmpty();
    }

    @Test
    void onlyKeysThatMayBeLocksWaitForTheFormerLeases() {
        follow(false, RECORDED);
        long lease = lease(HOUR);

        for (byte[] put : puts(lease)) {
            assertThat(Stores.refused(() -> StoreCodec.decodeRevision(apply(put))))
                    .hasMessageEndingWith("try again in 20 s")
                    .returns(Reason.UNAVAILABLE, refused -> refused.reason());
        }
        List.of(put("plain", 0), put("mine", session(1_000)), put("bucket4j/a", lease))
                .forEach(put -> assertThat(apply(put)[0]).isZero());
        pass(20_000);
        puts(lease).forEach(put -> assertThat(apply(put)[0]).isZero());
    }

    @Test
    void aHolderInTheStateLengthensTheTimeOfItsKind() {
        acquire(Acquire.exclusive("a", session(60_000), ME).delayedBy(2_000 * MILLI));
        acquire(candidate(session(1_000)));
        long lease = lease(HOUR);
        apply(put("short", lease(30_000)));
        apply(put("job/" + Long.toHexString(lease), lease));
        apply(put("cached", lease(2 * HOUR)));

        follow(false, RECORDED);

        assertThat(left()).isEqualTo(new QuietTimes(62_000, 5_000, HOUR, 30_000, 0));
    }

    @Test
    void aCompleteStateWaitsOnlyForTheLocksThatItHas() {
        acquire(Acquire.exclusive("a", session(60_000), ME));
        apply(put("bucket4j/a", lease(5_000)));

        follow(true, RECORDED);

        long session = session(1_000);
        assertThat(left()).isEqualTo(QuietTimes.NONE);
        assertThat(acquire(Acquire.exclusive("a", session, ME))).isFalse();
        assertThat(acquire(Acquire.exclusive("b", session, ME))).isTrue();
        assertThat(reliance()).isEqualTo(QuietTimes.of(Kind.LOCKS, 60_000));
    }

    @Test
    void aCompleteStateWaitsForALongLeaseWhoseKeyHasTheFormOfALock() {
        long lease = lease(120_000);
        apply(put("short", lease(30_000)));
        apply(put("job/" + Long.toHexString(lease), lease));
        apply(put("cached", lease(HOUR)));
        follow(true, RECORDED);
        assertThat(left()).isEqualTo(QuietTimes.of(Kind.ETCD, 120_000));

        pass(120_000);
        apply(put("shedlock/report", lease(600_000)));
        follow(true, QuietTimes.NONE);
        assertThat(left()).isEqualTo(QuietTimes.of(Kind.ETCD, 600_000));
    }

    @Test
    void noSnapshotAndNoOtherClaimShortensAQuietTime() {
        follow(false, RECORDED);
        pass(2_000);
        QuietTimes rest = new QuietTimes(8_000, 3_000, 18_000, 28_000, 0);

        restore(store.freeze());
        assertThat(left()).isEqualTo(rest);
        apply(attach(lease(4_000)));
        follow(true, QuietTimes.NONE);
        assertThat(left()).isEqualTo(rest);
        follow(false, new QuietTimes(1_000, 1_000, 1_000, 1_000, 0));

        assertThat(List.of(left(), reliance())).containsOnly(rest);
        askForEveryKind();
    }

    @Test
    void aStoreOfMilestone4GetsNothingThatItWouldApplyDifferently() {
        level = FeatureLevel.TREE_LOCKS;
        acquire(Acquire.exclusive("a", session(60_000), ME));
        apply(put("bucket4j/a", lease(5_000)));
        apply(attach(lease(4_000)));

        follow(false, QuietTimes.NONE);

        assertThat(left()).isEqualTo(new QuietTimes(0, 0, 5_000, 40_000, 0));
        assertThat(Stores.keys(store))
                .filteredOn(key -> key.endsWith("#delay") || key.endsWith("closed"))
                .containsExactly("/_locks/_etcd-leases#delay", "/_locks/a#delay", "/_zookeeper/closed");
        assertThat(apply(put("key", lease(5_000)))[0]).isZero();
        assertThat(store.levelOf(ByteBuffer.wrap(QuietMessages.encodeEnd()))).isEqualTo(FeatureLevel.ARBITER);
    }

    @Test
    void anAdminEndsAllTimesAlsoForTheLocksThatTheStateHad() {
        acquire(Acquire.exclusive("a", session(HOUR), ME));
        follow(false, RECORDED);
        askForEveryKind();
        Applied byAnn = new Applied(1, logNanos, 0, 0, level, Caller.user("ann", ""));
        byte[] denied = store.apply(byAnn, ByteBuffer.wrap(QuietMessages.encodeEnd()));
        assertThat(Stores.refused(() -> QuietMessages.decode(denied)).reason()).isEqualTo(Reason.PERMISSION_DENIED);

        assertThat(QuietMessages.decode(apply(QuietMessages.encodeEnd())).locks())
                .isEqualTo(HOUR);

        assertThat(held()).containsExactly("chief", "a", "b", "c", "d/e");
        assertThat(left()).isEqualTo(QuietTimes.NONE);
        assertThat(store.znodes().isClosed()).isFalse();
        assertThat(store.dueNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(QuietMessages.encodeEnd()).containsExactly(34, 1);
    }

    @Test
    void aCommandSaysForHowLongItsSenderReliesOnIt() {
        long lease = lease(7_000);
        Acquire tree = Acquire.tree("a", LockMode.SHARED, lease, ME).delayedBy(1);

        assertThat(relianceOf(LockMessages.encode(tree))).isEqualTo(QuietTimes.of(Kind.LOCKS, 7_001));
        assertThat(relianceOf(LockMessages.encode(candidate(lease)))).isEqualTo(QuietTimes.of(Kind.ELECTIONS, 7_000));
        assertThat(relianceOf(attach(lease))).isEqualTo(QuietTimes.of(Kind.ZOOKEEPER, 7_000));
        assertThat(puts(lease)).map(this::relianceOf).containsOnly(QuietTimes.of(Kind.ETCD, 7_000));
        assertThat(relianceOf(put("shedlock/a", lease(HOUR))).etcd()).isEqualTo(HOUR);
        for (long none : new long[] {0, session(7_000), lease(HOUR)}) {
            assertThat(puts(none)).map(this::relianceOf).containsOnly(QuietTimes.NONE);
        }
        for (byte[] whole :
                List.of(put("key", lease), attach(lease), puts(lease).get(3))) {
            for (int length = 0; length < whole.length; length++) {
                assertThat(relianceOf(Arrays.copyOf(whole, length))).isEqualTo(QuietTimes.NONE);
            }
        }
    }

    @Test
    void theRelianceRisesWithWaitersAndFallsWhenTheirDelaysHavePassed() {
        acquire(Acquire.exclusive("a", session(1_000), ME));
        assertThat(reliance()).isEqualTo(QuietTimes.of(Kind.LOCKS, 1_000));
        long[] all = {session(9_000), session(8_000), lease(7_000), lease(6_000), session(5_000)};
        acquire(Acquire.exclusive("a", all[0], ME));
        acquire(candidate(all[1]));
        apply(put("key", all[2]));
        apply(attach(all[3]));
        acquire(Acquire.exclusive("b", all[4], ME).delayedBy(3_000 * MILLI));

        assertThat(reliance()).isEqualTo(new QuietTimes(9_000, 8_000, 7_000, 6_000, 0));
        restore(store.freeze());
        assertThat(reliance()).isEqualTo(new QuietTimes(9_000, 8_000, 7_000, 6_000, 0));
        LongStream.of(all).forEach(this::end);
        assertThat(reliance()).isEqualTo(QuietTimes.of(Kind.LOCKS, 3_000));
        pass(3_000);
        assertThat(reliance()).isEqualTo(QuietTimes.of(Kind.LOCKS, 1_000));
    }

    @Test
    void theRelianceOfManyHoldersIsFoundWithoutVisitingThem() {
        long first = lastId + 1;
        for (int i = 0; i < 1_000; i++) {
            acquire(Acquire.exclusive("lock" + i, lease(5_000), ME));
            apply(put("key" + i, lastId));
        }
        reliance();
        ttlsAsked = 0;

        end(first);

        assertThat(reliance()).isEqualTo(new QuietTimes(5_000, 0, 5_000, 0, 0));
        assertThat(ttlsAsked).isLessThan(5);
    }
}
