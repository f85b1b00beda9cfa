package io.murmuration.lab.scenario;

import io.murmuration.lab.simulation.Violation;
import java.util.List;
import java.util.Optional;

/** The list of all scenarios. */
public final class Scenarios {

    private static final List<Scenario> ALL = List.of(
            new TwoLeaders(),
            new ElectionTimes(),
            new MinorityMayFail(),
            new AheadRefuses(),
            new MismatchRepaired(),
            new CrashAtEveryStep(),
            new SlowOrDead(),
            new Sites(),
            new AcrossContinents(),
            new TwoRoundTrips(),
            new PinnedToTheStaleLeader(),
            new BankBalance(),
            new WithoutQuorum(),
            new PauseUnderLock(),
            new LockExpires(),
            new BankUnderLock(),
            new ClockJumps(),
            new StoppedBeforeStarted(),
            new NextInLine(),
            new OnlyTheNextWakes(),
            new WorkerDies(),
            new PartyDies(),
            new InstanceVanishes(),
            new FlagChanges(),
            new PreparedChange());

    private Scenarios() {}

    /** Returns all scenarios in display order. */
    public static List<Scenario> all() {
        return ALL;
    }

    /**
     * Runs a scenario. If an invariant is violated, or a core stops because safety is at risk, the
     * scenario fails with that message.
     */
    public static ScenarioResult play(Scenario scenario, ScenarioOptions options) {
        try {
            return scenario.run(options);
        } catch (IllegalStateException | Violation e) {
            String message = e.getMessage() == null ? e.toString() : e.getMessage();
            return new ScenarioResult.Builder(scenario).require(false, message).build();
        }
    }

    /** Returns the scenario with this name. */
    public static Optional<Scenario> named(String name) {
        return ALL.stream().filter(each -> each.name().equals(name)).findFirst();
    }
}
