package io.murmuration.lab.simulation;

import java.util.function.Supplier;

/** A guarantee that a simulation checks. Implemented by enums. */
public interface Guarantee {

    /** Returns its name. */
    String name();

    /** Returns the guarantee as a sentence. */
    String rule();

    /** Throws if {@code holds} is false. The message is created only then. */
    default void require(boolean holds, Supplier<String> what) {
        if (!holds) {
            throw new Violation(this, what.get());
        }
    }
}
