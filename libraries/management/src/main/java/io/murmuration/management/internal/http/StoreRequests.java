package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/**
 * Passes requests to the store. Each blocks a thread until it has its result. Fewer of them are
 * allowed than there are threads, so health and members are served while consensus is unavailable.
 */
final class StoreRequests {

    static final int MAX_AT_ONCE = 12;

    /** How long a request waits for memory after a slow client was cut off. */
    private static final long MEMORY_MILLIS = 3_000;

    /** The same for the next page of a response that has begun. */
    private static final long PAGE_MILLIS = 15_000;

    /** The largest results of the store: for one key, and for several. */
    private static final long VALUE_BYTES = 3 << 19;

    private static final long ANSWER_BYTES = 3 << 20;

    private final ManagedNode node;
    private final RequestMemory memory;
    private final Semaphore waiting = new Semaphore(MAX_AT_ONCE);
    private final RequestThreads threads;

    StoreRequests(ManagedNode node, RequestMemory memory, RequestThreads threads) {
        this.node = node;
        this.memory = memory;
        this.threads = threads;
    }

    RequestThreads threads() {
        return threads;
    }

    /** Sends a response. */
    @FunctionalInterface
    interface Sender {

        void send(Reply reply) throws IOException, InterruptedException;
    }

    void serve(Request request, Route route, Route.OfStore handler, Sender sender)
            throws IOException, InterruptedException {
        Optional<ClusterStore> store;
        try {
            store = node.store(request.caller());
        } catch (CoordinationException e) {
            sender.send(Answer.failed(e, ""));
            return;
        }
        if (store.isEmpty()) {
            sender.send(noConsensus());
            return;
        }
        try (RequestMemory.Share share = share()) {
            if (!hasMemory(share, bodyBytes(request, route.kind()), MEMORY_MILLIS)) {
                request.exchange().getResponseHeaders().set("Retry-After", "1");
                sender.send(Answer.refused(
                        Reason.OVERLOADED,
                        "other requests use all memory for requests: try again later, or start this node with a larger"
                                + " heap (-Xmx)"));
                return;
            }
            Reply reply = answerWithin(store.get(), request, route.rights(), handler);
            share.keep(reply instanceof Answer answer ? answer.body().length : ANSWER_BYTES);
            if (reply instanceof Listing listing && listing.pages() != null) {
                listing.pages().each(ask -> page(ask, share));
            }
            sender.send(reply);
        }
    }

    /** Reserves memory. If there is none soon, a slow client is cut off. */
    private boolean hasMemory(RequestMemory.Share share, long bytes, long millis) throws InterruptedException {
        if (share.take(bytes, RequestThreads.SLOW.toMillis())) {
            return true;
        }
        threads.makeRoom();
        return share.take(bytes, millis);
    }

    /** Returns the memory for one request or stream. */
    RequestMemory.Share share() {
        return memory.new Share();
    }

    /** Reads the first page of a range for a stream; the others when there is memory for them. */
    Pages read(ClusterStore watched, KeyRange range, RequestMemory.Share share) throws InterruptedException {
        if (!hasMemory(share, ANSWER_BYTES, PAGE_MILLIS)) {
            throw CoordinationException.refused(Reason.OVERLOADED, "other requests use all memory for requests");
        }
        Pages pages = Pages.of(watched, range);
        pages.each(ask -> page(ask, share));
        share.keep(ANSWER_BYTES);
        return pages;
    }

    /** Reads a further page of a listing. */
    private Reading page(Pages.Ask ask, RequestMemory.Share share) throws IOException, InterruptedException {
        if (!hasMemory(share, ANSWER_BYTES, PAGE_MILLIS)) {
            throw new IOException("other requests use all memory for requests");
        }
        Reading page = ask.read();
        share.keep(ANSWER_BYTES);
        return page;
    }

    /** Returns the approximate size of the request or of its response, whichever is larger. */
    private static long bodyBytes(Request request, Route.Kind kind) {
        var headers = request.exchange().getRequestHeaders();
        String announced = headers.getFirst("Content-Length");
        boolean isChunked = headers.containsKey("Transfer-Encoding");
        long requestBytes = isChunked ? Request.MOST_BODY_BYTES : announced == null ? 0 : Long.parseLong(announced);
        return Math.max(Math.min(requestBytes, Request.MOST_BODY_BYTES), responseBytes(request, kind));
    }

    private static long responseBytes(Request request, Route.Kind kind) {
        String query = String.valueOf(request.exchange().getRequestURI().getRawQuery());
        if (kind == Route.Kind.ENTRIES) {
            boolean isOne = !query.contains("prefix") && query.matches("(.*&)?(key|name)=.*");
            boolean isRead = request.method().equals("GET") || query.contains("prev");
            return !isRead ? 0 : isOne ? VALUE_BYTES : ANSWER_BYTES;
        }
        return kind == Route.Kind.LARGE ? ANSWER_BYTES : 0;
    }

    /** Checks the rights that the store cannot; returns the keys to which they are. */
    static List<KeyRange> check(ClusterStore store, Request request, Rights rights) throws InterruptedException {
        List<KeyRange> needed = rights.checked().apply(request);
        if (!needed.isEmpty()) {
            StoreRoutes.await(store.require(!request.method().equals("GET"), needed));
        }
        return needed;
    }

    private Reply answerWithin(ClusterStore store, Request request, Rights rights, Route.OfStore handler)
            throws IOException, InterruptedException {
        if (!waiting.tryAcquire()) {
            request.exchange().getResponseHeaders().set("Retry-After", "1");
            return Answer.refused(
                    Reason.OVERLOADED,
                    "too many requests wait for the store (limit " + MAX_AT_ONCE + "): try again later");
        }
        try {
            Runnable use = store.use(List.of(), ended -> {});
            try {
                check(store, request, rights);
                return handler.answer(store, request);
            } finally {
                use.run();
            }
        } catch (CoordinationException | IllegalArgumentException | CompletionException e) {
            if (e instanceof CoordinationException refusal && refusal.reason() == Reason.OVERLOADED) {
                request.exchange().getResponseHeaders().set("Retry-After", "1");
            }
            return Answer.failed(e, store.waiting());
        } finally {
            waiting.release();
        }
    }

    static Answer noConsensus() {
        CoordinationException refused = CoordinationException.refused(
                Reason.UNAVAILABLE,
                "this node takes no part in consensus: start it with --data DIR, --client, or --memory for development;"
                        + " a service sets murmuration.consensus");
        return Answer.json(503, Answer.failure(refused).put("lasting", true));
    }
}
