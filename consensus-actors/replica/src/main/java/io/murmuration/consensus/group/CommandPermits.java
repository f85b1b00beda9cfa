package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.CloseSession;
import io.murmuration.consensus.exchange.Request.Command;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the queued commands the {@link Permit} lets a leader propose. The others wait at
 * the end of the queue, each with the later ones of its session, or are refused with the reason.
 */
final class CommandPermits {

    private static final Refusal NOT_RECORDED = Refusal.notPermitted(
            Outcome.NOT_DONE,
            "the arbiter has not recorded yet for how long this session may rely on what it is granted: retry, and"
                    + " check that the leader reaches the arbiter");

    /** What the entries up to an index may grant. */
    private record Proposed(long index, QuietTimes reliance) {}

    private final ReplicaContext context;
    private final LongUnaryOperator ttlNanos = this::ttlNanos;
    private final RequestQueue behind = new RequestQueue(8);
    private final Set<Long> waitingSessions = new TreeSet<>();
    private final ArrayDeque<Proposed> unapplied = new ArrayDeque<>();

    /** The longest reliance among the commands that {@link #sort} has passed last. */
    private QuietTimes passed = QuietTimes.NONE;

    private int waiting;

    /** Since when there have been commands that wait. */
    private long sinceNanos;

    CommandPermits(ReplicaContext context) {
        this.context = context;
    }

    /** Returns how many commands of the queue were found to wait. */
    int waiting() {
        return waiting;
    }

    /** Moves the commands that must wait to the end of the queue, or refuses them. */
    void sort(RequestQueue queue) {
        sinceNanos = waiting == 0 ? context.nowNanos() : sinceNanos;
        passed = QuietTimes.NONE;
        boolean isOpen = context.gate.isOpen();
        boolean mayWait = isOpen
                ? context.nowNanos() - sinceNanos < PermitGate.MAX_TICKS * context.settings.tickNanos()
                : context.gate.mayWait();
        Refusal tooEarly = tooEarly();
        int passing = 0;
        for (int i = 0; i < queue.count(); i++) {
            Request request = CommandHandler.innerOf(queue.request(i));
            if (isOpen && tooEarly != null && request instanceof Command command && !keepsGroup(command)) {
                context.refuse(queue.origin(i), queue.request(i).id(), tooEarly);
            } else if (isOpen ? passes(request) : needsNoPermit(request)) {
                queue.copy(i, passing++, 0);
            } else if (mayWait) {
                behind.add(queue.origin(i), queue.request(i), 0);
            } else {
                Refusal refusal = isOpen ? NOT_RECORDED : context.gate.refusal(Outcome.NOT_DONE);
                context.refuse(queue.origin(i), queue.request(i).id(), refusal);
            }
        }
        queue.remove(passing, queue.count());
        waiting = behind.count();
        for (int i = 0; i < waiting; i++) {
            queue.add(behind.origin(i), behind.request(i), 0);
        }
        behind.clear();
        waitingSessions.clear();
    }

    /** A node that stops in a pause must still give its logs, and can open no session then. */
    private boolean needsNoPermit(Request request) {
        return request instanceof Command command && command.session() == 0 && keepsGroup(command);
    }

    private boolean keepsGroup(Command command) {
        return context.state.machine().keepsGroup(ByteBuffer.wrap(command.command()));
    }

    private @Nullable Refusal tooEarly() {
        String why = context.whyNoCommands();
        return why.isEmpty() ? null : Refusal.notPermitted(Outcome.NOT_DONE, why);
    }

    private boolean passes(Request request) {
        if (!(request instanceof Command command)) {
            return !(request instanceof CloseSession close && waitingSessions.contains(close.session()));
        }
        if (!waitingSessions.isEmpty() && waitingSessions.contains(command.session())) {
            return false;
        }
        QuietTimes reliance = context.state.machine().relianceOf(ByteBuffer.wrap(command.command()), ttlNanos);
        if (reliance.equals(QuietTimes.NONE)) {
            return true;
        }
        if (context.gate.permit().mayGrant(reliance, context.nowNanos())) {
            passed = passed.max(reliance);
            return true;
        }
        if (command.session() != 0) {
            waitingSessions.add(command.session());
        }
        return false;
    }

    private long ttlNanos(long session) {
        SessionTable table = context.state.sessions();
        return table.isOpen(session) ? table.ttlMillis(session) * 1_000_000L : 0;
    }

    /** The commands that have passed are in the log. */
    void proposed() {
        forgetApplied();
        if (!passed.equals(QuietTimes.NONE)) {
            unapplied.add(new Proposed(context.raft().lastIndex(), passed));
        }
    }

    private void forgetApplied() {
        while (!unapplied.isEmpty() && unapplied.peekFirst().index() <= context.state.index()) {
            unapplied.removeFirst();
        }
    }

    /** Returns for how long holders may rely on what is applied or proposed. */
    QuietTimes reliance() {
        forgetApplied();
        QuietTimes reliance = context.state.machine().reliance(ttlNanos, context.logNanos());
        for (Proposed each : unapplied) {
            reliance = reliance.max(each.reliance());
        }
        return reliance;
    }

    /** The queue was emptied. */
    void forgetQueue() {
        waiting = 0;
    }
}
