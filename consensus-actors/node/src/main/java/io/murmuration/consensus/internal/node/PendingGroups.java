package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.group.Parking;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of applications that wait for a replica of the store. A transient node takes one for
 * a group that too few others run, as when a release brings a new group. Only the node's actor uses
 * it.
 */
final class PendingGroups {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Many nodes neither load the store with their looks, nor all take a replica at once. */
    private static final long MILLIS_PER_MEMBER = 500;

    private final CoordinationActor node;
    private final Map<String, Replicated<?, ?>> groups = new LinkedHashMap<>();

    /** Those that lacked a replica at the last look. A node with a replica has until the next. */
    private final Set<String> vacant = new TreeSet<>();

    private final Set<String> leaderless = new TreeSet<>();
    private boolean isLookDue;
    private boolean needsReplica;

    PendingGroups(CoordinationActor node) {
        this.node = node;
    }

    void add(Replicated<?, ?> group) {
        groups.put(group.name(), group);
        lookAfter(PAUSE);
    }

    List<Replicated<?, ?>> takeAll() {
        List<Replicated<?, ?>> all = List.copyOf(groups.values());
        groups.clear();
        vacant.clear();
        needsReplica = false;
        return all;
    }

    boolean needsReplica() {
        return needsReplica;
    }

    private void lookAfter(Duration delay) {
        if (!isLookDue && !groups.isEmpty() && node.settings.isTransient()) {
            isLookDue = true;
            node.after(delay, this::look);
        }
    }

    private void look() {
        isLookDue = false;
        ReplicaHost hosts = node.hosts();
        CoordinationEvent.Joined joined = node.news.joined();
        if (groups.isEmpty() || hosts == null || joined == null || hosts.leaving) {
            lookAfter(PAUSE);
            return;
        }
        Kv kv = hosts.groups.kv();
        CompletionStage<List<String>> founded = GroupBootstrap.founded(kv);
        for (String name : groups.keySet()) {
            founded.thenCompose(names -> names.contains(name)
                            ? ParkedGroup.read(kv, name, joined.clusterId()).thenApply(PendingGroups::isVacant)
                            : CompletableFuture.completedStage(true))
                    .thenComposeAsync(
                            isVacant -> isVacant
                                    ? CompletableFuture.completedStage(true)
                                    : lacksVoters(hosts, name, joined.clusterId()),
                            node)
                    .thenAcceptAsync(isVacant -> found(name, isVacant), node);
        }
        long spread = 1 + MILLIS_PER_MEMBER * node.view().byName().size();
        lookAfter(PAUSE.plusMillis(Math.floorMod(node.runtime.seeds().getAsLong(), spread)));
    }

    private CompletionStage<Boolean> lacksVoters(ReplicaHost hosts, String name, long cluster) {
        return new GroupAdmin(hosts.calls(name))
                .status(GroupCalls.LEADER)
                .whenCompleteAsync(
                        (status, failure) -> {
                            report(name, failure == null);
                            if (failure != null) {
                                // Perhaps only clients run the group, so no replica does this.
                                hosts.groups.left.relay(name, cluster);
                            }
                        },
                        node)
                .thenApplyAsync(
                        status -> status.replicas().stream()
                                        .filter(each -> stays(each.address().node()))
                                        .count()
                                < node.settings.goal().voters(),
                        node);
    }

    private void report(String name, boolean isLed) {
        if (isLed) {
            leaderless.remove(name);
        } else if (leaderless.add(name)) {
            LOG.warn("a group has no leader: group={} advice=\"if this lasts, start the nodes with its logs\"", name);
        }
    }

    private boolean stays(String member) {
        Fleet.Instance instance = node.fleet().named(member);
        return instance != null && instance.member().isLive() && instance.stage() == NodeAdvertisement.Stage.STAYING;
    }

    private static boolean isVacant(ParkedGroup group) {
        Parking parking = group.parking();
        return parking.isParked() || !parking.electable().isEmpty();
    }

    private void found(String name, boolean isVacant) {
        if (!isVacant || !groups.containsKey(name)) {
            vacant.remove(name);
        } else if (!vacant.add(name) && !needsReplica) {
            LOG.info("this node needs a replica of the store, as too few nodes with one run its group: group={}", name);
            needsReplica = true;
            node.changed();
        }
    }
}
