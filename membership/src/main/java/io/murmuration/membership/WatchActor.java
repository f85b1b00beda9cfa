package io.murmuration.membership;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Notifies watchers, once, that an actor has terminated. Akka watches the actors of this node. For
 * an actor of another node, the {@code WatchActor} of that node watches it and reports its end.
 * Requests and reports are repeated until they are confirmed, since messages between nodes may be
 * lost. The end of the other node itself is seen in the view.
 *
 * <p>Either node may give a watch up while it takes the other one for gone, and that may return. So
 * both ask about their watches in turn, which renews a missing one and ends a needless one.
 *
 * <p>A report could overtake the last messages of the actor, so a {@link FlushActor} runs first.
 *
 * <p>A watch between two nodes is identified by the watching node's id and a number that it chose.
 */
final class WatchActor extends AbstractBehavior<WatchActor.Command> {

    /** The messages that the actor accepts. */
    sealed interface Command
            permits Watch, Unwatch, Updated, Resend, Renew, Request, Accepted, Withdrawn, Stopped, Seen, Flushed {}

    /** Notifies {@code watcher} when {@code subject} has terminated. */
    record Watch<T>(ActorRef<?> subject, ActorRef<T> watcher, T notice) implements Command {

        private void fire() {
            watcher.tell(notice);
        }
    }

    /** Ends a watch. */
    record Unwatch(ActorRef<?> subject, ActorRef<?> watcher) implements Command {}

    /** The view has changed. */
    record Updated(MembershipUpdate update) implements Command {}

    enum Resend implements Command {
        INSTANCE
    }

    enum Renew implements Command {
        INSTANCE
    }

    /**
     * Asks the node of {@code subject} to watch it.
     *
     * @param byName whether the reference had no id. Earlier releases ignore it
     * @param to the process whose end the watching node looks for. Earlier releases ignore it
     */
    record Request(
            NodeId from,
            long number,
            ActorRef<Object> subject,
            ActorRef<Command> replyTo,
            boolean byName,
            @Nullable NodeId to)
            implements Command, WireMessage {}

    /**
     * The subject is being watched.
     *
     * @param asker wants a {@link Withdrawn} if the watch has ended. Earlier releases ignore it
     * @param isNew whether it was not watched before this request. Earlier releases never say so
     * @param named the actor that a request by name has found. Earlier releases ignore it
     */
    record Accepted(
            long number,
            @Nullable ActorRef<Command> asker,
            boolean isNew,
            @Nullable ActorRef<Object> named) implements Command, WireMessage {}

    /** The watch has ended. */
    record Withdrawn(NodeId from, long number) implements Command, WireMessage {}

    /**
     * The subject has terminated.
     *
     * @param more the numbers of further watches of which that is true. Earlier releases ignore it
     */
    record Stopped(
            long number,
            ActorRef<Command> replyTo,
            @Nullable List<Long> more) implements Command, WireMessage {}

    /** The watching node has received {@link Stopped}. */
    record Seen(NodeId from, long number, @Nullable List<Long> more) implements Command, WireMessage {}

    /** The node of {@code requester} has what this node had sent before {@code watches} ended. */
    record Flushed(ActorRef<Command> requester, List<Served> watches) implements Command {}

    /**
     * The limit of watches for other nodes. Requests beyond it are ignored, and their senders
     * repeat them.
     */
    static final int MAX_SERVED = 65_536;

    private static final Duration RESEND = Duration.ofMillis(500);

    private static final Duration RENEW = Duration.ofSeconds(5);

    /** How many watches at each other node, and how many served ones, are asked about at a time. */
    static final int RENEWED = 512;

    /** How many reports pass a full window in one message. A queue that overflows takes few. */
    private static final int CARRIED = 1_024;

    private record Pair(ActorRef<?> subject, ActorRef<?> watcher) {}

    /**
     * A watch of this node. {@code member} and {@code peer} are null if the subject is on this
     * node.
     */
    private static final class Watching {
        Watch<?> watch;
        final long number;
        final @Nullable NodeId member;
        final @Nullable ActorRef<Command> peer;
        final long viewVersion;
        boolean accepted;
        boolean wasAccepted;

        /** Has an id once the other node has told it, so that no renewal finds a successor. */
        ActorRef<Object> subject;

        /** How many requests have gone into the outbox. */
        long requests;

        Watching(Watch<?> watch, long number, @Nullable NodeId member, @Nullable ActorRef<Command> peer, long version) {
            this.watch = watch;
            this.subject = watch.subject().unsafeUpcast();
            this.number = number;
            this.member = member;
            this.peer = peer;
            this.viewVersion = version;
        }
    }

    record Served(NodeId from, long number) {}

    private enum Stage {
        WATCHED,
        STOPPED,
        REPORTED
    }

    /** A watch for another node. */
    private static final class Serving {
        final ActorRef<?> subject;
        final ActorRef<Command> requester;
        Stage stage = Stage.WATCHED;

        Serving(ActorRef<?> subject, ActorRef<Command> requester) {
            this.subject = subject;
            this.requester = requester;
        }
    }

    static Behavior<Command> create(PublishedView published, ActorRef<SubscriptionsActor.Command> subscriptions) {
        Behavior<Command> actor = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ActorRef<MembershipUpdate> updates = context.messageAdapter(MembershipUpdate.class, Updated::new);
            subscriptions.tell(new SubscriptionsActor.Follow(updates));
            return new WatchActor(context, timers, published);
        }));
        // One message that fails must not end all watches of the node.
        return Behaviors.supervise(actor).onFailure(SupervisorStrategy.resume());
    }

    private final TimerScheduler<Command> timers;
    private final PublishedView published;
    private final ActorRefResolver resolver;
    private final Map<Pair, Watching> watching = new LinkedHashMap<>();
    private final Map<Long, Watching> byNumber = new LinkedHashMap<>();
    private final Map<Served, Serving> serving = new LinkedHashMap<>();
    private final Map<NodeId, WatchOutbox> outboxes = new HashMap<>();

    /** For each actor that Akka watches, the {@link Watching} and {@link Served} that need it. */
    private final Map<ActorRef<?>, Set<Object>> uses = new HashMap<>();

    /** The requesters for which a flush runs, with the watches that wait for the next one. */
    private final Map<ActorRef<Command>, List<Served>> flushing = new HashMap<>();

    private long numbers;
    private boolean hasRefused;

    /** The view after the last update, or null before the first. */
    private @Nullable MembershipView followed;

    private WatchActor(ActorContext<Command> context, TimerScheduler<Command> timers, PublishedView published) {
        super(context);
        this.timers = timers;
        this.published = published;
        this.resolver = ActorRefResolver.get(context.getSystem());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                // A node without a name gets its id as it joins. Senders repeat what it needs.
                .onMessage(Command.class, each -> each instanceof WireMessage && !published.hasSelf(), early -> this)
                .onMessage(Watch.class, this::onWatch)
                .onMessage(Unwatch.class, this::onUnwatch)
                .onMessage(Updated.class, this::onUpdated)
                .onMessageEquals(Resend.INSTANCE, this::onResend)
                .onMessageEquals(Renew.INSTANCE, this::onRenew)
                .onMessage(Request.class, this::onRequest)
                .onMessage(Accepted.class, this::onAccepted)
                .onMessage(Withdrawn.class, this::onWithdrawn)
                .onMessage(Stopped.class, this::onStopped)
                .onMessage(Seen.class, this::onSeen)
                .onMessage(Flushed.class, this::onFlushed)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Command> onWatch(Watch<?> watch) {
        Watching known = watching.get(new Pair(watch.subject(), watch.watcher()));
        if (known != null) {
            known.watch = watch;
            return this;
        }
        akka.actor.Address address = watch.subject().path().address();
        if (!address.hasGlobalScope()) {
            add(new Watching(watch, ++numbers, null, null, 0));
            return this;
        }
        // The published view can lack a change that this actor has already received.
        MembershipView view = followed != null ? followed : published.view();
        Member member = memberOf(watch, view);
        if (member == null) {
            watch.fire();
            return this;
        }
        ActorRef<Command> peer = resolver.resolveActorRef(address + "/system/" + MembershipNode.WATCH_NAME);
        Watching added = new Watching(watch, ++numbers, member.id(), peer, view.version());
        add(added);
        request(added);
        renewLater();
        return this;
    }

    /** A process that has ended can be live in the view, beside a later one at its address. */
    private static @Nullable Member memberOf(Watch<?> watch, MembershipView view) {
        Optional<String> address = Optional.of(watch.subject().path().address().toString());
        return view.live().stream()
                .filter(each -> each.endpoint(Attributes.AKKA).equals(address))
                .max(Comparator.comparingLong(each -> each.id().uid()))
                .orElse(null);
    }

    private void add(Watching added) {
        watching.put(new Pair(added.watch.subject(), added.watch.watcher()), added);
        byNumber.put(added.number, added);
        use(added.watch.subject(), added);
        use(added.watch.watcher(), added);
    }

    private void request(Watching watch) {
        if (watch.member != null
                && watch.peer != null
                && outbox(watch.member, watch.peer).add(requestOf(watch), watch.peer)) {
            watch.requests++;
        }
    }

    private Request requestOf(Watching watch) {
        return new Request(
                published.self(),
                watch.number,
                watch.subject,
                getContext().getSelf(),
                isByName(watch.subject),
                watch.member);
    }

    private static boolean isByName(ActorRef<?> subject) {
        return subject.path().uid() == 0;
    }

    private WatchOutbox outbox(NodeId node, ActorRef<Command> peer) {
        resendLater();
        return outboxes.computeIfAbsent(
                node, first -> new WatchOutbox(getContext().getSelf(), peer));
    }

    private void resendLater() {
        if (!timers.isTimerActive(Resend.INSTANCE)) {
            timers.startSingleTimer(Resend.INSTANCE, Resend.INSTANCE, RESEND);
        }
    }

    private void renewLater() {
        if (!timers.isTimerActive(Renew.INSTANCE)) {
            timers.startSingleTimer(Renew.INSTANCE, Renew.INSTANCE, RENEW);
        }
    }

    private Behavior<Command> onRenew() {
        for (Watching watch : next(byNumber, watch -> watch.member, RENEWED).values()) {
            if (watch.accepted && watch.member != null && watch.peer != null) {
                outbox(watch.member, watch.peer).renew(requestOf(watch), watch.peer);
            }
        }
        MembershipView view = published.view();
        next(serving, any -> null, hasRefused ? MAX_SERVED : RENEWED).forEach((served, each) -> {
            if (each.stage == Stage.WATCHED && isLive(view, served.from())) {
                outbox(served.from(), each.requester)
                        .renew(new Accepted(served.number(), getContext().getSelf(), false, null), each.requester);
            }
        });
        if (hasRefused) {
            hasRefused = false;
            getContext().getLog().warn("watches of other nodes wait, as their limit is reached: limit={}", MAX_SERVED);
        }
        if (!serving.isEmpty() || byNumber.values().stream().anyMatch(watch -> watch.peer != null)) {
            renewLater();
        }
        return this;
    }

    /** Returns the first entries of each node, and moves them to the end. */
    private static <K, V> Map<K, V> next(Map<K, V> all, Function<V, @Nullable NodeId> node, int count) {
        Map<K, V> first = new LinkedHashMap<>();
        Map<Optional<NodeId>, Integer> counts = new HashMap<>();
        all.forEach((key, value) -> {
            if (counts.merge(Optional.ofNullable(node.apply(value)), 1, Integer::sum) <= count) {
                first.put(key, value);
            }
        });
        first.keySet().forEach(all::remove);
        all.putAll(first);
        return first;
    }

    private Behavior<Command> onUnwatch(Unwatch unwatch) {
        end(watching.get(new Pair(unwatch.subject(), unwatch.watcher())), false);
        return this;
    }

    /** Ends a watch, with or without its notice. */
    private void end(@Nullable Watching watch, boolean fire) {
        if (watch == null || byNumber.remove(watch.number) == null) {
            return;
        }
        watching.remove(new Pair(watch.watch.subject(), watch.watch.watcher()));
        release(watch.watch.subject(), watch);
        release(watch.watch.watcher(), watch);
        if (fire) {
            watch.watch.fire();
        }
        if (watch.member != null && watch.peer != null) {
            WatchOutbox outbox = outbox(watch.member, watch.peer);
            long sent = watch.requests - (outbox.remove(requestOf(watch)) ? 1 : 0);
            if (!fire && sent > 0) {
                outbox.add(new Withdrawn(published.self(), watch.number), watch.peer);
            }
        }
    }

    /**
     * Watches an actor. Watching it again has no effect, unless it has stopped: then Akka notifies
     * again.
     */
    private void use(ActorRef<?> ref, Object watch) {
        uses.computeIfAbsent(ref, first -> new LinkedHashSet<>(2)).add(watch);
        getContext().watch(ref);
    }

    private void release(ActorRef<?> ref, Object watch) {
        Set<Object> watches = uses.get(ref);
        if (watches != null && watches.remove(watch) && watches.isEmpty()) {
            uses.remove(ref);
            getContext().unwatch(ref);
        }
    }

    private Behavior<Command> onTerminated(Terminated terminated) {
        ActorRef<?> ref = terminated.getRef();
        for (Object use : List.copyOf(uses.getOrDefault(ref, Set.of()))) {
            if (use instanceof Watching watch) {
                end(watch, !watch.watch.watcher().equals(ref));
            } else if (use instanceof Served served) {
                onSubjectStopped(served, Objects.requireNonNull(serving.get(served)));
            }
        }
        return this;
    }

    /** One flush runs for a node at a time. Subjects that stop meanwhile share the next one. */
    private void onSubjectStopped(Served served, Serving each) {
        if (each.stage != Stage.WATCHED) {
            return;
        }
        each.stage = Stage.STOPPED;
        List<Served> next = flushing.get(each.requester);
        if (next != null) {
            next.add(served);
        } else {
            flush(each.requester, List.of(served));
        }
    }

    private void flush(ActorRef<Command> requester, List<Served> stopped) {
        flushing.put(requester, new ArrayList<>());
        ActorRef<Object> flush =
                getContext().spawnAnonymous(FlushActor.create(requester.path().address()), OwnDispatcher.props());
        getContext().watchWith(flush, new Flushed(requester, stopped));
    }

    private Behavior<Command> onFlushed(Flushed flushed) {
        for (Served served : flushed.watches()) {
            Serving each = serving.get(served);
            if (each != null && each.stage == Stage.STOPPED) {
                each.stage = Stage.REPORTED;
                tellStopped(served, each);
            }
        }
        List<Served> next = flushing.remove(flushed.requester());
        if (next != null && !next.isEmpty()) {
            flush(flushed.requester(), next);
        }
        return this;
    }

    private void tellStopped(Served served, Serving each) {
        outbox(served.from(), each.requester)
                .add(new Stopped(served.number(), getContext().getSelf(), null), each.requester);
    }

    private Behavior<Command> onRequest(Request request) {
        if (request.to() != null && !request.to().equals(published.self())) {
            return this; // The other node asks again once it knows this process.
        }
        Served served = new Served(request.from(), request.number());
        Serving known = serving.get(served);
        if (known != null) {
            accept(request, known.subject, false);
        } else if (request.subject().path().address().hasGlobalScope()) {
            getContext()
                    .getLog()
                    .warn("request ignored, it asks to watch an actor of another node: subject={}", request.subject());
        } else if (serving.size() < MAX_SERVED) {
            ActorRef<?> subject = request.byName() ? namesake(request.subject()) : request.subject();
            serving.put(served, new Serving(subject, request.replyTo()));
            use(subject, served);
            renewLater();
            accept(request, subject, true);
        } else {
            hasRefused = true;
        }
        return this;
    }

    private static void accept(Request request, ActorRef<?> subject, boolean isNew) {
        ActorRef<Object> named = request.byName() && !isByName(subject) ? subject.unsafeUpcast() : null;
        request.replyTo().tell(new Accepted(request.number(), null, isNew, named));
    }

    /** Akka's cache of references may have given an actor that had this name earlier. */
    private ActorRef<?> namesake(ActorRef<?> subject) {
        ExtendedActorSystem system =
                (ExtendedActorSystem) Adapter.toClassic(getContext().getSystem());
        return Adapter.toTyped(system.provider().resolveActorRef(subject.path().withUid(0)));
    }

    private Behavior<Command> onAccepted(Accepted accepted) {
        Watching watch = byNumber.get(accepted.number());
        if (watch != null) {
            if (watch.accepted && accepted.isNew()) {
                // The other node has given this watch up, and so all others of this node.
                byNumber.values().stream()
                        .filter(each -> Objects.equals(each.member, watch.member))
                        .forEach(each -> each.accepted = false);
                resendLater();
            }
            if (accepted.named() != null && isByName(watch.subject) && watch.member != null && watch.peer != null) {
                outbox(watch.member, watch.peer).remove(requestOf(watch));
                watch.subject = accepted.named();
            }
            watch.accepted = true;
            watch.wasAccepted = true;
        } else if (accepted.asker() != null) {
            accepted.asker().tell(new Withdrawn(published.self(), accepted.number()));
        }
        return this;
    }

    private Behavior<Command> onWithdrawn(Withdrawn withdrawn) {
        forget(new Served(withdrawn.from(), withdrawn.number()));
        return this;
    }

    private Behavior<Command> onStopped(Stopped stopped) {
        end(byNumber.get(stopped.number()), true);
        if (stopped.more() != null) {
            stopped.more().forEach(number -> end(byNumber.get(number), true));
        }
        stopped.replyTo().tell(new Seen(published.self(), stopped.number(), stopped.more()));
        return this;
    }

    private Behavior<Command> onSeen(Seen seen) {
        forget(new Served(seen.from(), seen.number()));
        WatchOutbox outbox = outboxes.get(seen.from());
        for (long number : Objects.requireNonNullElse(seen.more(), List.<Long>of())) {
            forget(new Served(seen.from(), number));
            if (outbox != null) {
                outbox.remove(new Stopped(number, getContext().getSelf(), null));
            }
        }
        if (outbox != null) {
            outbox.confirmed(seen.number());
        }
        return this;
    }

    private void forget(Served served) {
        Serving each = serving.remove(served);
        if (each != null) {
            release(each.subject, served);
        }
    }

    private Behavior<Command> onResend() {
        MembershipView view = published.view();
        // A node that recovers gets the requests and reports again.
        outboxes.keySet().removeIf(node -> !isLive(view, node));
        for (WatchOutbox outbox : outboxes.values()) {
            if (outbox.repeatIfFull()) {
                resendLater();
            }
        }
        for (Watching watch : byNumber.values()) {
            if (watch.peer != null && !watch.accepted) {
                request(watch);
            }
        }
        Map<ActorRef<Command>, List<Long>> unconfirmed = new HashMap<>();
        serving.forEach((served, each) -> {
            if (each.stage == Stage.REPORTED && isLive(view, served.from())) {
                tellStopped(served, each);
                if (outbox(served.from(), each.requester).isFull()) {
                    unconfirmed
                            .computeIfAbsent(each.requester, first -> new ArrayList<>())
                            .add(served.number());
                }
            } else if (each.stage == Stage.REPORTED) {
                resendLater();
            }
        });
        unconfirmed.forEach((requester, numbers) -> {
            List<Long> more = List.copyOf(numbers.subList(1, Math.min(numbers.size(), CARRIED)));
            requester.tell(new Stopped(numbers.get(0), getContext().getSelf(), more));
        });
        return this;
    }

    private static boolean isLive(MembershipView view, NodeId node) {
        return view.member(node.name())
                .filter(member -> member.isLive() && member.id().equals(node))
                .isPresent();
    }

    private Behavior<Command> onUpdated(Updated updated) {
        if (updated.update() instanceof MembershipUpdate.Snapshot snapshot) {
            followed = snapshot.view();
            for (Watching watch : List.copyOf(byNumber.values())) {
                if (watch.member != null) {
                    Member now = snapshot.view().byName().get(watch.member.name());
                    fireIfOver(watch, watch.member, snapshot.version(), now);
                }
            }
        } else if (updated.update() instanceof MembershipUpdate.Changed changed) {
            followed = Objects.requireNonNull(followed).apply(changed.event());
            onEvent(changed.event());
        }
        return this;
    }

    private void onEvent(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged changed) {
            checkWatches(changed.member().name(), event.version(), changed.member());
            forgetEnded(changed.member());
        } else if (event instanceof MembershipEvent.MemberRemoved removed) {
            checkWatches(removed.id().name(), event.version(), null);
            for (Served served : List.copyOf(serving.keySet())) {
                if (served.from().equals(removed.id())) {
                    forget(served);
                }
            }
        }
    }

    private void checkWatches(String name, long version, @Nullable Member now) {
        for (Watching watch : List.copyOf(byNumber.values())) {
            if (watch.member != null && watch.member.name().equals(name)) {
                fireIfOver(watch, watch.member, version, now);
            }
        }
    }

    /**
     * Ends the watch if its member is no longer live. Changes up to the version at which the watch
     * began do not count. A subject that the member has never confirmed may belong to the next
     * process at that address, which can tell that by its id.
     */
    private void fireIfOver(Watching watch, NodeId member, long version, @Nullable Member now) {
        boolean live = now != null && now.isLive() && now.id().equals(member);
        if (version > watch.viewVersion && !live) {
            boolean isOver = watch.wasAccepted || isByName(watch.subject);
            end(watch, isOver);
            if (!isOver) {
                onWatch(watch.watch);
            }
        }
    }

    /**
     * Ends the watches of a process that has left or was replaced by a newer one. A process that is
     * only declared dead may recover, and then still expects its notifications.
     */
    private void forgetEnded(Member member) {
        for (Served served : List.copyOf(serving.keySet())) {
            boolean replaced = served.from().name().equals(member.name())
                    && served.from().uid() < member.id().uid();
            if (replaced || (served.from().equals(member.id()) && hasLeft(member))) {
                forget(served);
            }
        }
    }

    private static boolean hasLeft(Member member) {
        return member.state() == MemberState.LEFT;
    }
}
