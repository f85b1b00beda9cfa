package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.durable.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** A reminder that was replaced may still be handled, so each message has its own change. */
    private final Map<Name, Map<Step.Settlement, Successor>> waiting = new ConcurrentHashMap<>();

    /** Takes a reminder's change of itself, and writes nothing yet. */
    Successor add(EntityStore store, EntityContext entity, EntityMessage.Stored own, Step.Reminder change) {
        Step.Settlement end = own.settlement()
                .whileItHas(own.packed().manifest(), Bytes.wrap(own.packed().bytes()));
        Successor next =
                new Successor(new Name(entity.id(), change.name()), end, () -> store.replace(entity, end, change));
        List<Successor> replaced = new ArrayList<>(1);
        waiting.compute(next.name, (_, known) -> {
            Map<Step.Settlement, Successor> all = known == null ? HashMap.newHashMap(1) : known;
            Optional.ofNullable(all.put(end, next)).ifPresent(replaced::add);
            return all;
        });
        replaced.forEach(each -> each.outcome.complete(next.written()));
        return next;
    }

    /** Writes any other change of a reminder. */
    CompletionStage<Void> write(EntityStore store, EntityContext entity, Step.Reminder change) {
        Map<Step.Settlement, Successor> replaced = waiting.remove(new Name(entity.id(), change.name()));
        CompletionStage<Void> written = store.change(entity, change);
        if (replaced != null) {
            replaced.values().forEach(each -> each.outcome.complete(written));
        }
        return written;
    }

    final class Successor {
        private final Name name;
        private final Step.Settlement settlement;
        private final Supplier<CompletionStage<Void>> write;

        /** Completes with its write, or with that of the call which has taken its place. */
        private final CompletableFuture<CompletionStage<Void>> outcome = new CompletableFuture<>();

        private Successor(Name name, Step.Settlement settlement, Supplier<CompletionStage<Void>> write) {
            this.name = name;
            this.settlement = settlement;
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
            waiting.computeIfPresent(name, (_, all) -> {
                if (!all.remove(settlement, this)) {
                    return all;
                }
                own.add(
                        writes
                                ? write.get()
                                : CompletableFuture.failedStage(new IllegalStateException("its reminder has failed")));
                return all.isEmpty() ? null : all;
            });
            own.forEach(outcome::complete);
        }

        private CompletionStage<Void> written() {
            return outcome.thenCompose(written -> written);
        }
    }
}
