package io.murmuration.consul.internal.catalog;

import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import java.time.Duration;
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

/**
 * An index for each subject of answers, and the queries that wait for it to rise.
 *
 * <p>The high bits of an index rise with each change, to the revision of that change or beyond. A
 * member's death changes answers without a revision, and each node counts those by itself. So the
 * low bits are a hash of the subject's content: any node can tell whether a client has what it has.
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

    /** The hash of the content is below this. */
    private static final long STEP = 1 << 20;

    /** Only so much of a revision counts: JavaScript reads numbers of up to 53 bits. */
    private static final long REVISIONS = 1L << 32;

    /** For a query that has other content and a higher index: this node may be about to get it. */
    private static final Duration CATCHING_UP = Duration.ofMillis(500);

    private final PortThread thread;

    /** The sum of the hashes of a subject's parts, unless it is 0. */
    private final Map<String, Long> contents = new HashMap<>();

    private final Map<String, Long> indexes = new HashMap<>();
    private final Set<String> gone = new LinkedHashSet<>();
    private final Map<String, Set<Runnable>> waiting = new HashMap<>();

    /** The index of the subjects that have none of their own. */
    private long others = STEP;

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
        others = Math.max(others, leastAt(revision));
        isFirst = true;
    }

    private static long leastAt(long revision) {
        return (revision % REVISIONS + 1) * STEP;
    }

    /**
     * Adds a part to the content of a subject, or takes it away. {@link #raise} must follow.
     *
     * @param part its hash, which is the same at every node
     * @param step 1 or -1
     */
    void count(String subject, long part, int step) {
        contents.merge(subject, step * part, (old, more) -> old + more == 0 ? null : old + more);
    }

    /** Raises the indexes of subjects, and wakes who waits for them. */
    void raise(Collection<String> subjects, long revision) {
        List<Runnable> woken = new ArrayList<>();
        for (String subject : subjects) {
            long high = isFirst ? others : Math.max((of(subject) / STEP + 1) * STEP, leastAt(revision));
            indexes.put(subject, high + Math.floorMod(contents.getOrDefault(subject, 0L), STEP));
            gone.remove(subject);
            if (!contents.containsKey(subject)) {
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
        Duration patience = request.patience(false);
        boolean hasContent = request.index() % STEP == of(subject) % STEP;
        boolean isPatient = hasContent || patience.compareTo(CATCHING_UP) < 0;
        Runnable callOff = thread.after(isPatient ? patience : CATCHING_UP, wake);
        Set<Runnable> queries = waiting.computeIfAbsent(subject, first -> new LinkedHashSet<>());
        queries.add(wake);
        var _ = request.gone().thenRun(wake);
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
