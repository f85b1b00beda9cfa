package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How to request a lock or a leadership over HTTP, and to wait until it is granted.
 *
 * @param path where requests are sent, and where the queue is read
 * @param entries field of the queue's entries
 * @param token field of an entry's fencing token
 */
record LockOverHttp(String path, String entries, String token) {

    static final LockOverHttp LOCK = new LockOverHttp("/locks", "locks", "token");
    static final LockOverHttp ELECTION = new LockOverHttp("/elections", "elections", "epoch");

    /**
     * Time limits of a request.
     *
     * @param ttl after which the lease expires if this process dies
     * @param timeout after which the request is withdrawn; null = never
     */
    record Waiting(Duration ttl, @Nullable Duration timeout) {

        /** Returns how much longer to wait for a response; null = as long as the node does. */
        private @Nullable Duration forAnswer(long askedNanos) {
            return timeout == null ? null : left(RequestTimeout.of(timeout), askedNanos);
        }

        /** Does the same for a lock that was granted, perhaps at the last moment. */
        private @Nullable Duration forConfirmation(long askedNanos) {
            Duration left = forAnswer(askedNanos);
            return left != null && left.compareTo(RequestTimeout.LEAST) < 0 ? RequestTimeout.LEAST : left;
        }

        private boolean isOver(long askedNanos) {
            return timeout != null && left(timeout, askedNanos).isNegative();
        }

        private static Duration left(Duration of, long askedNanos) {
            return of.minusNanos(System.nanoTime() - askedNanos);
        }
    }

    /**
     * The result of a request.
     *
     * @param lease that holds the lock; the caller has to close it
     * @param token 0 if the lock was not free, or not in time
     * @param atOnceNanos when it was requested, if it was granted without a wait
     */
    record Granted(ProgramLease lease, long token, OptionalLong atOnceNanos) {}

    /** Returns the path of a request under a lease. */
    RequestPath under(ProgramLease lease, String name) {
        return new RequestPath(path)
                .with("name", name)
                .with("lease", lease.id())
                .with("owner", lease.id());
    }

    /**
     * Sends a request under a new lease, and waits until it is granted. If the lease expires before
     * that, because no majority could renew it, the request is sent again under another one.
     *
     * @param parameters adds further parameters to the request
     * @throws CommandFailure with {@link ExitCode#UNDETERMINED} if no majority answers in time
     */
    Granted obtain(NodeClient client, String name, Waiting waiting, UnaryOperator<RequestPath> parameters) {
        long asked = System.nanoTime();
        boolean queued = false;
        while (true) {
            Granted granted;
            try {
                granted = obtain(client, name, waiting, asked, parameters);
            } catch (CommandFailure failure) {
                if (queued && failure.exitCode() == ExitCode.UNDETERMINED && !waiting.isOver(asked)) {
                    continue;
                }
                throw failure;
            }
            ProgramLease lease = granted.lease();
            if (granted.token() == 0 && waiting.isOver(asked)) {
                return granted;
            }
            boolean exists = RequestTimeout.await(waiting.forConfirmation(asked), late(name), lease::confirm);
            if (exists) {
                return granted;
            } else if (waiting.isOver(asked)) {
                return new Granted(lease, 0, OptionalLong.empty());
            }
            lease.close();
            queued = true;
        }
    }

    /**
     * Returns a moment, by this process's clock, that is not later than the grant. The news of a
     * grant may come late, as after a pause, but its hold limit counts from the grant.
     *
     * @param limit the permits of a semaphore; null for a lock
     * @return nothing if the lock has been taken back already
     */
    OptionalLong grantedNanos(NodeClient client, String name, Granted granted, @Nullable Integer limit) {
        if (granted.atOnceNanos().isPresent()) {
            return granted.atOnceNanos();
        }
        // Its answer has the log time. It asks for all of the lock, so the holder keeps it out.
        String probe = new RequestPath(path)
                .with("name", name)
                .with("lease", granted.lease().id())
                .with("owner", "log time")
                .with("mode", limit == null ? "exclusive" : "permits")
                .with("permits", limit == null ? null : limit.toString())
                .with("limit", limit == null ? null : limit.toString())
                .with("hold_ms", 1)
                .toString();
        long asked = System.nanoTime();
        JsonNode now = client.ask("POST", probe).path("log_time_ms");
        JsonNode entry = find(client, name, token, granted.token());
        if (entry == null) {
            return OptionalLong.empty();
        }
        // A node of an earlier release tells only what the wall clocks say.
        JsonNode since = entry.path("since_log_time_ms");
        long held = now.isNumber() && since.isNumber()
                ? now.asLong() - since.asLong()
                : entry.path("for_ms").asLong();
        return OptionalLong.of(asked - TimeUnit.MILLISECONDS.toNanos(held + 1));
    }

    /** Returns why nobody is granted this, if the cluster waits for former holders. */
    Optional<String> quiet(NodeClient client) {
        try {
            JsonNode left = RequestTimeout.await(RequestTimeout.LEAST, "", () -> client.ask("GET", "/raft/quiet"));
            return left.path(equals(ELECTION) ? "elections_ms" : "locks_ms").asLong() > 0
                    ? Optional.of(left.path("text").asText())
                    : Optional.empty();
        } catch (CommandFailure ofAnOlderNodeOrLate) {
            return Optional.empty();
        }
    }

    private static String late(String name) {
        return "no majority answered in time whether '" + name
                + "' is free: `murmuration raft status` shows which replicas answer";
    }

    private Granted obtain(
            NodeClient client, String name, Waiting waiting, long asked, UnaryOperator<RequestPath> parameters) {
        String late = late(name);
        ProgramLease lease =
                RequestTimeout.await(waiting.forAnswer(asked), late, () -> ProgramLease.grant(client, waiting.ttl()));
        try {
            String request = parameters.apply(under(lease, name)).toString();
            long sent = System.nanoTime();
            JsonNode answer = RequestTimeout.await(waiting.forAnswer(asked), late, () -> client.ask("POST", request));
            long ticket = answer.path("ticket").asLong();
            long granted = answer.path(token).asLong();
            OptionalLong atOnce = granted == 0 ? OptionalLong.empty() : OptionalLong.of(sent);
            if (granted == 0 && ticket != 0) {
                Duration timeout = waiting.timeout();
                Duration most = null;
                if (timeout != null) {
                    Duration left = Waiting.left(timeout, asked);
                    lease.endAfter(left);
                    most = (left.isNegative() ? Duration.ZERO : left).plus(RequestTimeout.LEAST);
                }
                granted = RequestTimeout.await(most, late, () -> awaitGrant(client, name, answer, lease));
            }
            return new Granted(lease, granted, atOnce);
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCode.UNDETERMINED) {
                lease.abandon();
            } else {
                lease.close();
            }
            throw failure;
        }
    }

    /** Waits also while no majority answers: the request stays in the queue with its lease. */
    private long awaitGrant(NodeClient client, String name, JsonNode answer, ProgramLease lease) {
        long ticket = answer.path("ticket").asLong();
        long revision = ticket + 1;
        while (true) {
            JsonNode entry;
            try {
                revision = awaitChange(client, answer.path("key").asText(), revision);
                entry = find(client, name, "ticket", ticket);
            } catch (CommandFailure failure) {
                if (failure.exitCode() != ExitCode.UNDETERMINED) {
                    throw failure;
                }
                lease.pause();
                continue;
            }
            if (entry == null || entry.path(token).asLong() != 0) {
                return entry == null ? 0 : entry.path(token).asLong();
            }
        }
    }

    private static long awaitChange(NodeClient client, String key, long from) {
        String watch = new RequestPath("/kv/watch")
                .with("key", key)
                .with("revision", from)
                .with("once", true)
                .toString();
        long[] next = {from};
        client.follow(watch, (type, event) -> {
            if (type.equals("changed")) {
                next[0] = event.path("revision").asLong() + 1;
            } else if (type.equals("compacted")) {
                next[0] = event.path("oldest_revision").asLong();
            }
        });
        return next[0];
    }

    private @Nullable JsonNode find(NodeClient client, String name, String field, long value) {
        String queue = new RequestPath(path).with("name", name).toString();
        for (JsonNode entry : client.ask("GET", queue).path(entries)) {
            if (entry.path(field).asLong() == value) {
                return entry;
            }
        }
        return null;
    }
}
