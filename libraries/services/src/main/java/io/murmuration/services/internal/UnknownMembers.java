package io.murmuration.services.internal;

import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.services.api.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The members that have instances in one read of the catalogue, and that this node does not know.
 * They have died before it joined, as gossip tells nobody of the dead, or it is about to hear of
 * them. Their instances stay in the store until their sessions end. {@link Members} remembers who
 * was awaited in vain, so that no later read waits for them. Thread-safe.
 */
public final class UnknownMembers {

    /** A node that has joined hears of all live members within this time. */
    private static final Duration NEWS = Duration.ofSeconds(2);

    private static final CompletionStage<Void> KNOWN = CompletableFuture.completedStage(null);

    private record Owner(String node, long uid) {}

    private final Members members;
    private final Timing timing;
    private final Map<Owner, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    /** All members of the read share one wait. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    public UnknownMembers(Members members, Timing timing) {
        this.members = members;
        this.timing = timing;
    }

    /** Takes an instance of the read. Completed when it is known whether its member lives. */
    public CompletionStage<Void> settle(ServiceInstance instance) {
        if (!members.isUnheardOf(instance)) {
            return KNOWN;
        }
        CompletableFuture<Void> settled = new CompletableFuture<>();
        CompletableFuture<Void> earlier = awaited.putIfAbsent(new Owner(instance.node(), instance.uid()), settled);
        if (earlier != null) {
            return earlier;
        }
        Runnable look = () -> {
            if (!members.isUnheardOf(instance)) {
                settled.complete(null);
            }
        };
        members.add(look);
        look.run();
        var _ = over.thenRun(() -> {
            members.remove(look);
            members.giveUp(instance);
            settled.complete(null);
        });
        if (!hasBegun.getAndSet(true)) {
            timing.after(NEWS, () -> over.complete(null));
        }
        return settled;
    }

    /** Takes all instances of the read. Completed when no member is awaited any more. */
    public CompletableFuture<Void> settle(Stream<ServiceInstance> instances) {
        instances.forEach(this::settle);
        return CompletableFuture.allOf(awaited.values().toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Takes the instances of the first read of a copy.
     *
     * @param then called when members are no longer awaited, if there are any
     */
    public void find(Stream<ServiceInstance> instances, Runnable then) {
        CompletableFuture<Void> all = settle(instances);
        if (!awaited.isEmpty()) {
            var _ = all.thenRun(then);
        }
    }

    /** Says whether this node may yet hear of one, so that it is too early for an answer. */
    public boolean areAwaited() {
        return !awaited.values().stream().allMatch(CompletableFuture::isDone);
    }

    /** Says whether the member of an instance lives. One that is still awaited does not. */
    public boolean isAlive(ServiceInstance instance) {
        // In this order, a member that is given up meanwhile does not count as alive.
        return !(members.isUnheardOf(instance) && awaited.containsKey(new Owner(instance.node(), instance.uid())))
                && members.isAlive(instance);
    }
}
