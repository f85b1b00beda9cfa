package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.store.NaiveQueues.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares holders and waiters with those of {@link NaiveQueues}, for random lock requests. */
class LockModelTest {

    private static final int STEPS = 600;
    private static final List<String> LOCKS = List.of("a", "b", "c");
    private static final String POOL = "pool";

    private final Queues queues = new Queues();
    private final NaiveQueues naive = new NaiveQueues();
    private Random random = new Random(0);
    private int grants;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void holdersAndWaitersEqualThoseOfTheModel(long seed) {
        random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            act();
            compare("seed " + seed + ", step " + step);
        }
        everyoneGoesAway();
        assertThat(queues.keys(Bytes.of("/_locks/"))).isEmpty();
        assertThat(grants).as("granted at once").isGreaterThan(STEPS / 12);
    }

    private void act() {
        int dice = random.nextInt(100);
        if (dice < 50) {
            ask();
        } else if (dice < 80) {
            giveBack();
        } else if (dice < 88) {
            endSession();
        } else if (dice < 96) {
            queues.logNanos += random.nextInt(8);
            elapse();
        } else {
            queues.restart();
        }
    }

    private void ask() {
        Acquire request = request();
        Wish wish = new Wish(request);
        if (random.nextInt(4) == 0) {
            request = request.atOnce();
        }
        elapse();
        Wish mine = naive.wishes.stream()
                .filter(other -> other.session == wish.session && other.owner.equals(wish.owner))
                .filter(other -> other.names.stream().anyMatch(wish.names::contains))
                .findFirst()
                .orElse(null);
        Grant grant;
        try {
            grant = queues.ask(request);
        } catch (CoordinationException refused) {
            assertThat(mine).as(refused.getMessage()).isNotNull();
            return;
        }
        if (mine != null) {
            boolean counted = mine.token != 0 || request.waits();
            mine.count += counted ? 1 : 0;
            mine.delayNanos = Math.max(mine.delayNanos, counted ? request.delayNanos() : 0);
            assertThat(grant.count()).isEqualTo(counted ? mine.count : 0);
        } else {
            boolean free = wish.names.stream().allMatch(name -> naive.isFree(name, wish));
            assertThat(grant.isHeld()).isEqualTo(free);
            if (free || request.waits()) {
                naive.wishes.add(wish);
                naive.grant(grant.revision(), queues.logNanos);
            }
        }
        grants += grant.isHeld() ? 1 : 0;
    }

    private Acquire request() {
        long session = 1L + random.nextInt(5);
        Bytes owner = Bytes.of(random.nextBoolean() ? "x" : "y");
        Acquire request = switch (random.nextInt(4)) {
            case 0 -> Acquire.permits(POOL, 1 + random.nextInt(3), NaiveQueues.LIMIT, session, owner);
            case 1 -> Acquire.all(several(), session, owner);
            case 2 -> Acquire.shared(one(), session, owner);
            default -> Acquire.exclusive(one(), session, owner);
        };
        return request.delayedBy(sometimes()).heldFor(sometimes());
    }

    private long sometimes() {
        return random.nextInt(5) == 0 ? 1 + random.nextInt(9) : 0;
    }

    private String one() {
        return LOCKS.get(random.nextInt(LOCKS.size()));
    }

    private List<String> several() {
        return List.copyOf(new TreeSet<>(List.of(one(), one()).stream().toList()));
    }

    private void giveBack() {
        elapse();
        if (naive.wishes.isEmpty()) {
            return;
        }
        Wish wish = naive.wishes.get(random.nextInt(naive.wishes.size()));
        String name = wish.names.get(random.nextInt(wish.names.size()));
        long token = random.nextBoolean() ? 0 : wish.token;
        Grant left = LockMessages.decode(queues.apply(
                LockMessages.encode(new Release(LockSpace.LOCKS, name, wish.session, Bytes.of(wish.owner), token))));
        wish.count--;
        assertThat(left.count()).isEqualTo(wish.count);
        if (wish.count == 0) {
            naive.wishes.remove(wish);
            naive.grant(left.revision(), queues.logNanos);
        }
    }

    private void endSession() {
        long session = 1L + random.nextInt(5);
        queues.end(session);
        queues.live.add(session);
        naive.endSession(session, queues.logNanos);
        naive.grant(queues.store.revision(), queues.logNanos);
    }

    private void elapse() {
        queues.pass(0);
        if (naive.elapsed(queues.logNanos)) {
            naive.grant(queues.store.revision(), queues.logNanos);
        }
    }

    private void everyoneGoesAway() {
        for (long session = 1; session <= 5; session++) {
            queues.end(session);
        }
        queues.pass(1_000);
    }

    private void compare(String when) {
        for (String name : List.of("a", "b", "c", POOL)) {
            List<String> found = new ArrayList<>();
            for (LockEntry entry : queues.requests(name)) {
                found.add(entry.names() + " " + entry.mode() + " " + entry.permits() + " of " + entry.session() + "/"
                        + entry.owner() + " x" + entry.count()
                        + (entry.token() == 0 ? " waits" : " token " + entry.token()));
            }
            List<String> expected = naive.of(name).stream().map(Wish::toString).toList();
            assertThat(found).as("%s, lock %s", when, name).isEqualTo(expected);
        }
    }
}
