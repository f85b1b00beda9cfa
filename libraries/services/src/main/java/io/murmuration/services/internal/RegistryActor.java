package io.murmuration.services.internal;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.ServicesSettings;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the instances of this node in the catalogue. Runs the effects of their {@link Registry},
 * and contains no rules.
 */
public final class RegistryActor extends AbstractBehavior<RegistryActor.Command> {

    /** A message to this actor. */
    public sealed interface Command {}

    /** Registers an instance. */
    public record Register(OwnInstance own) implements Command {}

    /** Removes an instance from the catalogue; {@code done} is completed then. */
    public record Deregister(OwnInstance own, CompletableFuture<Void> done) implements Command {}

    /** The program reports the health of its instance. */
    public record Report(OwnInstance own, Health health, String reason) implements Command {}

    /** Keeps an instance out of rotation, or with an empty reason no longer. */
    public record Withhold(OwnInstance own, String reason, CompletableFuture<Void> done) implements Command {}

    /** Replaces what the owner of an instance has stated. */
    public record State(OwnInstance own, OwnInstance.Stated stated, CompletableFuture<Void> done) implements Command {}

    /** A check has a result; {@code ran} as in {@link Registry#checked}. */
    public record Checked(OwnInstance own, int check, CheckRunner.Result result, boolean ran) implements Command {}

    /** Removes all instances and ends the session. Later registrations fail. */
    public record Stop(CompletableFuture<Done> done) implements Command {}

    private record Opened(
            @Nullable Session session, @Nullable Throwable failure) implements Command {}

    private record Lost(Session session) implements Command {}

    private record Written(long session, @Nullable Throwable failure) implements Command {}

    private record InRotation(ServiceView view) implements Command {}

    private record Wake(long atNanos) implements Command {}

    private static final Logger LOG = LoggerFactory.getLogger(RegistryActor.class);
    private static final Duration STOPPING = Duration.ofSeconds(2);

    private final CheckRunner runner;
    private final Coordination coordination;
    private final Surroundings surroundings;
    private final TimerScheduler<Command> timers;
    private final RegistryCounters counters;
    private final Duration sessionTtl;
    private final Registry registry;
    private final Members members;

    /** The services that are followed. */
    private final Map<String, ServiceFeed> feeds = new LinkedHashMap<>();

    private @Nullable Session session;
    private boolean stopped;
    private long wakeNanos;
    private boolean waking;

    private RegistryActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ServicesSettings settings,
            CheckRunner runner,
            RegistryCounters counters) {
        super(context);
        this.timers = timers;
        this.runner = runner;
        this.counters = counters;
        sessionTtl = settings.sessionTtl();
        coordination = Coordination.get(context.getSystem());
        members = Members.of(Membership.get(context.getSystem()), false);
        surroundings = Surroundings.of(context.getSystem());
        registry = new Registry(
                new Registry.Settings(settings.damping(), settings.parallelChecks(), settings.writeInterval()),
                new Actions(),
                surroundings.seeds().getAsLong(),
                surroundings.nowNanos());
    }

    /** Returns the behaviour of the only such actor of a node. */
    public static Behavior<Command> create(ServicesSettings settings, CheckRunner runner, RegistryCounters counters) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new RegistryActor(context, timers, settings, runner, counters)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Register.class, message -> then(() -> registry.register(message.own(), now())))
                .onMessage(Deregister.class, message -> then(() -> registry.deregister(message.own(), message.done())))
                .onMessage(
                        Report.class,
                        message ->
                                then(() -> registry.report(message.own(), message.health(), message.reason(), now())))
                .onMessage(
                        Withhold.class,
                        message -> then(() -> registry.withhold(message.own(), message.reason(), message.done())))
                .onMessage(
                        State.class,
                        message -> then(() -> registry.state(message.own(), message.stated(), message.done())))
                .onMessage(Checked.class, message -> then(() -> checked(message)))
                .onMessage(Opened.class, message -> then(() -> opened(message)))
                .onMessage(
                        Lost.class,
                        message -> then(() -> registry.lost(message.session().id())))
                .onMessage(Written.class, message -> then(() -> written(message)))
                .onMessage(InRotation.class, message -> then(() -> registry.inRotation(message.view(), now())))
                .onMessage(Wake.class, message -> then(() -> waking = false))
                .onMessage(Stop.class, message -> then(() -> stop(message.done())))
                .build();
    }

    private long now() {
        return surroundings.nowNanos();
    }

    /** Handles a message, then lets the registry do what is due. */
    private Behavior<Command> then(Runnable work) {
        work.run();
        registry.proceed(now(), members.view().live().size());
        counters.late = registry.late();
        counters.registered = registry.size();
        sleep(now());
        return this;
    }

    private void sleep(long now) {
        long wait = registry.waitNanos(now);
        if (wait == Long.MAX_VALUE || (waking && wakeNanos - (now + wait) <= 0)) {
            return;
        }
        wakeNanos = now + wait;
        waking = true;
        timers.startSingleTimer("wake", new Wake(wakeNanos), Duration.ofNanos(Math.max(1, wait)));
    }

    /** Does what the registry asks for. */
    private final class Actions implements Registry.Effects {

        private final ActorRef<Command> self = getContext().getSelf();

        @Override
        public void open() {
            coordination
                    .openSession(sessionTtl)
                    .whenComplete((opened, failure) -> self.tell(new Opened(opened, failure)));
        }

        @Override
        public void check(OwnInstance own, int check) {
            counters.checks.incrementAndGet();
            runner.run(own.definition.checks().get(check), Objects.requireNonNull(own.instance))
                    .whenComplete((result, failure) -> self.tell(new Checked(
                            own,
                            check,
                            result == null
                                    ? new CheckRunner.Result(Health.CRITICAL, "the check failed: " + failure)
                                    : result,
                            true)));
        }

        @Override
        public void write(long under, Txn txn) {
            counters.transactions.incrementAndGet();
            coordination.kv().commitRecipe(txn).whenComplete((done, failure) -> self.tell(new Written(under, failure)));
        }

        @Override
        public void healthChanged(ServiceInstance instance) {
            counters.transitions.incrementAndGet();
            LOG.info(
                    "health changed: service={} instance={} health={} reason={}",
                    instance.service(),
                    instance.id(),
                    instance.health(),
                    instance.reason());
        }

        @Override
        public void follow(String service) {
            ServiceFeed feed =
                    new ServiceFeed(coordination.kv(), service, members, view -> self.tell(new InRotation(view)));
            feeds.put(service, feed);
            feed.start();
        }

        @Override
        public void unfollow(String service) {
            Objects.requireNonNull(feeds.remove(service)).close();
        }

        @Override
        public void problem(String reason) {
            LOG.warn("services not written yet, trying again: instances={} reason={}", registry.size(), reason);
        }
    }

    private void checked(Checked message) {
        registry.checked(message.own(), message.check(), message.result(), message.ran(), now());
    }

    private void opened(Opened answer) {
        Session next = answer.session();
        Throwable failure = answer.failure();
        if (next == null) {
            registry.notOpened(
                    failure == null
                            ? ""
                            : String.valueOf(GroupClient.causeOf(failure).getMessage()),
                    now());
            return;
        }
        if (stopped) {
            next.close();
            return;
        }
        session = next;
        ActorRef<Command> self = getContext().getSelf();
        next.listen(state -> {
            if (state == SessionState.LOST) {
                self.tell(new Lost(next));
            }
        });
        registry.opened(next.id(), identity(), now());
    }

    private OwnInstance.Identity identity() {
        MembershipView view = members.view();
        @Nullable Member self = view.byName().get(view.self());
        return self == null
                ? new OwnInstance.Identity("", 0, "", "")
                : new OwnInstance.Identity(
                        self.name(),
                        self.id().uid(),
                        self.address().host(),
                        self.tags().values().getOrDefault("zone", ""));
    }

    private void written(Written answer) {
        Throwable failure = answer.failure();
        if (failure == null) {
            registry.written();
        } else {
            registry.notWritten(answer.session(), GroupClient.reasonOf(failure), now());
        }
    }

    private void stop(CompletableFuture<Done> done) {
        stopped = true;
        registry.stop();
        Session open = session;
        session = null;
        if (open == null) {
            done.complete(Done.getInstance());
        } else {
            // Without a majority there is no answer. The session then ends by itself.
            coordination.kv().timing().after(STOPPING, () -> done.complete(Done.getInstance()));
            open.end().whenComplete((ended, failure) -> done.complete(Done.getInstance()));
        }
    }
}
