package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.store.Store;
import io.murmuration.lab.faults.LockChecker.Account;
import io.murmuration.lab.faults.LockEvent.What;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store is correct in these tests, but the logs of lock clients are not always. */
@Tag("lab")
class LockCheckerTest {

    private static final Bytes ME = Bytes.of("me");
    private static final String LOCK = "/_locks/mutex";
    private static final String ELECTION = "/_elections/clerk";
    private static final long A = 1;
    private static final long B = 2;

    private final Store store = new Store(session -> true);
    private final List<Changed> committed = new ArrayList<>();
    private final Map<Long, Long> heardNanos = new TreeMap<>();
    private final List<LockEvent> lockEvents = new ArrayList<>();
    private final List<Long> wokeNanos = new ArrayList<>();

    private static Applied at() {
        return new Applied(1, 1_000, 7, 0);
    }

    private long run(byte[] command, long nanos) {
        long token =
                LockMessages.decode(store.apply(at(), ByteBuffer.wrap(command))).token();
        heard(nanos);
        return token;
    }

    private void heard(long nanos) {
        store.read(store.revision(), 1, (revision, changes) -> committed.add(new Changed(revision, changes)));
        heardNanos.put(store.revision(), nanos);
    }

    private long lock(long session, long nanos) {
        return run(LockMessages.encode(Acquire.exclusive("mutex", session, ME)), nanos);
    }

    private long campaign(long session, long nanos) {
        return run(LockMessages.encode(Acquire.candidate("clerk", 0, Bytes.EMPTY, session, ME)), nanos);
    }

    private void release(long session, long token, long nanos) {
        run(LockMessages.encode(new Release(LockSpace.LOCKS, "mutex", session, ME, token)), nanos);
    }

    private void end(long session, long nanos) {
        store.sessionsEnded(at(), new long[] {session});
        heard(nanos);
    }

    private List<String> check() {
        return LockChecker.check(List.of(new Account("h1", lockEvents, wokeNanos)), committed, heardNanos);
    }

    /**
     * A is paused with the lock, its session ends, and B holds it from 200 on; returns B's token.
     */
    private long handOver(long validUntilNanos) {
        long first = lock(A, 10);
        lockEvents.add(new LockEvent(11, What.HOLDS, LOCK, A, first, validUntilNanos));
        lock(B, 20);
        end(A, 200);
        long second = store.revision();
        lockEvents.add(new LockEvent(201, What.HOLDS, LOCK, B, second, 900));
        return second;
    }

    @Test
    void aHolderThatNoticedTheLossInTimeIsAccepted() {
        long token = handOver(150);
        lockEvents.add(new LockEvent(300, What.LEAVES, LOCK, B, token, 0));
        release(B, token, 310);

        assertThat(check()).isEmpty();
    }

    @Test
    void aHolderThatReliesOnALostLockIsFound() {
        handOver(500);

        assertThat(check())
                .anySatisfy(breach -> assertThat(breach).contains("KNOWN_IN_TIME"))
                .anySatisfy(breach -> assertThat(breach).contains("is valid for its holder"));
    }

    @Test
    void aTokenThatWasNeverGrantedIsFound() {
        long token = lock(A, 10);
        lockEvents.add(new LockEvent(11, What.HOLDS, LOCK, A, token + 1, 100));

        assertThat(check()).anySatisfy(breach -> assertThat(breach).contains("a grant that the store never made"));
    }

    @Test
    void aWriteThatIsRefusedWithAValidTokenIsFound() {
        long token = lock(A, 10);
        lockEvents.add(new LockEvent(11, What.HOLDS, LOCK, A, token, 100));
        lockEvents.add(new LockEvent(50, What.REFUSED, LOCK, A, token, 1));
        assertThat(check()).singleElement().asString().contains("refused");

        lockEvents.remove(1);
        lockEvents.add(new LockEvent(150, What.REFUSED, LOCK, A, token, 1));
        assertThat(check()).isEmpty();
    }

    @Test
    void aWorkerMayHandleOneMessageBesideTheNextWorkerAfterAPause() {
        long first = campaign(A, 10);
        lockEvents.add(new LockEvent(11, What.HOLDS, ELECTION, 0, first, 0));
        lockEvents.add(new LockEvent(20, What.HANDLES, ELECTION, 0, first, 0));
        campaign(B, 30);
        end(A, 200);
        lockEvents.add(new LockEvent(201, What.HOLDS, ELECTION, 0, store.revision(), 0));
        wokeNanos.add(300L);
        lockEvents.add(new LockEvent(301, What.HANDLES, ELECTION, 0, first, 0));
        assertThat(check()).isEmpty();

        lockEvents.add(new LockEvent(302, What.HANDLES, ELECTION, 0, first, 0));
        assertThat(check()).singleElement().asString().contains("KNOWN_IN_TIME");
    }

    @Test
    void aWorkerThatWasPausedDuringItsStartReliesOnNothing() {
        long first = campaign(A, 10);
        campaign(B, 30);
        end(A, 200);
        lockEvents.add(new LockEvent(201, What.HOLDS, ELECTION, 0, store.revision(), 0));
        lockEvents.add(new LockEvent(301, What.HOLDS, ELECTION, 0, first, 0));
        assertThat(check()).singleElement().asString().contains("KNOWN_IN_TIME");

        wokeNanos.add(300L);
        assertThat(check()).isEmpty();

        lockEvents.add(new LockEvent(302, What.HANDLES, ELECTION, 0, first, 0));
        lockEvents.add(new LockEvent(303, What.HANDLES, ELECTION, 0, first, 0));
        assertThat(check()).singleElement().asString().contains("KNOWN_IN_TIME");
    }

    @Test
    void anIncompleteLineIsIgnored() {
        LockEvent lockEvent = new LockEvent(5, What.WROTE, LOCK, -3, 7, 12);

        assertThat(LockEvent.of(lockEvent.line())).contains(lockEvent);
        assertThat(LockEvent.of(lockEvent.line().substring(0, 20))).isEmpty();
        assertThat(LockEvent.of("")).isEmpty();
    }
}
