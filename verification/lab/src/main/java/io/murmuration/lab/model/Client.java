package io.murmuration.lab.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Asks for one value at a time: first one replica, then all of them until it has its answer. */
public class Client extends Node {

    /** As a contact: all replicas. */
    public static final int ALL = -2;

    /** No two requests have the same value. */
    public record Request(String value) implements Message {}

    /** The answer to a request is that this slot has this value. */
    public record Reply(String request, int slot, String value) implements Message {}

    private final Map<Integer, Reply> replies = new TreeMap<>();
    private @Nullable Request request;
    private long repeatAt;

    public Client(Setup setup) {
        super(setup);
    }

    /** Returns how many replicas must send the same reply. */
    protected int equalReplies() {
        return 1;
    }

    public final void request(String value, int contact) {
        request = new Request(value);
        replies.clear();
        repeatAt = now + TIMEOUT / 2;
        if (contact == ALL) {
            broadcast(request);
        } else {
            send(contact, request);
        }
    }

    public final boolean isWaiting() {
        return request != null;
    }

    @Override
    protected final void receive(Stamped in) {
        if (request != null && in.message() instanceof Reply reply && reply.request.equals(request.value)) {
            replies.put(in.from(), reply);
            if (Collections.frequency(replies.values(), reply) >= equalReplies()) {
                request = null;
                report(new Effect.Decided(reply.slot, reply.value));
            }
        }
    }

    @Override
    protected final void tick() {
        if (request != null && now >= repeatAt) {
            repeatAt = now + TIMEOUT / 2;
            broadcast(request);
        }
    }
}
