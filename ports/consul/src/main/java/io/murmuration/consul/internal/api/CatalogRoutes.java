package io.murmuration.consul.internal.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Body;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.catalog.Indexes;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.catalog.NodeEntry;
import io.murmuration.consul.internal.catalog.ServiceNames;
import io.murmuration.services.api.Health;
import io.murmuration.services.catalog.SiteScope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes below {@code catalog} and {@code health}. For the port's thread. */
public final class CatalogRoutes {

    private final Datacenters datacenters;

    /** The last answer, which the queries share that one change has woken. */
    private @Nullable Made last;

    private record Made(CatalogView view, long index, Bytes path, List<Object> selection, Body body) {}

    public CatalogRoutes(Datacenters datacenters) {
        this.datacenters = datacenters;
    }

    void addTo(Routes routes) {
        routes.add(
                "GET",
                "catalog/datacenters",
                call -> call.sender()
                        .hasRole()
                        .thenCompose(allowed -> datacenters.names())
                        .thenApply(names -> Answer.json(Json.of(names))));
        routes.add("GET", "catalog/nodes", call -> read(call, Indexes.NODES, "", CatalogRoutes::nodes));
        routes.add("GET", "catalog/services", call -> read(call, Indexes.SERVICES, "", CatalogRoutes::services));
        routes.add(
                "GET",
                "catalog/service/",
                call -> ofService(call, entries -> tagged(call, entries).map(InstanceEntry::forCatalog)));
        routes.add("GET", "catalog/node/", call -> ofNode(call, (view, name) -> node(view, name, true)));
        routes.add("GET", "catalog/node-services/", call -> ofNode(call, (view, name) -> node(view, name, false)));
        routes.add("GET", "health/service/", call -> {
            boolean onlyPassing = call.request().isOn("passing");
            return ofService(
                    call,
                    entries -> tagged(call, entries)
                            .filter(entry -> !onlyPassing || entry.health() == Health.PASSING)
                            .map(InstanceEntry::forHealth));
        });
        routes.add(
                "GET",
                "health/checks/",
                call -> ofService(call, entries -> entries.flatMap(entry -> entry.forChecks().stream())));
        routes.add(
                "GET",
                "health/node/",
                call -> ofNode(call, (view, name) -> checks(view, List.of(name), check -> true)));
        routes.add("GET", "health/state/", call -> {
            String state = call.name("check state");
            return read(
                    call,
                    Indexes.CHECKS,
                    "",
                    view -> checks(
                            view,
                            view.nodes().keySet(),
                            check -> state.equals("any") || state.equals(CheckResult.word(check.health()))));
        });
    }

    private CompletionStage<Answer> ofService(Call call, Function<Stream<InstanceEntry>, Stream<byte[]>> elements) {
        String name = ServiceNames.inCatalogue(call.name("service name"));
        return read(
                call,
                Indexes.service(name),
                name,
                view -> Body.array(elements.apply(view.ofService(name).stream()).toList(), true));
    }

    private static Stream<InstanceEntry> tagged(Call call, Stream<InstanceEntry> entries) {
        List<String> tags = tagsOf(call.request());
        return entries.filter(entry -> entry.hasTags(tags));
    }

    private static List<String> tagsOf(Request request) {
        return request.parameters().getOrDefault("tag", List.of());
    }

    private CompletionStage<Answer> ofNode(Call call, BiFunction<CatalogView, String, Body> body) {
        String name = call.name("node name");
        return read(call, Indexes.node(name), "", view -> body.apply(view, view.nodeNamed(name)));
    }

    /**
     * Answers when the subject has another index than the client knows.
     *
     * @param service that the answer is about; empty = all
     */
    private CompletionStage<Answer> read(Call call, String subject, String service, Function<CatalogView, Body> body) {
        Request request = call.request();
        SiteScope.Wanted wanted = SiteScope.Wanted.service(service);
        return datacenters
                .viewOf(request, wanted)
                .thenCompose(view -> mayRead(call, view, service)
                        .thenCompose(allowed -> request.has("consistent") ? view.caughtUp(service) : PortThread.done())
                        .thenCompose(current -> view.indexes().await(subject, request))
                        .thenCompose(due -> datacenters.siteOf(request, wanted))
                        .thenCompose(due -> {
                            Answer answer = made(request, view, subject, body);
                            // While a query waits, a right may be taken away and a service may
                            // come.
                            return request.index() == 0 && !request.has("consistent") && service.isEmpty()
                                    ? CompletableFuture.completedStage(answer)
                                    : mayRead(call, view, service).thenApply(allowed -> answer);
                        }));
    }

    private Answer made(Request request, CatalogView view, String subject, Function<CatalogView, Body> body) {
        long index = view.indexes().of(subject);
        List<Object> selection = List.of(tagsOf(request), request.isOn("passing"));
        if (last == null
                || !last.view.equals(view)
                || last.index != index
                || !last.path.equals(request.path())
                || !last.selection.equals(selection)) {
            last = new Made(view, index, request.path(), selection, body.apply(view));
        }
        return datacenters.withAge(request, Answer.json(last.body).at(index));
    }

    /** Names that differ only in their case are one service here, and several for the rights. */
    private static CompletionStage<Void> mayRead(Call call, CatalogView view, String service) {
        if (call.sender().mayAll()) {
            return PortThread.done();
        }
        Set<String> names = new TreeSet<>();
        view.ofService(service).forEach(entry -> names.add(entry.instance().service()));
        return call.sender()
                .mayRead((names.isEmpty() ? Set.of(service) : names)
                        .stream().map(view::keysOf).toList());
    }

    private static Body nodes(CatalogView view) {
        return Body.array(
                view.nodes().values().stream()
                        .map(node -> Json.write(node.json()))
                        .toList(),
                false);
    }

    private static Body services(CatalogView view) {
        ObjectNode json = Json.object();
        view.services().forEach(service -> json.set(ServiceNames.forClients(service), Json.of(view.tagsOf(service))));
        return Body.of(Json.write(json));
    }

    private static Body node(CatalogView view, String name, boolean byId) {
        NodeEntry node = view.nodes().get(name);
        if (node == null) {
            return Body.of((byId ? "null" : "{\"Node\":null,\"Services\":null}").getBytes(StandardCharsets.UTF_8));
        }
        ObjectNode json = Json.object().set("Node", node.json());
        if (byId) {
            ObjectNode services = json.putObject("Services");
            view.ofNode(name).forEach(entry -> services.set(entry.id(), entry.service()));
        } else {
            json.putArray("Services")
                    .addAll(view.ofNode(name).stream()
                            .map(InstanceEntry::service)
                            .toList());
        }
        return Body.of(Json.write(json));
    }

    private static Body checks(CatalogView view, Collection<String> nodes, Predicate<CheckResult> isWanted) {
        List<byte[]> checks = new ArrayList<>();
        for (String name : nodes) {
            NodeEntry node = view.nodes().get(name);
            if (node != null) {
                node.checks().stream().filter(isWanted).forEach(check -> checks.add(Json.write(node.json(check))));
            }
            for (InstanceEntry entry : view.ofNode(name)) {
                for (int check = 0; check < entry.checks().size(); check++) {
                    if (isWanted.test(entry.checks().get(check))) {
                        checks.add(entry.forChecks().get(check));
                    }
                }
            }
        }
        return Body.array(checks, true);
    }
}
