package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeKeys;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodeOp.Kind;
import io.murmuration.consensus.znode.ZnodeRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@link FeatureLevel#TREE_LIMITS} changes in ZooKeeper's tree, and what stays below it. */
class StoreTreeLimitsTest {

    private static final long MILLI = 1_000_000;
    private static final long SESSION = 5;
    private static final String LONG = "/" + "x".repeat(4_200);

    private Store store = new Store(session -> session == SESSION);
    private int level = FeatureLevel.TREE_LIMITS;
    private long millis;

    StoreTreeLimitsTest() {
        apply(new ZnodeRequest.Attach(SESSION, 1, true, Bytes.wrap(new byte[32])));
    }

    private Applied at() {
        return new Applied(1, millis * MILLI, 7, 0, level);
    }

    private static ByteBuffer encode(ZnodeRequest request) {
        return ByteBuffer.wrap(ZnodeCodec.encode(request));
    }

    private void apply(ZnodeRequest request) {
        store.apply(at(), encode(request));
    }

    private static ZnodeRequest write(ZnodeOp op) {
        return new ZnodeRequest.Write(SESSION, 1, List.of(), List.of(op));
    }

    private void create(Kind kind, String... paths) {
        for (String path : paths) {
            apply(write(new ZnodeOp.Create(path, Bytes.EMPTY, AccessList.OPEN, kind, false)));
        }
    }

    private void lockAndRelease(String container) {
        create(Kind.EPHEMERAL, container + "/n");
        apply(write(new ZnodeOp.Delete(container + "/n", -1)));
    }

    private boolean exists(String path) {
        return store.znodes().find(path) != null;
    }

    private void pass(long span) {
        for (long end = millis + span; millis < end; ) {
            millis += 100;
            if (store.dueNanos() <= millis * MILLI) {
                store.elapsed(at());
            }
        }
    }

    private void restore(Chunks content) {
        store = new Store(session -> session == SESSION);
        store.restore(content);
    }

    private List<Bytes> keys() {
        return store.recipeKeys().all(ZnodeKeys.ALL).stream().map(KeyValue::key).toList();
    }

    @Test
    void aContainerGoesAMinuteAfterItsLastChildAndItsParentAMinuteLater() {
        create(Kind.CONTAINER, "/unused");
        List<Bytes> before = keys();
        create(Kind.CONTAINER, "/locks", "/locks" + LONG);
        lockAndRelease("/locks" + LONG);
        pass(50_000);
        lockAndRelease("/locks" + LONG);
        restore(store.freeze());

        for (String path : List.of("/locks" + LONG, "/locks")) {
            pass(59_900);
            assertThat(exists(path)).isTrue();
            pass(1_100);
            assertThat(exists(path)).isFalse();
        }
        assertThat(keys()).isEqualTo(before);
    }

    @Test
    void belowTheLevelAContainerGoesAfterHalfASecondAndComesBackForTenSeconds() {
        level = FeatureLevel.TREE;
        create(Kind.CONTAINER, "/locks", "/locks/a");
        lockAndRelease("/locks/a");
        pass(800);
        create(Kind.EPHEMERAL, "/locks/a/n");
        assertThat(exists("/locks")).isFalse();

        create(Kind.CONTAINER, "/locks/a/leases");

        assertThat(exists("/locks/a/leases")).isTrue();
        apply(write(new ZnodeOp.Delete("/locks/a/leases", -1)));
        pass(13_000);
        create(Kind.CONTAINER, "/locks/a");
        assertThat(exists("/locks")).isFalse();
    }

    @Test
    void longPathsNeedTheLevelAlsoIfTheirDigitsMakeThemLong() {
        String fits = "/" + "x".repeat(3_999);
        ZnodeRequest sequential = write(new ZnodeOp.Create(fits, null, AccessList.OPEN, Kind.PERSISTENT, true));
        assertThat(store.read(encode(sequential)).level()).isEqualTo(FeatureLevel.TREE);
        for (ZnodeRequest newer : List.of(write(new ZnodeOp.Check(fits + "x", 0)), put(LONG), allow(41_000))) {
            assertThat(store.read(encode(newer)).level()).isEqualTo(FeatureLevel.TREE_LIMITS);
        }

        level = FeatureLevel.TREE;
        apply(sequential);
        assertThat(exists(fits + "0000000000")).isFalse();
        level = FeatureLevel.TREE_LIMITS;
        apply(sequential);
        assertThat(exists(fits + "0000000000")).isTrue();
    }

    @Test
    void noKeyExceedsTheLimitAndNoInvalidPathFindsALongOne() {
        String fits = "/" + "x".repeat(3_999);
        create(Kind.PERSISTENT, fits, fits + "/a", fits + "/a/b", fits + "/a/b/c", fits + "/ab", fits + "/ab/c", LONG);

        assertThat(keys()).allMatch(key -> key.size() <= Limits.KEY_BYTES);
        assertThat(store.znodes().countBelow(fits)).isEqualTo(5);
        assertThat(store.znodes().countBelow(fits + "/a")).isEqualTo(2);
        assertThat(keys().stream().map(Bytes::utf8).filter(key -> key.startsWith("/_zookeeper/data/\1")))
                .singleElement()
                .matches(key -> !exists(key.substring("/_zookeeper/data".length())));
    }

    private ZnodeRequest put(String path) {
        ImportStep.Copy copy = new ImportStep.Copy(path, store.znodes().find("/"), Bytes.EMPTY);
        return new ZnodeRequest.Import(1, new ImportStep.Put(List.of(copy)));
    }

    @Test
    void anImportTakesLongPathsAndLeavesNothingOfThemWhenItIsAborted() {
        store.sessionsEnded(at(), new long[] {SESSION});
        List<Bytes> before = keys();
        apply(new ZnodeRequest.Import(1, new ImportStep.Begin()));

        apply(put(LONG));
        apply(put(LONG + "/a"));

        assertThat(exists(LONG + "/a")).isTrue();
        apply(new ZnodeRequest.Import(1, new ImportStep.Abort()));
        assertThat(keys()).isEqualTo(before);
    }

    private static ZnodeRequest allow(int timeoutMillis) {
        return new ZnodeRequest.Allow(timeoutMillis);
    }

    @Test
    void aRestoredTreeWaitsForTheLongestTimeOutThatAFormerOrAPresentPortAllows() {
        create(Kind.PERSISTENT, LONG);
        create(Kind.EPHEMERAL, LONG + "/lock");
        apply(allow(300_000));
        apply(allow(90_000));

        RevisionContinuation restored = new RevisionContinuation(Stores.NOON, false, QuietTimes.LEAST);
        restore(store.beginAnew(at(), new long[] {SESSION}, session -> 4_000 * MILLI, restored)
                .content());

        assertThat(List.of(exists(LONG), exists(LONG + "/lock"))).containsExactly(true, false);
        assertThat(store.znodes().closedUntil()).isEqualTo(300_000 * MILLI);
        apply(allow(600_000));
        assertThat(store.znodes().closedUntil()).isEqualTo(600_000 * MILLI);
    }

    @Test
    void aTreeFromAFinalBackupWaitsOnlyForItsSessions() {
        RevisionContinuation continued = new RevisionContinuation(Stores.NOON, true, QuietTimes.LEAST);
        restore(store.beginAnew(at(), new long[] {SESSION}, session -> 4_000 * MILLI, continued)
                .content());

        apply(allow(300_000));

        assertThat(store.znodes().closedUntil()).isEqualTo(4_000 * MILLI);
    }
}
