package io.murmuration.failuredetector;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a member is alive, suspect or dead, from its silence and from what its other
 * observers report.
 *
 * <p>One observer is enough for a suspicion. To declare a member dead, its silence must be too long
 * for its measured pauses, and a quorum must find the same: two of its live observers, or the only
 * one.
 *
 * <p>All times are running time of this node, in nanoseconds: its own pauses do not count. Not
 * thread-safe: one owner at a time.
 */
public final class FailureDetector {

    /** Unanswered probes before a decision. They give the other observers time to object. */
    public static final int JUDGE_AFTER = 4;

    /** How many of them must have been sent since this node's last pause. */
    private static final int JUDGE_AFTER_PAUSE = 2;

    private static final int QUORUM = 2;

    /** A decision about a member. */
    public enum Verdict {
        /** The silence is not too long, or too few probes were sent. */
        ALIVE,
        /** The silence is long enough for a suspicion. */
        SUSPECT,
        /** This node votes for death, but a quorum has not voted. */
        UNCONFIRMED,
        /** A quorum has voted for death. */
        DEAD
    }

    /**
     * The silences that lead to a decision.
     *
     * @param floorNanos no member is declared dead before this silence
     * @param ceilingNanos every member is declared dead after this silence
     * @param suspectFloorNanos no member is suspected before this silence
     * @param falseSuspicionsPerHour how often a member's own pauses may cause a suspicion
     * @param falseDeathsPerHour how often they may cause a declaration of death
     */
    public record Limits(
            long floorNanos,
            long ceilingNanos,
            long suspectFloorNanos,
            double falseSuspicionsPerHour,
            double falseDeathsPerHour) {}

    private final long sinceNanos;
    private Limits limits;
    private PauseProfile pauses = PauseProfile.assumed();
    private int pausesEncoded;
    private long suspectNanos;
    private long deadNanos;
    private int missed;
    private int missedSincePause;
    private long unansweredAt;
    private long othersHeardAt = Long.MIN_VALUE / 2;
    private boolean confirmedByOthers;
    private final Set<String> reportsFrom = new LinkedHashSet<>();
    private final Map<String, Long> votes = new LinkedHashMap<>();

    /** @param sinceNanos when this node began to probe the member; silence before does not count */
    public FailureDetector(Limits limits, long sinceNanos) {
        this.limits = limits;
        this.sinceNanos = sinceNanos;
        limit();
    }

    /** Sets the measured pauses that the member has sent, see {@link PauseProfile#encoded}. */
    public void learnPauses(int encoded) {
        if (encoded != pausesEncoded) {
            pausesEncoded = encoded;
            pauses = PauseProfile.decoded(encoded);
            limit();
        }
    }

    /** Replaces the limits. */
    public void limitTo(Limits changed) {
        if (!changed.equals(limits)) {
            limits = changed;
            limit();
        }
    }

    private void limit() {
        deadNanos = clamp(pauses.silenceAt(limits.falseDeathsPerHour()), limits.floorNanos(), limits.ceilingNanos());
        // Leaves the member time to receive the suspicion and to refute it.
        suspectNanos = clamp(
                pauses.silenceAt(limits.falseSuspicionsPerHour()), limits.suspectFloorNanos(), deadNanos / 10 * 9);
    }

    private static long clamp(long value, long least, long most) {
        return Math.max(least, Math.min(value, most));
    }

    /**
     * A probe was not answered.
     *
     * @param sentNanos when it was sent
     * @param paused whether this node was paused since then: the probe then says little
     */
    public void missed(long sentNanos, boolean paused) {
        if (missed == 0) {
            unansweredAt = sentNanos;
        }
        missed++;
        missedSincePause += paused ? 0 : 1;
    }

    /** Returns the number of unanswered probes since the last sign of life. */
    public int missed() {
        return missed;
    }

    /** This node was paused: earlier probes do not count for a decision. */
    public void paused() {
        missedSincePause = 0;
    }

    /** The member has given a sign of life. */
    public void alive() {
        missed = 0;
        missedSincePause = 0;
        confirmedByOthers = false;
        votes.clear();
        reportsFrom.clear();
    }

    /** Another node received a packet of the member at this time. */
    public void heardByOther(long nanos) {
        othersHeardAt = Math.max(othersHeardAt, nanos);
    }

    /** An observer says when it last received a packet of the member. */
    public void reported(String observer, long heardNanos) {
        reportsFrom.add(observer);
        heardByOther(heardNanos);
    }

    /** An observer votes for death. The vote counts until this time. */
    public void voted(String observer, long untilNanos) {
        votes.put(observer, untilNanos);
    }

    /** Trustworthy observers have declared the member dead: only own probes are missing. */
    public void confirmedByOthers() {
        confirmedByOthers = true;
    }

    /**
     * Returns the time since any node received a packet of the member, as far as this node knows.
     * It may be longer than this node has probed the member.
     *
     * @param ownNanos time since this node itself received one
     */
    public long sinceHeard(long nowNanos, long ownNanos) {
        return Math.min(nowNanos - othersHeardAt, ownNanos);
    }

    /**
     * Returns how long the member has been silent since this node began to probe it.
     *
     * @param heardNanos when this node itself last received a packet of it
     */
    public long silence(long nowNanos, long heardNanos) {
        return Math.max(0, nowNanos - Math.max(sinceNanos, Math.max(othersHeardAt, heardNanos)));
    }

    /**
     * Returns how long the member has certainly been silent. Each observer receives its packets
     * only from time to time. Until all of them have reported when they last did, only this node's
     * own unanswered probes count.
     *
     * @param observers the other observers that answer
     */
    public long certainSilence(long nowNanos, long heardNanos, Iterable<String> observers) {
        long silence = silence(nowNanos, heardNanos);
        if (!confirmedByOthers) {
            for (String observer : observers) {
                if (!reportsFrom.contains(observer)) {
                    return Math.min(silence, nowNanos - unansweredAt);
                }
            }
        }
        return silence;
    }

    /** Returns whether enough probes were unanswered for a decision. */
    public boolean mayJudge() {
        // If observers have already declared the member dead, there is no objection to wait for.
        return missed >= (confirmedByOthers ? JUDGE_AFTER_PAUSE : JUDGE_AFTER) && missedSincePause >= JUDGE_AFTER_PAUSE;
    }

    /**
     * Returns the decision after a certain silence.
     *
     * @param observers number of live observers, with this node
     */
    public Verdict judge(long nowNanos, long silenceNanos, int observers) {
        if (!mayJudge() || silenceNanos < suspectNanos) {
            return Verdict.ALIVE;
        } else if (silenceNanos < deadNanos) {
            return Verdict.SUSPECT;
        }
        return 1 + voters(nowNanos).size() >= quorum(observers) ? Verdict.DEAD : Verdict.UNCONFIRMED;
    }

    /** Returns the observers that vote for death, without this node. */
    public List<String> voters(long nowNanos) {
        List<String> voters = new ArrayList<>(votes.size());
        votes.forEach((observer, until) -> {
            if (until >= nowNanos) {
                voters.add(observer);
            }
        });
        return voters;
    }

    /** Returns how many of so many live observers must vote for death. */
    public static int quorum(int observers) {
        return Math.min(QUORUM, observers);
    }

    /** Returns whether a silence is long enough to declare the member dead. */
    public boolean isDeadly(long silenceNanos) {
        return silenceNanos >= deadNanos;
    }

    /** Returns how much longer the silence must last for the next decision; 0 if it is due. */
    public long untilNext(long silenceNanos, boolean suspected) {
        return !suspected && silenceNanos < suspectNanos
                ? suspectNanos - silenceNanos
                : Math.max(0, deadNanos - silenceNanos);
    }

    /** Returns the suspicion level φ of a silence, for the member's measured pauses. */
    public double phi(long silenceNanos) {
        return pauses.phi(silenceNanos);
    }
}
