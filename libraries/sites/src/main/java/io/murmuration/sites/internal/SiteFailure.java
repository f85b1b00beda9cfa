package io.murmuration.sites.internal;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import java.util.Objects;

/**
 * A request to the other site has failed. Both clusters call themselves "the store" in their
 * errors, so the problem of a link says which one speaks.
 */
final class SiteFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** A client's advice for a lost majority, which does harm if only the link is cut. */
    private static final String ADVICE = "the store has lost its majority: .*`(; )?";

    /** The site's advice to a caller without keys. A link does not use the keys of its node. */
    private static final String KEYS_OF_A_NODE = "start it with --keys, or set murmuration.security.keys";

    private final boolean isSilence;

    SiteFailure(String site, Throwable failure) {
        super(text(site, failure), GroupClient.causeOf(failure), true, false);
        isSilence = isSilence(failure);
    }

    private static String text(String site, Throwable failure) {
        String said = messageOf(failure)
                .replaceFirst(ADVICE, "")
                .replace(KEYS_OF_A_NODE, "set " + LinkSettings.ROOT + "." + site + ".keys");
        return isSilence(failure)
                ? site + " is down or cut off" + (said.isEmpty() ? "" : ": " + said)
                : "at " + site + ": " + said;
    }

    /** Returns the problem that the state of a copy names for any failure of its link. */
    static String problemOf(Throwable failure) {
        return (GroupClient.causeOf(failure) instanceof CoordinationException ? "at this site: " : "")
                + messageOf(failure);
    }

    /** Returns whether one of the two clusters has not answered. */
    static boolean isSilence(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof SiteFailure far
                ? far.isSilence
                : has(failure, Reason.DEADLINE) || has(failure, Reason.NO_QUORUM) || has(failure, Reason.UNAVAILABLE);
    }

    /** Returns whether this cluster has no room for a write. */
    static boolean isFull(Throwable failure) {
        return has(failure, Reason.QUOTA);
    }

    private static boolean has(Throwable failure, Reason reason) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refusal && refusal.reason() == reason;
    }

    private static String messageOf(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
