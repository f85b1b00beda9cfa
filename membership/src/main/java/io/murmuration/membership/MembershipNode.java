package io.murmuration.membership;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import com.typesafe.config.Config;
import io.murmuration.membership.discovery.ContactPoints;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The actors of one node, and what they share with callers on other threads. */
record MembershipNode(
        PublishedView published,
        ActorRef<MembershipCommand> manager,
        ActorRef<SubscriptionsActor.Command> subscriptionsActor,
        ActorRef<GroupsActor.Command> groups,
        ActorRef<WatchActor.Command> watch,
        Channels channels,
        LoopbackWarnings loopback) {

    static final String WATCH_NAME = "murmuration-watch";

    static MembershipNode start(ActorSystem<?> system, MembershipSettings settings, ContactPoints contactPoints) {
        Surroundings environment = Surroundings.of(system);
        return start(
                system,
                settings,
                contactPoints,
                parts -> MembershipActor.create(settings, parts, environment.nanoClock()));
    }

    /** @param manager creates the behavior of the actor that owns the membership protocol */
    static MembershipNode start(
            ActorSystem<?> system,
            MembershipSettings settings,
            ContactPoints contactPoints,
            Function<MembershipActor.Parts, Behavior<MembershipActor.Command>> manager) {
        refuseCheckOfOwnMessages(system.settings().config());
        Identity identity = Identity.of(system, settings);
        PublishedView published = new PublishedView(identity);
        published.onUse(new JoinReminder(system, published, settings.discovery().looksForOthers())::usedBy);
        LoopbackWarnings loopback = new LoopbackWarnings();
        ActorRef<SubscriptionsActor.Command> subscriptions = system.systemActorOf(
                SubscriptionsActor.create(published), "murmuration-subscriptions", OwnDispatcher.props());
        Channels channels =
                new Channels(system, published, settings.swim().spread().packetBytes());
        MembershipActor.Parts parts = new MembershipActor.Parts(
                identity,
                published,
                subscriptions,
                onCallbackThread(system, contactPoints),
                Surroundings.of(system).transport().apply(settings.network()),
                channels,
                loopback);
        ActorRef<MembershipActor.Command> membership =
                system.systemActorOf(manager.apply(parts), "murmuration-membership", OwnDispatcher.props());
        channels.sendThrough(membership);
        ActorRef<GroupsActor.Command> groups =
                system.systemActorOf(GroupsActor.create(membership), "murmuration-groups", OwnDispatcher.props());
        ActorRef<WatchActor.Command> watch =
                system.systemActorOf(WatchActor.create(published, subscriptions), WATCH_NAME, OwnDispatcher.props());
        if (system.address().hasGlobalScope()) {
            Consumer<MembershipListener> listen = listener -> subscriptions.tell(
                    new SubscriptionsActor.Listen(new ListenerActor.Gate(listener, Runnable::run), true));
            listen.accept(new RestartedPeers(system));
            Quarantines.watch(system, listen);
            StuckRemoting.abandonOnShutdown(system);
        }
        leaveOnShutdown(system, settings, membership.narrow());
        return new MembershipNode(published, membership.narrow(), subscriptions, groups, watch, channels, loopback);
    }

    /** Akka would drop each message between the node's actors, and the node would never start. */
    private static void refuseCheckOfOwnMessages(Config config) {
        String key = "akka.actor.no-serialization-verification-needed-class-prefix";
        String own = "io.murmuration.";
        SettingsReader read = SettingsReader.of(config);
        if (read.onOff("akka.actor.serialize-messages")
                && read.texts(key).stream().noneMatch(own::startsWith)) {
            throw new IllegalArgumentException("akka.actor.serialize-messages = on would drop the messages between"
                    + " the actors of this node: add \"" + own + "\" to " + key);
        }
    }

    /** A class of the application may find the contact points. */
    private static ContactPoints onCallbackThread(ActorSystem<?> system, ContactPoints contactPoints) {
        return () -> CompletableFuture.supplyAsync(contactPoints::contactPoints, OwnDispatcher.callbacks(system))
                .thenCompose(found -> found);
    }

    private static void leaveOnShutdown(
            ActorSystem<?> system, MembershipSettings settings, ActorRef<MembershipCommand> manager) {
        ShutdownTask.add(
                system,
                CoordinatedShutdown.PhaseClusterLeave(),
                CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                "murmuration-leave",
                () -> AskPattern.ask(
                        manager,
                        MembershipCommand.Leave::new,
                        settings.swim().upkeep().leaveTimeout().multipliedBy(2).plusSeconds(1),
                        system.scheduler()));
    }

    MembershipView view() {
        return published.view();
    }

    NodeId self() {
        return published.self();
    }

    ActorRef<MembershipSubscription> subscriptions() {
        return subscriptionsActor.narrow();
    }

    Membership.Listening listen(MembershipListener listener, Executor executor, boolean needsJoin) {
        ListenerActor.Gate gate = new ListenerActor.Gate(listener, executor);
        subscriptionsActor.tell(new SubscriptionsActor.Listen(gate, needsJoin));
        return () -> {
            gate.close();
            subscriptionsActor.tell(new SubscriptionsActor.Unlisten(gate));
        };
    }
}
