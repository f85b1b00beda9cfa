package io.murmuration.membership.member;

import java.time.Duration;
import java.util.List;

/**
 * The reason why a member is suspected or declared dead.
 *
 * @param observers names of the members that found it silent, in the order of their findings; at
 *     most {@value #MAX_OBSERVERS}
 * @param silence how long no observer had heard the member when its state changed. In a packet: how
 *     long until the packet was sent
 * @param phi suspicion level: −log₁₀ of the probability that a member with its pauses is alive and
 *     silent for so long
 * @param quorum how many observers were required; zero for a suspicion, which needs one
 * @param refused whether the member's TCP port refused its observers, as after a crash. The silence
 *     is short then, and phi is zero
 */
public record Evidence(List<String> observers, Duration silence, double phi, int quorum, boolean refused) {

    /** The limit of observers that are named. */
    public static final int MAX_OBSERVERS = 8;

    public Evidence {
        observers = List.copyOf(observers);
        if (observers.size() > MAX_OBSERVERS) {
            throw new IllegalArgumentException("evidence names at most 8 observers: " + observers.size());
        }
        if (silence.isNegative() || !(phi >= 0) || quorum < 0) {
            throw new IllegalArgumentException(
                    "silence, phi and quorum must not be negative: " + silence + ", " + phi + ", " + quorum);
        }
    }

    /** Creates the evidence of a silence. */
    public Evidence(List<String> observers, Duration silence, double phi, int quorum) {
        this(observers, silence, phi, quorum, false);
    }

    /** Returns this evidence with another silence. */
    public Evidence withSilence(Duration other) {
        return new Evidence(observers, other, phi, quorum, refused);
    }
}
