package io.murmuration.consensus.internal.client;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands of callers that the client's actor has not taken yet. An actor loses the rest of its
 * mailbox when it stops. Here every command is answered, even one that comes after the actor system
 * has ended.
 *
 * <p>The first request starts the node. If the node cannot start, the requests that wait for it
 * fail with the reason, and the next one tries again. Thread-safe.
 */
public final class ClientInbox implements Consumer<ClientActor.Command> {

    private final Supplier<CompletionStage<?>> start;
    private final Queue<ClientActor.Command> commands = new ConcurrentLinkedQueue<>();
    private final Map<Caller, Integer> holders = new ConcurrentHashMap<>();
    private final AtomicBoolean notified = new AtomicBoolean();
    private volatile @Nullable ActorRef<ClientActor.Command> actor;
    private volatile boolean closed;

    /** Answers of requests that were made before the node had started. */
    private final Map<Long, CompletableFuture<?>> early = new ConcurrentHashMap<>();

    private final AtomicLong earlyRequests = new AtomicLong();
    private volatile boolean started;
    private boolean starting;

    /** @param start starts the node; further calls return the outcome of the first */
    public ClientInbox(Supplier<CompletionStage<?>> start) {
        this.start = start;
    }

    /** Sets the actor that takes the commands. */
    public void open(ActorRef<ClientActor.Command> taker) {
        actor = taker;
        notifyActor();
    }

    @Override
    public void accept(ClientActor.Command command) {
        if (!started) {
            startFor(command);
        }
        add(command);
    }

    /** Returns a consumer whose requests have the rights of a user. */
    public Consumer<ClientActor.Command> as(Caller caller) {
        return command -> {
            if (!started) {
                startFor(command);
            }
            add(new ClientActor.AsUser(caller, command));
        };
    }

    /** Does what {@link #as} does, and keeps the user's sessions until {@link #forget}. */
    public Consumer<ClientActor.Command> hold(Caller caller) {
        holders.merge(caller, 1, Integer::sum);
        return as(caller);
    }

    /** Ends the sessions of a user, unless another port still holds them. */
    public void forget(Caller caller) {
        holders.computeIfPresent(caller, (same, count) -> {
            if (count > 1) {
                return count - 1;
            }
            as(caller).accept(new ClientActor.Forget());
            return null;
        });
    }

    private void add(ClientActor.Command command) {
        commands.add(command);
        notifyActor();
        if (closed) {
            refuseAll();
        }
    }

    private void notifyActor() {
        ActorRef<ClientActor.Command> taker = actor;
        if (taker != null && !notified.get() && notified.compareAndSet(false, true)) {
            taker.tell(ClientActor.Take.INSTANCE);
        }
    }

    /**
     * Passes up to {@code most} commands to {@code taker}. The actor is notified again if more
     * wait.
     */
    void take(int most, Consumer<ClientActor.Command> taker) {
        notified.set(false);
        for (int taken = 0; taken < most; taken++) {
            ClientActor.Command next = commands.poll();
            if (next == null) {
                return;
            }
            taker.accept(next);
        }
        notifyActor();
    }

    /** Rejects all commands from now on: the actor has stopped. */
    void close() {
        closed = true;
        refuseAll();
    }

    private synchronized void refuseAll() {
        for (ClientActor.Command next = commands.poll(); next != null; next = commands.poll()) {
            refuse(next);
        }
    }

    private static void refuse(ClientActor.Command command) {
        if (command instanceof ClientActor.AsUser as) {
            refuse(as.command());
        } else if (command instanceof ClientActor.Call call) {
            call.answer().completeExceptionally(ClientActor.stopping());
        } else if (command instanceof ClientActor.OpenSession open) {
            open.answer().completeExceptionally(ClientActor.stopping());
        } else if (command instanceof ClientActor.Detach detach) {
            detach.client().completeExceptionally(ClientActor.stopping());
        } else if (command instanceof ClientActor.Watch watch) {
            watch.handle().hear(List.of(new WatchEvent.Ended("this node is shutting down")));
        } else if (command instanceof ClientActor.Run run) {
            // The requests that it makes are rejected, so their callers get an answer.
            ListenerCalls.run(run.work(), "work on the client's thread");
        }
    }

    private void startFor(ClientActor.Command command) {
        if (command instanceof ClientActor.Call call) {
            startFor(call.answer());
        } else if (command instanceof ClientActor.OpenSession open) {
            startFor(open.answer());
        } else if (command instanceof ClientActor.Watch) {
            startNode();
        }
    }

    private void startFor(CompletableFuture<?> answer) {
        long number = earlyRequests.incrementAndGet();
        early.put(number, answer);
        CompletionStage<?> completed = answer;
        completed.whenComplete((done, failure) -> early.remove(number));
        startNode();
    }

    private void startNode() {
        synchronized (early) {
            if (starting) {
                return;
            }
            starting = true;
        }
        start.get().whenComplete((done, failure) -> {
            if (failure == null) {
                started = true;
            } else {
                notStarted(GroupClient.causeOf(failure));
            }
        });
    }

    private void notStarted(Throwable failure) {
        synchronized (early) {
            starting = false;
        }
        CoordinationException why =
                CoordinationException.refused(Reason.UNAVAILABLE, String.valueOf(failure.getMessage()));
        List<CompletableFuture<?>> all = List.copyOf(early.values());
        add(new ClientActor.Run(() -> all.forEach(each -> each.completeExceptionally(why))));
    }
}
