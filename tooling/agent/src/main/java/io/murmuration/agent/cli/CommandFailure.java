package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.log.LogRefusedException;
import org.jspecify.annotations.Nullable;

/** Ends a command with one line for its user (what, where, what to do) and an {@link ExitCode}. */
public final class CommandFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int exitCode;
    private final String reason;
    private final transient @Nullable JsonNode answer;

    CommandFailure(int exitCode, String message) {
        this(exitCode, message, "");
    }

    public CommandFailure(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        reason = "";
        answer = null;
    }

    CommandFailure(int exitCode, String message, String reason) {
        super(message);
        this.exitCode = exitCode;
        this.reason = reason;
        answer = null;
    }

    /** Creates the failure that a node has answered. */
    CommandFailure(int exitCode, String message, JsonNode answer) {
        super(message);
        this.exitCode = exitCode;
        this.reason = answer.path("reason").asText();
        this.answer = answer;
    }

    /** Returns the error for a directory that was refused: a wrong one, or one on a full disk. */
    static CommandFailure of(LogRefusedException refused) {
        boolean full = refused.reason() == LogRefusedException.Reason.NO_SPACE;
        return new CommandFailure(
                full ? ExitCode.FAILED : ExitCode.USAGE, String.valueOf(refused.getMessage()), refused);
    }

    /** Returns the same failure with another message. */
    CommandFailure saying(String message) {
        return answer == null
                ? new CommandFailure(exitCode, message, reason)
                : new CommandFailure(exitCode, message, answer);
    }

    /** Returns a number that the node has answered beside the error; -1 if there is none. */
    long detail(String field) {
        return answer == null ? -1 : answer.path(field).asLong(-1);
    }

    /** Returns the endpoint's {@code reason} for the error; empty if it gave none. */
    String reason() {
        return reason;
    }

    /** Returns whether the node has said that it will refuse this for as long as it runs. */
    boolean isLasting() {
        return answer != null && answer.path("lasting").asBoolean();
    }

    int exitCode() {
        return exitCode;
    }

    /** Returns the failure for programs: with all fields that the node has answered. */
    static ObjectNode json(String message, int exitCode, @Nullable Exception failure) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (failure instanceof CommandFailure known && known.answer instanceof ObjectNode fields) {
            json.setAll(fields);
        }
        return json.put("error", message).put("exit_code", exitCode);
    }
}
