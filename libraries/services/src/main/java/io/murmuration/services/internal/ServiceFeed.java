package io.murmuration.services.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the instances of a service that are in rotation: first the current ones, then the
 * newest ones after each change. Many changes at once are passed on together. Calls come one at a
 * time.
 */
public final class ServiceFeed implements AutoCloseable {

    /** Time between two calls for each instance, since each call has a list of all. */
    private static final Duration FOR_EACH = Duration.ofNanos(5_000);

    private final String service;
    private final Kv kv;
    private final Consumer<ServiceView> listener;
    private final CatalogView copy;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private @Nullable List<ServiceInstance> last;
    private boolean waiting;
    private boolean again;
    private boolean closed;

    /** Makes a feed that calls {@code listener} after {@link #start}. It must return quickly. */
    public ServiceFeed(Kv kv, String service, Members members, Consumer<ServiceView> listener) {
        this(kv, service, changed -> new CatalogCopy(kv, service, members, changed), listener);
    }

    /** @param view makes the instances that it follows, given what to call after each change */
    public ServiceFeed(Kv kv, String service, Function<Runnable, CatalogView> view, Consumer<ServiceView> listener) {
        this.service = service;
        this.kv = kv;
        this.listener = listener;
        copy = view.apply(this::changed);
    }

    /** Begins to follow the service. */
    public void start() {
        copy.start();
        copy.ready().whenComplete((read, failure) -> {
            if (failure != null) {
                ready.completeExceptionally(failure);
            }
        });
    }

    /** Completed after the first call; fails if the catalogue cannot be read by the deadline. */
    public CompletionStage<Void> ready() {
        return ready;
    }

    private void changed() {
        synchronized (this) {
            again = true;
            if (waiting || closed) {
                return;
            }
            waiting = true;
        }
        refreshLater();
    }

    private void refreshLater() {
        kv.timing().forCallbacks().after(FOR_EACH.multipliedBy(copy.size()), this::refresh);
    }

    private void refresh() {
        synchronized (this) {
            again = false;
        }
        boolean complete = copy.isComplete();
        List<ServiceInstance> now = copy.inRotation(service);
        if (complete && !now.equals(last)) {
            last = now;
            ListenerCalls.tell(listener, new ServiceView(service, now));
        }
        if (complete) {
            ready.complete(null);
        }
        boolean more;
        synchronized (this) {
            more = again && !closed;
            waiting = more;
        }
        if (more) {
            refreshLater();
        }
    }

    /** Ends the calls. One that is running may still complete. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        copy.close();
    }
}
