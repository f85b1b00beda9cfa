package io.murmuration.lab.compare;

import io.murmuration.lab.simulation.Guarantee;

/**
 * What every algorithm must have. Each kind of {@link Trial} says what that means for its problem.
 */
enum Property implements Guarantee {
    AGREEMENT("no two nodes decide differently"),
    VALIDITY("only what was asked for is decided"),
    INTEGRITY("nothing is decided twice"),
    TERMINATION("a decision comes once the network is calm"),
    SOUND("the model throws no exception");

    private final String rule;

    Property(String rule) {
        this.rule = rule;
    }

    @Override
    public String rule() {
        return rule;
    }
}
