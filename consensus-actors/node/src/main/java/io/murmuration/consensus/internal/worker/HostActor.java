package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.security.text.ShownText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parent of the actors of one worker or type on this node. It starts them and reports their
 * ends, and keeps nothing else. So the region can replace it if it ends or hangs.
 */
final class HostActor extends AbstractBehavior<Object> {

    /** What the region knows of one host. */
    static final class Pulse {

        /** Set with each message. */
        volatile boolean beats;

        volatile boolean hasEnded;
        volatile boolean isReplaced;
    }

    /** Starts a life. */
    record Spawn(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity) {}

    /** Reports the end of a life that a former host has started. */
    record Watch(Entity<EntityMessage, ActorRef<Object>> entity, ActorRef<Object> actor) {}

    enum Ping {
        INSTANCE
    }

    private static final Logger LOG = LoggerFactory.getLogger(HostActor.class);

    static Behavior<Object> create(LocalRegion<?> region, Pulse pulse) {
        return Behaviors.setup(context -> new HostActor(context, region, pulse));
    }

    /** Returns the name of the actor of an id. Akka reads names of dots as steps of a path. */
    private static String nameOf(String id) {
        String name = URLEncoder.encode(id, StandardCharsets.UTF_8);
        return name.startsWith(".") ? "%2E" + name.substring(1) : name;
    }

    static String idOf(String name) {
        return URLDecoder.decode(name, StandardCharsets.UTF_8);
    }

    private final LocalRegion<?> region;
    private final Pulse pulse;
    private final Props props;
    private boolean dispatcherWorks;

    private HostActor(ActorContext<Object> context, LocalRegion<?> region, Pulse pulse) {
        super(context);
        this.region = region;
        this.pulse = pulse;
        props = OwnDispatcher.mailboxOn(region.type().settings().dispatcher());
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(this::onMessage)
                .onSignal(PostStop.class, signal -> {
                    pulse.hasEnded = true;
                    return this;
                })
                .build();
    }

    @SuppressWarnings("unchecked") // only this actor watches with entities
    private Behavior<Object> onMessage(Object message) {
        pulse.beats = true;
        if (pulse.isReplaced) {
            return Behaviors.stopped();
        } else if (message instanceof Spawn spawn) {
            spawn(spawn.run(), spawn.entity());
        } else if (message instanceof Entity<?, ?> entity) {
            region.ended((Entity<EntityMessage, ActorRef<Object>>) entity);
        } else if (message instanceof Watch watch) {
            getContext().watchWith(watch.actor(), watch.entity());
        }
        return this;
    }

    private void spawn(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity) {
        try {
            tryDispatcher();
            Behavior<Object> life = region.type().durability() == null
                    ? EntityGuard.create(run, entity)
                    : DurableActor.create(run, entity);
            ActorRef<Object> actor = getContext().spawn(life, nameOf(entity.id()), props);
            getContext().watchWith(actor, entity);
            region.spawned(entity, actor);
        } catch (RuntimeException e) {
            LOG.error(
                    "actor not started: {}={} id={} reason={}",
                    region.type().label(),
                    region.type().name(),
                    ShownText.one(entity.id()),
                    e.getCause() == null ? e.toString() : e + ": " + e.getCause());
            region.ended(entity);
        }
    }

    /** An actor on a dispatcher that cannot run it would never end, and nor would its node. */
    private void tryDispatcher() {
        if (!dispatcherWorks && region.type().settings().dispatcher() instanceof DispatcherSelector chosen) {
            getContext().getSystem().dispatchers().lookup(chosen).execute(() -> {});
            dispatcherWorks = true;
        }
    }
}
