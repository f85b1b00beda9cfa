package io.murmuration.consul.internal.call;

/** Ends a request with a status and one sentence. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int SHOWN = 80;

    private final int status;

    public Refusal(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** Refuses a part of Consul's API that the port does not have. */
    public static Refusal unsupported(String what, String instead) {
        return new Refusal(501, "Murmuration does not support " + what + (instead.isEmpty() ? "" : ": " + instead));
    }

    /** Refuses a request as bad unless a condition holds. */
    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Refusal(400, otherwise);
        }
    }

    /** Returns a text of the client for a message. */
    public static String quoted(String text) {
        return '"' + (text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "...") + '"';
    }

    public int status() {
        return status;
    }
}
