package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.recovery.Survey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/**
 * Asks single nodes, and waits for time to pass.
 *
 * @param node runs work in the node's actor, where all callbacks are called
 */
record Replicas(GroupClient store, Executor node) {

    /** Comes before the reason of a replica. A failure may also name those of others. */
    private static final String REFUSAL = ": this replica has stopped, ask another one: ";

    /** What the nodes have answered, or why they have not, by their endpoints. */
    record Replies(Map<String, Response> responses, Map<String, CoordinationException> failures) {

        /** Returns the endpoints at which no process listens. */
        List<String> refused() {
            return failedWith(any -> ClientCore.PORT_REFUSES);
        }

        /** Returns the endpoints whose replicas wait for space. */
        List<String> full() {
            return failedWith(endpoint -> endpoint + REFUSAL + GroupEvent.DiskFull.WORDS);
        }

        /** Returns the endpoints whose replicas wait for a write that hangs. */
        private List<String> hanging() {
            return failedWith(endpoint -> endpoint + REFUSAL + GroupEvent.DiskFull.HANGS);
        }

        private List<String> failedWith(UnaryOperator<String> words) {
            return failures.entrySet().stream()
                    .filter(failure ->
                            String.valueOf(failure.getValue().getMessage()).contains(words.apply(failure.getKey())))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /** Returns the answers of the replicas of this cluster. */
        Survey survey(long cluster) {
            List<Survey.Answer> answers = new ArrayList<>();
            responses.forEach((endpoint, response) -> {
                if (response instanceof Response.Group group && group.status().clusterId() == cluster) {
                    answers.add(new Survey.Answer(endpoint, group.status()));
                }
            });
            return new Survey(answers, hanging());
        }
    }

    /** Sends a request to each of these different endpoints; {@code then} gets all results. */
    void ask(Collection<String> endpoints, LongFunction<Request> request, Duration within, Consumer<Replies> then) {
        Replies replies = new Replies(new TreeMap<>(), new TreeMap<>());
        int asked = endpoints.size();
        if (asked == 0) {
            node.execute(() -> then.accept(replies));
        }
        for (String endpoint : endpoints) {
            store.within(within)
                    .ask((core, deadline, now) -> core.askAt(endpoint, request, deadline, now))
                    .whenComplete((response, failure) -> node.execute(() -> {
                        if (failure == null) {
                            replies.responses().put(endpoint, response);
                        } else {
                            replies.failures().put(endpoint, GroupClient.reasonOf(failure));
                        }
                        if (replies.responses().size() + replies.failures().size() == asked) {
                            then.accept(replies);
                        }
                    }));
        }
    }

    /** Runs {@code work} after a delay. Returns a task that cancels it, unless it is on its way. */
    Runnable after(Duration delay, Runnable work) {
        return store.timing().after(delay, () -> node.execute(work));
    }

    long nowNanos() {
        return store.timing().nowNanos();
    }
}
