package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.consul.ConsulCodec;
import io.murmuration.consensus.consul.ConsulEntry;
import io.murmuration.consensus.consul.ConsulRequest;
import io.murmuration.consensus.consul.ConsulResult;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulResult.Failure;
import io.murmuration.consensus.consul.ConsulSession;
import io.murmuration.consensus.consul.ConsulStep;
import io.murmuration.consensus.consul.ConsulStep.Verb;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The sessions, locks and transactions of Consul's port in the store. */
class StoreConsulTest {

    private static final long MILLI = 1_000_000;
    private static final long TTL = 10_000;
    private static final long DELAY = 5_000;
    private static final List<Verb> VERBS = List.of(Verb.values());

    private final SessionTable sessions = new SessionTable();
    private final Map<String, Long> leases = new HashMap<>();
    private Store store = new Store(sessions);
    private long logNanos = MILLI;

    private Applied at() {
        return new Applied(1, logNanos, 7, 0);
    }

    private byte[] apply(byte[] command) {
        return store.apply(at(), ByteBuffer.wrap(command));
    }

    private ConsulResult ask(ConsulRequest request) {
        return ConsulCodec.decode(apply(ConsulCodec.encode(request)));
    }

    private String open(boolean deletes) {
        long lease = leases.size() + 1L;
        String id = new UUID(0, lease).toString();
        leases.put(id, lease);
        sessions.open(lease, 2 * TTL, true);
        ask(new ConsulRequest.Open(id, new ConsulSession("n1", deletes, DELAY, TTL, "", Bytes.EMPTY), lease, null));
        return id;
    }

    private void expire(String session) {
        store.sessionsEnded(at(), sessions.end(new long[] {leases.getOrDefault(session, 0L)}));
    }

    private void pass(long millis) {
        logNanos += millis * MILLI;
        if (store.dueNanos() <= logNanos) {
            store.elapsed(at());
        }
    }

    private static ConsulStep step(Verb verb, String key, String session) {
        Bytes bytes = Bytes.of(key);
        List<KeyRange> ranges = verb.isForTree() ? List.of(KeyRange.prefix(bytes)) : List.of();
        return new ConsulStep(verb, bytes, ranges, Bytes.of("v"), 3, 0, session);
    }

    private ConsulResult run(ConsulStep... steps) {
        return ask(new ConsulRequest.Steps(List.of(steps), store.revision()));
    }

    private boolean acquire(String key, String session) {
        return run(step(Verb.LOCK, key, session)).failures().isEmpty();
    }

    private ConsulEntry entry(String key) {
        return run(step(Verb.GET_OR_EMPTY, key, "")).entries().get(0);
    }

    private void restore(Chunks content) {
        store = new Store(sessions);
        store.restore(content);
    }

    private void beginAnew(boolean complete, QuietTimes quiet) {
        long[] all = sessions.ids();
        RevisionContinuation continuation = new RevisionContinuation(Stores.NOON, complete, quiet);
        Chunks content = store.beginAnew(at(), all, session -> 0, continuation).content();
        sessions.end(all);
        restore(content);
    }

    private long relied() {
        return store.reliance(session -> 0, logNanos).consul();
    }

    @Test
    void aReleaseThatWasGivenUpFreesNoLaterGrantNorOneThatWasConfirmed() {
        String session = open(false);
        acquire("a", session);
        ConsulRequest late = new ConsulRequest.Steps(List.of(step(Verb.UNLOCK, "a", session)), store.revision());
        long index = entry("a").modifyIndex();
        acquire("a", session);

        assertThat(ask(late).failures()).extracting(Failure::cause).containsExactly(Cause.OVERTAKEN);
        assertThat(entry("a").session()).isEqualTo(session);
        assertThat(entry("a").modifyIndex()).isEqualTo(index);
    }

    @Test
    void anAcquireThatWasGivenUpTakesNoLockThatWasReleasedSince() {
        String session = open(false);
        ConsulRequest late = new ConsulRequest.Steps(List.of(step(Verb.LOCK, "a", session)), store.revision());
        acquire("a", session);
        run(step(Verb.UNLOCK, "a", session));

        assertThat(ask(late).failures()).extracting(Failure::cause).containsExactly(Cause.OVERTAKEN);
    }

    @Test
    void aHolderOfTheLongestSessionIsAwaitedForTwoDays() {
        long millis = 48 * 3_600_000L;
        String id = new UUID(1, 1).toString();
        ask(new ConsulRequest.Open(id, new ConsulSession("n1", false, DELAY, millis, "", Bytes.EMPTY), 0, null));
        acquire("a", id);
        beginAnew(false, store.reliance(session -> 0, logNanos));
        pass(millis);

        assertThat(acquire("b", open(false))).isFalse();
    }

    @Test
    void aDelayOutlastsItsKeyAndASnapshotAndLeavesNothing() {
        String session = open(true);
        acquire("a", session);
        expire(session);
        restore(store.freeze());
        String next = open(false);
        run(step(Verb.SET, "a", ""), step(Verb.DELETE, "a", ""));
        pass(DELAY - 1);
        assertThat(acquire("a", next)).isFalse();
        assertThat(relied()).isEqualTo(1);

        pass(1);
        expire(next);
        assertThat(store.storedBytes()).isZero();
    }

    @Test
    void aKeyTakesItsLockAlongWhateverDeletesIt() {
        String session = open(false);
        long empty = store.storedBytes();
        List.of("a1", "a2", "b").forEach(key -> acquire(key, session));
        run(step(Verb.UNLOCK, "a2", session));
        apply(StoreCodec.encode(Txn.of(new Op.Delete(KeyRange.prefix(Bytes.of("a")), false))));
        sessions.open(99, TTL, true);
        apply(StoreCodec.encode(Txn.of(new Op.Put(Bytes.of("b"), Bytes.EMPTY, 99, false))));
        store.sessionsEnded(at(), sessions.end(new long[] {99}));

        assertThat(store.storedBytes()).isEqualTo(empty);
        assertThat(relied()).isZero();
        String other = open(true);
        assertThat(acquire("a1", other)).isTrue();
        expire(session);
        assertThat(entry("a1").session()).isEqualTo(other);
    }

    @Test
    void aClusterThatKnowsAllHoldersClosesOnlyTheirLocks() {
        acquire("a", open(false));
        beginAnew(true, QuietTimes.NONE);
        String next = open(false);
        pass(TTL + DELAY - 1);

        assertThat(List.of(acquire("a", next), acquire("b", next))).containsExactly(false, true);
        pass(1);
        assertThat(acquire("a", next)).isTrue();
        assertThat(entry("a").lockIndex()).isEqualTo(2);
    }

    @Test
    void aClusterThatMayLackWritesGrantsNoLockForTheRecordedTime() {
        String session = open(false);
        byte[] command = ConsulCodec.encode(new ConsulRequest.Steps(List.of(step(Verb.LOCK, "a", session)), 0));
        QuietTimes recorded = store.relianceOf(ByteBuffer.wrap(command), lease -> 0);
        assertThat(recorded).isEqualTo(QuietTimes.of(QuietTimes.Kind.CONSUL, TTL + DELAY));
        assertThat(relied()).isZero();

        beginAnew(false, recorded);
        String next = open(false);
        pass(TTL + DELAY - 1);
        assertThat(List.of(acquire("b", next), acquire("b", session))).containsOnly(false);
        pass(1);
        assertThat(acquire("b", next)).isTrue();
        assertThat(relied()).isEqualTo(TTL + DELAY);
    }

    @Test
    void aTreeHasNoReservedKeysAndNoOtherCommandWritesALock() {
        String session = open(false);
        acquire("a", session);
        assertThat(run(step(Verb.GET_TREE, "", "")).entries()).hasSize(1);
        run(step(Verb.DELETE_TREE, "", ""));
        assertThat(acquire("a", session)).isTrue();

        Txn forged = Txn.of(Op.put(Beside.LOCK.of(Bytes.of("a")), Bytes.EMPTY));
        assertThatThrownBy(() -> StoreCodec.encodeConsul(forged)).hasMessageContaining("/_");
    }

    @Test
    void theBytesOfACommandStay() {
        assertThat(HexFormat.of()
                        .formatHex(ConsulCodec.encode(new ConsulRequest.Steps(List.of(step(Verb.LOCK, "a", "s")), 9))))
                .isEqualTo("2301" + "03" + "00000001" + "02" + "000161" + "00000000" + "0000000176" + "0000000000000003"
                        + "0000000000000000" + "000173" + "0000000000000009");
    }

    @Test
    void randomStepsKeepOneHolderAndAReplicaFromASnapshotAgrees() {
        for (int seed = 1; seed <= 20; seed++) {
            StoreConsulTest plain = new StoreConsulTest();
            StoreConsulTest restored = new StoreConsulTest();
            plain.play(seed, false);
            restored.play(seed, true);
            assertThat(restored.store.hash()).as("seed %d", seed).isEqualTo(plain.store.hash());
            assertThat(restored.relied()).as("seed %d", seed).isEqualTo(plain.relied());
        }
    }

    private void play(int seed, boolean withSnapshots) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> open = new ArrayList<>(List.of(open(true), open(false), open(false)));
        Map<String, String> holders = new HashMap<>();
        for (int round = 0; round < 400; round++) {
            List<ConsulStep> steps = new ArrayList<>();
            for (int count = random.nextInt(1, 4); count > 0; count--) {
                Verb verb = random.nextBoolean() ? Verb.LOCK : VERBS.get(random.nextInt(VERBS.size()));
                steps.add(step(verb, "k" + random.nextInt(4), open.get(random.nextInt(open.size()))));
            }
            long before = store.hash();
            if (ask(new ConsulRequest.Steps(steps, store.revision())).failures().isEmpty()) {
                steps.forEach(step -> follow(step, holders, seed));
            } else {
                assertThat(store.hash()).as("seed %d", seed).isEqualTo(before);
            }
            if (random.nextInt(15) == 0) {
                String ended = open.set(random.nextInt(open.size()), open(random.nextBoolean()));
                expire(ended);
                holders.values().removeIf(ended::equals);
            }
            pass(random.nextInt(2_000));
            for (int key = 0; key < 4; key++) {
                assertThat(entry("k" + key).session())
                        .as("seed %d", seed)
                        .isEqualTo(holders.getOrDefault("k" + key, ""));
            }
            if (withSnapshots && round % 7 == 0) {
                restore(store.freeze());
            }
        }
    }

    private static void follow(ConsulStep step, Map<String, String> holders, int seed) {
        String key = step.key().utf8();
        switch (step.verb()) {
            case LOCK ->
                assertThat(holders.put(key, step.session())).as("seed %d", seed).isIn(null, step.session());
            case UNLOCK -> assertThat(holders.remove(key)).as("seed %d", seed).isEqualTo(step.session());
            case DELETE, DELETE_CAS, DELETE_TREE -> holders.remove(key);
            default -> {}
        }
    }
}
