package io.murmuration.consensus.machine;

import org.jspecify.annotations.Nullable;

/**
 * What a leader must know of a command before it proposes it.
 *
 * @param refusal the error message for the client; null if the command is valid
 * @param level the feature level that a group needs to apply it
 * @param growth the heap that it takes at most
 */
public record Assessment(@Nullable String refusal, int level, Growth growth) {

    /** Returns that of a command that is not valid. */
    public static Assessment refused(String why) {
        return new Assessment(why, FeatureLevel.FIRST, Growth.NONE);
    }
}
