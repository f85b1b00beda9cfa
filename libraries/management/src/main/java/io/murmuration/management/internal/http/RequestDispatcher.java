package io.murmuration.management.internal.http;

import com.sun.net.httpserver.HttpExchange;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.management.internal.http.RequestThreads.Place;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the route of each request, and sends what it returns. */
final class RequestDispatcher {

    private static final String EVENTS = "text/event-stream; charset=utf-8";
    private static final String OFF = "murmuration.management.console = off";

    private final ManagedNode node;
    private final ManagementApi.Settings settings;
    private final Logins logins;
    private final StoreRequests store;
    private final Routes routes;
    private final LocalRights admission;
    private final RequestMemory memory;
    private final RequestThreads threads;
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong streamsCut = new AtomicLong();
    private Predicate<HttpExchange> stillKnown = exchange -> true;

    RequestDispatcher(ManagedNode node, ManagementApi.Settings settings, RequestThreads threads) {
        this.threads = threads;
        this.node = node;
        this.memory = RequestMemory.of(node.heapBytes());
        this.settings = settings;
        this.logins = new Logins(node, System::nanoTime);
        this.store = new StoreRequests(node, memory, threads);
        this.routes = new Routes(
                node, new NodeRoutes(node, this::metrics), new ConsoleFeed(node, settings.console()), logins, store);
        this.admission = new LocalRights(node);
    }

    Logins logins() {
        return logins;
    }

    /** Returns whether a request needs no sender. */
    boolean isOpen(HttpExchange exchange) {
        return routes.isOpen(exchange.getRequestURI().getPath(), Request.method(exchange));
    }

    /** Sets who may keep a stream. Called before the first request. */
    void checkStreams(Predicate<HttpExchange> known) {
        stillKnown = known;
    }

    /**
     * Answers a request.
     *
     * @param caller whose rights count; null in a cluster without keys
     */
    void serve(HttpExchange exchange, @Nullable Caller caller) throws IOException, InterruptedException {
        Request request;
        try {
            request = new Request(exchange, caller);
        } catch (IllegalArgumentException badEscape) {
            send(exchange, Answer.failed(badEscape, ""));
            return;
        }
        String path = request.path();
        Route route = routes.find(path, request.method());
        if (routes.methods(path).isEmpty()) {
            send(
                    exchange,
                    Answer.error(404, "no resource at " + path + ": there are " + String.join(", ", routes.paths())));
        } else if (route == null) {
            String methods = String.join(", ", routes.methods(path));
            exchange.getResponseHeaders().set("Allow", methods);
            if (methods.contains("GET")) {
                exchange.getResponseHeaders().add("Allow", "HEAD");
            }
            send(exchange, Answer.error(405, path + " takes " + methods + ", not " + exchange.getRequestMethod()));
        } else if (settings.console() == ConsoleMode.OFF && (path.equals("/") || path.startsWith("/console"))) {
            send(exchange, Answer.error(404, "this node has no console: " + OFF));
        } else if (needsMember(route.kind()) && node.view().members().isEmpty()) {
            send(exchange, Answer.refused(Reason.UNAVAILABLE, "this node has not joined the cluster yet"));
        } else if (route.handler() instanceof Route.OfStore handler) {
            store.serve(request, route, handler, reply -> send(exchange, reply));
        } else if (route.handler() instanceof Route.EventsOfStore handler) {
            watch(request, route.rights(), handler);
        } else if (route.handler() instanceof Route.EventsOfNode handler) {
            stream(exchange, handler);
        } else if (route.handler() instanceof Route.EventsOfMember handler) {
            follow(request, route.rights(), handler);
        } else if (route.handler() instanceof Route.OfNode handler) {
            answer(request, route, handler);
        }
    }

    /** Returns whether a request has no effect before the node has joined. */
    private boolean needsMember(Route.Kind kind) {
        return kind == Route.Kind.LEAVE ? !node.canLeave() : kind != Route.Kind.NODE;
    }

    private void answer(Request request, Route route, Route.OfNode handler) throws IOException, InterruptedException {
        Answer answer = admission.refuse(request, route.rights(), false).orElse(null);
        if (answer != null) {
            send(request.exchange(), answer);
            return;
        }
        try {
            answer = handler.answer(request);
        } catch (CoordinationException | IllegalArgumentException e) {
            answer = Answer.failed(e, "");
        } catch (TimeoutException e) {
            answer = Answer.error(503, "the node did not answer within " + NodeRoutes.NODE_SECONDS + " s");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            int status = cause instanceof IllegalArgumentException ? 400 : 500;
            answer = Answer.error(status, String.valueOf(cause.getMessage()));
        }
        if (answer == null) {
            requests.incrementAndGet();
            return;
        }
        send(request.exchange(), answer);
        if (route.kind() == Route.Kind.LEAVE) {
            node.leave();
        }
    }

    void send(HttpExchange exchange, Reply reply) throws IOException, InterruptedException {
        if (reply instanceof Answer answer) {
            send(exchange, answer);
        } else if (reply instanceof Listing listing) {
            send(exchange, listing);
        }
    }

    void send(HttpExchange exchange, Answer answer) throws IOException {
        requests.incrementAndGet();
        if (answer.status() == 403) {
            refused.incrementAndGet();
        }
        begin(exchange, answer.contentType());
        if (Request.isHead(exchange)) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(answer.body().length));
            exchange.sendResponseHeaders(answer.status(), -1);
            return;
        }
        exchange.sendResponseHeaders(answer.status(), answer.body().length);
        threads.watched(exchange.getResponseBody()).write(answer.body());
    }

    private static void begin(HttpExchange exchange, String contentType) {
        exchange.getResponseHeaders().set("Content-Type", contentType);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
    }

    /** Sends a listing. If it cannot be read to its end, the connection breaks. */
    private void send(HttpExchange exchange, Listing listing) throws IOException, InterruptedException {
        begin(exchange, Answer.JSON);
        if (Request.isHead(exchange)) {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(200, -1);
            return;
        }
        LateHeaders out = new LateHeaders(exchange, threads);
        try {
            listing.writeTo(out);
            out.close();
            requests.incrementAndGet();
        } catch (IOException | RuntimeException e) {
            if (!out.hasBegun()) {
                send(exchange, Answer.refused(Reason.UNAVAILABLE, String.valueOf(e.getMessage())));
                return;
            }
            threads.breakOff();
            throw e;
        }
    }

    /** Returns the metrics of this endpoint. */
    private List<Metric> metrics() {
        return List.of(
                Metric.counter("murmuration_http_requests_total", "Requests answered", requests.get()),
                Metric.counter(
                        "murmuration_http_refused_total",
                        "Requests refused with status 403, as for a foreign Host or a missing right",
                        refused.get()),
                Metric.gauge("murmuration_http_streams", "Open event streams", threads.taken(Place.STREAM)),
                Metric.counter(
                        "murmuration_http_streams_cut_total",
                        "Event streams ended because the client was too slow",
                        streamsCut.get()));
    }

    private void watch(Request request, Rights rights, Route.EventsOfStore handler)
            throws IOException, InterruptedException {
        HttpExchange exchange = request.exchange();
        Route.EventsOfNode changes;
        try {
            ClusterStore watched = node.store(request.caller()).orElse(null);
            if (watched == null) {
                send(exchange, StoreRequests.noConsensus());
                return;
            }
            List<KeyRange> shown = StoreRequests.check(watched, request, rights);
            changes = whileAllowed(watched, shown, handler.prepare(watched, request));
        } catch (CoordinationException | IllegalArgumentException | CompletionException e) {
            send(exchange, Answer.failed(e, ""));
            return;
        }
        stream(exchange, changes);
    }

    private void follow(Request request, Rights rights, Route.EventsOfMember handler)
            throws IOException, InterruptedException {
        Optional<Answer> refusal = admission.refuse(request, rights, true);
        if (refusal.isPresent()) {
            send(request.exchange(), refusal.get());
            return;
        }
        Route.EventsOfNode changes;
        try {
            Route.EventsOfNode wanted = handler.prepare(request);
            Caller caller = request.caller();
            ClusterStore users = caller == null || caller.isTrusted()
                    ? null
                    : node.store(caller).orElseThrow();
            changes = users == null
                    ? wanted
                    : whileAllowed(users, rights.checked().apply(request), wanted);
        } catch (CoordinationException | IllegalArgumentException e) {
            send(request.exchange(), Answer.failed(e, ""));
            return;
        }
        stream(request.exchange(), changes);
    }

    /** Ends the stream when the user of the store may no longer read these keys. */
    private static Route.EventsOfNode whileAllowed(
            ClusterStore store, List<KeyRange> shown, Route.EventsOfNode wanted) {
        return events -> until(store.use(shown, why -> events.watched(new WatchEvent.Ended(why))), wanted.tell(events));
    }

    private void stream(HttpExchange exchange, Route.EventsOfNode changes) throws IOException, InterruptedException {
        if (Request.isHead(exchange)) {
            begin(exchange, EVENTS);
            exchange.sendResponseHeaders(200, -1);
            return;
        }
        if (!threads.enter(Place.STREAM)) {
            exchange.getResponseHeaders().set("Retry-After", "5");
            send(exchange, Answer.error(503, settings.streams() + " streams are open, the maximum: close one"));
            return;
        }
        requests.incrementAndGet();
        exchange.getResponseHeaders().set("Content-Type", EVENTS);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(200, 0);
        EventStream events = new EventStream(settings.heartbeat(), memory);
        events.whileAdmitted(() -> stillKnown.test(exchange));
        AutoCloseable subscription = changes.tell(events);
        try (OutputStream out = threads.watched(exchange.getResponseBody())) {
            events.writeTo(out);
        } finally {
            close(subscription);
            if (events.isBehind()) {
                streamsCut.incrementAndGet();
            }
        }
    }

    private static AutoCloseable until(Runnable end, AutoCloseable subscription) {
        return () -> {
            try {
                subscription.close();
            } finally {
                end.run();
            }
        };
    }

    private static void close(AutoCloseable subscription) throws IOException {
        try {
            subscription.close();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot end the subscription: " + e.getMessage(), e);
        }
    }
}
