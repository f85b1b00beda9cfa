package io.murmuration.lab.faults;

import io.murmuration.consensus.api.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes in processes and their clients, from the bootstrap of the cluster to the check of the
 * clients' histories. The caller injects faults in between.
 */
final class WorkingCluster implements AutoCloseable {

    static final int WORKERS = 12;

    private static final int CLIENTS = 3;
    private static final long STARTING_MILLIS = 90_000;
    private static final long LIVE_AGAIN_MILLIS = 30_000;
    private static final long ENDING_MILLIS = 30_000;

    /**
     * Settings of the clients.
     *
     * @param folder directory for all files of the run
     * @param thinkMillis average time between two operations of a worker
     * @param deadlineSeconds deadline of a request
     * @param contenders programs of the lock clients in processes; empty: no lock clients at all
     */
    record Work(Path folder, int thinkMillis, int deadlineSeconds, List<Program> contenders) {}

    private final Work work;
    private final Voters voters;
    private final FaultTimeline timeline;
    private final SplittableRandom random;
    private final Recorder recorder = new Recorder();
    private final EphemeralKeys ephemeral = new EphemeralKeys();
    private final Watchers watchers = new Watchers(ephemeral);
    private final HistoryChecker historyChecker = new HistoryChecker();
    private final List<ClientNode> clients = new ArrayList<>();
    private final List<Workload> workers = new ArrayList<>();
    private final List<Recorder.Gap> gaps = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "faults-think");
        thread.setDaemon(true);
        return thread;
    });
    private final ClusterStatus clusterStatus;
    private final LockClients lockClients;
    /** Kills the other processes when a signal ends this one. */
    private final Thread sweep = new Thread(this::endProcesses, "faults-sweep");

    private @Nullable ScheduledFuture<?> progress;

    WorkingCluster(Work work, Voters voters, Links links, FaultTimeline timeline, SplittableRandom random) {
        this.work = work;
        this.voters = voters;
        this.timeline = timeline;
        this.random = random;
        clusterStatus = new ClusterStatus(voters, clients, timeline);
        lockClients = new LockClients(voters, links, timeline, random.split());
    }

    ClusterStatus clusterStatus() {
        return clusterStatus;
    }

    LockClients lockClients() {
        return lockClients;
    }

    Recorder recorder() {
        return recorder;
    }

    HistoryChecker historyChecker() {
        return historyChecker;
    }

    /** Returns the times without an acknowledged write; complete after {@link #end}. */
    List<Recorder.Gap> gaps() {
        return gaps;
    }

    /** Starts the first nodes and all clients; returns false after a violation. */
    boolean begin(Program program) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(sweep);
        for (int node = 0; node < voters.initial(); node++) {
            voters.start(node, program, voters.gossipPorts());
        }
        boolean contested = !work.contenders().isEmpty();
        if (contested) {
            lockClients.startProcesses(work.folder(), 2 * work.thinkMillis(), work.contenders());
        }
        try {
            for (int client = 1; client <= CLIENTS; client++) {
                clients.add(
                        ClientNode.start("c" + client, work.folder(), voters.gossipPorts(), work.deadlineSeconds()));
            }
            if (contested) {
                lockClients.startHere(work.folder(), 2 * work.thinkMillis());
            }
        } catch (ExecutionException | TimeoutException e) {
            historyChecker.add("a client cannot find the nodes: " + e);
            return false;
        }
        if (!clusterStatus.awaitWhole(STARTING_MILLIS)) {
            historyChecker.add(
                    "no cluster was bootstrapped within " + STARTING_MILLIS + " ms: " + clusterStatus.standing());
            return false;
        }
        timeline.tell("run", voters.initial() + " nodes have bootstrapped a cluster");
        return awaitAnswers() && startWork();
    }

    /** A client that started before the nodes is alone in its cluster until it finds them. */
    private boolean awaitAnswers() throws InterruptedException {
        for (ClientNode client : clients) {
            if (!timeline.await(STARTING_MILLIS, () -> LockClients.queued(client) >= 0)) {
                historyChecker.add(
                        client.name() + " gets no answer " + STARTING_MILLIS + " ms after the start of the cluster");
                return false;
            }
            timeline.tell(client.name(), "gets answers");
        }
        return true;
    }

    private boolean startWork() throws InterruptedException {
        Workload.Shared shared = new Workload.Shared(recorder, ephemeral, timer, work.thinkMillis());
        for (int number = 0; number < WORKERS; number++) {
            ClientNode client = clients.get(number % CLIENTS);
            workers.add(new Workload(
                    client.name() + "." + number / CLIENTS, client.coordination(), shared, random.nextLong()));
        }
        watchers.open(clients);
        if (!Boolean.TRUE.equals(get(workers.get(0).openBank().toCompletableFuture(), STARTING_MILLIS))) {
            historyChecker.add("the first write failed: " + recorder.failures());
            return false;
        }
        recorder.beginNow();
        workers.forEach(Workload::start);
        progress = timer.scheduleAtFixedRate(this::tellProgress, 10, 10, TimeUnit.SECONDS);
        return true;
    }

    private void tellProgress() {
        timeline.tell(
                "run",
                recorder.asked() + " asked, " + recorder.answered() + " answered, " + recorder.unknown() + " unknown, "
                        + recorder.refused() + " refused");
    }

    /** Stops the clients after the last fault, and checks their histories. */
    void end() throws IOException, InterruptedException {
        long wellNanos = System.nanoTime();
        if (progress != null) {
            progress.cancel(false);
        }
        voters.ended()
                .forEach(process -> historyChecker.add("a process ended unexpectedly: " + process + "; see its log"));
        List<CompletableFuture<Void>> ends =
                workers.stream().map(Workload::stop).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
        try {
            all.get(ENDING_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            historyChecker.add("a worker has not stopped: " + e);
        }
        Reading last = lastReading("after the last fault");
        gaps.addAll(recorder.gaps());
        if (last != null && !work.contenders().isEmpty()) {
            endContest(wellNanos);
            last = lastReading("after the lock clients had stopped");
        }
        if (last != null) {
            checkAll(last);
        }
    }

    private void endContest(long wellNanos) throws IOException, InterruptedException {
        long until = timeline.nowMillis() + LIVE_AGAIN_MILLIS;
        Set<String> waiting = lockClients.waitingSince(wellNanos);
        while (!waiting.isEmpty() && timeline.nowMillis() < until) {
            timeline.pass(200);
            waiting = lockClients.waitingSince(wellNanos);
        }
        if (!waiting.isEmpty()) {
            historyChecker.add("locks that no client has acquired since the last fault: " + waiting);
        }
        timeline.tell("run", "locks, elections and workers work again");
        lockClients.leave().forEach(historyChecker::add);
        if (!timeline.await(ENDING_MILLIS, () -> LockClients.queued(clients.get(0)) == 0)) {
            historyChecker.add(
                    "requests of stopped lock clients are left in queues: " + LockClients.queued(clients.get(0)));
        }
    }

    /** Writes a key and reads all keys, with retries. */
    private @Nullable Reading lastReading(String when) throws InterruptedException {
        Workload worker = workers.get(0);
        long untilMillis = timeline.nowMillis() + LIVE_AGAIN_MILLIS;
        while (timeline.nowMillis() < untilMillis) {
            Boolean written = get(worker.writeLast().toCompletableFuture(), LIVE_AGAIN_MILLIS);
            Reading reading = !Boolean.TRUE.equals(written)
                    ? null
                    : get(worker.readAll().toCompletableFuture(), LIVE_AGAIN_MILLIS);
            if (reading != null) {
                timeline.tell("run", "writes and reads work again, at revision " + reading.revision());
                return reading;
            }
        }
        historyChecker.add("no write and read succeeded within " + LIVE_AGAIN_MILLIS + " ms " + when + ": "
                + clusterStatus.standing());
        return null;
    }

    private static <T> @Nullable T get(CompletableFuture<T> future, long millis) throws InterruptedException {
        try {
            return future.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    private void checkAll(Reading last) throws IOException, InterruptedException {
        if (!timeline.await(ENDING_MILLIS, () -> watchers.heard(last.revision()))) {
            historyChecker.add("watchers of all keys have not received revision " + last.revision() + ", only "
                    + watchers.progress() + " " + watchers.closedEarly());
        }
        int total = Workload.total(last.entries());
        if (total != Workload.ACCOUNTS * Workload.OPENING_BALANCE) {
            historyChecker.add("the accounts hold " + total + ", not " + Workload.ACCOUNTS * Workload.OPENING_BALANCE);
        }
        List<String> hashes = new ArrayList<>();
        if (!awaitEqualHashes(hashes)) {
            historyChecker.add("replicas differ, by applied index and hash: " + hashes);
        }
        ephemeral.taken().forEach(historyChecker::add);
        historyChecker.logs(voters);
        historyChecker.errors(recorder);
        // The check takes a minute after a run of an hour, and sessions expire meanwhile.
        watchers.close();
        timeline.tell("run", "checking " + recorder.asked() + " operations");
        historyChecker.histories(recorder, watchers, lockClients.accounts(), last.revision());
    }

    private boolean awaitEqualHashes(List<String> hashes) throws InterruptedException {
        long until = timeline.nowMillis() + ENDING_MILLIS;
        do {
            hashes.clear();
            hashes.addAll(clusterStatus.hashes());
            if (new HashSet<>(hashes).size() == 1) {
                timeline.tell("run", "all replicas are at " + hashes.get(0));
                return true;
            }
            timeline.pass(500);
        } while (timeline.nowMillis() < until);
        return false;
    }

    /** Stops clients and kills all processes. */
    @Override
    public void close() {
        watchers.close();
        timer.shutdownNow();
        clients.forEach(ClientNode::close);
        endProcesses();
        Runtime.getRuntime().removeShutdownHook(sweep);
    }

    private void endProcesses() {
        lockClients.close();
        voters.close();
    }

    /** Returns the number of operations by result, and the counts of the lock clients. */
    Map<String, Long> operations() throws IOException {
        Map<String, Long> operations = new TreeMap<>();
        operations.put("asked", (long) recorder.asked());
        operations.put("acknowledged", (long) recorder.answered());
        operations.put("unknown", (long) recorder.unknown());
        operations.put("refused", (long) recorder.refused());
        operations.put("revisions", (long) watchers.tags().size());
        operations.put("sessions-expired", (long) ephemeral.expired());
        operations.putAll(lockClients.tally());
        return operations;
    }

    /** Removes the nodes' data, or returns its directory if there are violations. */
    String keptFolder() throws IOException {
        if (!historyChecker.violations().isEmpty()) {
            return work.folder().toString();
        }
        List<Path> paths;
        try (Stream<Path> found = Files.walk(work.folder())) {
            paths = new ArrayList<>(found.toList());
        }
        Collections.reverse(paths);
        for (Path path : paths) {
            Files.deleteIfExists(path);
        }
        return "";
    }
}
