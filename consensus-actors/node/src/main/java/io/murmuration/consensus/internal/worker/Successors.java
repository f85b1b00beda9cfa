package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.durable.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the reminders of a slot's plain entities have made of themselves. Such a change waits for
 * the work of its reminder, which could not come again once it is replaced. It is written behind
 * the earlier calls for its name, and a later one takes its place.
 */
final class Successors {

    private record Name(String id, String reminder) {}

    private final Map<Name, Successor> waiting = new ConcurrentHashMap<>();

    /** Takes a reminder's change of itself, and writes nothing yet. */
    Successor add(EntityStore store, EntityContext entity, EntityMessage.Stored own, Step.Reminder change) {
        Successor next = new Successor(new Name(entity.id(), change.name()), () -> store.replace(entity, own, change));
        Successor replaced = waiting.put(next.name, next);
        if (replaced != null) {
            replaced.outcome.complete(next.written());
        }
        return next;
    }

    /** Writes any other change of a reminder. */
    CompletionStage<Void> write(EntityStore store, EntityContext entity, Step.Reminder change) {
        Successor replaced = waiting.remove(new Name(entity.id(), change.name()));
        CompletionStage<Void> written = store.change(entity, change);
        if (replaced != null) {
            replaced.outcome.complete(written);
        }
        return written;
    }

    final class Successor {
        private final Name name;
        private final Supplier<CompletionStage<Void>> write;

        /** Completes with its write, or with that of the call which has taken its place. */
        private final CompletableFuture<CompletionStage<Void>> outcome = new CompletableFuture<>();

        private Successor(Name name, Supplier<CompletionStage<Void>> write) {
            this.name = name;
            this.write = write;
        }

        /** Writes it once the work has succeeded. The result fails if either fails. */
        CompletionStage<?> after(CompletionStage<?> work) {
            return work.whenComplete((done, failure) -> end(failure == null)).thenCompose(done -> written());
        }

        /** Its reminder has failed, and comes again. */
        void drop() {
            end(false);
        }

        private void end(boolean writes) {
            List<CompletionStage<Void>> own = new ArrayList<>(1);
            // The map's lock keeps a later call behind this write.
            waiting.computeIfPresent(name, (same, held) -> {
                if (!held.equals(this)) {
                    return held;
                }
                own.add(
                        writes
                                ? write.get()
                                : CompletableFuture.failedStage(new IllegalStateException("its reminder has failed")));
                return null;
            });
            own.forEach(outcome::complete);
        }

        private CompletionStage<Void> written() {
            return outcome.thenCompose(written -> written);
        }
    }
}
