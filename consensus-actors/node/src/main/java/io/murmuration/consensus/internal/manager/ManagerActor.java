package io.murmuration.consensus.internal.manager;

import akka.Done;
import akka.actor.ActorRefWithCell;
import akka.actor.ExtendedActorSystem;
import akka.actor.FunctionRef;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.StatusReply;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.ConfigWatch;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationCommand;
import io.murmuration.consensus.CoordinationCommand.AcquireLock;
import io.murmuration.consensus.CoordinationCommand.ArriveAtBarrier;
import io.murmuration.consensus.CoordinationCommand.Ask;
import io.murmuration.consensus.CoordinationCommand.AwaitLatch;
import io.murmuration.consensus.CoordinationCommand.Campaign;
import io.murmuration.consensus.CoordinationCommand.Commit;
import io.murmuration.consensus.CoordinationCommand.Consume;
import io.murmuration.consensus.CoordinationCommand.CountDown;
import io.murmuration.consensus.CoordinationCommand.EnterBarrier;
import io.murmuration.consensus.CoordinationCommand.Find;
import io.murmuration.consensus.CoordinationCommand.Observe;
import io.murmuration.consensus.CoordinationCommand.OpenSession;
import io.murmuration.consensus.CoordinationCommand.Publish;
import io.murmuration.consensus.CoordinationCommand.PutItems;
import io.murmuration.consensus.CoordinationCommand.ScheduleJob;
import io.murmuration.consensus.CoordinationCommand.Subscribe;
import io.murmuration.consensus.CoordinationCommand.Unobserve;
import io.murmuration.consensus.CoordinationCommand.Unwatch;
import io.murmuration.consensus.CoordinationCommand.UnwatchConfig;
import io.murmuration.consensus.CoordinationCommand.Watch;
import io.murmuration.consensus.CoordinationCommand.WatchConfig;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionEvent;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leader;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.lock.LockOwner;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The API for actors: turns messages into calls of {@link Coordination}, and their futures into
 * replies.
 */
public final class ManagerActor extends AbstractBehavior<CoordinationCommand> {

    public static Behavior<CoordinationCommand> create(Coordination coordination) {
        return Behaviors.setup(context -> new ManagerActor(context, coordination));
    }

    private final Coordination coordination;
    private final Subscriptions<WatchEvent> keyWatches = new Subscriptions<>();
    private final Subscriptions<ConfigEvent> configWatches = new Subscriptions<>();
    private final Subscriptions<Leader> leaderObservers = new Subscriptions<>();
    private final Subscriptions<CoordinationEvent> eventSubscribers = new Subscriptions<>();
    private final Subscriptions<Delivery> queueConsumers = new Subscriptions<>();
    private final Map<ActorRef<?>, WatchPacer> pacers = new HashMap<>();

    private ManagerActor(ActorContext<CoordinationCommand> context, Coordination coordination) {
        super(context);
        this.coordination = coordination;
    }

    @Override
    public Receive<CoordinationCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(Commit.class, commit -> answer(() -> kv().commit(commit.txn()), commit.replyTo()))
                .onMessage(Find.class, find -> answer(() -> kv().find(find.range(), find.mode()), find.replyTo()))
                .onMessage(Ask.class, this::onAsk)
                .onMessage(OpenSession.class, this::onOpenSession)
                .onMessage(AcquireLock.class, this::onAcquireLock)
                .onMessage(Campaign.class, this::onCampaign)
                .onMessage(PutItems.class, this::onPutItems)
                .onMessage(Consume.class, this::onConsume)
                .onMessage(ArriveAtBarrier.class, this::onArriveAtBarrier)
                .onMessage(EnterBarrier.class, this::onEnterBarrier)
                .onMessage(CountDown.class, count -> answer(() -> count.latch().countDown(count.by()), count.replyTo()))
                .onMessage(AwaitLatch.class, this::onAwaitLatch)
                .onMessage(ScheduleJob.class, this::onScheduleJob)
                .onMessage(Observe.class, this::onObserve)
                .onMessage(Unobserve.class, unobserve -> end(leaderObservers, unobserve.observer()))
                .onMessage(Watch.class, this::onWatch)
                .onMessage(Unwatch.class, unwatch -> end(keyWatches, unwatch.watcher()))
                .onMessage(
                        Publish.class,
                        publish ->
                                answer(() -> coordination.config().publish(publish.publication()), publish.replyTo()))
                .onMessage(WatchConfig.class, this::onWatchConfig)
                .onMessage(UnwatchConfig.class, unwatch -> end(configWatches, unwatch.watcher()))
                .onMessage(Subscribe.class, this::onSubscribe)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Kv kv() {
        return coordination.kv();
    }

    private <T> Behavior<CoordinationCommand> answer(
            Supplier<CompletionStage<T>> operation, ActorRef<StatusReply<T>> replyTo) {
        reply(asked(operation), replyTo);
        return this;
    }

    /** Calls {@code operation}. An exception fails the result, like a rejected request does. */
    private static <T> CompletionStage<T> asked(Supplier<CompletionStage<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Replies with the result when it is complete. */
    static <T> void reply(CompletionStage<T> result, ActorRef<StatusReply<T>> replyTo) {
        result.whenComplete((value, failure) -> replyTo.tell(
                failure == null ? StatusReply.success(value) : StatusReply.error(GroupClient.causeOf(failure))));
    }

    private Behavior<CoordinationCommand> onAsk(Ask<?> ask) {
        return answer(ask);
    }

    private <T> Behavior<CoordinationCommand> answer(Ask<T> ask) {
        return answer(() -> ask.question().apply(coordination), ask.replyTo());
    }

    private Behavior<CoordinationCommand> onOpenSession(OpenSession open) {
        return replyOrRelease(
                () -> coordination.openSession(open.ttl()),
                open.replyTo(),
                session -> session.thenAccept(Session::close));
    }

    private Behavior<CoordinationCommand> onAcquireLock(AcquireLock ask) {
        return replyOrRelease(
                () -> LockOwner.within(LockOwner.ACTORS, () -> ask.lock().acquireAsync(ask.timeout())),
                ask.replyTo(),
                held -> {
                    if (!held.toCompletableFuture().cancel(false)) {
                        held.thenAccept(Held::close);
                    }
                });
    }

    private <T> Behavior<CoordinationCommand> replyOrRelease(
            Supplier<CompletionStage<T>> operation,
            ActorRef<StatusReply<T>> replyTo,
            Consumer<CompletionStage<T>> callOff) {
        getContext()
                .spawnAnonymous(
                        AbandonedAskActor.create(asked(operation), replyTo, callOff), OwnDispatcher.callbackProps());
        return this;
    }

    private Behavior<CoordinationCommand> onPutItems(PutItems put) {
        return answer(() -> put.queue().put(put.items().toArray(QueueItem[]::new)), put.replyTo());
    }

    private Behavior<CoordinationCommand> onConsume(Consume consume) {
        ActorRef<Delivery> actor = consume.consumer();
        try {
            QueueConsumer consumer = consume.queue().consumeForActor(actor::tell);
            getContext().watch(actor);
            queueConsumers.add(actor, consumer::close, consumer::isClosed);
            consume.replyTo().tell(StatusReply.success(consumer));
        } catch (CoordinationException refused) {
            consume.replyTo().tell(StatusReply.error(refused));
        }
        return this;
    }

    private Behavior<CoordinationCommand> onArriveAtBarrier(ArriveAtBarrier arrive) {
        return replyWhenOver(() -> arrive.barrier().arrive(arrive.patience()), arrive.replyTo());
    }

    private Behavior<CoordinationCommand> onAwaitLatch(AwaitLatch await) {
        return replyWhenOver(() -> await.latch().awaitAsync(await.patience()), await.replyTo());
    }

    private Behavior<CoordinationCommand> replyWhenOver(
            Supplier<CompletionStage<Void>> wait, ActorRef<StatusReply<Done>> replyTo) {
        CompletionStage<Void> waiting = asked(wait);
        return replyOrRelease(
                () -> waiting.thenApply(over -> Done.getInstance()),
                replyTo,
                done -> waiting.toCompletableFuture().cancel(false));
    }

    private Behavior<CoordinationCommand> onEnterBarrier(EnterBarrier enter) {
        return replyOrRelease(() -> enter.barrier().enterAsync(enter.patience()), enter.replyTo(), inside -> {
            if (!inside.toCompletableFuture().cancel(false)) {
                inside.thenAccept(party -> party.leaveAsync(Duration.ZERO));
            }
        });
    }

    private Behavior<CoordinationCommand> onScheduleJob(ScheduleJob schedule) {
        Candidacy candidacy = coordination.campaign(schedule.job(), new ActorTask(schedule.worker()));
        candidacy.endWith(schedule.worker());
        schedule.replyTo().tell(StatusReply.success(candidacy));
        return this;
    }

    private Behavior<CoordinationCommand> onCampaign(Campaign campaign) {
        ActorRef<ElectionEvent> candidate = campaign.candidate();
        try {
            Candidacy candidacy = coordination
                    .election(campaign.election())
                    .campaign(campaign.value(), campaign.priority(), new EventSender(candidate));
            candidacy.endWith(candidate);
            campaign.replyTo().tell(StatusReply.success(candidacy));
        } catch (IllegalArgumentException refused) {
            campaign.replyTo().tell(StatusReply.error(refused));
        }
        return this;
    }

    /** Sends the events of an election to a candidate. */
    private record EventSender(ActorRef<ElectionEvent> candidate) implements ElectionListener {

        @Override
        public void started(Leadership leadership) {
            candidate.tell(new ElectionEvent.Started(leadership));
        }

        @Override
        public void stopped(String why) {
            candidate.tell(new ElectionEvent.Stopped(why));
        }

        @Override
        public void newLeader(Leader leader) {
            candidate.tell(new ElectionEvent.NewLeader(leader));
        }
    }

    private Behavior<CoordinationCommand> onObserve(Observe observe) {
        Election election = coordination.election(observe.election());
        return begin(leaderObservers, observe.observer(), election.observe(observe.observer()::tell)::close);
    }

    private Behavior<CoordinationCommand> onWatch(Watch watch) {
        WatchPacer.Paced handle = pacerOf(watch.watcher()).watch(watch.spec(), watch.watcher()::tell, true);
        getContext().watch(watch.watcher());
        keyWatches.add(watch.watcher(), handle::close, handle::isOver);
        return this;
    }

    private Behavior<CoordinationCommand> onWatchConfig(WatchConfig watch) {
        WatchPacer pacer = pacerOf(watch.watcher());
        ConfigWatch documents = coordination
                .config()
                .watchAll(watch.prefix(), watch.watcher()::tell, (spec, watcher) -> pacer.watch(spec, watcher, false));
        return begin(configWatches, watch.watcher(), documents::close);
    }

    private WatchPacer pacerOf(ActorRef<?> watcher) {
        return pacers.computeIfAbsent(
                watcher, actor -> new WatchPacer(kv(), actor.path().toStringWithoutAddress(), mailboxOf(actor)));
    }

    /** A message adapter is a child of its actor, and has no mailbox of its own. */
    private IntSupplier mailboxOf(ActorRef<?> watcher) {
        akka.actor.ActorRef actor = Adapter.toClassic(watcher);
        if (actor instanceof FunctionRef) {
            ExtendedActorSystem system =
                    (ExtendedActorSystem) getContext().getSystem().classicSystem();
            actor = system.provider().resolveActorRef(actor.path().parent());
        }
        return actor instanceof ActorRefWithCell local
                ? () -> local.underlying().numberOfMessages()
                : () -> 0;
    }

    private Behavior<CoordinationCommand> onSubscribe(Subscribe subscribe) {
        eventSubscribers.end(subscribe.subscriber());
        return begin(
                eventSubscribers,
                subscribe.subscriber(),
                coordination.listen(subscribe.subscriber()::tell, Runnable::run)::close);
    }

    private <T> Behavior<CoordinationCommand> begin(
            Subscriptions<T> subscriptions, ActorRef<T> watcher, Runnable ending) {
        getContext().watch(watcher);
        subscriptions.add(watcher, ending);
        return this;
    }

    private <T> Behavior<CoordinationCommand> end(Subscriptions<T> subscriptions, ActorRef<T> watcher) {
        subscriptions.end(watcher);
        return this;
    }

    private Behavior<CoordinationCommand> onTerminated(Terminated terminated) {
        ActorRef<Void> ended = terminated.getRef();
        pacers.remove(ended);
        keyWatches.end(ended.unsafeUpcast());
        configWatches.end(ended.unsafeUpcast());
        leaderObservers.end(ended.unsafeUpcast());
        eventSubscribers.end(ended.unsafeUpcast());
        queueConsumers.end(ended.unsafeUpcast());
        return this;
    }
}
