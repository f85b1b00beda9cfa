package io.murmuration.lab.faults;

import io.murmuration.agent.node.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client that competes for locks of all kinds, for a leadership and for workers. It runs in the
 * checking process, and as separate programs that are killed and paused. Such a program stops
 * normally at the end of its standard input.
 */
final class LockClientProcess {

    private static final int LOCK_USERS = 3;
    private static final int DEADLINE_SECONDS = 5;
    private static final long STEP_MILLIS = 50;
    private static final long LEAVING_SECONDS = 25;

    /**
     * Settings of a lock client.
     *
     * @param port port for gossip, the same after restarts
     * @param folder directory of its log
     * @param gossip gossip ports of nodes on this machine
     * @param thinkMillis average time between two steps of a lock user
     * @param elections whether it also takes part in elections and workers
     */
    record Terms(
            String name, int port, Path folder, List<Integer> gossip, long seed, int thinkMillis, boolean elections) {

        Path notebook() {
            return folder.resolve("notes.txt");
        }

        /** Returns main class and arguments for such a client with elections. */
        List<String> program(String mainClass) {
            List<String> program = new ArrayList<>(List.of(mainClass, name));
            program.addAll(List.of(Integer.toString(port), folder.toString()));
            program.addAll(List.of(Long.toString(seed), Integer.toString(thinkMillis)));
            gossip.forEach(port -> program.add(port.toString()));
            return program;
        }

        static Terms of(String[] program) {
            return new Terms(
                    program[0],
                    Integer.parseInt(program[1]),
                    Path.of(program[2]),
                    Arrays.stream(program).skip(5).map(Integer::valueOf).toList(),
                    Long.parseLong(program[3]),
                    Integer.parseInt(program[4]),
                    true);
        }
    }

    private final ClientNode node;
    private final LockEventLog notes;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    private LockClientProcess(Terms terms, ClientNode node, LockEventLog notes) {
        this.node = node;
        this.notes = notes;
        SplittableRandom random = new SplittableRandom(terms.seed());
        for (int number = 0; number < LOCK_USERS; number++) {
            LockUser user = new LockUser(node.coordination(), notes, random.split(), terms.thinkMillis(), stopped);
            threads.add(new Thread(user, terms.name() + "-locks-" + number));
        }
        if (terms.elections()) {
            ElectionClient elections = new ElectionClient(terms.name(), node.coordination(), notes);
            threads.add(new Thread(() -> runElections(elections), terms.name() + "-elections"));
        }
    }

    /** Starts a lock client, which joins the cluster and works at once. */
    static LockClientProcess start(Terms terms)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        ClientNode node =
                ClientNode.start(terms.name(), terms.port(), terms.folder(), terms.gossip(), DEADLINE_SECONDS);
        LockClientProcess lockClientProcess = new LockClientProcess(terms, node, new LockEventLog(terms.notebook()));
        lockClientProcess.threads.forEach(thread -> {
            thread.setDaemon(true);
            thread.start();
        });
        return lockClientProcess;
    }

    private void runElections(ElectionClient elections) {
        try {
            while (!stopped.await(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
                elections.step();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases all locks, leaves the cluster, and waits until that is done. */
    void leave() throws IOException, InterruptedException {
        stopped.countDown();
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(LEAVING_SECONDS));
        }
        try {
            node.leave().toCompletableFuture().get(LEAVING_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("a lock client does not leave", e);
        }
        notes.close();
    }

    /** Stops without a release of locks. */
    void abandon() {
        stopped.countDown();
        node.close();
    }

    /** Runs one until standard input ends; the arguments are those of {@link Terms#program}. */
    public static void main(String[] arguments) throws Exception {
        Terms terms = Terms.of(arguments);
        NodeLog.choose(NodeLog.Form.TEXT, terms.name());
        LockClientProcess lockClientProcess = start(terms);
        while (System.in.read() >= 0) {
            // The parent process sends nothing and closes the stream at the end.
        }
        lockClientProcess.leave();
    }
}
