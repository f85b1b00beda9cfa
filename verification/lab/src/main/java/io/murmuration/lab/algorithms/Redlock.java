package io.murmuration.lab.algorithms;

import static io.murmuration.lab.model.LockClient.TTL;

import io.murmuration.lab.model.LockClient;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import java.util.Set;
import java.util.TreeSet;

/**
 * Redlock (Sanfilippo, "Distributed locks with Redis"): n independent servers, each with a key that
 * expires. A client holds the lock if it has set the key on a majority, for the validity time that
 * is left. A pause of the holder, or a server's clock that jumps, gives two holders (Kleppmann,
 * "How to do distributed locking", 2016).
 *
 * <p>Redlock has no fencing token. The fenced variant adds one with a second round: each server
 * keeps a counter on disk, and the client raises it on a majority.
 */
public final class Redlock extends Node {

    /** {@code SET key value NX PX ttl}. The value is unique to one attempt of one client. */
    public record SetIfAbsent(String value) implements Message {}

    public record SetReply(String value, boolean ok, int counter) implements Message {}

    public record DeleteIfEqual(String value) implements Message {}

    /** Of the fenced variant only, like {@link Raised} and the counter. */
    public record Raise(String value, int token) implements Message {}

    public record Raised(String value) implements Message {}

    private String value = "";
    private long expiry;
    private long availableAt;
    private boolean started;
    private int counter;

    /** Creates a server. */
    public Redlock(Setup setup) {
        super(setup);
    }

    @Override
    protected void receive(Stamped in) {
        if (now < availableAt) {
            return;
        }
        if (in.message() instanceof SetIfAbsent set) {
            boolean absent = value.isEmpty() || now >= expiry;
            if (absent) {
                value = set.value;
                expiry = now + TTL;
            }
            send(in.from(), new SetReply(set.value, absent, counter));
        } else if (in.message() instanceof DeleteIfEqual delete && delete.value.equals(value)) {
            value = "";
        } else if (in.message() instanceof Raise raise && raise.token > counter) {
            counter = raise.token;
            send(in.from(), new Raised(raise.value));
        }
    }

    @Override
    protected void tick() {}

    /**
     * The key is in memory. Delayed restart: the server waits until a lost key would have expired.
     */
    @Override
    protected void restart() {
        value = "";
        // The first start is no crash.
        availableAt = started ? now + TTL : 0;
        started = true;
    }

    /** The algorithm is in the client. */
    public static final class Client extends LockClient {

        /** The allowance for clocks that run at different rates. */
        private static final long CLOCK_DRIFT = TTL / 100 + 2;

        private final boolean fenced;
        private final Set<Integer> locked = new TreeSet<>();
        private final Set<Integer> raised = new TreeSet<>();
        private String attempt = "";
        private int attempts;
        private int token;
        private long startedAt;
        private long retryAt;

        public Client(Setup setup, boolean fenced) {
            super(setup);
            this.fenced = fenced;
        }

        /**
         * Asks all servers at once. An attempt without a majority in time is undone, and repeated
         * after a random delay; refusals do not end it sooner.
         */
        @Override
        protected void acquire() {
            if (attempt.isEmpty() && now >= retryAt) {
                attempt = id + ":" + ++attempts;
                startedAt = now;
                token = 0;
                locked.clear();
                raised.clear();
                broadcast(new SetIfAbsent(attempt));
            } else if (!attempt.isEmpty() && now > startedAt + TIMEOUT) {
                release();
                retryAt = now + random.nextLong(TIMEOUT);
            }
        }

        @Override
        protected void receive(Stamped in) {
            if (in.message() instanceof SetReply reply && reply.value.equals(attempt) && reply.ok) {
                if (locked.size() < majority() && locked.add(in.from())) {
                    onLocked(reply.counter);
                }
            } else if (in.message() instanceof Raised reply && reply.value.equals(attempt)) {
                if (raised.add(in.from()) && raised.size() == majority()) {
                    enterIfValid();
                }
            }
        }

        private void onLocked(int counter) {
            token = fenced ? Math.max(token, counter + 1) : 0;
            if (locked.size() == majority() && fenced) {
                broadcast(new Raise(attempt, token));
            } else if (locked.size() == majority()) {
                enterIfValid();
            }
        }

        /** The validity time must suffice for the work. */
        private void enterIfValid() {
            long validity = TTL - (now - startedAt) - CLOCK_DRIFT;
            if (validity > WORK) {
                enter(token);
            }
        }

        /** Also goes to servers that seemed to refuse: their answer may be lost. */
        @Override
        protected void release() {
            broadcast(new DeleteIfEqual(attempt));
            attempt = "";
        }
    }
}
