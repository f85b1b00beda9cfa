package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.CoordinationEvent.Stopped;
import io.murmuration.consensus.CoordinationEvent.Waiting;
import io.murmuration.consensus.bootstrap.Part;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.recovery.NodeRecovery;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Tells log, listeners and client what has become of a node. Only the node's actor uses it. */
final class NodeNews {

    final NodeListeners listeners = new NodeListeners();
    final EventLog log;

    private final Logger logger;
    private final ActorSystem<?> system;
    private final ActorRef<ClientActor.Command> client;
    private final NodeRecovery recovery;
    private final List<CompletableFuture<Joined>> waitingForStart = new ArrayList<>();
    private @Nullable Joined joined;
    private @Nullable Part part;
    private String failure = "";
    private String waitingFor = "";

    /** The last reason that listeners have heard, apart from those of {@link #groupWaits}. */
    private String hindrance = "";

    private List<String> endpoints = List.of();

    NodeNews(Logger logger, ActorSystem<?> system, ActorRef<ClientActor.Command> client, NodeRecovery recovery) {
        this.logger = logger;
        this.system = system;
        this.client = client;
        this.recovery = recovery;
        log = new EventLog(logger);
    }

    /** Returns the node's place in its cluster; null while it has none. */
    @Nullable
    Joined joined() {
        return joined;
    }

    boolean hasFailed() {
        return !failure.isEmpty();
    }

    /** Completes {@code outcome} when the node has joined or failed. */
    void awaitStart(CompletableFuture<Joined> outcome) {
        if (joined != null) {
            outcome.complete(joined);
        } else if (hasFailed()) {
            outcome.completeExceptionally(new IllegalStateException(failure));
        } else {
            waitingForStart.add(outcome);
        }
    }

    void listen(ListenerQueue listener, @Nullable ReplicaHost hosts) {
        listeners.add(listener, joined, waitingFor, hosts);
        recovery.currentEvent().ifPresent(listener::tell);
    }

    /** Tells the other members which part this node takes. */
    void takes(Part next) {
        if (next != part
                && Coordination.get(system).settings().contacts().addresses().isEmpty()) {
            part = next;
            var _ = Membership.get(system)
                    .updateEndpoint(Part.ENDPOINT, next.text())
                    .exceptionally(failure -> {
                        // After a timeout, the part is still published when the node joins.
                        if (!(GroupClient.causeOf(failure) instanceof TimeoutException)) {
                            logger.warn(
                                    "the members do not learn this node's part: part={} reason={}",
                                    next,
                                    failure.toString());
                        }
                        return null;
                    });
        }
    }

    /** @param mayWaitOn whether the node may have a reason not to be ready yet */
    void join(Joined outcome, boolean mayWaitOn) {
        joined = outcome;
        log.joined(waitingFor);
        logger.info(
                "joined: cluster={} replica={}",
                Long.toHexString(outcome.clusterId()),
                Long.toHexString(outcome.replicaId()));
        publish(outcome);
        if (mayWaitOn && !waitingFor.isEmpty()) {
            // Listeners take Joined for the end of all waiting.
            publish(new Waiting(waitingFor));
        }
        waitingForStart.forEach(each -> each.complete(outcome));
        waitingForStart.clear();
    }

    void left() {
        joined = null;
    }

    /** Sets why the node is not ready. Returns whether that is news. */
    boolean waiting(String why) {
        if (why.equals(waitingFor)) {
            return false;
        }
        waitingFor = why;
        log.waiting(why, Surroundings.of(system).nowNanos());
        client.tell(new ClientActor.Waiting(why));
        publish(new Waiting(why));
        return true;
    }

    void fail(String why) {
        failure = why;
        publish(new Stopped(why));
        waitingForStart.forEach(each -> each.completeExceptionally(new IllegalStateException(why)));
        waitingForStart.clear();
    }

    /** What has made the node fail holds no longer. */
    void beginAgain() {
        failure = "";
    }

    /** Tells the client where replicas may be found. */
    void endpoints(List<String> known) {
        if (!known.equals(endpoints)) {
            endpoints = known;
            client.tell(new ClientActor.Endpoints(known));
        }
    }

    /** Says why a group waits; empty when none does. Listeners keep only the latest reason. */
    void groupWaits(String why) {
        if (hindrance.isEmpty()) {
            tell(new Waiting(why));
        }
    }

    void publish(CoordinationEvent event) {
        if (event instanceof Waiting waiting) {
            hindrance = waiting.why();
        } else if (event instanceof Stopped stopped) {
            hindrance = stopped.why();
        } else if (event instanceof Joined) {
            hindrance = "";
        }
        tell(event);
    }

    private void tell(CoordinationEvent event) {
        log.add(event);
        if (event instanceof Stopped) {
            takes(Part.STOPPED);
        } else if (event instanceof Joined && part == Part.STOPPED) {
            takes(Part.RESUMED);
        }
        recovery.published(event);
        LocalTree.get(system).told(event);
        ServingNode.get(system).told(event);
        listeners.tell(event);
    }
}
