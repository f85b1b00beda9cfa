package io.murmuration.consul.internal.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.consul.ConsulCodec;
import io.murmuration.consensus.consul.ConsulRequest;
import io.murmuration.consensus.consul.ConsulSession;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Body;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.kv.KvRoutes;
import io.murmuration.consul.internal.rights.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The requests below {@code /v1/session/}. For the port's thread. */
public final class SessionRoutes {

    private final Kv kv;
    private final Leases leases;
    private final PortThread thread;
    private final NodeSessions node;
    private final KvRoutes keys;
    private final Datacenters datacenters;

    public SessionRoutes(
            Coordination coordination, PortThread thread, NodeSessions node, KvRoutes keys, Datacenters datacenters) {
        kv = coordination.kv();
        leases = coordination.leases();
        this.thread = thread;
        this.node = node;
        this.keys = keys;
        this.datacenters = datacenters;
    }

    public CompletionStage<Answer> create(Request request, Sender sender) {
        SessionRequest wanted = SessionRequest.read(request.body());
        String id = UUID.randomUUID().toString();
        return admitted(request, sender)
                .thenCompose(allowed -> node.admit(wanted))
                .thenCompose(admitted -> wanted.ttl().isZero()
                        ? CompletableFuture.completedStage(0L)
                        : thread.take(leases.grant(wanted.lifetime())))
                .thenCompose(lease -> open(id, wanted, lease, sender).whenComplete((done, failure) -> {
                    if (failure != null) {
                        // Nobody learns the id, so nobody else could end it.
                        kv.askConsul(new ConsulRequest.End(id));
                        revoke(lease);
                    }
                }))
                .thenApply(done -> {
                    sender.did("create session", id);
                    return Answer.json(Json.object().put("ID", id));
                });
    }

    private CompletionStage<Void> open(String id, SessionRequest wanted, long lease, Sender sender) {
        String name = node.nodeNamed(wanted.node());
        Bytes checks = wanted.checks().isEmpty() ? null : NodeSessions.encode(wanted.serviceChecks());
        return thread.take(kv.askConsul(new ConsulRequest.Open(id, wanted.at(name, sender.name()), lease, checks)))
                .thenCompose(result -> {
                    if (!result.failures().isEmpty()) {
                        throw new Refusal(
                                500, "Missing node registration: the leader has not heard of Consul's port at " + name);
                    }
                    return wanted.serviceChecks().isEmpty() ? PortThread.done() : node.knows(name, id);
                });
    }

    /** A lease that stays by a failure expires. */
    private void revoke(long lease) {
        if (lease != 0) {
            leases.revoke(lease);
        }
    }

    public CompletionStage<Answer> destroy(Request request, Sender sender, String session) {
        String id = idOf(session);
        return own(request, sender, id)
                .thenCompose(found -> found.isEmpty()
                        ? PortThread.done()
                        : thread.take(kv.askConsul(new ConsulRequest.End(id))).thenRun(() -> {
                            revoke(found.get().session());
                            sender.did("destroy session", id);
                        }))
                .thenApply(done -> Answer.json(Json.of(true)));
    }

    public CompletionStage<Answer> renew(Request request, Sender sender, String session) {
        String id = idOf(session);
        Refusal missing = new Refusal(404, "Session id '" + id + "' not found");
        return own(request, sender, id).thenCompose(found -> {
            KeyValue entry = found.orElseThrow(() -> missing);
            return (entry.session() == 0 ? PortThread.done() : thread.take(leases.keepAlive(entry.session())))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedStage(NodeSessions.isGone(failure) ? missing : failure))
                    .thenApply(renewed -> json(List.of(entry)).at(entry.modRevision()));
        });
    }

    public CompletionStage<Answer> info(Request request, Sender sender, String session) {
        return query(request, sender, idOf(session), "");
    }

    /** Lists the sessions of a node; for an empty name, of all. */
    public CompletionStage<Answer> list(Request request, Sender sender, String ofNode) {
        return query(request, sender, "", ofNode);
    }

    private CompletionStage<Answer> query(Request request, Sender sender, String id, String ofNode) {
        return admitted(request, sender)
                .thenCompose(allowed ->
                        keys.query(request, SessionKeys.SESSIONS, Bytes.of(id), ofNode, SessionRoutes::byNode))
                // The role may have been taken away while the query waited.
                .thenCompose(answer -> sender.hasRole().thenApply(allowed -> answer));
    }

    /** Returns the list of each node, and for an empty name that of all. Each is written once. */
    private static Function<String, Answer> byNode(List<KeyValue> sessions) {
        Map<String, List<KeyValue>> lists = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (KeyValue entry : sessions) {
            lists.computeIfAbsent(ConsulSession.of(entry).node(), first -> new ArrayList<>())
                    .add(entry);
        }
        lists.put("", sessions);
        Map<String, Answer> written = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        return node -> written.computeIfAbsent(node, first -> json(lists.getOrDefault(node, List.of())));
    }

    private static Answer json(List<KeyValue> sessions) {
        return Answer.json(Body.array(sessions.stream().map(SessionRoutes::json).toList(), false));
    }

    private static byte[] json(KeyValue entry) {
        ObjectNode json = Json.object().put("ID", SessionKeys.idOf(entry.key()));
        json.setAll((ObjectNode) Json.read(ConsulSession.of(entry).description().toArray()));
        return Json.write(json.put("CreateIndex", entry.createRevision()).put("ModifyIndex", entry.modRevision()));
    }

    private static String idOf(String text) {
        String id = text.toLowerCase(Locale.ROOT);
        if (!ConsulCodec.isId(id)) {
            throw new Refusal(500, "failed session lookup: " + Refusal.quoted(text) + " is no UUID");
        }
        return id;
    }

    /**
     * Returns a session that the sender may renew and end. Whoever reads a lock sees the id of its
     * holder, so the id alone gives no right.
     */
    private CompletionStage<Optional<KeyValue>> own(Request request, Sender sender, String id) {
        return admitted(request, sender)
                .thenCompose(
                        allowed -> thread.take(kv.find(Op.Range.of(SessionKeys.session(id)), ReadMode.LINEARIZABLE)))
                .thenCompose(read -> {
                    Optional<KeyValue> found = read.first();
                    boolean isOwn = found.isEmpty()
                            || ConsulSession.of(found.get()).user().equals(sender.name());
                    return (isOwn ? PortThread.done() : sender.mayWrite(List.of(KeyRange.ALL)))
                            .thenApply(allowed -> found);
                });
    }

    private CompletionStage<Void> admitted(Request request, Sender sender) {
        return sender.hasRole()
                .thenCompose(allowed -> datacenters.siteOf(request))
                .thenAccept(site ->
                        Refusal.require(site.isEmpty(), "the sessions of " + site + " are not copied: ask that site"));
    }
}
