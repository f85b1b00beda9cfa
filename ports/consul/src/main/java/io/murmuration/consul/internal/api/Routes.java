package io.murmuration.consul.internal.api;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.consul.internal.kv.KvRoutes;
import io.murmuration.consul.internal.rights.Senders;
import io.murmuration.consul.internal.session.SessionRoutes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the route of a request, and refuses what the port does not have. For the port's thread. */
public final class Routes {

    private static final String VERSION = "/v1/";
    private static final String MESH = "Connect, Consul's service mesh";

    /** By the beginning of a path. */
    private static final Map<String, Refusal> MISSING = Map.ofEntries(
            Map.entry("event/", Refusal.unsupported("Consul's events", "use the topics of Murmuration")),
            Map.entry("operator/", Refusal.unsupported("Consul's operator API", "use the command murmuration raft")),
            Map.entry("coordinate/", Refusal.unsupported("network coordinates", "")),
            Map.entry("snapshot", Refusal.unsupported("Consul's snapshots", "use the command murmuration backup")),
            Map.entry("agent/metrics", Refusal.unsupported("Consul's metrics", "use /metrics of the HTTP endpoint")),
            Map.entry(
                    "acl/",
                    Refusal.unsupported(
                            "Consul's ACL management", "make users, roles and tokens with the command murmuration")),
            Map.entry("connect/", Refusal.unsupported(MESH, "")),
            Map.entry("agent/connect/", Refusal.unsupported(MESH, "")),
            Map.entry("health/connect/", Refusal.unsupported(MESH, "")),
            Map.entry("catalog/connect/", Refusal.unsupported(MESH, "")),
            Map.entry("config", Refusal.unsupported("configuration entries of " + MESH, "")),
            Map.entry(
                    "query",
                    Refusal.unsupported("prepared queries", "a service fails over with murmuration.services.failover")),
            Map.entry("catalog/register", Refusal.unsupported("catalog/register", "use agent/service/register")),
            Map.entry("catalog/deregister", Refusal.unsupported("catalog/deregister", "use agent/service/deregister")));

    /** Parameters that would select among the answers, so they must not be ignored. */
    private static final List<String> SELECTING = List.of("filter", "node-meta", "peer", "sameness-group");

    /** What a route does. */
    @FunctionalInterface
    interface Handler {
        CompletionStage<Answer> answer(Call call);
    }

    /** By path and method. A path that ends with a slash takes all below it. */
    private final NavigableMap<String, Map<String, Handler>> handlers = new TreeMap<>();

    private final Senders senders;
    private final StatusRoutes status;

    public Routes(Senders senders, StatusRoutes status, CatalogRoutes catalog, AgentRoutes agent, KvRoutes kv) {
        this.senders = senders;
        this.status = status;
        catalog.addTo(this);
        agent.addTo(this);
        add("GET", "kv/", call -> kv.get(call.request(), call.sender(), call.rest()));
        add("PUT", "kv/", call -> kv.put(call.request(), call.sender(), call.rest()));
        add("DELETE", "kv/", call -> kv.delete(call.request(), call.sender(), call.rest()));
        add("PUT", "txn", call -> kv.txn(call.request(), call.sender()));
    }

    /** Adds the routes of sessions. */
    public Routes with(SessionRoutes sessions) {
        add("PUT", "session/create", call -> sessions.create(call.request(), call.sender()));
        add("PUT", "session/destroy/", call -> sessions.destroy(call.request(), call.sender(), call.name("session")));
        add("PUT", "session/renew/", call -> sessions.renew(call.request(), call.sender(), call.name("session")));
        add("GET", "session/info/", call -> sessions.info(call.request(), call.sender(), call.name("session")));
        add("GET", "session/node/", call -> sessions.list(call.request(), call.sender(), call.name("node name")));
        add("GET", "session/list", call -> sessions.list(call.request(), call.sender(), ""));
        return this;
    }

    void add(String method, String path, Handler handler) {
        handlers.computeIfAbsent(path, first -> new LinkedHashMap<>()).put(method, handler);
    }

    /** Answers a request. Throws or fails with what {@link Answer#failed} explains. */
    public CompletionStage<Answer> answer(Request request) {
        String whole = request.path().utf8();
        String path = whole.startsWith(VERSION) ? whole.substring(VERSION.length()) : "";
        if (path.equals("status/leader") || path.equals("status/peers")) {
            // As in Consul, these need no token: load balancers and health checks ask for them.
            return request.method().equals("GET")
                    ? status.answer(request, path.endsWith("leader"))
                    : notAllowed(request, Set.of("GET"));
        }
        Map.Entry<String, Map<String, Handler>> route = routeOf(path);
        Handler handler = route.getValue().get(request.method());
        if (handler == null) {
            return notAllowed(request, route.getValue().keySet());
        }
        checkParameters(request);
        Bytes rest = ConsulKeys.after(Bytes.of(VERSION + route.getKey()), request.path());
        return senders.serve(request, sender -> handler.answer(new Call(request, sender, rest)))
                .thenApply(status::withContact);
    }

    private Map.Entry<String, Map<String, Handler>> routeOf(String path) {
        Map<String, Handler> exact = handlers.get(path);
        if (exact != null) {
            return Map.entry(path, exact);
        }
        for (Map.Entry<String, Map<String, Handler>> route :
                handlers.headMap(path, false).descendingMap().entrySet()) {
            if (route.getKey().endsWith("/") && path.startsWith(route.getKey())) {
                return route;
            }
        }
        throw MISSING.entrySet().stream()
                .filter(missing -> path.startsWith(missing.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> new Refusal(
                        404,
                        "Invalid URL path: Murmuration has the routes of Consul below "
                                + "/v1/agent, catalog, health, kv, session, status and txn"));
    }

    private static CompletionStage<Answer> notAllowed(Request request, Set<String> methods) {
        return CompletableFuture.completedStage(Answer.text(405, "method " + request.method() + " not allowed")
                .with("Allow", String.join(",", methods)));
    }

    private static void checkParameters(Request request) {
        for (String parameter : SELECTING) {
            if (!request.text(parameter).isEmpty()) {
                throw Refusal.unsupported("the parameter " + parameter, "select by tag, or in the client");
            }
        }
        requireDefault(request.text("ns"));
        requireDefault(request.text("partition"));
        requireDefault(request.header("X-Consul-Namespace"));
        requireDefault(request.header("X-Consul-Partition"));
        Refusal.require(
                !request.has("stale") || !request.has("consistent"),
                "Cannot specify ?stale with ?consistent, conflicting semantics.");
        // Both refuse a bad value, also where the route does not wait.
        var unusedIndex = request.index();
        var unusedWait = request.patience(false);
    }

    private static void requireDefault(String name) {
        if (!name.isEmpty() && !name.equals("default")) {
            throw Refusal.unsupported("namespaces and partitions", "");
        }
    }
}
