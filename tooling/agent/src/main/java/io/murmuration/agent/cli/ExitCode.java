package io.murmuration.agent.cli;

/** The exit codes of all commands. */
public final class ExitCode {

    /** Success. */
    public static final int OK = 0;

    /** The command failed, or a condition that it checks does not hold. */
    public static final int FAILED = 1;

    /** Invalid usage: an unknown option, or a malformed value or setting. */
    public static final int USAGE = 2;

    /** No node was found, or it cannot be reached. */
    public static final int UNREACHABLE = 3;

    /**
     * The cluster did not serve the request, mostly because no majority answered in time. A change
     * may have taken effect, unless the message says otherwise.
     */
    public static final int UNDETERMINED = 4;

    private ExitCode() {}

    /**
     * Returns the exit code for a response of a node with this HTTP status, which is no success.
     */
    static int ofStatus(int status) {
        return status == 503 || status == 504 ? UNDETERMINED : FAILED;
    }
}
