package io.murmuration.etcd.internal.call;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.rights.EtcdCallers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failure of a call, as the client gets it. Clients know errors by code and text, so both are
 * those of etcd wherever etcd has the same error. It has no stack trace.
 */
public final class EtcdException extends RuntimeException {

    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(EtcdException.class);

    private final Code code;

    public EtcdException(Code code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    /** Returns an error whose text begins with {@code etcdserver:}, as most do. */
    public static EtcdException server(Code code, String text) {
        return new EtcdException(code, "etcdserver: " + text);
    }

    public static EtcdException noLeader() {
        return server(Code.UNAVAILABLE, "no leader");
    }

    public static EtcdException tooManyRequests() {
        return server(Code.RESOURCE_EXHAUSTED, "too many requests");
    }

    public static EtcdException noUser() {
        return server(Code.INVALID_ARGUMENT, "user name is empty");
    }

    public static EtcdException invalidToken() {
        return server(Code.UNAUTHENTICATED, "invalid auth token");
    }

    /** Returns the error for the store's refusal of a sender, which has this message. */
    public static EtcdException denied(String why) {
        if (why.contains(EtcdCallers.NO_TOKEN)) {
            return noUser();
        }
        return why.contains(EtcdCallers.INVALID_TOKEN)
                ? invalidToken()
                : server(Code.PERMISSION_DENIED, "permission denied");
    }

    /** Returns what the client is told of any failure. One that nobody expects is also logged. */
    public static EtcdException of(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        if (cause instanceof EtcdException known) {
            return known;
        } else if (cause instanceof CoordinationException refused) {
            return of(refused);
        }
        LOG.error("etcd call failed", failure);
        return new EtcdException(Code.INTERNAL, "murmuration: " + cause);
    }

    private static EtcdException of(CoordinationException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            return server(Code.UNAVAILABLE, "request timed out");
        }
        return switch (failure.reason()) {
            case TOO_LARGE -> server(Code.INVALID_ARGUMENT, "request is too large");
            case FUTURE_REVISION -> server(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision");
            case COMPACTED -> server(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
            case UNKNOWN_SESSION -> server(Code.NOT_FOUND, "requested lease not found");
            case QUOTA -> server(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
            case OVERLOADED ->
                String.valueOf(failure.getMessage()).contains(Response.Failed.SESSION_LIMIT)
                        ? own(Code.RESOURCE_EXHAUSTED, failure)
                        : tooManyRequests();
            case PERMISSION_DENIED -> denied(String.valueOf(failure.getMessage()));
            case NO_QUORUM, NOT_LEADER, TOO_STALE -> noLeader();
            case DEADLINE -> server(Code.UNAVAILABLE, "request timed out");
            case UNAVAILABLE, WRONG_CLUSTER -> own(Code.UNAVAILABLE, failure);
            case MALFORMED -> own(Code.INVALID_ARGUMENT, failure);
            default -> own(Code.FAILED_PRECONDITION, failure);
        };
    }

    private static EtcdException own(Code code, CoordinationException failure) {
        return new EtcdException(code, "murmuration: " + failure.getMessage());
    }

    public Code code() {
        return code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
