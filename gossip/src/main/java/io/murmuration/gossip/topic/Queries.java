package io.murmuration.gossip.topic;

import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Peer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The open queries of this node, by their Lamport time. */
final class Queries {

    private static final int MAX_OPEN = 1_024;

    /** The limit for the responses that all open queries expect. */
    private static final int MAX_EXPECTED = 65_536;

    private record Open(
            TreeSet<Peer> waiting,
            SortedMap<String, Note> responses,
            int asked,
            long endsAt,
            Consumer<SortedMap<String, Note>> done) {}

    private static final Note SILENCE = new Note(Note.Kind.NO_ANSWER, "", 0, ByteBuffer.allocate(0));

    private final Map<Long, Open> open = new LinkedHashMap<>();
    private int expected;

    /** No query ends before this time. */
    private long nextEnd;

    boolean isFull() {
        return open.size() >= MAX_OPEN || expected >= MAX_EXPECTED;
    }

    void open(long time, List<Peer> asked, long endsAt, Consumer<SortedMap<String, Note>> done) {
        SortedMap<String, Note> responses = new TreeMap<>();
        asked.forEach(peer -> responses.put(peer.name(), SILENCE));
        if (asked.isEmpty()) {
            done.accept(responses);
            return;
        }
        if (open.isEmpty() || endsAt - nextEnd < 0) {
            nextEnd = endsAt;
        }
        expected += asked.size();
        open.put(time, new Open(new TreeSet<>(asked), responses, asked.size(), endsAt, done));
    }

    void response(Peer from, Note response) {
        Open query = open.get(response.time());
        if (query != null && query.waiting().remove(from)) {
            query.responses().put(from.name(), response);
            if (query.waiting().isEmpty()) {
                end(response.time());
            }
        }
    }

    /** Stops waiting for a process that is no member any more. */
    void gone(Peer member) {
        for (Map.Entry<Long, Open> query : new ArrayList<>(open.entrySet())) {
            TreeSet<Peer> waiting = query.getValue().waiting();
            if (waiting.remove(member) && waiting.isEmpty()) {
                end(query.getKey());
            }
        }
    }

    void tick(long nowNanos) {
        if (untilTickNanos(nowNanos) > 0) {
            return;
        }
        long until = Channel.NEVER;
        for (Map.Entry<Long, Open> query : new ArrayList<>(open.entrySet())) {
            long left = query.getValue().endsAt() - nowNanos;
            if (left <= 0) {
                end(query.getKey());
            } else {
                until = Math.min(until, left);
            }
        }
        nextEnd = nowNanos + until;
    }

    long untilTickNanos(long nowNanos) {
        return open.isEmpty() ? Channel.NEVER : nextEnd - nowNanos;
    }

    private void end(long time) {
        Open query = open.remove(time);
        if (query != null) {
            expected -= query.asked();
            query.done().accept(Collections.unmodifiableSortedMap(query.responses()));
        }
    }
}
