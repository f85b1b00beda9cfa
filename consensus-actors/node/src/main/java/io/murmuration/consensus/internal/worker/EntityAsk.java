package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.ActorRef;
import akka.actor.Cancellable;
import akka.actor.InternalActorRef;
import akka.actor.LocalRef;
import akka.actor.typed.ActorSystem;
import akka.dispatch.sysmsg.DeathWatchNotification;
import akka.dispatch.sysmsg.SystemMessage;
import akka.dispatch.sysmsg.Watch;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.membership.internal.actor.DirectRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The address for the reply to one ask of an entity. It does what Akka's does, and completes its
 * future on the default dispatcher without a second task. Thread-safe.
 */
@SuppressWarnings("serial") // Akka serializes a reference as its path
final class EntityAsk<R> extends DirectRef implements LocalRef {

    private final EntitySender<?> sender;
    private final String id;
    private final Duration timeout;
    private final ActorPath path;
    private final CompletableFuture<R> reply = new CompletableFuture<>();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final @Nullable Origin origin = Origin.CURRENT.get();
    private final @Nullable OpenAsks ofOrigin = origin == null ? null : origin.asks();
    private volatile @Nullable Cancellable timer;

    EntityAsk(EntitySender<?> sender, String id, Duration timeout) {
        super(Places.provider(sender.system()));
        this.sender = sender;
        this.id = id;
        this.timeout = timeout;
        path = provider().tempContainer().path().child(sender.nameOfAsk());
    }

    /** Returns false if the actor system has ended, and the ask with it. */
    boolean begin() {
        ActorSystem<?> system = sender.system();
        provider().registerTempActor(this, path);
        if (ofOrigin != null) {
            ofOrigin.begun(this);
        }
        try {
            timer = system.scheduler().scheduleOnce(Timing.bounded(timeout), this::expire, system.executionContext());
            return true;
        } catch (IllegalStateException ended) {
            completeHere(new Failure(Region.STOPPED));
            return false;
        }
    }

    CompletionStage<R> reply() {
        return reply;
    }

    /** Returns whether this call has ended it. */
    private boolean end() {
        if (hasEnded.getAndSet(true)) {
            return false;
        }
        provider().unregisterTempActor(path);
        Cancellable running = timer;
        if (running != null) {
            running.cancel();
        }
        return true;
    }

    private void expire() {
        if (end()) {
            complete(null, sender.timeout(id, timeout));
        }
    }

    /** The caller is a thread that may run callbacks of the application. */
    void completeHere(Object answer) {
        if (end()) {
            complete(answer);
        }
    }

    @Override
    public void $bang(Object answer, @Nullable ActorRef from) {
        if (end()) {
            sender.system().executionContext().execute(() -> complete(answer));
        } else {
            provider().deadLetters().tell(answer, from);
        }
    }

    private void complete(Object answer) {
        complete(answer, answer instanceof Failure failure ? failure.exception(sender.describe(id)) : null);
    }

    /** What a callback sends or asks counts as sent by the actor that has asked. */
    @SuppressWarnings("unchecked") // only an address for this type was given out
    private void complete(@Nullable Object answer, @Nullable Exception failure) {
        Origin ofThread = Origin.CURRENT.get();
        Origin.CURRENT.set(origin);
        try {
            if (failure == null) {
                reply.complete((R) answer);
            } else {
                reply.completeExceptionally(failure);
            }
        } finally {
            Origin.CURRENT.set(ofThread);
            if (ofOrigin != null) {
                ofOrigin.ended(this);
            }
        }
    }

    @Override
    public void sendSystemMessage(SystemMessage message) {
        if (message instanceof Watch watch) {
            InternalActorRef watcher = watch.watcher();
            reply().whenComplete((answer, failure) ->
                    watcher.sendSystemMessage(new DeathWatchNotification(this, true, false)));
        }
    }

    @Override
    public ActorPath path() {
        return path;
    }

    @Override
    public boolean isLocal() {
        return true;
    }
}
