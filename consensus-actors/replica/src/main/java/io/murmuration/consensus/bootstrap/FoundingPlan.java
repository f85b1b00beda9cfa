package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.Fleet.Instance;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.membership.member.Address;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Which transient nodes would found a cluster now, or why none may (T-1, T-2). */
final class FoundingPlan {

    private final int expects;
    private final Fleet fleet;
    private final @Nullable List<Address> seeds;

    /** The live members at the addresses of the seeds; without seeds, all. */
    private final TreeMap<String, Instance> listed = new TreeMap<>();

    private final TreeSet<String> asked = new TreeSet<>();
    private final TreeSet<String> founders = new TreeSet<>();
    private final String whyNot;

    /** @param seeds the addresses that they list; null while that is unknown */
    FoundingPlan(int expects, Fleet fleet, @Nullable List<Address> seeds) {
        this.expects = expects;
        this.fleet = fleet;
        this.seeds = seeds;
        TreeSet<Address> open = new TreeSet<>(seeds == null ? List.of() : seeds);
        for (Instance each : fleet.instances()) {
            if (each.member().isLive()) {
                boolean answered = open.remove(each.member().address())
                        || open.removeIf(each.member().address()::isSameAs);
                if (answered || (seeds != null && seeds.isEmpty())) {
                    listed.put(each.name(), each);
                }
                asked.add(each.name());
            }
        }
        asked.remove(fleet.self());
        listed.values().stream()
                .filter(each -> each.isEligible() && each.advertisement().expects() > 0)
                .limit(expects)
                .forEach(each -> founders.add(each.name()));
        whyNot = whyNot(fleet.silent(seeds == null ? List.of() : seeds));
    }

    private String whyNot(SortedSet<Address> silent) {
        Instance self = fleet.named(fleet.self());
        if (expects == 0) {
            return "this node only joins a cluster, and waits until it sees one";
        } else if (seeds == null || self == null) {
            return "this node looks up its seeds";
        } else if (!listed.containsKey(self.name())) {
            return "the seeds do not list this node's address " + self.member().address() + " yet; a transient node"
                    + " founds a cluster only if murmuration.membership.seeds lists all instances, ready or not";
        } else if (!silent.isEmpty()) {
            return "the seeds list " + silent.first() + (silent.size() > 1 ? " and others" : "")
                    + ", where no instance has answered that it is empty; it may belong to a cluster";
        }
        for (Instance each : fleet.instances()) {
            String why = each.member().isLive() ? whyNotWith(each) : "";
            if (!why.isEmpty()) {
                return why;
            }
        }
        return founders.size() < expects
                ? "the seeds list " + founders.size() + " of the " + expects + " voters that found a cluster: "
                        + founders + "; start more instances, or lower expect"
                : "";
    }

    private String whyNotWith(Instance other) {
        NodeAdvertisement said = other.advertisement();
        if (said.state() == State.INITIALISED) {
            return other.name() + " still belongs to cluster " + Long.toHexString(said.clusterId())
                    + ", of which this node sees no replica; if all are lost, stop the instances that have known it";
        } else if (!said.isTransient()) {
            return other.name() + " is not transient: use the same setting on all nodes that found a cluster";
        } else if (said.stage() != Stage.STAYING && said.stage() != Stage.UNFIT) {
            return other.name() + " is leaving";
        }
        return said.expects() == expects || said.expects() == 0
                ? ""
                : other.name() + " has expect = " + said.expects() + ", " + fleet.self() + " has " + expects
                        + ": configure the same number on all nodes";
    }

    /** Returns why no cluster may be founded; empty if {@link #founders} may. */
    String whyNot() {
        return whyNot;
    }

    /** Returns the nodes with the lowest names among those that are listed and may vote. */
    SortedSet<String> founders() {
        return founders;
    }

    /** Returns the other nodes, all of which must answer a proposal. */
    SortedSet<String> asked() {
        return asked;
    }

    /** Returns which of these nodes this one does not find at its seeds; empty if it finds all. */
    String whyNotListed(Collection<String> names) {
        return names.stream()
                .filter(name -> !listed.containsKey(name))
                .findFirst()
                .map(name -> "its seeds do not lead to " + name + " yet")
                .orElse("");
    }

    /** Returns whether a node has ended: it is no live member, and the seeds no longer list it. */
    boolean isGone(String name) {
        List<Address> known = seeds;
        Instance instance = fleet.named(name);
        if (known == null || asked.contains(name)) {
            return false;
        }
        // Its address is unknown after a restart of this node, and a new instance may have it.
        return whyNot.isEmpty()
                || (instance != null
                        && known.stream().noneMatch(instance.member().address()::isSameAs));
    }
}
