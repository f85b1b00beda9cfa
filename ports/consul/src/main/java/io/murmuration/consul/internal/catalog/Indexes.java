package io.murmuration.consul.internal.catalog;

import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * An index for each subject of answers, and the queries that wait for it to rise.
 *
 * <p>An even index is twice the revision of the subject's last change. A member's death changes
 * answers without a revision, and gives them the next odd index. So a client that comes from
 * another node, or from before a restart, never has the index of a revision that it has not seen.
 */
public final class Indexes {
    /**
     * All instances, without their health. Its answer has only names and tags, but clients look for
     * further instances when its index rises.
     */
    public static final String SERVICES = "services";

    public static final String NODES = "nodes";

    /** All checks of all nodes. */
    public static final String CHECKS = "checks";

    /** So many subjects that are gone keep their own index. */
    private static final int GONE = 10_000;

    private final PortThread thread;
    private final Map<String, Long> indexes = new HashMap<>();
    private final Set<String> gone = new LinkedHashSet<>();
    private final Map<String, Set<Runnable>> waiting = new HashMap<>();

    /** The index of the subjects that have none of their own. */
    private long others = 1;

    /** Whether the next changes are what the first read has found. */
    private boolean isFirst;

    Indexes(PortThread thread) {
        this.thread = thread;
    }

    /** Returns the subject of a service. As in Consul, the case of its name does not count. */
    public static String service(String name) {
        return "service " + name.toLowerCase(Locale.ROOT);
    }

    /** Returns the subject of a node, whatever the case of its name. */
    public static String node(String name) {
        return "node " + name.toLowerCase(Locale.ROOT);
    }

    public long of(String subject) {
        return indexes.getOrDefault(subject, others);
    }

    /** The catalogue was first read at this revision, so it may have changed until then. */
    void begin(long revision) {
        others = Math.max(others, 2 * revision);
        isFirst = true;
    }

    /** Raises the indexes of subjects, and wakes who waits for them. */
    void raise(Collection<String> subjects, long revision, Predicate<String> exists) {
        List<Runnable> woken = new ArrayList<>();
        for (String subject : subjects) {
            indexes.put(subject, isFirst ? others : Math.max((of(subject) + 1) | 1, 2 * revision));
            gone.remove(subject);
            if (!exists.test(subject)) {
                gone.add(subject);
            }
            woken.addAll(waiting.getOrDefault(subject, Set.of()));
        }
        isFirst = false;
        for (Iterator<String> eldest = gone.iterator(); gone.size() > GONE; eldest.remove()) {
            others = Math.max(others, Objects.requireNonNull(indexes.remove(eldest.next())));
        }
        woken.forEach(Runnable::run);
    }

    /** Completed when a query is to be answered: at once, after a change, or after its time. */
    public CompletionStage<Void> await(String subject, Request request) {
        if (request.index() < of(subject)) {
            return PortThread.done();
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        Runnable wake = () -> due.complete(null);
        Runnable callOff = thread.after(request.patience(request.index() > of(subject)), wake);
        Set<Runnable> queries = waiting.computeIfAbsent(subject, first -> new LinkedHashSet<>());
        queries.add(wake);
        var unused = request.gone().thenRun(wake);
        return due.thenRun(() -> {
            callOff.run();
            queries.remove(wake);
            if (queries.isEmpty()) {
                waiting.remove(subject);
            }
        });
    }

    /** Returns how many queries wait. */
    public int waiting() {
        return waiting.values().stream().mapToInt(Set::size).sum();
    }
}
