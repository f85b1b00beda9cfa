package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of queues, barriers, latches, numbers, jobs, configuration and services. */
final class RecipeBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("queues", "a delayed item is forgotten when its time has come")
                    .at(
                            "queue.QueueTable",
                            "scheduleDelayed(queue); ready.add(QueuedItem.of(entry)); return;",
                            "scheduleDelayed(queue); return;")
                    .foundBy("QUEUES"),
            Bug.of("queues", "the end of a session counts a delivery of items that were not begun")
                    .at("queue.QueueTable", "!waiting.contains(claimed.key())", "true")
                    .foundBy("QUEUES"),
            Bug.of("queues", "a consumer misses items once its watch has ended")
                    .at("queue.Subscription", "looking = true; effects.look(keys());", "looking = true;")
                    .foundBy("PROGRESS"),
            Bug.of("barriers", "a party that leaves misses that the others have left")
                    .at("barrier.Arrival", "gone = true;", "")
                    .foundBy("PROGRESS"),
            Bug.of("barriers", "a party is not told that the session of another has ended")
                    .at(
                            "barrier.BarrierTable",
                            "if (by != null && party.state() != PartyState.BROKEN)",
                            "if (by != null && party.state() == PartyState.BROKEN)")
                    .foundBy("PROGRESS"),
            Bug.of("latches", "a party that is gone does not break the latch it promised to count down")
                    .at(
                            "barrier.LatchTable",
                            "if (latch != null && !latch.isOpen() && !latch.isBroken())",
                            "if (false)")
                    .foundBy("LATCHES", "PROGRESS"),
            Bug.of("latches", "a promise can be counted twice")
                    .at("barrier.LatchTable", "store.delete(promise);", "")
                    .foundBy("LATCHES"),
            Bug.of("numbers", "a generator skips back to ids that it has handed out")
                    .at("number.NumberCommand", "Math.max(lastId, operand)", "operand")
                    .foundBy("NUMBERS"),
            Bug.of("rate limits", "a batch of permits stays in the bucket")
                    .at("limit.BucketTable", "bucket = bucket.without(batch);", "")
                    .foundBy("RATE_LIMITS"),
            Bug.of("jobs", "the end of a tick is not stored")
                    .at("job.JobCycle", "state = state.finish(tick.tick());", "")
                    .foundBy("JOBS", "PROGRESS"),
            Bug.of("jobs", "a tick that was cut off is left out")
                    .at("job.TickPlan", "if (state.isCutOff() && repeats)", "if (state.isCutOff() && !repeats)")
                    .foundBy("JOBS"),
            Bug.of("jobs", "ticks from before the schedule was known run")
                    .at(
                            "job.JobCycle",
                            "plan().next(state, known, since, now)",
                            "plan().next(state, JobState.NEVER, since, now)")
                    .foundBy("JOBS"),
            Bug.of("config", "a rollout goes on after one of its documents was published")
                    .at("rollout.ActiveDocuments", "each.rollout().endsWith(name, version)", "false")
                    .foundBy("CONFIG"),
            Bug.of("config", "a rollout that has ended applies to who reads it anew")
                    .at(
                            "rollout.ActiveDocuments",
                            "rollouts.keySet().retainAll(applying); revision = atRevision;",
                            "revision = atRevision;")
                    .foundBy("CONFIG"),
            Bug.of("services", "instances are not written again after their session has ended")
                    .at("internal.Registry", "if (ended == session && session != 0)", "if (ended < 0 && ended > 0)")
                    .foundBy("PROGRESS"),
            Bug.of("services", "a write that failed replaces a newer one")
                    .at("internal.PendingWrites", "newer == null ? write.value() : newer.value()", "write.value()")
                    .foundBy("PROGRESS"));

    private RecipeBugs() {}
}
