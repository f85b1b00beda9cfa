package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of who claims a lock or an office, and of a worker of which one runs at a time. */
final class WorkerBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("claims", "a lock that is granted after its request was cancelled is never released")
                    .at(
                            "lock.LockAcquisition",
                            "if (withdrawn) { leave(0);",
                            "if (withdrawn) { phase = Phase.OVER; " + "effects.over(null);")
                    .foundBy("PROGRESS"),
            Bug.of("claims", "a waiter misses its grant once its watch has ended")
                    .at("lock.LockAcquisition", "if (isWatching()) { effects.look(key); }", "")
                    .foundBy("PROGRESS"),
            Bug.of("claims", "a hold limit is measured from the response, not from the request")
                    .at("lock.LockAcquisition", "knownNanos = askedNanos;", "knownNanos = nowNanos;")
                    .foundBy("LOCKS"),
            Bug.of("workers", "a worker does not check its lease before it acts")
                    .at("worker.LeadershipValidity", "return !over && nowNanos - validUntilNanos < 0;", "return !over;")
                    .foundBy("WORKERS"),
            Bug.of("workers", "a worker that exceeds its stop timeout keeps running")
                    .at("worker.LeadershipLifecycle", "&& !halted && nowNanos - haltNanos() >= 0", "&& false")
                    .foundBy("WORKERS", "PROGRESS"),
            Bug.of("workers", "a leadership is released while its worker still runs")
                    .at("worker.LeadershipLifecycle", "effects.stop(why);", "effects.stop(why); release();")
                    .foundBy("WORKERS"),
            Bug.of("workers", "a candidate does not return after its session has ended")
                    .at(
                            "worker.LeadershipLifecycle",
                            "case WAITING, RESTING, RELEASING -> again();",
                            "case WAITING, RESTING, RELEASING -> {}")
                    .foundBy("PROGRESS"),
            Bug.of("workers", "a candidate sends a new request although the first is still queued")
                    .at(
                            "lock.LockAcquisition",
                            "if (isWatching()) { effects.look(key); }",
                            "if (isWatching() && staysWatching) { effects.unwatch(); phase = Phase.OVER; "
                                    + "effects.lost(); } else if (isWatching()) { effects.look(key); }")
                    .foundBy("PROGRESS"));

    private WorkerBugs() {}
}
