package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.lock.LockMessages;
import java.util.List;

/**
 * A client outside of the instances that takes one lock, again and again. It stays with the cluster
 * of its session, and relies on the lock while its own clock says that the session is valid.
 */
final class Locker extends Host {

    private static final long SECOND = DeployPlan.SECOND;
    private static final long DEADLINE = 2 * SECOND;
    private static final List<Long> TTL_MILLIS = List.of(3_000L, 10_000L, 25_000L, 45_000L);

    private final Calls calls = new Calls(this);
    private long session;
    private boolean isGranted;

    Locker(Deployment world, int place) {
        super(world, place, world.simulation().random("locker/" + place));
    }

    boolean holds() {
        return isGranted && isValid();
    }

    private boolean isValid() {
        return calls.validUntil(session) - now() > 0;
    }

    void work() {
        identity = 0;
        calls.endpoints(world.replicaEndpoints());
        session = calls.openSession(TTL_MILLIS.get(random.nextInt(TTL_MILLIS.size())), DEADLINE, response -> {
            if (response == null) {
                giveUp();
            } else {
                identity = calls.answeredBy;
                acquire(1 + random.nextInt(8));
            }
        });
    }

    private void acquire(int tries) {
        byte[] command = LockMessages.encode(
                Acquire.exclusive("lock", session, Bytes.of("owner")).atOnce());
        calls.write(session, command, DEADLINE, response -> {
            if (response instanceof Response.Done done
                    && LockMessages.decode(done.body()).isHeld()) {
                isGranted = true;
                world.tally().add(Count.LOCKS);
                world.message(() -> this + " has the lock of " + Judge.shown(identity));
                hold(now() + random.nextLong(random.nextInt(4) == 0 ? 60 * SECOND : 8 * SECOND));
            } else if (tries > 1 && isValid()) {
                after(SECOND, () -> acquire(tries - 1));
            } else {
                giveUp();
            }
        });
    }

    /** A holder that hears nothing from its cluster keeps the lock to the last moment. */
    private void hold(long untilNanos) {
        world.judge.holds(this);
        calls.endpoints(world.replicaEndpoints());
        if (isValid() && (now() < untilNanos || !world.judge.isAble(identity))) {
            after(SECOND / 2, () -> hold(untilNanos));
        } else {
            giveUp();
        }
    }

    private void giveUp() {
        isGranted = false;
        calls.closeSession(session, DEADLINE, response -> after(random.nextLong(2 * SECOND), this::work));
    }

    @Override
    public String toString() {
        return "locker" + place;
    }
}
