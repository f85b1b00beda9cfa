package io.murmuration.services.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.swim.MemberRecord;
import io.murmuration.security.internal.BoundedMap;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.Rotation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The newest view of the members, and who wants to know when a member comes or goes. Thread-safe.
 */
public final class Members implements MembershipListener {

    private static final int MOST_ABSENT = 10_000;

    /** The newest processes, by name, that have instances and were awaited in vain. */
    private final Map<String, Long> absent = Collections.synchronizedMap(BoundedMap.firstInFirstOut(MOST_ABSENT));

    /**
     * The removal of a member. Gossip says that it has left, but it was dead before, or this node
     * was isolated. See {@link MemberRecord#LEAVE_STEP} for one that leaves by itself then.
     *
     * @param hasMoved whether a member of its name now runs on another host
     * @param isReported whether the store shows it
     */
    record Removal(String host, boolean hasMoved, boolean isReported) {

        boolean concerns(ServiceInstance instance) {
            return instance.uid() == 0 && (!hasMoved || instance.address().equals(host));
        }
    }

    private final Map<String, Removal> removed = Collections.synchronizedMap(BoundedMap.firstInFirstOut(MOST_ABSENT));

    private volatile @Nullable Consumer<String> onRemoval;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Restarts restarts;
    private Supplier<CompletionStage<Void>> recall = () -> CompletableFuture.completedStage(null);
    private volatile MembershipView view;
    private volatile boolean hasSnapshot;

    private Members(MembershipView view, Restarts restarts) {
        this.view = view;
        this.restarts = restarts;
    }

    /**
     * Follows the members for as long as the node runs.
     *
     * @param needsJoin whether the node warns if it does not join
     */
    public static Members of(Membership membership, boolean needsJoin) {
        return follow(membership, needsJoin, new Restarts(System::nanoTime, Runnable::run));
    }

    /** Does the same for readers of the catalogue in this store, who ask for {@link #awaited}. */
    public static Members of(Membership membership, boolean needsJoin, Kv kv) {
        Restarts restarts = new Restarts(kv.timing()::nowNanos, then -> whenAnswered(kv, revision -> then.run()));
        Members members = follow(membership, needsJoin, restarts);
        members.recall = () -> {
            CompletableFuture<Long> now = new CompletableFuture<>();
            whenAnswered(kv, now::complete);
            return now.thenCompose(revision -> RecentDeletions.read(kv, revision, members::missed));
        };
        return members;
    }

    private static void whenAnswered(Kv kv, LongConsumer then) {
        kv.find(Op.Range.of(Bytes.EMPTY), ReadMode.LINEARIZABLE).whenComplete((read, failure) -> {
            if (failure == null) {
                then.accept(read.revision());
            } else {
                kv.timing().again(Duration.ofSeconds(1), () -> whenAnswered(kv, then));
            }
        });
    }

    private static Members follow(Membership membership, boolean needsJoin, Restarts restarts) {
        Members members = new Members(membership.view(), restarts);
        if (needsJoin) {
            membership.listen(members, Runnable::run);
        } else {
            membership.listenIfJoined(members, Runnable::run);
        }
        return members;
    }

    /** Returns the newest view. */
    public MembershipView view() {
        return view;
    }

    /**
     * Says whether the member of an instance is neither declared dead, nor has died before this
     * node joined. {@link UnknownMembers} finds out the second.
     */
    public boolean isAlive(ServiceInstance instance) {
        MembershipView now = view;
        return Rotation.isAlive(instance, now)
                && !(isUnknown(instance, now) && isGivenUp(instance))
                && removalOf(instance.node())
                        .filter(each -> !each.isReported() && each.concerns(instance))
                        .isEmpty();
    }

    /** Passes the name of each member that is removed, and again when it is back. */
    void onRemoval(Consumer<String> listener) {
        onRemoval = listener;
    }

    Optional<Removal> removalOf(String name) {
        return Optional.ofNullable(removed.get(name));
    }

    /** The store now says which instances of this member are out of rotation. */
    void reported(String name) {
        removed.computeIfPresent(name, (same, each) -> new Removal(each.host(), each.hasMoved(), true));
        listeners.forEach(Runnable::run);
    }

    void removed(Member member) {
        removed.put(member.name(), new Removal(member.address().host(), false, false));
        Objects.requireNonNull(onRemoval).accept(member.name());
    }

    /** Called before the view has the change. */
    private void noteRemoval(Member member) {
        Consumer<String> listener = onRemoval;
        Member before = view.byName().get(member.name());
        if (listener == null || member.name().equals(view.self())) {
            return;
        }
        if (member.state() == MemberState.LEFT
                && before != null
                && before.id().equals(member.id())
                && member.incarnation() - before.incarnation() < MemberRecord.LEAVE_STEP
                && (before.state() == MemberState.DEAD || (before.isLive() && view.isolated()))) {
            removed(member);
        } else if (member.isLive()
                && (before == null || !before.isLive() || !before.id().equals(member.id()))
                && removed.containsKey(member.name())) {
            String host = member.address().host();
            removed.computeIfPresent(
                    member.name(),
                    (name, each) ->
                            each.host().equals(host) ? null : new Removal(each.host(), true, each.isReported()));
            listener.accept(member.name());
        }
    }

    /** Says whether an instance lives in a member that this node neither knows nor has given up. */
    boolean isUnheardOf(ServiceInstance instance) {
        return isUnknown(instance, view) && !isGivenUp(instance);
    }

    /** Takes the member of an instance for dead until it is heard of. */
    void giveUp(ServiceInstance instance) {
        if (isUnheardOf(instance)) {
            absent.merge(instance.node(), instance.uid(), Math::max);
        }
    }

    private boolean isGivenUp(ServiceInstance instance) {
        Long uid = absent.get(instance.node());
        return uid != null && instance.uid() <= uid;
    }

    private static boolean isUnknown(ServiceInstance instance, MembershipView view) {
        return instance.uid() != 0
                && !view.byName().containsKey(instance.node())
                && view.byName().containsKey(view.self());
    }

    /** Notes an instance that an answer lacks from now on, for {@link #awaited}. */
    public void missed(ServiceInstance instance) {
        if (instance.uid() != 0 && !Rotation.isAlive(instance, view)) {
            restarts.lost(instance);
        }
    }

    /**
     * Notes the instances that have gone just before this node could follow the catalogue, as when
     * all nodes restart together. Waits for a majority, and does not fail.
     */
    public CompletionStage<Void> recallMissed() {
        return recall.get();
    }

    /**
     * Returns the services, in small letters, that have lost an instance with a node that has just
     * come back. If one has no instance, that is not known yet to be true.
     */
    public Set<String> awaited() {
        return restarts.awaited();
    }

    /** Calls {@code listener} whenever a member comes or goes. */
    public void add(Runnable listener) {
        listeners.add(listener);
    }

    /** Runs {@code work} once, as soon as this node is a member. */
    public void whenJoined(Runnable work) {
        AtomicBoolean ran = new AtomicBoolean();
        Runnable check = () -> {
            if (view.byName().containsKey(view.self()) && !ran.getAndSet(true)) {
                work.run();
            }
        };
        listeners.add(check);
        check.run();
    }

    public void remove(Runnable listener) {
        listeners.remove(listener);
    }

    @Override
    public void onSnapshot(MembershipView snapshot) {
        snapshot.members().forEach(member -> noteStart(member, hasSnapshot ? uidOf(member.name()) : 0));
        snapshot.members().forEach(this::noteRemoval);
        hasSnapshot = true;
        view = snapshot;
        listeners.forEach(Runnable::run);
    }

    @Override
    public void onEvent(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged changed) {
            noteStart(changed.member(), uidOf(changed.member().name()));
            noteRemoval(changed.member());
        }
        view = view.apply(event);
        boolean moves = event instanceof MembershipEvent.MemberChanged
                && !(event instanceof MembershipEvent.MemberSuspected)
                && !(event instanceof MembershipEvent.TagsChanged);
        if (moves) {
            listeners.forEach(Runnable::run);
        }
    }

    private long uidOf(String name) {
        Member member = view.byName().get(name);
        return member == null ? 0 : member.id().uid();
    }

    private void noteStart(Member member, long formerUid) {
        if (formerUid < member.id().uid()) {
            restarts.started(member.name(), member.id().uid(), formerUid);
        }
    }
}
