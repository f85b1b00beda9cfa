package io.murmuration.consul.internal.api;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.consul.internal.catalog.Datacenters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells clients about the leader, and how fresh this node's answers are. For the port's thread. */
public final class StatusRoutes {

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** A node whose replica is older than this has no contact to a leader. */
    private static final Duration CONTACT = Duration.ofSeconds(5);

    private static final ReadMode ANY_AGE = new ReadMode.Stale(Timing.FARTHEST);

    private final Coordination coordination;
    private final PortThread thread;
    private final Datacenters datacenters;

    /** When the state that this node reads was last known to be the newest. */
    private long freshNanos;

    private long ageMillis;
    private boolean isClosed;

    /** Shared by the requests that arrive while the leader is asked. */
    private @Nullable CompletionStage<Optional<GroupStatus>> asked;

    public StatusRoutes(Coordination coordination, PortThread thread, Datacenters datacenters) {
        this.coordination = coordination;
        this.thread = thread;
        this.datacenters = datacenters;
        freshNanos = thread.nowNanos();
    }

    /** Looks at the age of the nearest replica, from now on. */
    public void start() {
        thread.take(coordination.kv().find(Op.Range.of(ConsulKeys.MAINTENANCE), ANY_AGE))
                .whenComplete((read, failure) -> {
                    if (failure == null) {
                        ageMillis = read.age().toMillis();
                        freshNanos = thread.nowNanos() - read.age().toNanos();
                    }
                    if (!isClosed) {
                        thread.after(LOOK, this::start);
                    }
                });
    }

    public void close() {
        isClosed = true;
    }

    /** Returns why this node's answers may be old; empty if they are not. */
    public String whyNoContact() {
        return thread.nowNanos() - freshNanos < CONTACT.toNanos()
                ? ""
                : "this node has no contact to a leader, and answers with the services that it last knew";
    }

    /** Adds the headers by which clients judge an answer with an index. */
    Answer withContact(Answer answer) {
        if (!answer.headers().containsKey("X-Consul-Index") || answer.headers().containsKey("X-Consul-KnownLeader")) {
            return answer;
        }
        long silence = thread.nowNanos() - freshNanos;
        boolean hasContact = silence < CONTACT.toNanos();
        return answer.with("X-Consul-KnownLeader", Boolean.toString(hasContact))
                .with(
                        "X-Consul-LastContact",
                        Long.toString(hasContact ? ageMillis : TimeUnit.NANOSECONDS.toMillis(silence)));
    }

    /**
     * Answers with the leader's address, which is empty without a leader, or with those of the
     * voters.
     */
    CompletionStage<Answer> answer(Request request, boolean onlyLeader) {
        // The sender is unknown, so the refusal names no site and is the same for a linked one.
        if (!datacenters.isHere(request)) {
            throw new Refusal(500, "No path to datacenter: a node has only the status of its own site");
        }
        return status().thenApply(status -> {
            List<GroupStatus.ReplicaStatus> replicas =
                    status.map(GroupStatus::replicas).orElse(List.of());
            if (!onlyLeader && status.isEmpty()) {
                throw new Refusal(500, "No cluster leader");
            }
            List<String> endpoints = replicas.stream()
                    .filter(replica -> onlyLeader
                            ? replica.role().equals("leader")
                            : !replica.role().equals("learner"))
                    .map(replica -> replica.address().endpoint())
                    .toList();
            return Answer.json(
                    Json.of(onlyLeader ? endpoints.stream().findFirst().orElse("") : endpoints));
        });
    }

    private CompletionStage<Optional<GroupStatus>> status() {
        if (asked == null) {
            asked = coordination
                    .admin()
                    .within(PATIENCE)
                    .status()
                    .handleAsync(
                            (status, failure) -> {
                                asked = null;
                                return Optional.ofNullable(status);
                            },
                            thread);
        }
        return asked;
    }
}
