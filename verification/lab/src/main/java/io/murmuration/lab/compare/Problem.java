package io.murmuration.lab.compare;

import java.util.Arrays;
import java.util.List;

/** What algorithms are compared for. */
public enum Problem {
    CONSENSUS,
    ELECTION,
    LOCK,
    COMMIT;

    public List<Algorithm> algorithms() {
        return Arrays.stream(Algorithm.values())
                .filter(each -> each.problem() == this)
                .toList();
    }

    public List<Scenario> scenarios() {
        return Arrays.stream(Scenario.values())
                .filter(each -> each.concerns(this))
                .toList();
    }

    /** Returns the scenario whose messages and rounds are those of one decision. */
    public Scenario cost() {
        return this == ELECTION ? Scenario.DEAD_LEADER : Scenario.CALM;
    }
}
