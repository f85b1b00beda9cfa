package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.recovery.RecoveryAccess.Recovered;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.store.QuietMessages;
import io.murmuration.membership.member.MemberState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the Raft group of the store: its status, and changes of its replicas. Every replica
 * is asked for its status. One that does not answer in time is shown as the leader sees it.
 */
final class RaftRoutes {

    private static final long VIEW_MILLIS = 2_000;
    /** For a node that membership takes for dead, as the others would wait for it. */
    private static final long DEAD_MILLIS = 200;

    /** How many replicas are asked if neither this node nor a leader knows the group. */
    private static final int ANY_MOST = 9;

    private final ManagedNode node;
    private final long viewMillis;

    RaftRoutes(ManagedNode node) {
        this(node, VIEW_MILLIS);
    }

    /** @param viewMillis how long a replica may take for its view */
    RaftRoutes(ManagedNode node, long viewMillis) {
        this.node = node;
        this.viewMillis = viewMillis;
    }

    /**
     * The status of the group in the views of its replicas, of about the same time.
     *
     * @param chief the view of the leader, or without a leader that of the highest term
     * @param own the view of each replica that answered, by its id
     */
    private record Views(GroupStatus chief, Map<Long, GroupStatus> own) {

        String name(long replica) {
            return chief.replicas().stream()
                    .map(ReplicaStatus::address)
                    .filter(address -> address.replica() == replica)
                    .findFirst()
                    .map(RaftRoutes::name)
                    .orElse(replica == 0 ? "" : StoreJson.hex(replica));
        }
    }

    Answer status(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        return Answer.json(200, status(store));
    }

    static Answer add(ClusterStore store, Parameters query) throws InterruptedException {
        String wanted = node(query);
        ReplicaAddress address = store.address(wanted)
                .orElseThrow(() -> CoordinationException.refused(
                        Reason.CHANGE_REFUSED,
                        "no live node '" + wanted + "' that belongs to the cluster: start it with --data first"));
        StoreRoutes.await(store.add(address));
        return done("added", address);
    }

    static Answer transfer(ClusterStore store, Parameters query) throws InterruptedException {
        return change("transfer", store::transfer, find(store, node(query)));
    }

    static Answer promote(ClusterStore store, Parameters query) throws InterruptedException {
        return change("promote", store::promote, find(store, node(query)));
    }

    static Answer remove(ClusterStore store, Parameters query) throws InterruptedException {
        return change("remove", store::remove, find(store, node(query)));
    }

    private static String node(Parameters query) {
        String wanted = query.required("node");
        query.refuseOthers();
        return wanted;
    }

    private static Answer change(String what, LongFunction<CompletionStage<Void>> change, ReplicaAddress address)
            throws InterruptedException {
        StoreRoutes.await(change.apply(address.replica()));
        return done(what, address);
    }

    /** Looks for the live node first, as an earlier try may have removed the replica already. */
    static Answer decommission(ClusterStore store, Parameters query) throws InterruptedException {
        String wanted = node(query);
        Optional<ReplicaAddress> live = store.address(wanted);
        if (live.isEmpty()) {
            String name = name(find(store, wanted));
            live = store.address(name);
            if (live.isEmpty()) {
                throw CoordinationException.refused(
                        Reason.CHANGE_REFUSED,
                        "node '" + name + "' does not run, so it cannot be decommissioned: remove its replica with "
                                + "`raft remove`");
            }
        }
        StoreRoutes.await(store.decommission(live.get()));
        return done("decommissioned", live.get());
    }

    /** Waits as long as the recovery makes progress: it reads and writes the whole store. */
    static Answer recover(ClusterStore store, Parameters query) throws InterruptedException {
        boolean forced = query.flag("force");
        query.refuseOthers();
        if (!forced) {
            throw new IllegalArgumentException(
                    "a recovery may lose acknowledged writes: add force=true if the voters are gone for good");
        }
        Recovered done;
        try {
            done = store.recover().toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CoordinationException known ? known : new CompletionException(e.getCause());
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("former_cluster", StoreJson.hex(done.formerClusterId()));
        json.put("cluster", StoreJson.hex(done.clusterId()));
        if (!done.node().isEmpty()) {
            json.put("node", done.node()).put("term", done.term()).put("last", done.lastIndex());
        }
        if (!done.backup().isEmpty()) {
            json.put("backup", done.backup());
        }
        done.nodes().forEach(json.putArray("nodes")::add);
        done.behind().forEach(json.putArray("behind")::add);
        return Answer.json(200, json);
    }

    /** Returns which voters are gone and what repairs that; empty while a majority answers. */
    static String lostMajority(ClusterStore store) throws InterruptedException {
        return within(store.lostMajority().toCompletableFuture().copy().orTimeout(VIEW_MILLIS, TimeUnit.MILLISECONDS))
                .orElse("");
    }

    static Answer quiet(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        return Answer.json(200, described(StoreRoutes.await(store.quietTimes())));
    }

    static Answer endQuiet(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        return Answer.json(200, times(StoreRoutes.await(store.endQuietTimes())));
    }

    private static ObjectNode times(QuietTimes left) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("locks_ms", left.locks())
                .put("elections_ms", left.elections())
                .put("etcd_ms", left.etcd())
                .put("zookeeper_ms", left.zookeeper())
                .put("consul_ms", left.consul());
    }

    private static ObjectNode described(QuietTimes left) {
        return times(left).put("text", QuietMessages.describe(left));
    }

    static Answer autopilot(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        return Answer.json(200, report(StoreRoutes.await(store.autopilot())));
    }

    static Answer pauseAutopilot(ClusterStore store, Parameters query) throws InterruptedException {
        String why = query.required("why");
        query.refuseOthers();
        StoreRoutes.await(store.pauseAutopilot(why));
        return Answer.json(
                200,
                JsonNodeFactory.instance.objectNode().put("autopilot", "paused").put("why", why));
    }

    static Answer resumeAutopilot(ClusterStore store, Parameters query) throws InterruptedException {
        query.refuseOthers();
        StoreRoutes.await(store.resumeAutopilot());
        return Answer.json(200, JsonNodeFactory.instance.objectNode().put("autopilot", "resumed"));
    }

    private static ObjectNode report(AutopilotReport report) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("wanted", report.wanted());
        json.put("paused", report.paused());
        json.put("word", report.word());
        json.put("last_step", report.lastStep());
        ArrayNode warnings = json.putArray("warnings");
        report.warnings().forEach(warnings::add);
        return json;
    }

    private static Answer done(String what, ReplicaAddress address) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("done", what);
        return Answer.json(200, json.put("node", name(address)).put("replica", StoreJson.hex(address.replica())));
    }

    /** Finds a replica by the name of its node, or by its id. */
    private static ReplicaAddress find(ClusterStore store, String wanted) throws InterruptedException {
        List<ReplicaAddress> all = StoreRoutes.await(store.group("")).replicas().stream()
                .map(ReplicaStatus::address)
                .toList();
        List<ReplicaAddress> named = all.stream()
                .filter(each -> each.node().equals(wanted)
                        || StoreJson.hex(each.replica()).equals(wanted))
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        List<String> choice = (named.isEmpty() ? all : named)
                .stream()
                        .map(each -> name(each) + " (" + StoreJson.hex(each.replica()) + ")")
                        .toList();
        throw CoordinationException.refused(
                Reason.CHANGE_REFUSED,
                named.isEmpty()
                        ? "no replica on node '" + wanted + "': there are " + String.join(", ", choice)
                        : "several replicas on node '" + wanted + "': name one by its id, "
                                + String.join(", ", choice));
    }

    /** Returns the replicas of the store, each as it sees itself. */
    ObjectNode status(ClusterStore store) throws InterruptedException {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("asked", node.view().self()).put("waiting", store.waiting());
        addOwnParts(json, store);
        Optional<Views> seen = views(store);
        boolean works = seen.filter(
                        views -> views.chief().quorum() && views.chief().leader() != 0)
                .isPresent();
        String lost = works ? "" : lostMajority(store);
        if (!lost.isEmpty()) {
            json.put("lost_majority", lost);
        }
        if (seen.isEmpty()) {
            json.putArray("replicas");
            return json;
        }
        Views views = seen.get();
        GroupStatus chief = views.chief();
        json.put("cluster", StoreJson.hex(chief.clusterId()));
        json.put("group", chief.group());
        json.put("leader", views.name(chief.leader()));
        json.put("term", chief.term());
        json.put("commit", chief.commitIndex());
        json.put("level", chief.level());
        json.put("quorum", chief.quorum());
        ArrayNode replicas = json.putArray("replicas");
        List<ReplicaStatus> sorted = new ArrayList<>(chief.replicas());
        sorted.sort(Comparator.comparing(replica -> name(replica.address())));
        for (ReplicaStatus replica : sorted) {
            replicas.add(
                    replica(chief, replica, views.own().get(replica.address().replica())));
        }
        if (chief.role().equals("leader") && chief.quorum()) {
            CompletableFuture<QuietTimes> quiet =
                    store.quietTimes().toCompletableFuture().copy().orTimeout(viewMillis, TimeUnit.MILLISECONDS);
            within(store.autopilot().toCompletableFuture().copy().orTimeout(viewMillis, TimeUnit.MILLISECONDS))
                    .ifPresent(report -> json.set("autopilot", report(report)));
            within(quiet)
                    .filter(left -> !left.equals(QuietTimes.NONE))
                    .ifPresent(left -> json.set("quiet", described(left)));
        }
        return json;
    }

    private void addOwnParts(ObjectNode json, ClusterStore store) {
        store.arbiter()
                .ifPresent(arbiter -> json.putObject("arbiter")
                        .put("place", arbiter.place())
                        .put("generation", arbiter.generation())
                        .put("lease_ms", arbiter.leaseMillis())
                        .put("problem", arbiter.problem())
                        .put("loss", arbiter.loss())
                        .put("backup_ms", arbiter.backup().toEpochMilli()));
        node.zookeeper()
                .ifPresent(port -> json.putObject("zookeeper")
                        .put("serving", port.serves())
                        .put("reason", port.notServing())
                        .put("connections", port.connections())
                        .put("watches", port.watches())
                        .put("outstanding_writes", port.outstanding()));
        node.consul()
                .ifPresent(port -> json.putObject("consul")
                        .put("serving", port.serves())
                        .put("reason", port.notServing())
                        .put("connections", port.connections())
                        .put("waiting_queries", port.waiting())
                        .put("instances", port.instances()));
    }

    private static ObjectNode replica(GroupStatus chief, ReplicaStatus seen, @Nullable GroupStatus own) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("node", name(seen.address()));
        json.put("replica", StoreJson.hex(seen.address().replica()));
        json.put("endpoint", seen.address().endpoint());
        json.put("role", own == null ? seen.role() : own.role());
        json.put("answers", own != null);
        json.put("active", own != null || seen.active());
        json.put("state", seen.state());
        json.put("level", seen.address().level());
        if (own != null) {
            json.put("term", own.term());
            json.put("commit", own.commitIndex());
            json.put("applied", own.appliedIndex());
            json.put("first", own.firstIndex());
            json.put("last", own.lastIndex());
            json.put("hash", StoreJson.hex(own.machineHash()));
            json.put("lag", Math.max(0, chief.commitIndex() - own.appliedIndex()));
            if (own.members().count() > 0) {
                json.put("members_known", own.members().count());
                ObjectNode members = json.putObject("members");
                own.members().listed().forEach(each -> members.put(each.name(), each.state()));
            }
        } else if (seen.matchIndex() >= 0) {
            json.put("lag", Math.max(0, chief.commitIndex() - seen.matchIndex()));
        }
        return json;
    }

    /** Asks this node's replica, or any, for the group, and then each replica of the group. */
    private Optional<Views> views(ClusterStore store) throws InterruptedException {
        String nearest =
                store.address(node.view().self()).map(ReplicaAddress::endpoint).orElse("");
        Optional<GroupStatus> first = within(view(store, nearest, viewMillis));
        // A replica that waits for its first snapshot knows no others.
        if (first.filter(own -> !own.replicas().isEmpty()).isEmpty() && !nearest.isEmpty()) {
            Optional<GroupStatus> leader = within(view(store, "", viewMillis));
            first = leader.isPresent() ? leader : first;
        }
        if (first.isEmpty()) {
            first = ofAnyReplica(store);
        }
        if (first.isEmpty()) {
            return Optional.empty();
        }
        Map<Long, GroupStatus> own = new TreeMap<>();
        GroupStatus chief = first.get();
        Set<Long> asked = new TreeSet<>();
        for (int round = 0; round < 2; round++) {
            for (GroupStatus status : askAll(store, chief, asked)) {
                own.put(status.replica(), status);
                chief = knowsMore(status, chief) ? status : chief;
            }
        }
        return Optional.of(new Views(chief, own));
    }

    /** Without a leader, a node that has no replica finds the others through membership only. */
    private Optional<GroupStatus> ofAnyReplica(ClusterStore store) throws InterruptedException {
        List<CompletableFuture<GroupStatus>> views = node.view().live().stream()
                .flatMap(member -> store.address(member.name()).stream())
                .limit(ANY_MOST)
                .map(address -> view(store, address.endpoint(), viewMillis))
                .toList();
        for (CompletableFuture<GroupStatus> each : views) {
            Optional<GroupStatus> answer =
                    within(each).filter(status -> !status.replicas().isEmpty());
            if (answer.isPresent()) {
                return answer;
            }
        }
        return Optional.empty();
    }

    private List<GroupStatus> askAll(ClusterStore store, GroupStatus group, Set<Long> asked)
            throws InterruptedException {
        List<CompletableFuture<GroupStatus>> views = new ArrayList<>();
        for (ReplicaStatus replica : group.replicas()) {
            ReplicaAddress address = replica.address();
            if (!address.endpoint().isEmpty() && asked.add(address.replica())) {
                boolean alive = node.view()
                        .member(address.node())
                        .map(member -> member.state() == MemberState.ALIVE)
                        .orElse(true);
                views.add(view(store, address.endpoint(), alive ? viewMillis : DEAD_MILLIS));
            }
        }
        List<GroupStatus> answers = new ArrayList<>();
        for (CompletableFuture<GroupStatus> each : views) {
            within(each).ifPresent(answers::add);
        }
        return answers;
    }

    private static boolean knowsMore(GroupStatus status, GroupStatus than) {
        if (status.role().equals("leader") != than.role().equals("leader")) {
            return status.role().equals("leader") && status.term() >= than.term();
        }
        return status.term() > than.term();
    }

    private static CompletableFuture<GroupStatus> view(ClusterStore store, String endpoint, long withinMillis) {
        return store.group(endpoint).toCompletableFuture().copy().orTimeout(withinMillis, TimeUnit.MILLISECONDS);
    }

    private static <T> Optional<T> within(CompletableFuture<T> view) throws InterruptedException {
        try {
            return Optional.of(view.get());
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    private static String name(ReplicaAddress address) {
        return address.node().isEmpty() ? StoreJson.hex(address.replica()) : address.node();
    }
}
