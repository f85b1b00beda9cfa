package io.murmuration.consul.internal.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.consul.ConsulRequest;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.agent.Agent;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.catalog.RangeCopy;
import io.murmuration.consul.internal.check.RunningCheck;
import io.murmuration.services.api.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does for the sessions that have checks at it. It renews the lease with which they
 * end, and ends those whose checks have failed. For the port's thread.
 *
 * <p>A node is dead for its sessions when its {@link NodeLease} has expired. Gossip is not asked,
 * as a node that is cut off takes all others for dead. The next process of a node takes the lease
 * over, so a quick restart ends no session.
 */
public final class NodeSessions {

    private static final Logger LOG = LoggerFactory.getLogger(NodeSessions.class);

    /** A request waits so long for the lease and the checks of this node. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final Kv kv;
    private final Leases leases;
    private final PortThread thread;
    private final Agent agent;
    private final CatalogView view;
    private final NodeLease lease;
    private final HolderReads reads;
    private final CompletableFuture<Void> restored = new CompletableFuture<>();

    /** The checks of services, by session. */
    private final Map<String, List<String>> checks = new HashMap<>();

    /** The same sessions, by check. */
    private final Map<String, Set<String>> sessions = new HashMap<>();

    /** Why each session has to end, until the store has ended it. */
    private final Map<String, String> failed = new LinkedHashMap<>();

    private @Nullable RangeCopy copy;
    private @Nullable CompletionStage<Void> joining;
    private boolean isBound;
    private boolean isEnding;
    private boolean isClosed;

    public NodeSessions(Coordination coordination, Timing timing, PortThread thread, Agent agent, CatalogView view) {
        kv = coordination.kv();
        leases = coordination.leases();
        this.thread = thread;
        this.agent = agent;
        this.view = view;
        lease = new NodeLease(leases, timing, ended -> thread.execute(() -> ended(ended)));
        reads = new HolderReads(thread, lease);
    }

    /** Answers a request by these routes, unless it is a read that {@link HolderReads} fails. */
    public CompletionStage<Answer> answer(Request request, Function<Request, CompletionStage<Answer>> routes) {
        return reads.answer(request, routes);
    }

    /** Call it when this node is a member. */
    public void start() {
        copy = new RangeCopy(kv, SessionKeys.checked(agent.node(), ""), thread, this::changed);
        copy.start();
        lease.renew();
        reads.look();
        tick();
    }

    /** Call it when this node has its registrations back. Before that, no check is missing. */
    public void restored() {
        restored.complete(null);
        look();
    }

    private void tick() {
        if (!isClosed) {
            thread.after(NodeLease.RENEWAL, this::tick);
            joined();
            look();
        }
    }

    private void ended(long ended) {
        if (ended == lease.id() && !isClosed) {
            LOG.warn("Consul's sessions of this node have ended: the leader has not heard of it");
            lease.use(0);
            isBound = false;
            joined();
        }
    }

    static boolean isGone(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refused
                && refused.reason() == Reason.UNKNOWN_SESSION;
    }

    /** Completed when the key of this node is bound to its lease. */
    private CompletionStage<Void> joined() {
        CompletionStage<Void> running = joining;
        if (isBound || running != null) {
            return running == null ? PortThread.done() : running;
        }
        Bytes key = SessionKeys.agent(agent.node());
        long asked = thread.nowNanos();
        CompletionStage<Void> bound = thread.take(kv.find(Op.Range.of(key), ReadMode.LINEARIZABLE))
                .thenCompose(read -> {
                    long former = read.first().map(KeyValue::session).orElse(0L);
                    if (former != 0) {
                        lease.use(former);
                        return thread.take(leases.keepAlive(former)).thenRun(() -> lease.heard(asked));
                    }
                    // Reads go on in a store that has no room for the lease.
                    lease.heard(asked);
                    long own = lease.id();
                    return (own == 0 ? thread.take(leases.grant(NodeLease.TTL)) : CompletableFuture.completedStage(own))
                            .thenCompose(granted -> {
                                lease.use(granted);
                                return kv.commitConsul(Txn.of(new Op.Put(key, Bytes.EMPTY, granted, false)));
                            })
                            .thenAccept(result -> {});
                });
        CompletionStage<Void> noted = thread.take(bound).whenComplete((done, failure) -> {
            joining = null;
            isBound = failure == null;
        });
        joining = noted;
        return noted;
    }

    /** Returns the name of the node that a client means; for none, that of this one. */
    String nodeNamed(String name) {
        return name.isEmpty() || name.equalsIgnoreCase(agent.node()) ? agent.node() : view.nodeNamed(name);
    }

    /** Fails as Consul does, unless a session may have these checks at this node. */
    CompletionStage<Void> admit(SessionRequest session) {
        return thread.within(PATIENCE, restored).thenCompose(inTime -> {
            if (!inTime) {
                throw new Refusal(500, "No cluster leader: this node has not restored its registrations yet");
            }
            String node = nodeNamed(session.node());
            boolean isOwn = node.equals(agent.node());
            CompletionStage<Void> known =
                    isOwn ? joined() : session.serviceChecks().isEmpty() ? PortThread.done() : view.caughtUp("");
            return known.thenRun(() -> {
                if (!isOwn && !view.nodes().containsKey(node)) {
                    throw new Refusal(500, "Missing node registration");
                }
                List<String> wanted = session.serviceChecks();
                String why = wanted.isEmpty() ? "" : whyFailed(wanted, healthAt(node, Health.CRITICAL));
                if (!why.isEmpty()) {
                    throw new Refusal(500, why);
                }
            });
        });
    }

    /** Completed when this node knows a new session, and so sees each later failure of a check. */
    CompletionStage<Void> knows(String node, String id) {
        return copy == null || !node.equals(agent.node())
                ? PortThread.done()
                : copy.caughtUp(KeyRange.single(SessionKeys.checked(node, id)));
    }

    /**
     * This node knows its own checks better than the catalogue, which loses them in a pause or a
     * stop.
     *
     * @param undecided the health of those that have not run yet
     */
    private Map<String, Health> healthAt(String node, Health undecided) {
        boolean isOwn = node.equals(agent.node());
        Map<String, Health> health = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (InstanceEntry entry : view.ofNode(node)) {
            if (!isOwn || !entry.isFromPort()) {
                entry.checks().forEach(check -> health.put(check.id(), check.health()));
            }
        }
        for (RunningCheck check : isOwn ? agent.checks() : List.<RunningCheck>of()) {
            CheckResult result = check.result();
            boolean waits = check.isUndecided() && result.health() == Health.CRITICAL;
            health.put(result.id(), waits ? undecided : result.health());
        }
        return health;
    }

    private static String whyFailed(List<String> ids, Map<String, Health> health) {
        for (String id : ids) {
            if (!health.containsKey(id)) {
                return "Missing check '" + id + "' registration";
            } else if (health.get(id) == Health.CRITICAL) {
                return "Check '" + id + "' is in critical state";
            }
        }
        return "";
    }

    static Bytes encode(List<String> checks) {
        return checks.isEmpty() ? Bytes.EMPTY : Bytes.wrap(Json.write(Json.of(checks)));
    }

    private void changed(Collection<Bytes> keys, long revision) {
        boolean isAnyNew = false;
        for (Bytes key : keys) {
            KeyValue entry = copy == null ? null : copy.get(key);
            if (entry == null || entry.value().isEmpty()) {
                forget(SessionKeys.idOf(key));
                failed.remove(SessionKeys.idOf(key));
            } else {
                List<String> ids = new ArrayList<>();
                for (JsonNode id : Json.read(entry.value().toArray())) {
                    ids.add(id.asText());
                }
                String session = SessionKeys.idOf(key);
                checks.put(session, ids);
                ids.forEach(id ->
                        sessions.computeIfAbsent(id, first -> new HashSet<>()).add(session));
                isAnyNew = true;
            }
        }
        if (isAnyNew) {
            look();
        }
    }

    private void forget(String session) {
        for (String check : checks.getOrDefault(session, List.of())) {
            sessions.computeIfPresent(check, (same, all) -> all.remove(session) && all.isEmpty() ? null : all);
        }
        checks.remove(session);
    }

    /** Ends the sessions that have a check that is critical or gone. */
    public void look() {
        if (restored.isDone() && !isClosed && !checks.isEmpty()) {
            Map<String, Health> health = healthAt(agent.node(), Health.PASSING);
            sessions.entrySet().removeIf(check -> {
                String why = whyFailed(List.of(check.getKey()), health);
                if (!why.isEmpty()) {
                    check.getValue().forEach(session -> failed.putIfAbsent(session, why));
                }
                return !why.isEmpty();
            });
        }
        endFailed();
    }

    private void endFailed() {
        if (isEnding || isClosed || failed.isEmpty()) {
            return;
        }
        isEnding = true;
        Map<String, String> some = new LinkedHashMap<>();
        failed.entrySet().stream().limit(128).forEach(each -> some.put(each.getKey(), each.getValue()));
        CompletionStage<?> all = PortThread.done();
        for (String id : some.keySet()) {
            all = all.thenCombine(kv.askConsul(new ConsulRequest.End(id)), (before, ended) -> ended);
        }
        thread.take(all).whenComplete((done, failure) -> {
            isEnding = false;
            if (failure == null) {
                some.forEach((id, why) -> LOG.info("session of Consul's port ended: id={} cause={}", id, why));
                failed.keySet().removeAll(some.keySet());
                endFailed();
            } else if (!isClosed) {
                LOG.warn(
                        "sessions of Consul's port not ended yet, though their checks have failed: {}",
                        GroupClient.causeOf(failure).getMessage());
            }
        });
    }

    /** Leaves the lease to the next process of this node. */
    public void close() {
        isClosed = true;
        lease.close();
        reads.close();
        if (copy != null) {
            copy.close();
        }
    }
}
