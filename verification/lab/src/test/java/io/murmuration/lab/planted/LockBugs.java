package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of locks, semaphores, several locks at once and elections. */
final class LockBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("locks", "the next waiter is not notified when a session ends")
                    .at(
                            "lock.LockTable",
                            "closing.forEach((queue, until) -> close(queue, until, at)); advance(touched, at);",
                            "closing.forEach((queue, until) -> close(queue, until, at));")
                    .foundBy("LOCKS"),
            Bug.of("locks", "the next waiter is not notified when a request is cancelled")
                    .at(
                            "lock.LockTable",
                            "advance(touched, at); return new Grant(store.revision() + 1, 0, 0, 0, at.logNanos());",
                            "if (mine.isHeld()) { advance(touched, at); } "
                                    + "return new Grant(store.revision() + 1, 0, 0, 0, at.logNanos());")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a lock is granted to the next waiter before it is released")
                    .at(
                            "lock.LockTable",
                            "next.ticket() != request.ticket() || !found.admits(request)",
                            "next.ticket() != request.ticket()")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a hand-over reuses the previous token")
                    .at("lock.LockTable", "long token = store.revision() + 1;", "long token = store.revision();")
                    .foundBy("LOCKS"),
            Bug.of("locks", "readers overtake a waiting writer")
                    .at(
                            "lock.LockTable",
                            "return found.next() == null && found.admits(request);",
                            "return found.admits(request);")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a reentrant lock is released by its first release")
                    .at("lock.LockTable", "if (mine.count() > 1) {", "if (mine.count() > MAX_TIMES) {")
                    .foundBy("LOCKS"),
            Bug.of("locks", "several locks are granted when the first of them is free")
                    .at(
                            "lock.LockTable",
                            "for (Bytes queue : queuesOf(request.space(), request.names())) { LockQueue found",
                            "for (Bytes queue : queuesOf(request.space(), request.names()).subList(0, 1)) { "
                                    + "LockQueue found")
                    .foundBy("LOCKS"),
            Bug.of("locks", "the last waiter is served first")
                    .at(
                            "lock.LockQueue",
                            "Map.Entry<Bytes, LockEntry> first = waiting.firstEntry();",
                            "Map.Entry<Bytes, LockEntry> first = waiting.lastEntry();")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a lock delay is ignored")
                    .at("lock.LockQueue", "if (isClosed()) { return false; }", "")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a semaphore lends one permit more than it has")
                    .at(
                            "lock.LockQueue",
                            "permitsHeld + request.permits() <= request.limit()",
                            "permitsHeld + request.permits() <= request.limit() + 1")
                    .foundBy("LOCKS"),
            Bug.of("locks", "a queued lock request outlives its session")
                    .at("store.Store", "locks.sessionsEnded(at, requests);", "")
                    .foundBy("LOCKS", "PROGRESS"),
            Bug.of("locks", "an idle leader never advances the log's time")
                    .at("group.GroupReplica", "requestDispatcher.commands.keepTime();", "")
                    .foundBy("PROGRESS"),
            Bug.of("locks", "a snapshot lacks the holders and waiters of locks")
                    .at(
                            "store.Store",
                            "locks = new LockTable(recipeKeys());",
                            "locks = new LockTable(accessVersion == 0 ? recipeKeys() "
                                    + ": new RecipeKeys(new KeySpace(Bounds.INITIAL), sessions));")
                    .foundBy("SAME_STATE", "SOUND", "LOCKS"),
            Bug.of("locks", "a fencing token is not checked")
                    .at(
                            "store.Comparisons",
                            "return locks.holds(guard.range().from(), guard.number());",
                            "return true;")
                    .foundBy("STRICTLY_SERIALIZABLE"));

    private LockBugs() {}
}
