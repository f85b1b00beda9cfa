package io.murmuration.etcd.internal.call;

/** The status codes of gRPC. The ordinal is the number on the wire. */
public enum Code {
    OK(200),
    CANCELED(408),
    UNKNOWN(500),
    INVALID_ARGUMENT(400),
    DEADLINE_EXCEEDED(504),
    NOT_FOUND(404),
    ALREADY_EXISTS(409),
    PERMISSION_DENIED(403),
    RESOURCE_EXHAUSTED(429),
    FAILED_PRECONDITION(412),
    ABORTED(409),
    OUT_OF_RANGE(400),
    UNIMPLEMENTED(501),
    INTERNAL(500),
    UNAVAILABLE(503),
    DATA_LOSS(500),
    UNAUTHENTICATED(401);

    private final int httpStatus;

    Code(int httpStatus) {
        this.httpStatus = httpStatus;
    }

    /** Returns the status with which the gateway answers. */
    public int httpStatus() {
        return httpStatus;
    }

    /** Returns the number on the wire. */
    @SuppressWarnings("EnumOrdinal") // the order is that of gRPC
    public int number() {
        return ordinal();
    }
}
