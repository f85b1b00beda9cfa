package io.murmuration.lab.faults;

import io.murmuration.agent.demo.FreePorts;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The lock clients of a run: one in this process, without faults, and two in their own processes.
 * These are killed, paused for longer than their session TTL, and disconnected, independently of
 * the faults of nodes.
 */
final class LockClients implements AutoCloseable {

    /** The last is the one in this process. */
    static final List<String> NAMES = List.of("h1", "h2", "h3");

    private static final long LEAVING_MILLIS = 60_000;
    private static final long ANSWER_MILLIS = 5_000;

    private final Voters voters;
    private final Links links;
    private final FaultTimeline timeline;
    private final RandomGenerator random;
    private final List<LockClientProcess.Terms> terms = new ArrayList<>();
    private final List<JavaProcess> processes = new ArrayList<>();
    private final Map<String, List<Long>> wokeNanos = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final CountDownLatch calm = new CountDownLatch(1);
    private @Nullable LockClientProcess here;
    private @Nullable Thread trouble;
    private volatile @Nullable Exception failure;

    LockClients(Voters voters, Links links, FaultTimeline timeline, RandomGenerator random) {
        this.voters = voters;
        this.links = links;
        this.timeline = timeline;
        this.random = random;
    }

    /**
     * Starts the processes, which work as soon as the Raft group answers.
     *
     * @param programs the program of each process
     */
    void startProcesses(Path folder, int thinkMillis, List<Program> programs) throws IOException {
        for (Program program : programs) {
            String name = NAMES.get(processes.size());
            LockClientProcess.Terms one = terms(name, folder, thinkMillis);
            JavaProcess process = new JavaProcess(name, one.folder(), one.program(program.lockClient()));
            process.start(program, List.of());
            processes.add(process);
        }
    }

    /**
     * Starts the one in this process. It has no faults and would lead forever, so it takes no part
     * in elections.
     */
    void startHere(Path folder, int thinkMillis)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        here = LockClientProcess.start(terms(NAMES.get(NAMES.size() - 1), folder, thinkMillis));
    }

    private LockClientProcess.Terms terms(String name, Path folder, int thinkMillis) throws IOException {
        LockClientProcess.Terms one = new LockClientProcess.Terms(
                name,
                FreePorts.find(1, new SplittableRandom(System.nanoTime())).get(0),
                Files.createDirectories(folder.resolve(name)),
                voters.gossipPorts(),
                random.nextLong(),
                thinkMillis,
                processes.size() < NAMES.size() - 1);
        terms.add(one);
        return one;
    }

    /** Starts a thread that injects faults into the processes. */
    void trouble(Set<FaultKind> kinds) {
        List<FaultKind> known = new ArrayList<>(kinds);
        known.retainAll(Set.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.CUT));
        Thread thread = new Thread(() -> fail(known), "faults-contenders");
        thread.setDaemon(true);
        trouble = thread;
        if (!known.isEmpty()) {
            thread.start();
        }
    }

    private void fail(List<FaultKind> kinds) {
        try {
            // In turns, so that a killed process has time to restart and work.
            for (int turn = 0; !calm.await(random.nextInt(2_000), TimeUnit.MILLISECONDS); turn++) {
                int victim = turn % processes.size();
                boolean pauses = kinds.contains(FaultKind.PAUSE) && random.nextBoolean();
                FaultKind kind = pauses ? FaultKind.PAUSE : kinds.get(random.nextInt(kinds.size()));
                // From well below the session TTL to well above it.
                long millis = random.nextLong(200, 3 * LockUser.TTL.toMillis());
                fail(victim, kind, millis);
                counts.merge("contender-" + kind.name().toLowerCase(java.util.Locale.ROOT), 1, Integer::sum);
            }
        } catch (IOException e) {
            failure = e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void fail(int victim, FaultKind kind, long millis) throws IOException, InterruptedException {
        String name = NAMES.get(victim);
        JavaProcess process = processes.get(victim);
        switch (kind) {
            case KILL -> {
                timeline.tell(name, "killed for " + millis + " ms");
                process.kill();
                timeline.pass(millis);
                process.start();
            }
            case PAUSE -> {
                timeline.tell(name, "paused for " + millis + " ms");
                process.pause();
                try {
                    timeline.pass(millis);
                } finally {
                    wokeNanos.computeIfAbsent(name, any -> new ArrayList<>()).add(System.nanoTime());
                    process.resume();
                }
            }
            default -> {
                Links.State how = random.nextBoolean() ? Links.State.SILENT : Links.State.LOUD;
                timeline.tell(name, "disconnected for " + millis + " ms");
                for (String node : voters.names()) {
                    links.cut(name, node, how);
                    links.cut(node, name, how);
                }
                timeline.pass(millis);
                links.heal(name);
            }
        }
    }

    /** Stops the faults, and waits until all processes are running. */
    void calm() throws IOException, InterruptedException {
        calm.countDown();
        Thread thread = trouble;
        if (thread != null) {
            thread.join();
        }
        Exception why = failure;
        if (why != null) {
            throw new IOException("a fault could not be injected into a lock client", why);
        }
    }

    /** Returns the queues that were used before that time, and not acquired since. */
    Set<String> waitingSince(long nanos) throws IOException {
        Set<String> waiting = new TreeSet<>();
        Set<String> served = new TreeSet<>();
        for (LockClientProcess.Terms each : terms) {
            for (LockEvent lockEvent : LockEventLog.read(each.notebook())) {
                boolean has = lockEvent.is(LockEvent.What.HOLDS)
                        || lockEvent.is(LockEvent.What.COUNTS)
                        || lockEvent.is(LockEvent.What.HANDLES);
                (has && lockEvent.nanos() - nanos > 0 ? served : waiting).add(lockEvent.queue());
            }
        }
        waiting.removeAll(served);
        return waiting;
    }

    /** Stops all lock clients normally; returns the violations. */
    List<String> leave() throws IOException, InterruptedException {
        for (JavaProcess process : processes) {
            process.hangUp();
        }
        LockClientProcess one = here;
        if (one != null) {
            one.leave();
            here = null;
        }
        List<String> wrong = new ArrayList<>();
        for (int number = 0; number < processes.size(); number++) {
            JavaProcess process = processes.get(number);
            if (!timeline.await(LEAVING_MILLIS, () -> !process.isAlive())) {
                wrong.add(NAMES.get(number) + " does not stop; see " + process.log());
            } else if (process.exitCode() != 0) {
                wrong.add(NAMES.get(number) + " ended with exit code " + process.exitCode() + "; see " + process.log());
            }
        }
        return wrong;
    }

    /** Returns the number of entries in all queues; -1 without an answer. */
    static long queued(ClientNode client) {
        long count = 0;
        for (LockSpace space : List.of(LockSpace.LOCKS, LockSpace.ELECTIONS)) {
            Bytes prefix = space.prefix();
            try {
                count += client.coordination()
                        .kv()
                        .find(Op.Range.of(KeyRange.prefix(prefix)), ReadMode.LINEARIZABLE)
                        .toCompletableFuture()
                        .get(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                        .count();
            } catch (ExecutionException | TimeoutException e) {
                return -1;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return -1;
            }
        }
        return count;
    }

    /** Returns their logs. */
    List<LockChecker.Account> accounts() throws IOException {
        List<LockChecker.Account> accounts = new ArrayList<>();
        for (LockClientProcess.Terms each : terms) {
            accounts.add(new LockChecker.Account(
                    each.name(), LockEventLog.read(each.notebook()), wokeNanos.getOrDefault(each.name(), List.of())));
        }
        return accounts;
    }

    /** Returns the number of their faults by kind. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Returns the number of their log entries by kind. */
    Map<String, Long> tally() throws IOException {
        Map<String, Long> tally = new TreeMap<>();
        for (LockChecker.Account account : accounts()) {
            for (LockEvent lockEvent : account.lockEvents()) {
                String word = switch (lockEvent.what()) {
                    case HOLDS -> lockEvent.session() == 0 ? "offices-taken" : "locks-taken";
                    case LOST -> "locks-lost";
                    case WROTE -> "guarded-writes";
                    case REFUSED -> "guarded-writes-refused";
                    case HANDLES -> "errands-of-workers";
                    default -> "";
                };
                tally.merge(word, 1L, Long::sum);
            }
        }
        tally.remove("");
        return tally;
    }

    /** Kills all. */
    @Override
    public void close() {
        calm.countDown();
        LockClientProcess one = here;
        if (one != null) {
            one.abandon();
        }
        processes.forEach(JavaProcess::destroy);
        try {
            for (JavaProcess process : processes) {
                process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
