package io.murmuration.lab.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.management.internal.node.RunFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The member views of running nodes, from the event streams of their management endpoints, and the
 * members that they declared dead although these were not stopped. Thread-safe.
 */
final class MemberViews {

    private static final String ALIVE = "alive";
    private static final String DEAD = "dead";
    private static final int CONNECT_MILLIS = 10_000;

    /** A stream has a heartbeat every 15 s. */
    private static final int SILENCE_MILLIS = 60_000;

    private static final long PAUSE_NANOS = 100_000_000;

    /** The uid of a member's process, and its state in a view. */
    private record Seen(String uid, String state) {}

    private final ObjectMapper json = new ObjectMapper();
    private final Map<String, Map<String, Seen>> views = new TreeMap<>();
    private final TreeSet<String> stopped = new TreeSet<>();
    private final TreeSet<String> breaches = new TreeSet<>();
    private int suspicions;

    /** Reads the events of a running node until it ends. */
    void follow(RunFile node) {
        Thread thread = new Thread(() -> listen(node), "views-of-" + node.name());
        thread.setDaemon(true);
        thread.start();
    }

    private void listen(RunFile node) {
        // A node closes the stream of a slow reader. The next stream starts with a snapshot.
        while (node.isAlive()) {
            try (BufferedReader lines = open(node.http() + "/members/events")) {
                @Nullable String line;
                while ((line = lines.readLine()) != null) {
                    if (line.startsWith("data: ")) {
                        heard(node.name(), json.readTree(line.substring("data: ".length())));
                    }
                }
            } catch (IOException e) {
                // The node has ended or is about to.
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static BufferedReader open(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(SILENCE_MILLIS);
        return new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
    }

    private synchronized void heard(String observer, JsonNode event) {
        Map<String, Seen> view = views.computeIfAbsent(observer, any -> new TreeMap<>());
        if (event.has("members")) {
            view.clear();
            event.path("members").forEach(member -> seen(observer, view, member, ""));
        } else if (event.has("member")) {
            seen(observer, view, event.path("member"), event.path("evidence").toString());
        }
    }

    private void seen(String observer, Map<String, Seen> view, JsonNode member, String evidence) {
        String name = member.path("name").asText();
        Seen now = new Seen(member.path("uid").asText(), member.path("state").asText());
        view.put(name, now);
        if (now.state().equals(DEAD) && !stopped.contains(now.uid())) {
            breaches.add(observer + " declared " + name + " dead, although it was not stopped " + evidence);
        }
        suspicions += now.state().equals("suspect") ? 1 : 0;
    }

    /** The node is about to be stopped, so others may declare its process dead from now on. */
    synchronized void stopping(String node) {
        Map<String, Seen> own = views.remove(node);
        Seen self = own == null ? null : own.get(node);
        if (self != null) {
            stopped.add(self.uid());
        }
    }

    /** Returns which nodes do not see which members as alive; empty if all see all. */
    synchronized List<String> missing(List<String> nodes, List<String> members) {
        List<String> missing = new ArrayList<>();
        for (String node : nodes) {
            Map<String, Seen> view = views.getOrDefault(node, Map.of());
            for (String member : members) {
                Seen seen = view.get(member);
                Seen self = views.getOrDefault(member, Map.of()).get(member);
                boolean former = seen != null && self != null && !seen.uid().equals(self.uid());
                if (seen == null || former || !seen.state().equals(ALIVE)) {
                    missing.add(node + " sees " + member + " as "
                            + (seen == null ? "unknown" : former ? "its former process" : seen.state()));
                }
            }
        }
        return missing;
    }

    /** Returns the number of suspicions, which are normal on a busy machine. */
    synchronized int suspicions() {
        return suspicions;
    }

    /** Returns the members that were declared dead although they were not stopped. */
    synchronized List<String> breaches() {
        return List.copyOf(breaches);
    }
}
