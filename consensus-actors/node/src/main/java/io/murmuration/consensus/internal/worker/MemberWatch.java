package io.murmuration.consensus.internal.worker;

import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What workers need to know of the membership: the tags of this node, whether it has left, and
 * which nodes are suspected. A suspicion is only a hint: the link decides whether a node gets
 * messages. Thread-safe.
 */
final class MemberWatch implements MembershipListener {

    private static final String VERSION = "app-version";
    private static final String DRAINED = "drained";

    private record Own(Map<String, String> tags, boolean hasLeft) {}

    private final Membership membership;
    private final Runnable changed;

    /** For each address of actors, whether its members are alive. A later one may use it again. */
    private final Map<String, Map<String, Boolean>> byAddress = new HashMap<>();

    private final Set<String> suspected = ConcurrentHashMap.newKeySet();
    private MembershipView view;
    private volatile Own own;

    MemberWatch(Membership membership, Runnable changed) {
        this.membership = membership;
        this.changed = changed;
        view = membership.view();
        own = own(view);
        view.members().forEach(member -> replace(null, member));
    }

    @Override
    public synchronized void onSnapshot(MembershipView snapshot) {
        Set<String> names = new HashSet<>(view.byName().keySet());
        names.addAll(snapshot.byName().keySet());
        look(snapshot, names);
    }

    @Override
    public synchronized void onEvent(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged change) {
            look(view.apply(event), Set.of(change.member().name()));
        } else if (event instanceof MembershipEvent.MemberRemoved removed) {
            look(view.apply(event), Set.of(removed.id().name()));
        } else {
            view = view.apply(event);
        }
    }

    private void look(MembershipView now, Set<String> names) {
        Own next = own(now);
        boolean differs = !next.equals(own);
        own = next;
        for (String name : names) {
            differs |= replace(view.byName().get(name), now.byName().get(name));
        }
        view = now;
        if (differs) {
            changed.run();
        }
    }

    /** Returns whether a suspicion has begun or ended. */
    private boolean replace(@Nullable Member before, @Nullable Member now) {
        Optional<String> former = Optional.ofNullable(before).flatMap(member -> member.endpoint(Attributes.AKKA));
        Optional<String> present = Optional.ofNullable(now).flatMap(member -> member.endpoint(Attributes.AKKA));
        if (before != null) {
            former.ifPresent(address -> membersAt(address).remove(before.name()));
        }
        if (now != null) {
            present.ifPresent(address -> membersAt(address).put(now.name(), now.state() == MemberState.ALIVE));
        }
        boolean differs = former.map(this::judge).orElse(false);
        return present.map(this::judge).orElse(false) || differs;
    }

    private Map<String, Boolean> membersAt(String address) {
        return byAddress.computeIfAbsent(address, first -> new HashMap<>());
    }

    private boolean judge(String address) {
        Map<String, Boolean> members = membersAt(address);
        if (members.isEmpty()) {
            byAddress.remove(address);
        }
        return (members.isEmpty() || members.containsValue(true)) ? suspected.remove(address) : suspected.add(address);
    }

    private Own own(MembershipView now) {
        Optional<Member> self = now.member(membership.self().name());
        return new Own(
                self.map(Member::tags).orElse(membership.settings().tags()).values(),
                self.filter(member -> member.state() == MemberState.LEFT).isPresent());
    }

    /** Returns why this node may not run a worker; empty if it may. */
    String obstacle(WorkerSettings<?> settings) {
        Own now = own;
        if (now.hasLeft()) {
            return "this node has left the membership";
        }
        if ("true".equals(now.tags().get(DRAINED))) {
            return "this node has the tag " + DRAINED + "=true";
        }
        return settings.admits(now.tags()) ? "" : "this node no longer has the tag";
    }

    /** Returns the version of this node's application; empty if it was given none. */
    String version() {
        return own.tags().getOrDefault(VERSION, "");
    }

    /** @param path of an actor, or the address of a node's actors */
    boolean isSuspected(String path) {
        return !suspected.isEmpty() && suspected.contains(Places.address(path));
    }
}
