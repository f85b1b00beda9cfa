package io.murmuration.lab.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Every bug planted in the lives, couriers and commands of durable entities is found. */
@Tag("lab")
@Execution(ExecutionMode.CONCURRENT) // each bug has its own copy of the classes
@Tag("planted-bugs")
class DurablePlantedBugTest {

    private static final long SEEDS = 2_000;

    private static final List<Bug> BUGS = List.of(
            Bug.of("life", "a command that saves nothing is answered from the copy")
                    .at("durable.DurableLife", "offer.arrival() <= confirmedArrivals", "confirmedArrivals > 0")
                    .foundBy("FRESH_ANSWER"),
            Bug.of("life", "a write without an answer counts as not done")
                    .at("durable.DurableLife", "why.outcome() != Outcome.NOT_DONE", "why.outcome() == Outcome.DONE")
                    .foundBy("TRUE_END"),
            Bug.of("life", "a refusal for the quota counts as a failure of the message")
                    .at("durable.DurableLife", "why.reason() == Reason.TOO_LARGE", "why.reason() == Reason.QUOTA")
                    .foundBy("SET_ASIDE", "TRUE_END", "EXACTLY_ONCE", "REMINDERS", "DRAINS"),
            Bug.of("table", "a step does not check the revision of the state")
                    .at(
                            "durable.EntityTable",
                            "verdict == Verdict.DONE && isStale ? Verdict.STALE : verdict",
                            "verdict")
                    .foundBy("TRUE_END", "EXACTLY_ONCE", "FRESH_ANSWER", "REMINDERS"),
            Bug.of("table", "a step does not check that its message is still stored")
                    .at("durable.EntityTable", "== item.revision()", "!= 0")
                    .foundBy("EXACTLY_ONCE", "REMINDERS"),
            Bug.of("table", "the id of a message is not looked up")
                    .at("durable.EntityTable", "KeyValue former = keys.get(seen);", "KeyValue former = null;")
                    .foundBy("EXACTLY_ONCE", "SET_ASIDE"),
            Bug.of("table", "first steps may take all the room of later ones")
                    .at("durable.EntityTable", "changes.depth + 2", "2")
                    .foundBy("DRAINS"),
            Bug.of("table", "the calls of all plain entities have one sender")
                    .at("durable.EntityTable", "beginEffect(call.sender());", "beginEffect(0);")
                    .foundBy("DRAINS"),
            Bug.of("table", "the calls of a plain entity are new work")
                    .at("durable.EntityTable", "call.room() == EntityCommand.Room.BEYOND_QUOTA", "false")
                    .foundBy("DRAINS"),
            Bug.of("courier", "no message passes one that has no room")
                    .at("durable.Courier", "reason == Reason.QUOTA", "reason == Reason.MACHINE")
                    .foundBy("DRAINS", "WAITS_QUIETLY"),
            Bug.of("courier", "a trial asks for no room")
                    .at("durable.Item", "shortage().needsRoom()", "false")
                    .foundBy("WAITS_QUIETLY"),
            Bug.of("courier", "messages pass one that has to wait")
                    .at("durable.Courier", "visit.item == null || !visit.item.isReminder()", "visit.item == null")
                    .foundBy("ORDER"),
            Bug.of("courier", "a message that ends its node is not counted")
                    .at("durable.Courier", "} else if (isSuspect(visit, item)) {", "} else if (item.hasNoTryLeft()) {")
                    .foundBy("PROGRESS"),
            Bug.of("courier", "a change during a visit is forgotten")
                    .at("durable.Courier", "visit.nextMillis = Math.min(visit.nextMillis, due);", "")
                    .foundBy("PROGRESS"));

    private final Sources sources = Sources.ofThisProject();
    private final KnownSeeds known = KnownSeeds.of(sources);

    @TestFactory
    Stream<DynamicTest> theSimulatorFinds() {
        return BUGS.stream().map(this::isFound);
    }

    private DynamicTest isFound(Bug bug) {
        return DynamicTest.dynamicTest(bug.toString(), () -> {
            String failure = known.failure(PlantedSimulator.ofDurableWith(sources, bug), bug, SEEDS);

            assertThat(failure).as("what a seed up to %d shows", SEEDS).isNotEmpty();
            assertThat(bug.finders()).as(failure).contains(failure.split(" ", 2)[0]);
        });
    }
}
