package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.lock.Deadlock;
import io.murmuration.consensus.lock.DeadlockQuery;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.store.NaiveTrees.Wish;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Compares holders, waiters, tokens and deadlocks with those of {@link NaiveTrees}, for random
 * paths. Sessions are killed, and the store starts again from its snapshot.
 */
class TreeLockModelTest {

    private static final int STEPS = 60;
    private static final int SESSIONS = 4;

    /** One begins like another, and a dash sorts before a slash. */
    private static final List<String> PARTS = List.of("a", "a", "a", "ab", "a-");

    private Queues queues = new Queues();
    private NaiveTrees model = new NaiveTrees();
    private Random random = new Random(0);

    /** All requests that were ever granted. */
    private final List<Wish> granted = new ArrayList<>();

    private int passing;
    private int inDeadlock;
    private int delayed;

    @Test
    void grantsTokensAndDeadlocksEqualThoseOfTheModel() {
        for (long seed = 1; seed <= Long.getLong("murmuration.seeds", 60); seed++) {
            queues = new Queues();
            model = new NaiveTrees();
            random = new Random(seed);
            granted.clear();
            for (int step = 0; step < STEPS; step++) {
                try {
                    act();
                    model.grant(queues.store.revision(), queues.logNanos);
                    compare();
                    checkGrants();
                    compareDeadlocks();
                } catch (AssertionError | RuntimeException failure) {
                    throw new AssertionError("seed " + seed + ", step " + step, failure);
                }
            }
            queues.end(1L, 2L, 3L, 4L);
            queues.pass(1_000);
            assertThat(queues.keys(LockSpace.LOCKS.prefix())).as("seed " + seed).isEmpty();
        }
        assertThat(List.of(passing, inDeadlock, delayed)).doesNotContain(0);
    }

    private void act() {
        int dice = random.nextInt(100);
        if (dice < 55 || model.wishes.isEmpty()) {
            ask();
        } else if (dice < 82) {
            release(model.wishes.get(random.nextInt(model.wishes.size())));
        } else if (dice < 90) {
            long session = 1L + random.nextInt(SESSIONS);
            queues.end(session);
            queues.live.add(session);
            model.endSession(session, queues.logNanos);
            delayed += model.delays.size();
        } else if (dice < 97) {
            queues.pass(random.nextInt(8));
            model.elapsed(queues.logNanos);
        } else {
            queues.restart();
        }
    }

    private Acquire request() {
        long session = 1L + random.nextInt(SESSIONS);
        Bytes owner = Bytes.of(random.nextInt(4) == 0 ? "y" : "x");
        List<String> parts = new ArrayList<>();
        for (int depth = 1 + random.nextInt(4); depth > 0; depth--) {
            parts.add(PARTS.get(random.nextInt(PARTS.size())));
        }
        String path = String.join("/", parts);
        Acquire request = random.nextInt(6) == 0
                ? Acquire.exclusive(random.nextBoolean() ? "a" : "a/", session, owner)
                : Acquire.tree(path, random.nextBoolean() ? LockMode.SHARED : LockMode.EXCLUSIVE, session, owner);
        request = request.delayedBy(sometimes()).heldFor(sometimes());
        return random.nextInt(8) == 0 ? request.atOnce() : request;
    }

    private long sometimes() {
        return random.nextInt(6) == 0 ? 1 + random.nextInt(9) : 0;
    }

    private void ask() {
        Acquire request = request();
        Wish wish = new Wish(request, queues.store.revision() + 1);
        Wish mine = model.wishes.stream()
                .filter(other -> other.hasOwnerOf(wish) && other.overlaps(wish) && other.name.equals(wish.name))
                .findFirst()
                .orElse(null);
        if (mine == null) {
            model.place(wish);
            passing += wish.place < wish.ticket ? 1 : 0;
            assertEquals(model.isFree(wish), queues.ask(request).isHeld());
            if (model.isFree(wish) || request.waits()) {
                model.wishes.add(wish);
            }
        } else if (mine.request.mode() == request.mode() && mine.token == 0 && !request.waits()) {
            assertEquals(0, queues.ask(request).count());
        } else if (mine.request.mode() == request.mode() && request.holdNanos() == mine.request.holdNanos()) {
            queues.ask(request);
            mine.count++;
            mine.delayNanos = Math.max(mine.delayNanos, request.delayNanos());
        } else {
            assertEquals(
                    Reason.HELD_OTHERWISE,
                    Stores.refused(() -> queues.ask(request)).reason());
        }
    }

    private void release(Wish wish) {
        Acquire request = wish.request;
        Grant left = LockMessages.decode(queues.apply(LockMessages.encode(
                new Release(request.space(), wish.name, request.session(), request.owner(), wish.token))));
        wish.count--;
        assertEquals(wish.count, left.count());
        model.wishes.removeIf(each -> each.count == 0);
    }

    private void compare() {
        List<List<?>> found = queues.keys(LockSpace.LOCKS.prefix()).stream()
                .filter(key -> LockKey.of(key.key()) != null)
                .map(LockEntry::of)
                .sorted(Comparator.comparingLong(LockEntry::ticket))
                .<List<?>>map(each -> List.of(each.space(), each.names(), each.ticket(), each.count(), each.token()))
                .toList();
        List<List<?>> expected = model.wishes.stream()
                .<List<?>>map(each ->
                        List.of(each.request.space(), each.request.names(), each.ticket, each.count, each.token))
                .toList();
        assertEquals(expected, found);
    }

    /** Of two requests that exclude each other, the later is granted when the other is gone. */
    private void checkGrants() {
        for (Wish wish : model.wishes) {
            if (wish.token != 0 && !granted.contains(wish)) {
                for (Wish earlier : granted) {
                    assertTrue(
                            !earlier.excludes(wish) || (earlier.token < wish.token && !model.wishes.contains(earlier)));
                }
                granted.add(wish);
            }
        }
    }

    private List<Deadlock> find(DeadlockQuery query) {
        Deadlock.Found found = DeadlockQuery.decode(queues.store.query(ByteBuffer.wrap(query.encode())));
        assertFalse(found.more());
        return found.deadlocks();
    }

    private void compareDeadlocks() {
        boolean any = false;
        for (Wish wish : model.wishes) {
            if (wish.token == 0) {
                boolean stuck = model.isInDeadlock(wish);
                List<Deadlock> circles = find(new DeadlockQuery(
                        wish.request.session(), wish.request.owner(), wish.ticket, Long.MAX_VALUE, List.of()));
                assertEquals(stuck ? 1 : 0, circles.size(), "circles of a request");
                circles.forEach(this::assertIsCircle);
                any |= stuck;
            }
        }
        List<Deadlock> all = find(DeadlockQuery.ALL);
        assertEquals(any, !all.isEmpty(), "any circle");
        all.forEach(this::assertIsCircle);
        inDeadlock += all.size();
    }

    private void assertIsCircle(Deadlock circle) {
        for (int i = 0; i < circle.length(); i++) {
            Deadlock.Step step = circle.steps().get(i);
            Wish waiter = withTicket(step.ticket());
            Wish next = withTicket(circle.steps().get((i + 1) % circle.length()).ticket());
            assertTrue(model.wishes.stream()
                    .anyMatch(blocker -> blocker.token == step.token()
                            && waiter.waitsFor(blocker)
                            && (blocker.token == 0 ? blocker.ticket == next.ticket : blocker.waitsFor(next))));
        }
    }

    private Wish withTicket(long ticket) {
        return model.wishes.stream()
                .filter(wish -> wish.ticket == ticket)
                .findFirst()
                .orElseThrow();
    }
}
