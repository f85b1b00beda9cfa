package io.murmuration.etcd.internal.call;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The methods and pages of the port. Services add theirs before it opens. Handlers are called on
 * the port's thread and must not block; what they throw ends the call.
 *
 * <p>A method has its name in gRPC, and its paths in the gateway: below {@code /v3/}, separated by
 * blanks, or none.
 */
public final class Methods {

    /** The answer to a plain HTTP request. */
    public record Page(int status, String contentType, String body) {

        public static Page json(int status, String body) {
            return new Page(status, "application/json", body);
        }
    }

    private final Authenticator gatekeeper;
    private final CallCounts counts = new CallCounts();
    private final Map<String, Method> byName = new LinkedHashMap<>();
    private final Map<String, Method> byPath = new HashMap<>();
    private final Map<String, Function<Map<String, String>, CompletionStage<Page>>> pages = new HashMap<>();

    public Methods(Authenticator gatekeeper) {
        this.gatekeeper = gatekeeper;
    }

    /** Adds a method with one request and one response. */
    @SuppressWarnings("unchecked") // requests are parsed by the prototype
    public <Q extends Message> void unary(
            String name,
            String paths,
            Q prototype,
            BiFunction<EtcdCall, Q, CompletionStage<? extends Message>> handler) {
        BiConsumer<EtcdCall, Message> start = (call, request) -> call.answer(handler.apply(call, (Q) request));
        add(paths, new Method(name, prototype, false, false, start, new CallCounts.OfMethod()));
    }

    /** Does the same with a handler that sends the response, and ends the call, by itself. */
    @SuppressWarnings("unchecked") // requests are parsed by the prototype
    public <Q extends Message> void single(String name, String paths, Q prototype, BiConsumer<EtcdCall, Q> handler) {
        BiConsumer<EtcdCall, Message> start = (call, request) -> handler.accept(call, (Q) request);
        add(paths, new Method(name, prototype, false, false, start, new CallCounts.OfMethod()));
    }

    /** Adds a method with one request and a stream of responses. */
    @SuppressWarnings("unchecked") // requests are parsed by the prototype
    public <Q extends Message> void responses(String name, String paths, Q prototype, BiConsumer<EtcdCall, Q> handler) {
        BiConsumer<EtcdCall, Message> start = (call, request) -> handler.accept(call, (Q) request);
        add(paths, new Method(name, prototype, false, true, start, new CallCounts.OfMethod()));
    }

    /** Adds a method with streams in both directions; {@code open} makes one for each call. */
    @SuppressWarnings("unchecked") // requests are parsed by the prototype
    public <Q extends Message> void stream(String name, String paths, Q prototype, Function<EtcdCall, Stream<Q>> open) {
        BiConsumer<EtcdCall, Message> start = (call, empty) -> call.deliverTo((Stream<Message>) open.apply(call));
        add(paths, new Method(name, prototype, true, true, start, new CallCounts.OfMethod()));
    }

    private void add(String paths, Method method) {
        byName.put(method.name(), method);
        for (String path : paths.split(" ", -1)) {
            if (!path.isEmpty()) {
                byPath.put(path, method);
            }
        }
    }

    /** Adds a page for GET, such as {@code /version}. It is given the parameters of the query. */
    public void page(String path, Function<Map<String, String>, CompletionStage<Page>> page) {
        pages.put(path, page);
    }

    public @Nullable Method named(String name) {
        return byName.get(name);
    }

    public @Nullable Method at(String path) {
        return byPath.get(path);
    }

    public @Nullable Function<Map<String, String>, CompletionStage<Page>> pageAt(String path) {
        return pages.get(path);
    }

    public Collection<Method> all() {
        return byName.values();
    }

    public CallCounts counts() {
        return counts;
    }

    /** Returns a new call, which waits for {@link EtcdCall#open}. */
    public EtcdCall call(Method method, Link link) {
        return new EtcdCall(method, link, gatekeeper, counts);
    }
}
