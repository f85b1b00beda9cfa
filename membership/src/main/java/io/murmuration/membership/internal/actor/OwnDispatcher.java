package io.murmuration.membership.internal.actor;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.Props;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The dispatcher of the toolkit's actors and timers. Code of the application and calls that block
 * never run on it, so they cannot delay those. What may call the application runs on a second
 * dispatcher, for callbacks, which the application's actors do not use either.
 */
public final class OwnDispatcher {

    private static final DispatcherSelector OWN = DispatcherSelector.fromConfig("murmuration.dispatcher");
    private static final DispatcherSelector CALLBACKS =
            DispatcherSelector.fromConfig("murmuration.callback-dispatcher");
    private static final String MAILBOX = "murmuration.mailbox";

    private OwnDispatcher() {}

    /** Returns the dispatcher, and a mailbox that the application's settings do not bound. */
    public static Props props() {
        return mailboxOn(OWN);
    }

    /** Returns that mailbox on the dispatcher for callbacks. */
    public static Props callbackProps() {
        return mailboxOn(CALLBACKS);
    }

    /** Returns that mailbox on another dispatcher, or with empty props on the default one. */
    public static Props mailboxOn(Props dispatcher) {
        return MailboxSelector.fromConfig(MAILBOX).withNext(dispatcher);
    }

    public static ExecutionContextExecutor of(ActorSystem<?> system) {
        return system.dispatchers().lookup(OWN);
    }

    /** Returns the dispatcher for callbacks. */
    public static ExecutionContextExecutor callbacks(ActorSystem<?> system) {
        return system.dispatchers().lookup(CALLBACKS);
    }

    /**
     * Returns a future whose callbacks run on the thread that completes {@code stage}. Those of
     * Akka's own futures run on the JDK's common pool, which the application can block.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> direct(CompletionStage<T> stage) {
        return completedOn(Runnable::run, stage);
    }

    /**
     * Returns a future for the application, which {@code executor} completes as an actor has
     * completed {@code stage}. Unlike {@code whenCompleteAsync}, it does not wrap a failure.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> completedOn(
            Executor executor, CompletionStage<T> stage) {
        CompletableFuture<T> result = new CompletableFuture<>();
        stage.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                executor);
        return result;
    }
}
