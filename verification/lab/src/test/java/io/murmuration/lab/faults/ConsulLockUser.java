package io.murmuration.lab.faults;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * A client of one of Consul's locks, which notes when it relies on it. Each request goes to any
 * node. One without an answer is given up, and repeated under the same session.
 */
final class ConsulLockUser {

    private static final long TTL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int PATIENCE_MILLIS = 200;

    /** A session has relied on a lock between these times. */
    record Hold(String key, String session, long fromNanos, long untilNanos) {

        static List<String> overlaps(List<Hold> holds) {
            List<String> overlaps = new ArrayList<>();
            Map<String, Hold> last = new HashMap<>();
            for (Hold hold : holds.stream()
                    .sorted(Comparator.comparingLong(Hold::fromNanos))
                    .toList()) {
                Hold before = last.get(hold.key);
                if (before != null && before.untilNanos > hold.fromNanos) {
                    overlaps.add("a lock has two holders: " + before + " and " + hold);
                }
                last.put(hold.key, before != null && before.untilNanos > hold.untilNanos ? before : hold);
            }
            return overlaps;
        }
    }

    private record Reply(int status, String body) {}

    private final String key;
    private final List<String> endpoints;
    private final SplittableRandom random;
    private final AtomicInteger answered;
    private final List<Hold> holds = new ArrayList<>();
    private String session = "";
    private long renewedNanos;
    private int givenUp;

    ConsulLockUser(String key, ConsulNodes nodes, SplittableRandom random, AtomicInteger answered) {
        this.key = key;
        endpoints = nodes.endpoints();
        this.random = random;
        this.answered = answered;
    }

    List<Hold> holds() {
        return holds;
    }

    int givenUp() {
        return givenUp;
    }

    /** Tries to get the lock, works, and lets it go in one of the ways that clients have. */
    void takeTurn() {
        if (!tryHold(() -> rest(60))) {
            rest(40);
        } else if (random.nextInt(20) == 0) {
            ask("PUT", "session/destroy/" + session, "");
            session = "";
        } else {
            for (int tries = 0;
                    tries < 20
                            && ask("PUT", "kv/" + key + "?release=" + session, "")
                                    .isEmpty();
                    tries++) {
                rest(5);
            }
        }
    }

    void hold(Runnable work) {
        Awaitility.await("the lock")
                .pollInSameThread()
                .atMost(PortNodes.PATIENCE)
                .until(() -> tryHold(work));
    }

    void deleteKey() {
        Awaitility.await("the deletion")
                .pollInSameThread()
                .atMost(PortNodes.PATIENCE)
                .until(() -> ask("DELETE", "kv/" + key, "").isPresent());
    }

    private boolean tryHold(Runnable work) {
        if (!hasSession()
                || ask("PUT", "kv/" + key + "?acquire=" + session, "")
                        .filter(reply -> reply.body.equals("true"))
                        .isEmpty()) {
            return false;
        }
        long from = System.nanoTime();
        work.run();
        long until = Math.min(System.nanoTime(), renewedNanos + TTL_NANOS);
        if (from < until) {
            holds.add(new Hold(key, session, from, until));
        }
        return true;
    }

    /** The session has no checks, since a check ends it without a word to its client. */
    private boolean hasSession() {
        long sent = System.nanoTime();
        if (session.isEmpty()) {
            String behavior = random.nextBoolean() ? "release" : "delete";
            String body = "{'TTL':'10s','Checks':[],'LockDelay':'50ms','Behavior':'" + behavior + "'}";
            ask("PUT", "session/create", body.replace('\'', '"')).ifPresent(reply -> {
                session = reply.body.split("\"", -1)[3];
                renewedNanos = sent;
            });
        } else if (sent - renewedNanos > TTL_NANOS / 4) {
            ask("PUT", "session/renew/" + session, "").ifPresent(reply -> {
                session = reply.status == 404 ? "" : session;
                renewedNanos = sent;
            });
        }
        return !session.isEmpty();
    }

    private void rest(int mostMillis) {
        LockSupport.parkNanos(Duration.ofMillis(random.nextInt(1, mostMillis)).toNanos());
    }

    /** Returns nothing if the request has failed, or was given up. */
    private Optional<Reply> ask(String method, String path, String body) {
        String[] address = endpoints.get(random.nextInt(endpoints.size())).split(":", -1);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address[0], Integer.parseInt(address[1])), PATIENCE_MILLIS);
            socket.setSoTimeout(random.nextInt(10) == 0 ? 1 : PATIENCE_MILLIS);
            String request = method + " /v1/" + path + " HTTP/1.1\r\nConnection: close\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\r\n\r\n", 2);
            int status = parts.length < 2 ? 500 : Integer.parseInt(parts[0].split(" ", 3)[1]);
            if (status != 200 && status != 404) {
                return Optional.empty();
            }
            answered.incrementAndGet();
            return Optional.of(new Reply(status, parts[1].strip()));
        } catch (IOException e) {
            givenUp++;
            return Optional.empty();
        }
    }
}
