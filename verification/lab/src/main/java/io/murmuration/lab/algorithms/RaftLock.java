package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Client.Reply;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.LockClient;
import io.murmuration.lab.model.Stamped;

/**
 * The smallest lock in a Raft log, to stand beside {@link Redlock}. The slot of a grant is its
 * fencing token. The leader ends a lock after its time to live, which it counts in ticks. A pause
 * of the holder gives two holders here too; the token is what stops the first.
 */
public final class RaftLock extends RaftAdapter {

    public static final String LOCK = "lock ";
    public static final String GRANTED = "granted";

    private static final String UNLOCK = "unlock ";
    private static final String EXPIRE = "expire ";

    private String holder = "";
    private long grantedAtTick;

    public RaftLock(Setup setup) {
        super(setup);
    }

    @Override
    protected String apply(int slot, String request) {
        if (request.startsWith(LOCK) && holder.isEmpty()) {
            holder = request.substring(LOCK.length());
            grantedAtTick = ticks;
            return GRANTED;
        }
        if (request.equals(UNLOCK + holder) || request.equals(EXPIRE + holder)) {
            holder = "";
        }
        return request.startsWith(LOCK) ? "busy" : "done";
    }

    @Override
    protected void tick() {
        super.tick();
        boolean expired = !holder.isEmpty() && (ticks - grantedAtTick) * TICK > LockClient.TTL;
        if (expired && leader() == id && every(HEARTBEAT)) {
            propose(EXPIRE + holder);
        }
    }

    /** Asks one replica, and the next one if that is silent. */
    public static final class Client extends LockClient {

        private String attempt = "";
        private int attempts;
        private long startedAt;
        private long retryAt;

        public Client(Setup setup) {
            super(setup);
        }

        @Override
        protected void acquire() {
            if (!attempt.isEmpty() && now > startedAt + TIMEOUT) {
                contact = (contact + 1) % n;
                release();
            }
            if (attempt.isEmpty() && now >= retryAt) {
                attempt = id + ":" + ++attempts;
                startedAt = now;
                send(contact, new Request(LOCK + attempt));
            }
        }

        @Override
        protected void receive(Stamped in) {
            if (holds()
                    || !(in.message() instanceof Reply reply)
                    || !reply.request().equals(LOCK + attempt)) {
                return;
            }
            if (!reply.value().equals(GRANTED)) {
                attempt = "";
                retryAt = now + random.nextLong(TIMEOUT);
            } else if (TTL - (now - startedAt) > WORK + TICK) {
                enter(reply.slot());
            }
        }

        @Override
        protected void release() {
            send(contact, new Request(UNLOCK + attempt));
            attempt = "";
        }
    }
}
