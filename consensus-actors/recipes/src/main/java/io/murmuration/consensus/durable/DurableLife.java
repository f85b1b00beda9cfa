package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.EntityCommand.Verdict;
import io.murmuration.consensus.entity.Loss;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one life of a durable entity, one at a time. A command ends only when the
 * store has confirmed, under the slot's guard, the state on which its answer rests: by the step of
 * its effect, or by a read that began after the command had arrived.
 *
 * <p>The copy of the state is only a guess at what the store has. If a step or a read finds another
 * revision, as after a write with an unknown outcome, the command is decided again.
 *
 * @param <C> commands
 */
public final class DurableLife<C> {

    /** Actions of a life. They must not call back. */
    public interface Effects<C> {

        /** Reads linearizably; answered by {@link #loaded} or {@link #failed}. */
        void load(EntityQuery.Load query);

        /** Answered by {@link #written} or {@link #failed}. */
        void write(Step step);

        /** The life begins a command. Returns false if that is no longer meant for it. */
        boolean take(C command);

        /** Runs the application's handler. The state is null if there is none. */
        Decision decide(C command, @Nullable Bytes state);

        /** A command that was taken has ended. Without a loss, its last decision holds. */
        void ended(C command, Ending ending);

        /** The slot no longer runs under the guard's token. */
        void fenced();

        /** Returns the number of the last command that has arrived at this node. */
        long arrivals();
    }

    /**
     * What a handler has decided.
     *
     * @param refusal null unless it has failed
     */
    public record Decision(Step.Change change, @Nullable Ending refusal) {

        public static Decision refused(Ending why) {
            return new Decision(Step.Change.NONE, why);
        }
    }

    /**
     * A command that waits for this life.
     *
     * @param arrival its number; see {@link Effects#arrivals}
     * @param settlement null unless it is a reminder or a stored message
     */
    public record Offer<C>(C command, long arrival, Step.@Nullable Settlement settlement) {

        /** Only a reminder is likely to be cancelled between its read and its turn. */
        private Step.@Nullable Settlement toCheck() {
            return settlement != null && settlement.isOfReminder() ? settlement : null;
        }
    }

    private enum Phase {
        IDLE,
        /** The command is not decided yet. */
        LOADING,
        /** The command is decided, and changes nothing. */
        CONFIRMING,
        WRITING,
        /** The effect of a reminder or a stored message has found no room. */
        MEASURING
    }

    private static final int MAX_DECISIONS = 4;
    private static final Loss FENCED = Loss.dropped(Reason.NOT_HOLDER, "its slot has moved, and nothing was saved");
    private static final Loss CONTENDED =
            Loss.dropped(Reason.STALE_VERSION, "something else keeps changing its state, and nothing was saved");

    private final Target entity;
    private final Compare guard;
    private final Effects<C> effects;
    private @Nullable Bytes state;
    private long revision = Step.ANY;

    /** The commands up to this one had arrived before the store last confirmed the state. */
    private long confirmedArrivals;

    /** What that becomes if the request that is under way succeeds. */
    private long askedArrivals;

    private Phase phase = Phase.IDLE;
    private @Nullable Offer<C> current;

    /** The command that has come in place of the current one, which was not taken. */
    private @Nullable Offer<C> instead;

    private Step.Change change = Step.Change.NONE;

    /** How a command that changes nothing ends, once the state is confirmed. */
    private Ending confirmed = Ending.SETTLED;

    private boolean isTaken;
    private int decisions;

    public DurableLife(Target entity, Compare guard, Effects<C> effects) {
        this.entity = entity;
        this.guard = guard;
        this.effects = effects;
    }

    /** Returns whether it has taken a command, which has not ended. */
    public boolean isBusy() {
        return isTaken;
    }

    /**
     * Offers the next command. It is taken only when the state is known, so it goes to the next
     * life if this one ends before.
     */
    public void offer(Offer<C> offer) {
        if (phase != Phase.IDLE) {
            instead = isTaken ? null : offer;
            return;
        }
        current = offer;
        decisions = 0;
        if (revision == Step.ANY || offer.toCheck() != null) {
            load(Phase.LOADING);
        } else {
            decide();
        }
    }

    private Offer<C> current() {
        return Objects.requireNonNull(current);
    }

    private void load(Phase then) {
        phase = then;
        askedArrivals = effects.arrivals();
        effects.load(new EntityQuery.Load(entity, guard, revision, current().toCheck(), null));
    }

    public void loaded(EntityQuery.Loaded loaded) {
        Verdict verdict = loaded.verdict();
        if (verdict == Verdict.FENCED) {
            fenced();
        } else if (verdict == Verdict.GONE) {
            end(Ending.GONE);
        } else if (phase == Phase.MEASURING) {
            end(new Ending(confirmed.kind(), confirmed.loss(), loaded.shortage()));
        } else {
            confirmedArrivals = askedArrivals;
            state = verdict == Verdict.STALE ? loaded.state() : state;
            revision = loaded.stateRevision();
            if (phase == Phase.CONFIRMING && verdict == Verdict.DONE) {
                end(confirmed);
            } else {
                decide();
            }
        }
    }

    private void decide() {
        if (!take()) {
            return;
        } else if (++decisions > MAX_DECISIONS) {
            end(Ending.postponed(CONTENDED));
            return;
        }
        Offer<C> offer = current();
        Decision decision = effects.decide(offer.command(), state);
        change = decision.change();
        // A refusal is confirmed like an answer: the state that has caused it may be outdated.
        confirmed = Objects.requireNonNullElse(decision.refusal(), Ending.SETTLED);
        if (decision.refusal() == null && (offer.settlement() != null || !change.equals(Step.Change.NONE))) {
            phase = Phase.WRITING;
            askedArrivals = effects.arrivals();
            effects.write(new Step(entity, guard, revision, offer.settlement(), change));
        } else if (offer.arrival() <= confirmedArrivals) {
            end(confirmed);
        } else {
            load(Phase.CONFIRMING);
        }
    }

    /** Returns false, and goes on with the next command, if the current one was withdrawn. */
    private boolean take() {
        Offer<C> next = instead;
        instead = null;
        if (isTaken || effects.take(current().command())) {
            isTaken = true;
            return true;
        }
        rest();
        if (next != null) {
            offer(next);
        }
        return false;
    }

    public void written(EntityCommand.Result result) {
        switch (result.verdict()) {
            case DONE -> {
                if (change.state() != null || change.deletes()) {
                    state = change.state();
                    revision = state == null ? 0 : result.revision();
                }
                confirmedArrivals = askedArrivals;
                end(Ending.SETTLED);
            }
            case FENCED -> fenced();
            case STALE -> load(Phase.LOADING);
            case GONE -> end(Ending.GONE);
        }
    }

    /** The read or the write has failed. */
    public void failed(CoordinationException why) {
        if (phase == Phase.MEASURING) {
            end(confirmed);
        } else if (phase != Phase.WRITING) {
            end(Ending.postponed(Loss.dropped(why.reason(), "its state cannot be read: " + why.getMessage())));
        } else if (why.outcome() != Outcome.NOT_DONE) {
            // No later command may be answered from a state that this write has replaced.
            confirmedArrivals = 0;
            end(Ending.postponed(Loss.unknown(why.reason(), "it may have been saved or not: " + why.getMessage())));
        } else {
            Loss loss = Loss.dropped(why.reason(), "nothing was saved: " + why.getMessage());
            confirmed = why.reason() == Reason.TOO_LARGE ? Ending.failed(loss) : Ending.postponed(loss);
            if (current().settlement() == null || loss.reason() != Reason.QUOTA) {
                end(confirmed);
            } else {
                phase = Phase.MEASURING;
                effects.load(
                        new EntityQuery.Load(entity, guard, revision, current().settlement(), change));
            }
        }
    }

    /** A command that was not taken goes to the slot's next node. */
    private void fenced() {
        revision = Step.ANY;
        confirmedArrivals = 0;
        instead = null;
        effects.fenced();
        if (isTaken) {
            end(Ending.postponed(FENCED));
        } else {
            rest();
        }
    }

    private void end(Ending ending) {
        if (take()) {
            C command = current().command();
            rest();
            effects.ended(command, ending);
        }
    }

    private void rest() {
        phase = Phase.IDLE;
        current = null;
        change = Step.Change.NONE;
        isTaken = false;
    }
}
