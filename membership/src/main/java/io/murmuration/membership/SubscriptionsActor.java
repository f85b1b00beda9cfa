package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.membership.MembershipSubscription.Acknowledge;
import io.murmuration.membership.MembershipSubscription.GetView;
import io.murmuration.membership.MembershipSubscription.PacedUpdate;
import io.murmuration.membership.MembershipSubscription.Subscribe;
import io.murmuration.membership.MembershipSubscription.SubscribeAcknowledged;
import io.murmuration.membership.MembershipSubscription.Unsubscribe;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Sends the view to subscribers: a snapshot, then every change. It also publishes the view for
 * other threads, after it has informed the subscribers, so that no thread reads a view that
 * subscribers have not been sent.
 */
final class SubscriptionsActor extends AbstractBehavior<SubscriptionsActor.Command> {

    /** The messages that the actor accepts. */
    sealed interface Command permits MembershipSubscription, Follow, Publish, Reset, Forward, Listen, Unlisten {}

    /** Subscribes an actor that every node has, and that waits for no members. */
    record Follow(ActorRef<MembershipUpdate> subscriber) implements Command {}

    /** The view has changed. */
    record Publish(MembershipEvent event) implements Command {}

    /** Replaces the view. */
    record Reset(MembershipView view) implements Command {}

    /** Sends {@code message} after all earlier updates. */
    record Forward<T>(ActorRef<T> to, T message) implements Command {

        private void pass() {
            to.tell(message);
        }
    }

    /** Registers a listener. */
    record Listen(ListenerActor.Gate gate, boolean needsJoin) implements Command {}

    /** Removes a listener. */
    record Unlisten(ListenerActor.Gate gate) implements Command {}

    static Behavior<Command> create(PublishedView published) {
        return Behaviors.setup(context -> new SubscriptionsActor(context, published));
    }

    private final PublishedView published;
    private final Map<ActorRef<MembershipUpdate>, Boolean> subscribers = new LinkedHashMap<>();
    private final Map<ActorRef<PacedUpdate>, SubscriberWindow> paced = new LinkedHashMap<>();
    private final Map<ListenerActor.Gate, ActorRef<ListenerActor.Command>> listeners = new LinkedHashMap<>();
    private MembershipView view;

    private SubscriptionsActor(ActorContext<Command> context, PublishedView published) {
        super(context);
        this.published = published;
        this.view = published.view();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Publish.class, this::onPublish)
                .onMessage(Reset.class, this::onReset)
                .onMessage(Forward.class, this::onForward)
                .onMessage(Follow.class, follow -> subscribe(follow.subscriber()))
                .onMessage(Subscribe.class, this::onSubscribe)
                .onMessage(SubscribeAcknowledged.class, this::onSubscribeAcknowledged)
                .onMessage(Acknowledge.class, this::onAcknowledge)
                .onMessage(Unsubscribe.class, this::onUnsubscribe)
                .onMessage(GetView.class, this::onGetView)
                .onMessage(Listen.class, this::onListen)
                .onMessage(Unlisten.class, this::onUnlisten)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Command> onPublish(Publish publish) {
        view = view.apply(publish.event());
        MembershipUpdate update = new MembershipUpdate.Changed(publish.event());
        for (ActorRef<MembershipUpdate> subscriber : subscribers.keySet()) {
            subscriber.tell(update);
        }
        paced.forEach((subscriber, window) -> {
            if (window.offer(view.version())) {
                tell(subscriber, update);
            }
        });
        published.view(view);
        return this;
    }

    private Behavior<Command> onReset(Reset reset) {
        view = reset.view();
        for (ActorRef<MembershipUpdate> subscriber : subscribers.keySet()) {
            subscriber.tell(new MembershipUpdate.Snapshot(view));
        }
        paced.forEach(this::tellSnapshot);
        published.view(view);
        return this;
    }

    private Behavior<Command> onForward(Forward<?> forward) {
        forward.pass();
        return this;
    }

    private Behavior<Command> onSubscribe(Subscribe subscribe) {
        published.usedBy("a subscriber");
        return subscribe(subscribe.subscriber());
    }

    private Behavior<Command> subscribe(ActorRef<MembershipUpdate> subscriber) {
        getContext().watch(subscriber);
        subscribers.put(subscriber, true);
        subscriber.tell(new MembershipUpdate.Snapshot(view));
        return this;
    }

    private Behavior<Command> onSubscribeAcknowledged(SubscribeAcknowledged subscribe) {
        published.usedBy("a subscriber");
        pace(subscribe.subscriber());
        return this;
    }

    private void pace(ActorRef<PacedUpdate> subscriber) {
        getContext().watch(subscriber);
        paced.put(subscriber, new SubscriberWindow(view.version()));
        tell(subscriber, new MembershipUpdate.Snapshot(view));
    }

    private Behavior<Command> onAcknowledge(Acknowledge acknowledge) {
        SubscriberWindow window = paced.get(acknowledge.subscriber());
        if (window != null && window.acknowledge(acknowledge.version())) {
            getContext()
                    .getLog()
                    .info(
                            "slow subscriber gets a snapshot: subscriber={} version={}",
                            acknowledge.subscriber(),
                            view.version());
            tellSnapshot(acknowledge.subscriber(), window);
        }
        return this;
    }

    private void tellSnapshot(ActorRef<PacedUpdate> subscriber, SubscriberWindow window) {
        window.snapshot(view.version());
        tell(subscriber, new MembershipUpdate.Snapshot(view));
    }

    private void tell(ActorRef<PacedUpdate> subscriber, MembershipUpdate update) {
        subscriber.tell(
                new PacedUpdate(update, subscriber, getContext().getSelf().narrow()));
    }

    private Behavior<Command> onUnsubscribe(Unsubscribe unsubscribe) {
        getContext().unwatch(unsubscribe.subscriber());
        forget(unsubscribe.subscriber());
        return this;
    }

    private Behavior<Command> onTerminated(Terminated terminated) {
        forget(terminated.getRef());
        return this;
    }

    private void forget(ActorRef<?> subscriber) {
        subscribers.keySet().removeIf(each -> each.equals(subscriber));
        paced.keySet().removeIf(each -> each.equals(subscriber));
        listeners.values().removeIf(each -> each.equals(subscriber));
    }

    private Behavior<Command> onGetView(GetView get) {
        get.replyTo().tell(view);
        return this;
    }

    private Behavior<Command> onListen(Listen listen) {
        ActorRef<ListenerActor.Command> listener =
                getContext().spawnAnonymous(ListenerActor.create(listen.gate()), OwnDispatcher.props());
        listeners.put(listen.gate(), listener);
        if (listen.needsJoin()) {
            published.usedBy("a listener");
        }
        pace(listener.narrow());
        return this;
    }

    private Behavior<Command> onUnlisten(Unlisten unlisten) {
        ActorRef<ListenerActor.Command> listener = listeners.remove(unlisten.gate());
        if (listener != null) {
            getContext().stop(listener);
        }
        return this;
    }
}
