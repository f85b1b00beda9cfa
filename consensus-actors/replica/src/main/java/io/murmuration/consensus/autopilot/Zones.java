package io.murmuration.consensus.autopilot;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The distribution of voters over zones. Members without a zone count as one zone, since they may
 * fail together. If no member has a zone, zones are ignored.
 */
final class Zones {

    private final SortedMap<String, Integer> load = new TreeMap<>();
    private final int voters;
    private final boolean inUse;

    Zones(Collection<ReplicaInfo> voters, List<ReplicaInfo> all) {
        this.voters = voters.size();
        for (ReplicaInfo voter : voters) {
            load.merge(voter.zone(), 1, Integer::sum);
        }
        inUse = all.stream().anyMatch(replicaInfo -> !replicaInfo.zone().isEmpty());
    }

    /** Returns the number of voters in a zone. */
    int in(String zone) {
        return load.getOrDefault(zone, 0);
    }

    /** Returns how many of {@code voters} can fail while the others still have a majority. */
    static int tolerated(int voters) {
        return (voters - 1) / 2;
    }

    /** Returns whether the loss of this zone would leave no majority. */
    boolean isTooHeavy(String zone) {
        return in(zone) > tolerated(voters);
    }

    /** Returns whether a voter elsewhere can be replaced by one in this zone. */
    boolean hasRoom(String zone) {
        return in(zone) < tolerated(voters);
    }

    /**
     * Returns the zone with the most voters whose loss would leave no majority. Returns null if
     * there is none, or if the group has too few voters to survive any loss.
     */
    @Nullable
    String tooHeavy() {
        if (!inUse || tolerated(voters) == 0) {
            return null;
        }
        String heaviest = null;
        for (Map.Entry<String, Integer> zone : load.entrySet()) {
            if (isTooHeavy(zone.getKey()) && (heaviest == null || zone.getValue() > in(heaviest))) {
                heaviest = zone.getKey();
            }
        }
        return heaviest;
    }

    static String shown(String zone) {
        return zone.isEmpty() ? "the zone without a name" : "zone " + zone;
    }
}
