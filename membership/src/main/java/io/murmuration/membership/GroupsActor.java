package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.StatusReply;
import io.murmuration.membership.internal.variant.Variant;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Rumour;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds actors of this node to groups, removes them when they stop, and informs subscribers of a
 * group about its entries on all nodes. The membership protocol decides which entries exist.
 */
final class GroupsActor extends AbstractBehavior<GroupsActor.Command> {

    /** The messages that the actor accepts. */
    sealed interface Command permits Enter, Exit, Follow, Unfollow, Find, Changed {}

    /** Adds an actor of this node to a group. */
    record Enter(Groups.Key<?> key, ActorRef<?> ref, String serialized) implements Command {}

    /** Removes an actor of this node from a group. */
    record Exit(Groups.Key<?> key, ActorRef<?> ref) implements Command {}

    /** Subscribes to a group. */
    record Follow<T>(Groups.Key<T> key, ActorRef<GroupListing<T>> subscriber) implements Command {}

    /** Ends a subscription. */
    record Unfollow(Groups.Key<?> key, ActorRef<?> subscriber) implements Command {}

    /** Returns the listing. */
    record Find<T>(Groups.Key<T> key, ActorRef<StatusReply<GroupListing.Snapshot<T>>> replyTo) implements Command {}

    /** An entry was added or removed on some node. */
    record Changed(Rumour.GroupEntry entry, boolean present) implements Command {}

    private record Own(String group, ActorRef<?> ref) {}

    private record Place(NodeId owner, long number) implements Comparable<Place> {

        private static final Comparator<Place> ORDER =
                Comparator.comparing(Place::owner).thenComparingLong(Place::number);

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    private static final class Group {
        final TreeMap<Place, ActorRef<Object>> entries = new TreeMap<>();

        /** Entries that are not listed, because this node cannot send to them, with the reason. */
        final TreeMap<Place, String> foreign = new TreeMap<>();

        final Map<ActorRef<?>, Follow<?>> followers = new LinkedHashMap<>();
        long version;
    }

    /**
     * Returns the behavior of the actor. It reports the entries of this node to {@code membership}.
     */
    static Behavior<Command> create(ActorRef<MembershipActor.Command> membership) {
        return Behaviors.setup(context -> new GroupsActor(context, membership));
    }

    private final ActorRef<MembershipActor.Command> membership;
    private final ActorRefResolver resolver;
    private final Map<Own, Long> own = new LinkedHashMap<>();
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private long handles;

    private GroupsActor(ActorContext<Command> context, ActorRef<MembershipActor.Command> membership) {
        super(context);
        this.membership = membership;
        this.resolver = ActorRefResolver.get(context.getSystem());
        membership.tell(new MembershipActor.FollowGroups(context.getSelf()));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Enter.class, this::onEnter)
                .onMessage(Exit.class, this::onExit)
                .onMessage(Follow.class, this::onFollow)
                .onMessage(Unfollow.class, this::onUnfollow)
                .onMessage(Find.class, this::onFind)
                .onMessage(Changed.class, this::onChanged)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Command> onEnter(Enter enter) {
        Own entry = new Own(enter.key().id(), enter.ref());
        if (!own.containsKey(entry)) {
            getContext().watch(enter.ref());
            own.put(entry, ++handles);
            membership.tell(new MembershipActor.EnterGroup(handles, entry.group(), enter.serialized()));
        }
        return this;
    }

    private Behavior<Command> onExit(Exit exit) {
        end(new Own(exit.key().id(), exit.ref()));
        unwatchUnused(exit.ref());
        return this;
    }

    private void end(Own entry) {
        Long handle = own.remove(entry);
        if (handle != null) {
            membership.tell(new MembershipActor.ExitGroup(handle));
        }
    }

    private Behavior<Command> onFollow(Follow<?> follow) {
        getContext().watch(follow.subscriber());
        Group group = groups.computeIfAbsent(follow.key().id(), id -> new Group());
        group.followers.put(follow.subscriber(), follow);
        tellSnapshot(follow, group);
        return this;
    }

    private static <T> void tellSnapshot(Follow<T> follow, Group group) {
        follow.subscriber().tell(snapshot(follow.key(), group));
    }

    private static <T> GroupListing.Snapshot<T> snapshot(Groups.Key<T> key, Group group) {
        List<GroupListing.Entry<T>> entries = new ArrayList<>();
        group.entries.forEach((place, ref) -> entries.add(new GroupListing.Entry<>(place.owner(), ref.narrow())));
        return new GroupListing.Snapshot<>(key, group.version, entries);
    }

    private Behavior<Command> onUnfollow(Unfollow unfollow) {
        Group group = groups.get(unfollow.key().id());
        if (group != null) {
            group.followers.remove(unfollow.subscriber());
            forgetUnused(unfollow.key().id(), group);
        }
        unwatchUnused(unfollow.subscriber());
        return this;
    }

    private Behavior<Command> onFind(Find<?> find) {
        answer(find);
        return this;
    }

    private <T> void answer(Find<T> find) {
        Group group = groups.getOrDefault(find.key().id(), new Group());
        if (group.entries.isEmpty() && !group.foreign.isEmpty()) {
            String problem = "group '" + find.key().id() + "' has no actor that this node can reach: ";
            find.replyTo()
                    .tell(StatusReply.error(new IllegalStateException(
                            problem + group.foreign.firstEntry().getValue())));
        } else {
            find.replyTo().tell(StatusReply.success(snapshot(find.key(), group)));
        }
    }

    private Behavior<Command> onChanged(Changed changed) {
        Rumour.GroupEntry entry = changed.entry();
        Group group = groups.computeIfAbsent(entry.key(), id -> new Group());
        Place place = new Place(entry.owner(), entry.number());
        Optional<String> mismatch = Variant.mismatch(getContext().getSystem(), entry.ref());
        if (mismatch.isEmpty()) {
            list(group, place, changed);
        } else if (!changed.present()) {
            group.foreign.remove(place);
        } else if (group.foreign.put(place, mismatch.get()) == null && group.foreign.size() == 1) {
            getContext()
                    .getLog()
                    .warn("actors are left out of a group: group={} reason={}", entry.key(), mismatch.get());
        }
        forgetUnused(entry.key(), group);
        return this;
    }

    private void list(Group group, Place place, Changed changed) {
        // An entry goes with the reference that it came with, also if its actor has stopped.
        ActorRef<Object> listed = changed.present() ? null : group.entries.get(place);
        ActorRef<Object> ref =
                listed == null ? resolver.resolveActorRef(changed.entry().ref()) : listed;
        boolean isNew = changed.present() ? group.entries.put(place, ref) == null : group.entries.remove(place) != null;
        if (isNew) {
            group.version++;
            for (Follow<?> follower : group.followers.values()) {
                tellChange(follower, group.version, place, ref, changed.present());
            }
        }
    }

    private static <T> void tellChange(
            Follow<T> follow, long version, Place place, ActorRef<Object> ref, boolean present) {
        GroupListing.Entry<T> entry = new GroupListing.Entry<>(place.owner(), ref.narrow());
        follow.subscriber()
                .tell(
                        present
                                ? new GroupListing.Joined<>(follow.key(), version, entry)
                                : new GroupListing.Gone<>(follow.key(), version, entry));
    }

    private Behavior<Command> onTerminated(Terminated terminated) {
        ActorRef<?> ref = terminated.getRef();
        for (Own entry : List.copyOf(own.keySet())) {
            if (entry.ref().equals(ref)) {
                end(entry);
            }
        }
        for (Map.Entry<String, Group> group : List.copyOf(groups.entrySet())) {
            group.getValue().followers.remove(ref);
            forgetUnused(group.getKey(), group.getValue());
        }
        return this;
    }

    private void forgetUnused(String id, Group group) {
        if (group.entries.isEmpty() && group.foreign.isEmpty() && group.followers.isEmpty()) {
            groups.remove(id);
        }
    }

    private void unwatchUnused(ActorRef<?> ref) {
        boolean used = own.keySet().stream().anyMatch(entry -> entry.ref().equals(ref))
                || groups.values().stream().anyMatch(group -> group.followers.containsKey(ref));
        if (!used) {
            getContext().unwatch(ref);
        }
    }
}
