package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.DurableLife;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Shortage;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.entity.Loss;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The lives of one account at one holder, and the orders that wait for them. */
final class Life {

    private static final Loss HALTED = Loss.unknown(Reason.UNAVAILABLE, "its life has ended");
    private static final Loss THROWN = Loss.dropped(Reason.MACHINE, "its handler has thrown");

    private record Waiting(
            Order order, long arrival, Step.@Nullable Settlement settlement, BiConsumer<Ending, Account> ended) {}

    /** Two refusals are equal if nothing has changed between them. */
    private record Refusal(Bytes item, Shortage shortage, long takenBytes, long minute, long cutUntil) {}

    private final Bank bank;
    private final Holder holder;
    private final String id;
    private final ArrayDeque<Waiting> backlog = new ArrayDeque<>();
    private Actor actor;
    private @Nullable Refusal refusal;
    private int refusals;

    Life(Bank bank, Holder holder, String id) {
        this.bank = bank;
        this.holder = holder;
        this.id = id;
        actor = new Actor();
    }

    void arrive(Order order, Step.@Nullable Settlement settlement, BiConsumer<Ending, Account> ended) {
        backlog.add(new Waiting(order, ++holder.arrivals, settlement, ended));
        actor.offerSoon();
    }

    /** @param halts whether it ends in the middle of a command, too */
    void replace(boolean halts) {
        if (halts || actor.taken == null) {
            abandon();
            actor = new Actor();
            actor.offerSoon();
        }
    }

    void abandon() {
        Waiting taken = actor.taken;
        if (taken != null) {
            taken.ended().accept(Ending.postponed(HALTED), actor.answer);
        }
    }

    private void refused(Bytes item, Shortage shortage) {
        long minute = bank.nowNanos() / (60 * DurablePlan.SECOND);
        Refusal next = new Refusal(item, shortage, bank.takenBytes(), minute, holder.cutUntil);
        // A node that is cut off may fail to store the shortage.
        refusals = next.equals(refusal) && bank.nowNanos() > holder.cutUntil ? refusals + 1 : 1;
        refusal = next;
        Invariant.WAITS_QUIETLY.require(refusals < 4, () -> holder + " runs " + id + " again: " + next);
    }

    private final class Actor implements DurableLife.Effects<Waiting> {

        private final DurableLife<Waiting> life = new DurableLife<>(bank.target(id), holder.guard, this);
        private Account answer = Account.of(null);
        private @Nullable Waiting taken;
        private @Nullable Waiting offered;

        void offerSoon() {
            holder.after(bank.upTo(DurablePlan.MILLI), () -> ifAlive(this::offer));
        }

        private void offer() {
            Waiting first = backlog.peek();
            if (first != null && taken == null && offered == null) {
                offered = first;
                life.offer(new DurableLife.Offer<>(first, first.arrival(), first.settlement()));
            }
        }

        private void ifAlive(Runnable work) {
            if (actor == this) {
                work.run();
            }
        }

        @Override
        public void load(EntityQuery.Load query) {
            holder.query(query, EntityCodec::decodeLoaded, loaded -> ifAlive(() -> life.loaded(loaded)), this::failed);
        }

        /** The step gets the quota of this moment. */
        @Override
        public void write(Step step) {
            holder.write(
                    new Step(bank.target(id), step.guard(), step.stateRevision(), step.settlement(), step.change()),
                    result -> ifAlive(() -> life.written(result)),
                    this::failed);
        }

        private void failed(CoordinationException why) {
            ifAlive(() -> life.failed(why));
        }

        @Override
        public boolean take(Waiting command) {
            taken = backlog.remove();
            offered = null;
            return true;
        }

        @Override
        public DurableLife.Decision decide(Waiting command, @Nullable Bytes state) {
            bank.message(() -> holder + " decides " + command.order() + " at " + id);
            if (bank.fails(command.order())) {
                return DurableLife.Decision.refused(Ending.failed(THROWN));
            }
            answer = Account.of(state);
            return new DurableLife.Decision(answer.handle(id, command.order(), bank), null);
        }

        @Override
        public void ended(Waiting command, Ending ending) {
            taken = null;
            if (command.settlement() != null
                    && ending.kind() == Ending.Kind.POSTPONED
                    && ending.shortage().need().heapBytes() > 0
                    && !ending.shortage().isTick()) {
                refused(command.settlement().name(), ending.shortage());
            }
            command.ended().accept(ending, answer);
            offerSoon();
        }

        /** The node takes no notice, and offers its orders again. */
        @Override
        public void fenced() {
            offered = null;
            holder.after(DurablePlan.SECOND, this::offerSoon);
        }

        @Override
        public long arrivals() {
            return holder.arrivals;
        }
    }
}
