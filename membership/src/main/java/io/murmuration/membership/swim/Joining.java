package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins a cluster. There is no first seed and no leader. If no seed answers in time, the node
 * starts a cluster of its own, and clusters merge when they meet.
 */
final class Joining {

    enum Stage {
        IDLE,
        JOINING,
        UP,
        OVER
    }

    private static final int MAX_AT_ONCE = 8;
    private static final int MAX_REQUESTS = 1_024;

    /**
     * A request to join. It accepts one cookie, so that two nodes cannot answer each other forever.
     */
    private static final class Request {
        final Address to;
        boolean acceptsCookie = true;

        Request(Address to) {
            this.to = to;
        }
    }

    private final Node node;
    private final MemberTable table;
    /** The open requests by their numbers, latest last. */
    private final Map<Long, Request> requests = new LinkedHashMap<>();

    /** The member that has answered at the address of each seed. */
    private final Map<Address, NodeId> found = new LinkedHashMap<>();

    private List<Address> seeds = List.of();
    private Stage stage = Stage.IDLE;
    private long since;
    private long nextTryAt = Node.NEVER;
    private long startAloneAt = Node.NEVER;
    private SwimMessage.@Nullable Refuse refusal;
    private @Nullable Address refusedBy;

    Joining(Node node, MemberTable table) {
        this.node = node;
        this.table = table;
    }

    Stage stage() {
        return stage;
    }

    List<Address> seeds() {
        return seeds;
    }

    /** Sets the seeds. This node itself may be among them. */
    void seeds(List<Address> wanted) {
        Set<Address> others = new LinkedHashSet<>(wanted);
        others.removeIf(seed -> seed.isSameAs(node.attributes.address()));
        seeds = List.copyOf(others);
        found.keySet().retainAll(others);
    }

    void start(List<Address> wanted) {
        if (stage != Stage.IDLE) {
            return;
        }
        seeds(wanted);
        if (seeds.isEmpty()) {
            becomeUp();
            return;
        }
        stage = Stage.JOINING;
        since = node.nowNanos();
        nextTryAt = node.nowNanos();
        startAloneAt = node.nowNanos() + node.settings.upkeep().joinGrace().toNanos();
        tick();
    }

    private void becomeUp() {
        stage = Stage.UP;
        nextTryAt = Node.NEVER;
        startAloneAt = Node.NEVER;
        node.effects().up();
    }

    void over() {
        stage = Stage.OVER;
        nextTryAt = Node.NEVER;
        startAloneAt = Node.NEVER;
    }

    void tick() {
        if (stage != Stage.JOINING) {
            return;
        }
        if (node.nowNanos() >= startAloneAt) {
            // A node that was refused is probably misconfigured. A cluster of its own would hide
            // that.
            if (refusal != null && refusedBy != null) {
                fail(refusedBy, refusal);
            } else {
                node.effects().note(new Effects.Note.SeedsSilent(seeds.size(), (node.nowNanos() - since) / 1_000_000));
                becomeUp();
            }
        } else if (node.nowNanos() >= nextTryAt) {
            nextTryAt = node.nowNanos() + node.settings.upkeep().joinRetry().toNanos();
            List<Address> targets = new ArrayList<>(seeds);
            while (targets.size() > MAX_AT_ONCE) {
                targets.remove(node.random.nextInt(targets.size()));
            }
            for (Address seed : targets) {
                ask(seed, 0, null);
            }
        }
    }

    /**
     * Asks to be let in, or, once up, whether the node at that address belongs to this cluster. Its
     * versions are not known, even if a member was there before, so the request is written in the
     * oldest one. A node that cannot read it answers with a cookie in a version that both
     * understand.
     */
    void ask(Address seed, long targetUid, Packet.@Nullable Accusation accusation) {
        if (requests.size() >= MAX_REQUESTS) {
            requests.remove(requests.keySet().iterator().next());
        }
        long number = node.random.nextLong() | 1; // Zero means no number.
        requests.put(number, new Request(seed));
        node.effects().unanswered(seed); // Otherwise it would be a member.
        node.send(seed, targetUid, Versions.UNKNOWN, accusation, request(0, number));
    }

    private SwimMessage.Join request(long cookie, long number) {
        return new SwimMessage.Join(table.self().record, cookie, table.digest().value(), number);
    }

    /**
     * Returns the request to which an answer belongs. Nodes of milestone 1 do not repeat its
     * number; then it is the latest request to their address.
     */
    private @Nullable Request find(long number, Address from) {
        if (number != 0) {
            return requests.get(number);
        }
        Request latest = null;
        for (Request request : requests.values()) {
            latest = request.to.isSameAs(from) ? request : latest;
        }
        return latest;
    }

    void onCookie(Address from, Versions understood, SwimMessage.Cookie cookie) {
        Request request = find(cookie.request(), from);
        if (request != null && request.acceptsCookie && stage != Stage.OVER) {
            request.acceptsCookie = false;
            // A node has answered, so it is worth waiting longer.
            if (stage == Stage.JOINING) {
                startAloneAt = Math.max(
                        startAloneAt,
                        since + 4 * node.settings.upkeep().joinGrace().toNanos());
            }
            node.send(from, 0, understood, null, request(cookie.cookie(), cookie.request()));
        }
    }

    /** Returns whether an answer from {@code from} belongs to a request of this node. */
    boolean hasAsked(Address from, long number) {
        return find(number, from) != null;
    }

    /** Records which member answers at the address of a seed. */
    void found(Address from, long number, NodeId member) {
        Request request = find(number, from);
        if (request != null && seeds.contains(request.to)) {
            found.put(request.to, member);
        }
    }

    void onWelcome() {
        if (stage == Stage.JOINING) {
            becomeUp();
        }
    }

    void onRefuse(Address from, SwimMessage.Refuse refused) {
        if (!hasAsked(from, refused.request()) || stage == Stage.OVER) {
            return;
        }
        if (stage == Stage.UP) {
            node.effects().note(new Effects.Note.PacketRefused(from, refused.reason(), refused.detail()));
        } else if (refused.reason() == RefuseReason.STALE_UID) {
            renew(refused.uid());
        } else if (refused.reason() == RefuseReason.NAME_IN_USE) {
            fail(from, refused);
        } else if (stage == Stage.JOINING) {
            // Another seed may still accept this node, so the refusal counts only after the grace
            // period.
            refusal = refused;
            refusedBy = from;
        }
    }

    /** Takes the next uid above {@code known}. Only a node that has not been up yet may do this. */
    void renew(long known) {
        if (stage == Stage.JOINING && known >= node.id.uid() && known < Long.MAX_VALUE - 1) {
            table.renewSelf(new NodeId(node.id.name(), known + 1));
            node.effects().renewUid(node.id);
            nextTryAt = node.nowNanos();
        }
    }

    private void fail(Address by, SwimMessage.Refuse refused) {
        over();
        node.effects().refused(by, refused.reason(), refused.detail());
    }

    long nextAt() {
        return Math.min(nextTryAt, startAloneAt);
    }

    /** Returns whether a live member has that address. */
    boolean isMember(Address address) {
        NodeId member = found.get(address);
        Entry known = member == null ? null : table.findSpeaker(member);
        if (known != null && known.state() == MemberState.ALIVE) {
            return true;
        }
        for (Entry entry : table.others()) {
            if (entry.state() == MemberState.ALIVE && entry.address().isSameAs(address)) {
                return true;
            }
        }
        return false;
    }
}
