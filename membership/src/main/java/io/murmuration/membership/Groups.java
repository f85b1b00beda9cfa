package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.membership.swim.Rumour;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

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

    private final ActorSystem<?> system;
    private final ActorRef<GroupsActor.Command> actor;
    private final PublishedView published;
    private final Map<String, Class<?>> types = new ConcurrentHashMap<>();

    Groups(ActorSystem<?> system, ActorRef<GroupsActor.Command> actor, PublishedView published) {
        this.system = system;
        this.published = published;
        this.actor = actor;
    }

    /**
     * Adds {@code ref} to the group of {@code key}. This also works before this node has joined.
     * Does nothing if {@code ref} is already in the group.
     *
     * @throws IllegalArgumentException if {@code ref} is an actor of another node, or its path
     *     takes more than {@value Rumour.GroupEntry#MAX_REF_BYTES} bytes
     * @throws IllegalStateException if this actor system has no remoting, so that other nodes
     *     cannot reach the actor
     */
    public <T> void join(Key<T> key, ActorRef<T> ref) {
        checkType(key);
        if (ref.path().address().hasGlobalScope()) {
            throw new IllegalArgumentException(
                    "only an actor of this node can join a group here: " + ref + ": call join on its own node");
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

    /** Returns the actors that are in the group, as this node knows it now. */
    public <T> CompletionStage<List<ActorRef<T>>> find(Key<T> key) {
        checkType(key);
        published.usedBy("a group");
        return AskPattern.<GroupsActor.Command, GroupListing.Snapshot<T>>ask(
                        actor, replyTo -> new GroupsActor.Find<>(key, replyTo), ASK_TIMEOUT, system.scheduler())
                .thenApply(snapshot ->
                        snapshot.entries().stream().map(GroupListing.Entry::ref).toList());
    }

    private void checkType(Key<?> key) {
        Class<?> first = types.putIfAbsent(key.id(), key.messageType());
        if (first != null && first != key.messageType()) {
            throw new IllegalArgumentException("group '" + key.id() + "' already has messages of " + first.getName()
                    + ", and cannot have " + key.messageType().getName() + " as well: use another id");
        }
    }
}
