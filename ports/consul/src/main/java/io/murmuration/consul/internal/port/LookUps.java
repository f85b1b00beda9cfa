package io.murmuration.consul.internal.port;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consul.internal.agent.Agent;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.CheckResult;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.catalog.ServiceNames;
import io.murmuration.services.api.Health;
import io.murmuration.services.internal.Members;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Keeps look-ups from answers that are old, or that lack what a restarted node is about to register
 * again. Writes, and the routes about this node itself, pass. For the port's thread.
 */
public final class LookUps {

    /** What the port restores, for {@link ServingNode#restores}. */
    public static final String REGISTRATIONS = "the registrations at Consul's port";

    private static final Bytes AGENT = Bytes.of("/v1/agent/");
    private static final Bytes CATALOG = Bytes.of("/v1/catalog/");
    private static final Bytes HEALTH = Bytes.of("/v1/health/");

    /** A request waits so long for registrations. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** A check whose first result takes longer is shown as critical until then. */
    private static final Duration FIRST_CHECKS = Duration.ofSeconds(3);

    private static final Duration LOOK = Duration.ofMillis(50);

    private final ServingNode node;
    private final PortThread thread;
    private final CatalogView view;
    private final Members members;
    private final Function<Request, CompletionStage<Answer>> routes;

    /** Each makes a query that waits answer. */
    @SuppressWarnings("UndefinedEquals") // Each future equals only itself.
    private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

    /** Whether the view has the instances of this node. */
    private boolean isRestored;

    LookUps(
            ServingNode node,
            PortThread thread,
            CatalogView view,
            Members members,
            Function<Request, CompletionStage<Answer>> routes) {
        this.node = node;
        this.thread = thread;
        this.view = view;
        this.members = members;
        this.routes = routes;
        node.whenBehind(() -> thread.execute(() -> List.copyOf(waiting).forEach(due -> due.complete(null))));
    }

    /** The agent has its registrations again. Look-ups begin when their checks have run. */
    void restored(Agent agent) {
        until(FIRST_CHECKS, () -> showsChecksOf(agent))
                .thenCompose(checked -> {
                    node.restored(REGISTRATIONS);
                    return until(PATIENCE, () -> node.whyNotRestored().isEmpty());
                })
                .thenCompose(all -> thread.take(members.recallMissed()))
                .thenCompose(recalled -> view.caughtUp(""))
                .whenComplete((read, failure) -> isRestored = true);
    }

    private boolean showsChecksOf(Agent agent) {
        List<CheckResult> newest = checksOf(agent.entries());
        boolean haveRun = newest.stream()
                .filter(check -> check.type().equals("http") || check.type().equals("tcp"))
                .noneMatch(check ->
                        check.health() == Health.CRITICAL && check.output().isEmpty());
        return haveRun && healthOf(newest).equals(healthOf(checksOf(view.ofNode(agent.node()))));
    }

    private static List<CheckResult> checksOf(Collection<InstanceEntry> entries) {
        return entries.stream().flatMap(entry -> entry.checks().stream()).toList();
    }

    private static List<Health> healthOf(List<CheckResult> checks) {
        return checks.stream().map(CheckResult::health).toList();
    }

    /** Answers a request. Throws or fails with what {@link Answer#failed} explains. */
    CompletionStage<Answer> answer(Request request) {
        Bytes path = request.path();
        if (!request.method().equals("GET") || path.startsWith(AGENT)) {
            return routes.apply(request);
        }
        refuseIfBehind();
        if (!path.startsWith(HEALTH) && !path.startsWith(CATALOG)) {
            return ask(request);
        } else if (isRestored) {
            return askCatalogue(request);
        }
        return until(PATIENCE, () -> isRestored || request.gone().isDone()).thenCompose(over -> {
            if (!isRestored) {
                throw new Refusal(500, "No cluster leader: " + whyNotRestored());
            }
            refuseIfBehind();
            return askCatalogue(request);
        });
    }

    private String whyNotRestored() {
        String why = node.whyNotAnswering();
        return why.isEmpty() ? "this node has not restored " + REGISTRATIONS + " yet" : why;
    }

    private void refuseIfBehind() {
        String why = node.whyBehind();
        if (!why.isEmpty()) {
            throw new Refusal(500, "This node does not answer, ask another: " + why);
        }
    }

    /** A query that waits ends with the refusal when the node falls behind. */
    @SuppressWarnings("CollectionUndefinedEquality") // a future is equal only to itself
    private CompletionStage<Answer> ask(Request request) {
        if (!request.has("index") && !request.has("hash")) {
            return routes.apply(request);
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        var _ = request.gone().thenRun(() -> due.complete(null));
        CompletionStage<Answer> answer = routes.apply(request.until(due));
        waiting.add(due);
        return answer.whenComplete((made, failure) -> waiting.remove(due)).thenApply(made -> {
            refuseIfBehind();
            return made;
        });
    }

    /** Holds the news back that a service is gone, while its node has just come back. */
    private CompletionStage<Answer> askCatalogue(Request request) {
        return ask(request).thenCompose(answer -> {
            if (!lacksAwaited(request)
                    || request.text("index").equals(answer.headers().get("X-Consul-Index"))) {
                return CompletableFuture.completedStage(answer);
            }
            return until(
                            PATIENCE,
                            () -> !lacksAwaited(request) || request.gone().isDone())
                    .thenCompose(over -> {
                        if (lacksAwaited(request)) {
                            throw new Refusal(500, "No cluster leader: a node that has restarted cannot register yet");
                        }
                        return routes.apply(request.until(CompletableFuture.completedFuture(null)));
                    });
        });
    }

    private boolean lacksAwaited(Request request) {
        Set<String> awaited = members.awaited();
        if (awaited.isEmpty()) {
            return false;
        }
        // The parts are: nothing, v1, catalog or health, the route, and a name.
        String[] parts = request.path().utf8().split("/", 5);
        if (parts[3].equals("services")) {
            return awaited.stream().anyMatch(service -> view.ofService(service).isEmpty());
        }
        String name = parts.length == 5 && !parts[3].startsWith("node") ? ServiceNames.inCatalogue(parts[4]) : "";
        return awaited.stream().anyMatch(name::equalsIgnoreCase)
                && view.ofService(name).stream().allMatch(entry -> entry.health() == Health.CRITICAL);
    }

    /** Completed when a condition holds, or after this time. */
    private CompletionStage<Void> until(Duration most, BooleanSupplier holds) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        look(thread.nowNanos() + most.toNanos(), holds, over);
        return over;
    }

    private void look(long endNanos, BooleanSupplier holds, CompletableFuture<Void> over) {
        if (holds.getAsBoolean() || thread.nowNanos() - endNanos >= 0) {
            over.complete(null);
        } else {
            thread.after(LOOK, () -> look(endNanos, holds, over));
        }
    }
}
