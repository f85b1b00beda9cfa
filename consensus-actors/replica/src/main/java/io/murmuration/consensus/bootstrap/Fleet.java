package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members that take part in consensus, as one node sees them.
 *
 * @param self the name of that node
 * @param instances ordered by name, including those that are dead or have left
 * @param clients the addresses of the live members with {@code role = client}
 * @param undeclared the live members that have not said what part they take, as during a start
 */
public record Fleet(String self, List<Instance> instances, List<Address> clients, List<Member> undeclared) {

    /** The tag of a member that names its failure zone: a rack, a data centre, a cloud zone. */
    public static final String ZONE_TAG = "zone";

    /** The tag of a member that says whether it may vote: {@code no} if not. */
    public static final String VOTER_TAG = "voter";

    /** A member with what it advertises. */
    public record Instance(Member member, NodeAdvertisement advertisement) {

        public String name() {
            return member.name();
        }

        public String zone() {
            return zoneOf(member);
        }

        public Stage stage() {
            return advertisement.stage();
        }

        /** Returns whether it is a live transient node that stays, and may hold a replica. */
        public boolean isEligible() {
            return member.isLive() && advertisement.isTransient() && stage() == Stage.STAYING && mayVote(member);
        }

        /** Returns whether it belongs to that cluster, or to none yet. */
        public boolean isFor(long cluster) {
            return advertisement.state() != State.INITIALISED || advertisement.clusterId() == cluster;
        }

        /** Returns whether it has a replica of that cluster, or is one of its founders. */
        public boolean holds(long cluster) {
            return advertisement.clusterId() == cluster && advertisement.replicaId() != 0;
        }
    }

    public Fleet {
        instances = List.copyOf(instances);
        clients = List.copyOf(clients);
        undeclared = List.copyOf(undeclared);
    }

    public Fleet(String self, List<Instance> instances, List<Address> clients) {
        this(self, instances, clients, List.of());
    }

    /** Creates a fleet without clients. */
    public Fleet(String self, List<Instance> instances) {
        this(self, instances, List.of());
    }

    public static Fleet of(MembershipView view) {
        return new Fleet("", List.of()).next(view);
    }

    /** Returns the fleet of another view. Only members that differ from these are parsed. */
    public Fleet next(MembershipView view) {
        List<Instance> next = new ArrayList<>(instances.size() + 1);
        List<Address> ofClients = new ArrayList<>();
        List<Member> unknown = new ArrayList<>();
        int at = 0;
        for (Member member : view.members()) {
            while (at < instances.size() && instances.get(at).name().compareTo(member.name()) < 0) {
                at++;
            }
            if (at < instances.size() && instances.get(at).member().equals(member)) {
                next.add(instances.get(at++));
            } else if (member.isLive() && Part.CLIENT.isOf(member)) {
                ofClients.add(member.address());
            } else {
                NodeAdvertisement said = NodeAdvertisement.of(member).orElse(null);
                if (said != null) {
                    next.add(new Instance(member, said));
                } else if (member.isLive() && member.endpoint(Part.ENDPOINT).isEmpty()) {
                    unknown.add(member);
                }
            }
        }
        return new Fleet(view.self(), next, ofClients, unknown);
    }

    public static String zoneOf(Member member) {
        return member.tags().values().getOrDefault(ZONE_TAG, "");
    }

    public static boolean mayVote(Member member) {
        return !member.tags().values().getOrDefault(VOTER_TAG, "").equals("no");
    }

    /** Returns the instance of that name; null if there is none. */
    public @Nullable Instance named(String name) {
        for (Instance each : instances) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a live member has a replica of that cluster. */
    boolean hasReplicaOf(long cluster) {
        return instances.stream()
                .filter(each -> each.member().isLive() && each.advertisement().clusterId() == cluster)
                .anyMatch(each -> each.holds(cluster) || !each.advertisement().isTransient());
    }

    /**
     * Returns the replicas of that cluster on live members, and 0 if another member is about to get
     * one.
     */
    public SortedSet<Long> expected(long cluster) {
        TreeSet<Long> replicas = new TreeSet<>();
        for (Instance each : instances) {
            boolean joins = each.isFor(cluster)
                    && !each.name().equals(self)
                    && !Part.STOPPED.isOf(each.member())
                    && (each.advertisement().isTransient() ? each.isEligible() : each.stage() == Stage.STAYING);
            if (each.member().isLive() && (each.holds(cluster) || joins)) {
                replicas.add(each.holds(cluster) ? each.advertisement().replicaId() : 0);
            }
        }
        return replicas;
    }

    /** Returns whether only undeclared members could take the place of this one. */
    public boolean hasOnlyUndeclared() {
        return undeclared.stream().anyMatch(each -> !each.name().equals(self))
                && instances.stream()
                        .noneMatch(each -> each.member().isLive()
                                && each.stage() == Stage.STAYING
                                && !each.name().equals(self));
    }

    /** Returns whether no live member has a replica of that cluster, and none is expected back. */
    public boolean isDeserted(long cluster) {
        return !hasReplicaOf(cluster)
                && instances.stream()
                        .map(Instance::advertisement)
                        .allMatch(each -> each.clusterId() != cluster || each.isTransient());
    }

    /** Returns the live members whose addresses the seeds list. */
    public List<Instance> listed(List<Address> seeds) {
        return instances.stream()
                .filter(each -> each.member().isLive()
                        && seeds.stream().anyMatch(each.member().address()::isSameAs))
                .toList();
    }

    /** Returns the seeds at which no live member has said what part it takes in consensus. */
    SortedSet<Address> silent(List<Address> seeds) {
        TreeSet<Address> silent = new TreeSet<>(seeds);
        Stream.concat(
                        instances.stream()
                                .map(Instance::member)
                                .filter(Member::isLive)
                                .map(Member::address),
                        clients.stream())
                .forEach(answered -> {
                    if (!silent.remove(answered)) {
                        silent.removeIf(answered::isSameAs);
                    }
                });
        return silent;
    }

    /** Returns whether a live member says that it leaves. */
    public boolean isAnyLeaving() {
        return instances.stream().anyMatch(each -> each.member().isLive() && each.stage() == Stage.LEAVING);
    }

    /** Returns the endpoints of the other live members that stop, and are out of the store. */
    public List<String> endpointsOut() {
        return instances.stream()
                .filter(each -> each.member().isLive() && each.stage() == Stage.OUT)
                .filter(each -> !each.name().equals(self))
                .map(each -> each.advertisement().endpoint())
                .toList();
    }

    /** Returns whether a member of that cluster has said that it is over. */
    public boolean hasEnded(long cluster) {
        return instances.stream()
                .anyMatch(each ->
                        each.stage() == Stage.ENDED && each.advertisement().clusterId() == cluster);
    }
}
