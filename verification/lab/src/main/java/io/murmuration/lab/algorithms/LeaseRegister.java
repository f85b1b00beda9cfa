package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;

/**
 * Election by a lease (Gray and Cheriton, 1989) in one shared register, such as a row of a
 * database. The holder writes its name and an expiry by its own clock, and renews it. Others take
 * over when their own clock has passed that expiry. Clocks that differ by more than {@link
 * #MAX_SKEW} make two leaders, and nobody leads for long without the register.
 */
public final class LeaseRegister extends Node {

    /** How long a lease lasts. The holder renews it after a third of that. */
    private static final long DURATION = 2 * TIMEOUT;

    /** The paper's allowance for the difference between two clocks. */
    public static final long MAX_SKEW = 20;

    private static final Lease FREE = new Lease(NONE, 0);

    public record Lease(int holder, long expiry) {}

    public record Read() implements Message {
        @Override
        public boolean isHeartbeat() {
            return true;
        }
    }

    public record CompareAndSet(Lease expected, Lease next) implements Message {
        @Override
        public boolean isHeartbeat() {
            return expected.holder == next.holder;
        }
    }

    /** The answer to both: what the register holds now. It is a heartbeat if the question was. */
    public record Value(Lease lease, boolean isHeartbeat) implements Message {}

    /** The register has the id n. It knows no time. */
    public static final class Register extends Node {

        private Lease lease = FREE;

        public Register(Setup setup) {
            super(setup);
        }

        @Override
        protected void receive(Stamped in) {
            if (in.message() instanceof CompareAndSet change && change.expected.equals(lease)) {
                lease = change.next;
            }
            send(in.from(), new Value(lease, in.message().isHeartbeat()));
        }

        @Override
        protected void tick() {}
    }

    private Lease known = FREE;

    public LeaseRegister(Setup setup) {
        super(setup);
    }

    @Override
    protected void tick() {
        if (every(HEARTBEAT)) {
            boolean renews = known.holder == id && now > known.expiry - 2 * DURATION / 3;
            boolean takesOver = now > known.expiry + MAX_SKEW;
            send(n, renews || takesOver ? new CompareAndSet(known, new Lease(id, now + DURATION)) : new Read());
        }
    }

    /** An answer that a newer one has overtaken is ignored. */
    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Value value && value.lease.expiry > known.expiry) {
            known = value.lease;
        }
    }

    @Override
    protected void restart() {
        known = FREE;
    }

    @Override
    protected int leader() {
        return now < known.expiry ? known.holder : NONE;
    }
}
