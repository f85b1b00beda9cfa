package io.murmuration.lab.model;

import io.murmuration.lab.model.Client.Reply;
import java.util.Map;
import java.util.TreeMap;

/** The state machine behind a log: it executes each request once, and answers who waits for it. */
public abstract class Replica extends Node {

    /** The value of a slot without a request, or with one that an earlier slot has. */
    public static final String NO_OP = "no-op";

    private final Map<String, Reply> replies = new TreeMap<>();
    private final Map<String, Integer> waiting = new TreeMap<>();
    private int executed;

    protected Replica(Setup setup) {
        super(setup);
    }

    /** Returns the number of slots that are executed, which is also the next slot. */
    protected final int executed() {
        return executed;
    }

    protected final boolean isExecuted(String request) {
        return replies.containsKey(request);
    }

    /** Answers the client now if its request is executed, otherwise when it is. */
    protected final void answerWhenExecuted(int client, String request) {
        Reply reply = replies.get(request);
        if (reply == null) {
            waiting.put(request, client);
        } else {
            send(client, reply);
        }
    }

    /** Executes the next slot. */
    protected final void execute(String request) {
        int slot = executed++;
        if (request.equals(NO_OP) || isExecuted(request)) {
            apply(slot, NO_OP);
            return;
        }
        replies.put(request, new Reply(request, slot, apply(slot, request)));
        Integer client = waiting.remove(request);
        if (client != null) {
            answerWhenExecuted(client, request);
        }
    }

    /** Returns the result of a request. This state machine only tells what it executes. */
    protected String apply(int slot, String request) {
        report(new Effect.Decided(slot, request));
        return request;
    }
}
