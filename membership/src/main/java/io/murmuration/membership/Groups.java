package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.swim.Rumour;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Groups let actors on different nodes find each other. An actor joins a group under a key, and
 * gossip spreads the entry to every node. The entry ends when the actor stops. While its member is
 * declared dead, the entry is hidden; it is shown again if the member recovers. Thread-safe.
 *
 * <p>An entry takes a few hundred bytes on every node. So put the entry point of a service into a
 * group, not every actor behind it. The listings of two nodes may differ until gossip has spread a
 * change.
 */
public final class Groups {

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_ROUTERS = 4096;

    /**
     * The key of a group. Packets carry only the id, so an id must have the same type on every
     * node. A second type for one id is refused.
     *
     * @param <T> the messages that the actors of the group accept
     * @param id 1 to {@value Rumour.GroupEntry#MAX_KEY_BYTES} bytes in UTF-8
     * @param messageType the class of {@code T}
     */
    public record Key<T>(String id, Class<T> messageType) {

        public Key {
            int bytes = id.getBytes(StandardCharsets.UTF_8).length;
            if (bytes == 0 || bytes > Rumour.GroupEntry.MAX_KEY_BYTES) {
                throw new IllegalArgumentException("a group id must have 1 to " + Rumour.GroupEntry.MAX_KEY_BYTES
                        + " bytes, this one has " + bytes + ": '" + id + "'");
            }
        }

        /** Returns the key of that id and type. */
        public static <T> Key<T> of(String id, Class<T> messageType) {
            return new Key<>(id, messageType);
        }
    }

    /** What tells the routers of a node apart. Only those by key have a name. */
    private record RouterId(String group, Class<?> routing, String name) {}

    private final ActorSystem<?> system;
    private final ActorRef<GroupsActor.Command> actor;
    private final PublishedView published;
    private final Map<String, Class<?>> types = new ConcurrentHashMap<>();
    private final Map<RouterId, ActorRef<Object>> routers = new ConcurrentHashMap<>();
    private final Map<String, AtomicLong> dropped = new ConcurrentHashMap<>();

    Groups(ActorSystem<?> system, ActorRef<GroupsActor.Command> actor, PublishedView published) {
        this.system = system;
        this.published = published;
        this.actor = actor;
    }

    /**
     * Adds {@code ref} to the group of {@code key}. This also works before this node has joined.
     * Does nothing if {@code ref} is already in the group.
     *
     * @throws IllegalArgumentException if {@code ref} is an actor of another node or a router of
     *     this group, or its path takes more than {@value Rumour.GroupEntry#MAX_REF_BYTES} bytes
     * @throws IllegalStateException if this actor system has no remoting, so that other nodes
     *     cannot reach the actor
     */
    public <T> void join(Key<T> key, ActorRef<T> ref) {
        checkType(key);
        if (ref.path().address().hasGlobalScope()) {
            throw new IllegalArgumentException(
                    "only an actor of this node can join a group here: " + ref + ": call join on its own node");
        }
        if (routers.entrySet().stream()
                .anyMatch(router ->
                        router.getValue().equals(ref) && router.getKey().group().equals(key.id()))) {
            throw new IllegalArgumentException(
                    "a router cannot join its own group '" + key.id() + "': its messages would go round for ever");
        }
        if (!system.address().hasGlobalScope()) {
            throw new IllegalStateException("groups need actor references that work on other nodes: remove "
                    + "akka.actor.provider = local; an actor system of your own includes \"murmuration-artery.conf\"");
        }
        String serialized = ActorRefResolver.get(system).toSerializationFormat(ref);
        int bytes = serialized.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > Rumour.GroupEntry.MAX_REF_BYTES) {
            throw new IllegalArgumentException("the actor's path takes " + bytes + " bytes, at most "
                    + Rumour.GroupEntry.MAX_REF_BYTES + " can be published: " + serialized);
        }
        published.usedBy("a group");
        actor.tell(new GroupsActor.Enter(key, ref, serialized));
    }

    /** Removes {@code ref} from the group. Does nothing if it is not in the group. */
    public <T> void leave(Key<T> key, ActorRef<T> ref) {
        actor.tell(new GroupsActor.Exit(key, ref));
    }

    /**
     * Sends the group's listing and then every change to {@code subscriber}, until it stops or
     * unsubscribes. A second subscription starts again with a new snapshot.
     */
    public <T> void subscribe(Key<T> key, ActorRef<GroupListing<T>> subscriber) {
        checkType(key);
        published.usedBy("a group");
        actor.tell(new GroupsActor.Follow<>(key, subscriber));
    }

    /** Ends a subscription. Updates that are already in the mailbox are still delivered. */
    public <T> void unsubscribe(Key<T> key, ActorRef<GroupListing<T>> subscriber) {
        actor.tell(new GroupsActor.Unfollow(key, subscriber));
    }

    /**
     * Returns the actors that are in the group, as this node knows it now. In a cluster of nodes on
     * Akka and on Pekko, listings have only the actors of this node's kind. The result fails with
     * {@link IllegalStateException} if all actors of the group are of the other kind.
     */
    public <T> CompletionStage<List<ActorRef<T>>> find(Key<T> key) {
        checkType(key);
        published.usedBy("a group");
        return AskPattern.<GroupsActor.Command, GroupListing.Snapshot<T>>askWithStatus(
                        actor, replyTo -> new GroupsActor.Find<>(key, replyTo), ASK_TIMEOUT, system.scheduler())
                .thenApplyAsync(
                        snapshot -> snapshot.entries().stream()
                                .map(GroupListing.Entry::ref)
                                .toList(),
                        OwnDispatcher.callbacks(system));
    }

    /**
     * Returns a router that sends each message to the next actor of the group, on whichever node.
     * Every call for a group returns the same router, which lives as long as this node.
     *
     * <p>Messages are delivered at most once. While the group has no actor, up to 1,024 of them
     * wait for up to 30 s each. Others are dropped, logged and {@linkplain #droppedByRouters
     * counted}.
     *
     * @throws IllegalStateException if this node has 4,096 other routers
     */
    public <T> ActorRef<T> routerInTurn(Key<T> key) {
        return router(key, new RouterActor.InTurn<>(), "");
    }

    /** Like {@link #routerInTurn}, but the router chooses an actor at random for each message. */
    public <T> ActorRef<T> routerAtRandom(Key<T> key) {
        return router(key, new RouterActor.AtRandom<>(), "");
    }

    /**
     * Like {@link #routerInTurn}, but messages with the same key go to the same actor, from all
     * nodes that have the same listing. A key moves only if its actor goes, or to an actor that
     * comes. An actor that returns with the same path, on a node of the same name, gets its keys
     * back. The time for a message grows with the number of actors.
     *
     * @param name stands for {@code keyOf}, as functions cannot be compared: a later call with this
     *     group and name returns the same router, which keeps its first function
     * @param keyOf returns the key of a message, in the router's actor, and must not block. If it
     *     throws or returns null, only that message is dropped
     */
    public <T> ActorRef<T> routerByKey(Key<T> key, String name, Function<? super T, String> keyOf) {
        return router(
                key,
                new RouterActor.ByKey<T>(Objects.requireNonNull(keyOf, "keyOf")),
                Objects.requireNonNull(name, "name"));
    }

    /**
     * Returns how many messages the routers of this node have dropped for the group. Messages that
     * are lost on their way to an actor are not among them.
     */
    public long droppedByRouters(Key<?> key) {
        AtomicLong count = dropped.get(key.id());
        return count == null ? 0 : count.get();
    }

    private <T> ActorRef<T> router(Key<T> key, RouterActor.Routing<T> routing, String name) {
        checkType(key);
        RouterId id = new RouterId(key.id(), routing.getClass(), name);
        ActorRef<Object> known = routers.get(id);
        return (known == null ? startRouter(id, key, routing) : known).narrow();
    }

    private synchronized <T> ActorRef<Object> startRouter(RouterId id, Key<T> key, RouterActor.Routing<T> routing) {
        ActorRef<Object> router = routers.get(id);
        if (router == null) {
            if (routers.size() >= MAX_ROUTERS) {
                throw new IllegalStateException("this node has " + MAX_ROUTERS + " routers, and cannot have another for"
                        + " group '" + key.id() + "': use the same name for the same key function");
            }
            AtomicLong count = dropped.computeIfAbsent(key.id(), group -> new AtomicLong());
            router = system.systemActorOf(
                    RouterActor.create(this, key, routing, count),
                    "murmuration-router-" + routers.size(),
                    OwnDispatcher.callbackProps());
            routers.put(id, router);
        }
        return router;
    }

    private void checkType(Key<?> key) {
        Class<?> first = types.putIfAbsent(key.id(), key.messageType());
        if (first != null && first != key.messageType()) {
            throw new IllegalArgumentException("group '" + key.id() + "' already has messages of " + first.getName()
                    + ", and cannot have " + key.messageType().getName() + " as well: use another id");
        }
    }
}
