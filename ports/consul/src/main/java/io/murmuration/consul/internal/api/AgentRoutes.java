package io.murmuration.consul.internal.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.agent.Agent;
import io.murmuration.consul.internal.agent.Description;
import io.murmuration.consul.internal.agent.Maintenances;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.Indexes;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.catalog.NodeEntry;
import io.murmuration.consul.internal.catalog.ServiceNames;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.consul.internal.check.CheckOutcome;
import io.murmuration.consul.internal.rights.Sender;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.services.api.Health;
import io.murmuration.services.internal.Members;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes below {@code agent}: what this node knows of itself. For the port's thread. */
public final class AgentRoutes {

    /**
     * The release of Consul whose API the port follows. Some clients choose their requests by it.
     */
    private static final String VERSION = "1.7.3";

    private static final String REVISION = "murmuration";

    private static final List<KeyRange> ALL = List.of(Sender.service(""));

    private final Agent agent;
    private final Maintenances maintenances;
    private final CatalogView view;
    private final Members members;
    private final Supplier<CompletionStage<Void>> restored;

    /** @param restored completed when the agent has its registrations; fails if that takes long */
    public AgentRoutes(
            Agent agent,
            Maintenances maintenances,
            CatalogView view,
            Members members,
            Supplier<CompletionStage<Void>> restored) {
        this.agent = agent;
        this.maintenances = maintenances;
        this.view = view;
        this.members = members;
        this.restored = restored;
    }

    void addTo(Routes routes) {
        routes.add("GET", "agent/self", call -> call.sender().hasRole().thenApply(allowed -> Answer.json(self())));
        routes.add("GET", "agent/members", call -> call.sender().hasRole().thenApply(allowed -> members(call)));
        routes.add(
                "GET",
                "agent/services",
                ready(call -> call.sender().mayRead(ALL).thenApply(allowed -> Answer.json(services()))));
        routes.add(
                "GET",
                "agent/checks",
                ready(call -> call.sender().mayRead(ALL).thenApply(allowed -> Answer.json(checks()))));
        routes.add("GET", "agent/service/", ready(this::service));
        routes.add("GET", "agent/health/service/id/", ready(call -> health(call, List.of(known(call)), true)));
        routes.add("GET", "agent/health/service/name/", ready(call -> {
            String name = ServiceNames.inCatalogue(call.name("service name"));
            return health(
                    call,
                    agent.entries().stream()
                            .filter(entry -> entry.instance().service().equals(name))
                            .toList(),
                    false);
        }));
        addChanges(routes);
    }

    private void addChanges(Routes routes) {
        put(
                routes,
                "agent/service/register",
                call -> agent.register(
                        Description.parse(call.request().fields()),
                        call.request().isOn("replace-existing-checks"),
                        call.request().client(),
                        call.sender()));
        put(routes, "agent/service/deregister/", call -> agent.deregister(call.name("service ID"), call.sender()));
        put(routes, "agent/service/maintenance/", call -> {
            boolean enable = enables(call.request());
            return maintenances.ofInstance(
                    known(call).instance(), enable, call.request().text("reason"), call.sender());
        });
        put(
                routes,
                "agent/maintenance",
                call -> maintenances.ofNode(
                        enables(call.request()), call.request().text("reason"), call.sender()));
        put(routes, "agent/check/register", this::addCheck);
        put(routes, "agent/check/deregister/", this::removeCheck);
        Map.of("pass", Health.PASSING, "warn", Health.WARNING, "fail", Health.CRITICAL)
                .forEach((verb, health) -> put(
                        routes,
                        "agent/check/" + verb + "/",
                        call -> agent.report(
                                call.name("check ID"),
                                new CheckOutcome(health, call.request().text("note")),
                                call.sender())));
        put(routes, "agent/check/update/", call -> {
            Fields fields = call.request().fields();
            String status = fields.text("Status");
            Health health = CheckResult.health(status)
                    .orElseThrow(() -> new Refusal(400, "Invalid check status: " + Refusal.quoted(status)));
            CheckOutcome outcome = new CheckOutcome(health, fields.text("Output"));
            fields.refuseUnread();
            return agent.report(call.name("check ID"), outcome, call.sender());
        });
    }

    /** Only a sender with a role learns that an id is unknown. A revoked token has none. */
    private Routes.Handler ready(Routes.Handler handler) {
        return call -> restored.get()
                .thenCompose(ready -> handler.answer(call))
                .exceptionallyCompose(
                        failure -> (GroupClient.causeOf(failure) instanceof Refusal refusal && refusal.status() == 404
                                        ? call.sender().hasRole()
                                        : PortThread.done())
                                .thenCompose(allowed -> CompletableFuture.failedStage(failure)));
    }

    private void put(Routes routes, String path, Function<Call, CompletionStage<Void>> change) {
        routes.add("PUT", path, ready(call -> change.apply(call).thenApply(done -> Answer.DONE)));
    }

    private static boolean enables(Request request) {
        Refusal.require(!request.text("enable").isEmpty(), "Missing value for enable");
        return request.isOn("enable");
    }

    private InstanceEntry known(Call call) {
        String id = call.name("service ID");
        return agent.entry(id).orElseThrow(() -> new Refusal(404, "Unknown service ID " + Refusal.quoted(id)));
    }

    private CompletionStage<Void> addCheck(Call call) {
        Fields fields = call.request().fields();
        String name = fields.text("Name", CheckDefinition.NAME);
        Refusal.require(!name.isEmpty(), "Missing check name");
        String id = fields.text("ServiceID");
        CheckDefinition check = CheckDefinition.parse(fields, name, name);
        if (id.isEmpty()) {
            throw Refusal.unsupported("checks of a whole node", "give the check a ServiceID");
        }
        return agent.addCheck(id, check, call.request().client(), call.sender());
    }

    /** A maintenance is a check for clients, and ends with it. */
    private CompletionStage<Void> removeCheck(Call call) {
        String id = call.name("check ID");
        if (id.equals(NodeEntry.MAINTENANCE)) {
            return maintenances.ofNode(false, "", call.sender());
        } else if (id.startsWith(InstanceEntry.MAINTENANCE)) {
            return agent.entry(id.substring(InstanceEntry.MAINTENANCE.length()))
                    .map(entry -> maintenances.ofInstance(entry.instance(), false, "", call.sender()))
                    .orElseGet(PortThread::done);
        }
        return agent.removeCheck(id, call.sender());
    }

    private ObjectNode self() {
        NodeEntry node = new NodeEntry(agent.node(), "", view.datacenter(), "");
        ObjectNode json = Json.object();
        json.putObject("Config")
                .put("Datacenter", view.datacenter())
                .put("NodeName", node.name())
                .put("NodeID", node.id())
                .put("Revision", REVISION)
                .put("Server", true)
                .put("Version", VERSION);
        json.putObject("DebugConfig");
        json.putObject("Stats");
        json.putObject("Meta");
        return json.set(
                "Member", members.view().member(node.name()).map(this::member).orElseGet(Json::object));
    }

    private Answer members(Call call) {
        if (call.request().isOn("wan")) {
            throw Refusal.unsupported("the members of other sites", "ask a node of that site");
        }
        return Answer.json(Json.array()
                .addAll(members.view().members().stream().map(this::member).toList()));
    }

    private ObjectNode member(Member member) {
        ObjectNode json = Json.object()
                .put("Name", member.name())
                .put("Addr", member.address().host())
                .put("Port", member.address().port());
        json.putObject("Tags")
                .<ObjectNode>setAll((ObjectNode) Json.of(member.tags().values()))
                .put("dc", view.datacenter())
                .put("role", "node")
                .put("build", VERSION + ":" + REVISION)
                .put("vsn", "2");
        // Some clients insist on the versions of Serf's protocols.
        json.put("ProtocolMin", 1).put("ProtocolMax", 5).put("ProtocolCur", 2);
        json.put("DelegateMin", 2).put("DelegateMax", 5).put("DelegateCur", 4);
        // The numbers of Serf's states.
        return json.put("Status", member.isLive() ? 1 : member.state() == MemberState.LEFT ? 3 : 4);
    }

    private ObjectNode services() {
        ObjectNode json = Json.object();
        agent.entries().forEach(entry -> json.set(entry.id(), entry.service()));
        return json;
    }

    private ObjectNode checks() {
        ObjectNode json = Json.object();
        NodeEntry node = view.nodes().get(agent.node());
        if (node != null && !node.maintenance().isEmpty()) {
            json.set(node.checks().get(0).id(), node.json(node.checks().get(0)));
        }
        agent.entries().forEach(entry -> entry.checks().forEach(check -> json.set(check.id(), entry.json(check))));
        return json;
    }

    private CompletionStage<Answer> service(Call call) {
        String service = known(call).instance().service();
        String subject = Indexes.service(service);
        return mayRead(call, service)
                .thenCompose(allowed -> view.indexes().await(subject, call.request()))
                .thenCompose(due -> {
                    InstanceEntry entry = known(call);
                    String hash = Long.toString(view.indexes().of(subject));
                    return mayRead(call, entry.instance().service())
                            .thenApply(allowed -> Answer.json(entry.service().put("ContentHash", hash))
                                    .with("X-Consul-ContentHash", hash));
                });
    }

    private static CompletionStage<Void> mayRead(Call call, String service) {
        return call.sender().mayRead(List.of(Sender.service(service)));
    }

    /** The status of the answer is the worst health, for load balancers. */
    private static CompletionStage<Answer> health(Call call, List<InstanceEntry> entries, boolean isSingle) {
        if (entries.isEmpty()) {
            throw new Refusal(404, "ServiceName " + Refusal.quoted(call.rest().utf8()) + " Not Found");
        }
        Health worst = entries.stream()
                .map(InstanceEntry::health)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        ArrayNode all = Json.array();
        for (InstanceEntry entry : entries) {
            ObjectNode json = all.addObject()
                    .put("AggregatedStatus", aggregated(List.of(entry), entry.health()))
                    .set("Service", entry.service());
            ArrayNode checks = json.putArray("Checks");
            if (!entry.node().maintenance().isEmpty()) {
                checks.add(entry.node().json(entry.node().checks().get(0)));
            }
            entry.checks().forEach(check -> checks.add(entry.json(check)));
        }
        String status = aggregated(entries, worst);
        boolean isText = call.request().text("format").equals("text")
                || call.request().header("Accept").startsWith("text/plain");
        Answer answer = (isText ? Answer.text(200, status) : Answer.json(isSingle ? all.get(0) : all))
                .with("X-Consul-Reason", status);
        return mayRead(call, entries.get(0).instance().service())
                .thenApply(allowed ->
                        answer.withStatus(worst == Health.PASSING ? 200 : worst == Health.WARNING ? 429 : 503));
    }

    private static String aggregated(List<InstanceEntry> entries, Health worst) {
        return entries.stream().anyMatch(InstanceEntry::isInMaintenance) ? "maintenance" : CheckResult.word(worst);
    }
}
