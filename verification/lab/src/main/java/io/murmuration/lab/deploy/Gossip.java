package io.murmuration.lab.deploy;

import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A model of one node's membership. Rumours reach it late. Once a second it takes the view of
 * another node, and declares those dead that it has not reached for some seconds. The dead and
 * those that have left stay in its view.
 */
final class Gossip {

    /** A member, with its advertisement parsed once for all who hear of it. */
    private record Rumour(Node node, Member member, Fleet.Instance instance) {

        Rumour(Node node, Member member, NodeAdvertisement said) {
            this(node, member, new Fleet.Instance(member, said));
        }

        Rumour in(MemberState state) {
            Member next = new Member(member.id(), member.incarnation(), state, member.attributes());
            return new Rumour(node, next, instance.advertisement());
        }

        long digest() {
            long said = 31 * member.incarnation() + (member.isLive() ? 0 : 1);
            return new SplittableRandom(
                            (said << 20 | node.place) + 31 * member.id().uid())
                    .nextLong();
        }

        boolean overrides(Member other) {
            if (member.id().uid() != other.id().uid()) {
                return member.id().uid() > other.id().uid();
            }
            return member.incarnation() == other.incarnation()
                    ? other.isLive() && !member.isLive()
                    : member.incarnation() > other.incarnation();
        }
    }

    private final Node node;
    private final Deployment world;
    private final NodeId id;
    private final int patienceRounds;
    private final TreeMap<String, Rumour> known = new TreeMap<>();
    private final Map<String, Integer> missedRounds = new HashMap<>();
    private long version;
    private int unheardRounds;

    /** Equal for equal views, which need no exchange. */
    private long digest;

    /** Null until the node advertises something. */
    private @Nullable Rumour own;

    private @Nullable MembershipView view;
    private @Nullable Fleet fleet;

    Gossip(Node node) {
        this.node = node;
        world = node.world;
        id = new NodeId(node.pod.name, 1 + world.nowNanos());
        patienceRounds = 2 + node.random.nextInt(4);
    }

    void start() {
        node.after(world.plan().gossipNanos(), this::round);
    }

    void publish(NodeAdvertisement said, MemberState state) {
        Pod pod = node.pod;
        Tags tags = pod.zone.isEmpty() ? Tags.none() : Tags.none().with(Fleet.ZONE_TAG, pod.zone);
        Map<String, String> endpoints = Map.of(NodeAdvertisement.ENDPOINT, said.text());
        version++;
        Attributes attributes = new Attributes(version, pod.address, endpoints, tags, 1, 1);
        Rumour rumour = new Rumour(node, new Member(id, version, state, attributes), said);
        own = rumour;
        hear(rumour);
        spread(rumour);
    }

    private void spread(Rumour rumour) {
        for (Node other : world.nodes()) {
            if (other != node && world.troubles.connects(node.place, other.place)) {
                int hops = world.plan().isSteady() ? 1 : 1 + node.random.nextInt(4);
                other.after(hops * world.plan().gossipNanos(), () -> other.gossip.hear(rumour));
            }
        }
    }

    /** Tells all that this node is alive. */
    void refute() {
        if (own != null) {
            publish(own.instance().advertisement(), own.member().state());
        }
    }

    private void hear(Rumour rumour) {
        if (rumour.node() != node
                && (world.lacksGossip(node)
                        || (world.lacksGossip(rumour.node()) && rumour.member().isLive()))) {
            return;
        }
        if (world.plan().has(DeployPlan.Feature.DEAF)
                && rumour.node() != node
                && rumour.node().pod.stopping
                && rumour.member().isLive()) {
            return;
        }
        Rumour before = known.get(rumour.member().name());
        boolean isHearsay = rumour.member().name().equals(id.name()) && !rumour.equals(own);
        boolean ignoresUnknown = world.plan().has(DeployPlan.Feature.UNKNOWN_DEAD);
        boolean mayEnter = rumour.member().isLive() || !ignoresUnknown;
        if (!isHearsay && (before == null ? mayEnter : rumour.overrides(before.member()))) {
            known.put(rumour.member().name(), rumour);
            digest += rumour.digest() - (before == null ? 0 : before.digest());
            missedRounds.remove(rumour.member().name());
            view = null;
            fleet = null;
            node.membersChanged();
            if (ignoresUnknown && rumour.member().state() == MemberState.LEFT) {
                spread(rumour);
            }
        }
    }

    private boolean reaches(Node other) {
        return other.running
                && !other.isPaused()
                && (other == node || !world.lacksGossip(other))
                && world.troubles.connects(node.place, other.place);
    }

    private boolean isIsolated() {
        return unheardRounds >= patienceRounds;
    }

    private void round() {
        node.after(DeployPlan.SECOND, this::round);
        boolean wasIsolated = isIsolated();
        unheardRounds = world.lacksGossip(node) ? unheardRounds + 1 : 0;
        if (isIsolated() != wasIsolated) {
            view = null;
            node.membersChanged();
        }
        List<Node> peers = new ArrayList<>(world.nodes());
        peers.removeIf(other -> other == node || !reaches(other));
        if (!peers.isEmpty()) {
            Gossip peer = peers.get(node.random.nextInt(peers.size())).gossip;
            if (own != null) {
                peer.hear(own);
            }
            for (Rumour each : peer.digest == digest ? List.<Rumour>of() : peer.known.values()) {
                if (each.member().isLive() || !reaches(each.node())) {
                    hear(each);
                }
            }
        }
        Map<String, Rumour> silent = new TreeMap<>();
        for (Rumour each : known.values()) {
            if (!reaches(each.node()) && each.member().isLive()) {
                silent.put(each.member().name(), each);
            }
        }
        missedRounds.keySet().retainAll(silent.keySet());
        for (Rumour each : silent.values()) {
            if (missedRounds.merge(each.member().name(), 1, Integer::sum) >= patienceRounds) {
                world.tally().add(Count.FALSE_DEATHS, each.node().running ? 1 : 0);
                hear(each.in(MemberState.DEAD));
            }
        }
    }

    MembershipView view() {
        if (view == null) {
            TreeMap<String, Member> members = new TreeMap<>();
            known.forEach((name, each) -> members.put(name, each.member()));
            view = new MembershipView(1, version, id.name(), members, isIsolated());
        }
        return view;
    }

    /** Returns the same as {@link Fleet#of} of the view. */
    Fleet fleet() {
        if (fleet == null) {
            fleet = new Fleet(
                    id.name(), known.values().stream().map(Rumour::instance).toList());
        }
        return fleet;
    }
}
