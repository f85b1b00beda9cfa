package io.murmuration.lab.faults;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.lab.faults.CounterEntity.Command;
import io.murmuration.lab.faults.CounterEntity.Counted;
import io.murmuration.lab.faults.CounterEntity.Rows;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A transient instance that runs {@link CounterEntity} and sends it steps: fifty a second to the
 * hot ids, and one to each id of the blocks that it takes from the database. It talks to {@link
 * CountingEntitiesTest} through files in its working directory.
 */
final class CountingNode {

    /**
     * Gets a line for each step that is sent, and one for its outcome: what, step, id, count, time.
     */
    static final String STEPS = "steps.csv";

    static final int BLOCK = 100;

    private static final int SLOTS = 32;
    private static final int MAX_ACTIVE = 5_000;
    private static final Duration HOT_PATIENCE = Duration.ofSeconds(25);
    private static final Duration COLD_PATIENCE = Duration.ofSeconds(3);

    /** Takes blocks that nobody has tried before those that have failed. */
    private static final String TAKE = "UPDATE block SET tries = tries + 1 WHERE number = (SELECT number FROM block"
            + " ORDER BY tries, number LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING number";

    private static final String FINISH = "DELETE FROM block WHERE number = ? RETURNING number";

    private final Murmuration node;
    private final OutputStream steps;
    private final Rows rows;
    private final Entities<Command> counters;
    private final AtomicLong lastStep;
    private final Map<Long, CompletableFuture<Boolean>> open = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int lastHot;
    private boolean stopping;

    private CountingNode(Murmuration node, String database, long firstStep) throws IOException {
        this.node = node;
        steps = new FileOutputStream(STEPS);
        lastStep = new AtomicLong(firstStep);
        rows = new Rows(database, node.name(), step -> note("fenced", step, -1, 0));
        counters = node.coordination()
                .entities(EntityType.of("counters", Command.class, SLOTS, entity -> CounterEntity.create(entity, rows))
                        .withMaxActive(MAX_ACTIVE)
                        .withStopMessage(new CounterEntity.Stop(), HOT_PATIENCE));
    }

    /** Arguments: the database, and the number after which its steps begin. */
    public static void main(String[] arguments) throws Exception {
        new CountingNode(SteeredNode.start(), arguments[0], Long.parseLong(arguments[1])).run();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test fails if a task ends
    private void run() {
        CoordinatedShutdown.get(node.system())
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "last-steps", this::finish);
        timer.scheduleWithFixedDelay(
                () -> send(lastHot++ % CounterEntity.HOT_IDS, HOT_PATIENCE), 0, 20, TimeUnit.MILLISECONDS);
        for (long block = rows.query(TAKE); block >= 0; block = rows.query(TAKE)) {
            List<CompletableFuture<Boolean>> sent = new ArrayList<>();
            for (int i = 0; i < BLOCK; i++) {
                int id = (int) block * BLOCK + i;
                sent.add(send(id, id < CounterEntity.HOT_IDS ? HOT_PATIENCE : COLD_PATIENCE));
            }
            if (sent.stream().filter(CompletableFuture::join).count() == BLOCK) {
                rows.query(FINISH, block);
            } else if (isStopping()) {
                return;
            }
        }
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    /** Like a service, it takes no more requests, and answers those that it has. */
    private synchronized CompletableFuture<Done> finish() {
        stopping = true;
        return CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Done.getInstance());
    }

    /** Returns whether the step was acknowledged. */
    @SuppressWarnings("FutureReturnValueIgnored") // the removal cannot fail
    private synchronized CompletableFuture<Boolean> send(int id, Duration patience) {
        if (stopping) {
            return CompletableFuture.completedFuture(false);
        }
        long step = lastStep.incrementAndGet();
        note("sent", step, id, 0);
        CompletableFuture<Boolean> done = counters.entity(Integer.toString(id))
                .<Counted>ask(replyTo -> new CounterEntity.Step(step, replyTo), patience)
                .handle((counted, failure) -> {
                    String outcome = outcome(counted, failure);
                    note(outcome, step, id, counted == null ? 0 : counted.count());
                    return outcome.equals("acknowledged");
                })
                .toCompletableFuture();
        open.put(step, done);
        done.thenRun(() -> open.remove(step));
        return done;
    }

    private static String outcome(Counted counted, Throwable failure) {
        if (counted != null) {
            return counted.count() == CounterEntity.REFUSED ? "not done" : "acknowledged";
        }
        return failure instanceof CoordinationException e && e.outcome() == Outcome.NOT_DONE ? "not done" : "unknown";
    }

    /** Writes without a buffer, so that SIGKILL loses nothing. */
    private void note(String what, long step, int id, long count) {
        String line = what + "," + step + "," + id + "," + count + "," + System.currentTimeMillis() + "\n";
        try {
            steps.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
