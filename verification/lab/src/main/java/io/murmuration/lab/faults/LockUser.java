package io.murmuration.lab.faults;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.lock.LockKey;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Acquires, uses and releases locks of all kinds, one at a time, until it is stopped. It has its
 * own session, so token and session identify a grant.
 */
final class LockUser implements Runnable {

    static final Duration TTL = Duration.ofMillis(1_500);

    private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(8);
    private static final int SEATS = 3;
    private static final long ANSWER_SECONDS = 10;

    private final Coordination coordination;
    private final LockEventLog notes;
    private final GuardedWrites writes;
    private final RandomGenerator random;
    private final int thinkMillis;
    private final CountDownLatch stopped;

    LockUser(
            Coordination coordination,
            LockEventLog notes,
            RandomGenerator random,
            int thinkMillis,
            CountDownLatch stopped) {
        this.coordination = coordination;
        this.notes = notes;
        writes = new GuardedWrites(coordination.kv(), notes);
        this.random = random;
        this.thinkMillis = thinkMillis;
        this.stopped = stopped;
    }

    @Override
    public void run() {
        try {
            while (stopped.getCount() > 0) {
                oneSession();
                think();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean think() throws InterruptedException {
        return stopped.await(random.nextInt(2 * thinkMillis + 1), TimeUnit.MILLISECONDS);
    }

    private void oneSession() throws InterruptedException {
        try (Session session =
                coordination.openSession(TTL).toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            while (session.isValid() && !think()) {
                use(session, draw(coordination.locks().in(session)));
            }
        } catch (ExecutionException | TimeoutException | CoordinationException e) {
            // Expected while nodes fail. The next round tries again with a new session.
        }
    }

    private Lock draw(Locks locks) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> locks.lock("left");
            case 2 -> locks.all("right", "left");
            case 3, 4 -> locks.readWrite("shelf").read();
            case 5 -> locks.readWrite("shelf").write();
            default -> locks.semaphore("seats", SEATS).permits(1 + random.nextInt(2));
        };
    }

    private void use(Session session, Lock lock) throws InterruptedException {
        Held held = lock.acquire(ACQUIRE_TIMEOUT);
        String queue = LockKey.queue(LockSpace.LOCKS, held.name()).utf8();
        long id = session.id();
        long token = held.token();
        notes.note(LockEvent.What.HOLDS, queue, id, token, held.validUntilNanos());
        held.onLost(() -> notes.note(LockEvent.What.LOST, queue, id, token, 0));
        try {
            for (int uses = random.nextInt(4); uses > 0 && held.isValid(); uses--) {
                notes.note(LockEvent.What.COUNTS, queue, id, token, held.validUntilNanos());
                writes.write(queue, id, token);
                think();
            }
        } finally {
            notes.note(LockEvent.What.LEAVES, queue, id, token, 0);
            held.close();
        }
        if (random.nextInt(4) == 0) {
            // A write after the release must change nothing.
            writes.write(queue, id, token);
        }
    }
}
