package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.BarrierCommand.Answer;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.PartyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A latch by a model of its own, with the answers that clients should get. */
final class LatchOracle implements RecipeOracle {

    private final StackCluster cluster;
    private final Map<Bytes, BarrierCommand> asked = new HashMap<>();

    /** Answers that were given and have not reached a client. */
    private final Map<Bytes, List<Bytes>> untold = new HashMap<>();

    /** The sessions of those who have promised to count down, by their number. */
    private final Map<Long, Long> promises = new TreeMap<>();

    /** What those who wait should see at each revision: true = open, false = broken. */
    private final Map<Long, Boolean> ends = new TreeMap<>();

    /** What is left; -1 = the latch was not used yet, or reset. */
    private int left = -1;

    private boolean broken;

    LatchOracle(StackCluster cluster) {
        this.cluster = cluster;
    }

    /** Called before a client sends this command, possibly several times. */
    void asks(BarrierCommand command, byte[] encoded) {
        asked.put(Bytes.copyOf(encoded), command);
    }

    @Override
    public void applied(byte[] encoded, byte[] answer, @Nullable Changed made) {
        BarrierCommand command = asked.get(Bytes.wrap(encoded));
        if (command == null) {
            return;
        }
        long revision = made == null ? 0 : made.revision();
        String expected = expected(command, revision);
        String got;
        try {
            Answer given = BarrierMessages.decodeAnswer(answer);
            got = given.number() + " " + given.state();
        } catch (CoordinationException refused) {
            got = refused.reason().toString();
        }
        String actual = got;
        Invariant.LATCHES.require(
                expected.equals(actual), () -> command + " was answered with " + actual + ", not " + expected);
        untold.computeIfAbsent(Bytes.copyOf(encoded), none -> new ArrayList<>()).add(Bytes.copyOf(answer));
        note(revision);
    }

    /** Applies a command to the model; returns the answer. */
    private String expected(BarrierCommand command, long revision) {
        if (command instanceof BarrierCommand.Reset) {
            int gone = (left < 0 ? 0 : 1) + promises.size();
            promises.clear();
            left = -1;
            broken = false;
            return gone + " " + PartyState.GONE;
        } else if (command instanceof BarrierCommand.Promise promise) {
            if (revision == 0) {
                // The model does not know which sessions live.
                return Reason.UNKNOWN_SESSION.toString();
            }
            left = left < 0 ? promise.total() : left;
            promises.put(revision, promise.session());
            return revision + " " + state();
        }
        BarrierCommand.Count count = (BarrierCommand.Count) command;
        if (count.party() != 0 && !promises.remove(count.party(), count.session())) {
            return Reason.NOT_HOLDER.toString();
        }
        left = Math.max(0, (left < 0 ? count.total() : left) - count.by());
        return left + " " + state();
    }

    private PartyState state() {
        return left == 0 ? PartyState.GONE : broken ? PartyState.BROKEN : PartyState.WAITING;
    }

    private void note(long revision) {
        if (revision != 0 && (left == 0 || broken)) {
            ends.put(revision, left == 0);
        }
    }

    @Override
    public void ended(long[] sessions, @Nullable Changed made) {
        boolean breaks = false;
        for (long session : sessions) {
            breaks |= promises.values().removeIf(each -> each == session);
        }
        if (breaks && left > 0 && !broken) {
            broken = true;
            cluster.tally().add(Count.LATCHES_BROKEN);
        }
        note(made == null ? 0 : made.revision());
    }

    /** Called when a client was given this answer to its command. */
    void told(byte[] command, byte[] answer) {
        List<Bytes> answers = untold.getOrDefault(Bytes.wrap(command), List.of());
        Invariant.LATCHES.require(
                answers.remove(Bytes.wrap(answer)), () -> "a client got an answer that was never given, or not to it");
    }

    /** Called when a client has waited, and saw the latch as of this revision. */
    void over(long revision, boolean open) {
        Invariant.LATCHES.require(
                ends.getOrDefault(revision, !open) == open,
                () -> "a client saw the latch " + (open ? "open" : "broken") + " at revision " + revision);
        cluster.tally().add(Count.LATCHES_AWAITED);
    }
}
