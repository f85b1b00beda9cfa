package io.murmuration.benchmarks.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The process whose waiters contend for locks. It reads one command a line and answers each by one
 * line, until its input ends:
 *
 * <pre>
 * roles                           roles LEADER FOLLOWER ABSENT
 * contend WAITERS SETTLE MILLIS   see {@link Contended#toLine}; times in milliseconds
 * </pre>
 *
 * <p>What cannot be done is answered by {@code error} and the reason. One thread at a time.
 */
public final class LockClient {

    private final LockTarget target;
    private int locks;

    LockClient(LockTarget target) {
        this.target = target;
    }

    /** Creates the target after the arguments were parsed. */
    public interface Opening {
        /** Opens a client of the servers at these addresses, each {@code host:port}. */
        LockTarget open(List<String> addresses) throws Exception;
    }

    /**
     * The main program of a client: three addresses. Ends the JVM when its input ends, whatever
     * threads the client leaves.
     */
    public static void main(String[] arguments, Opening opening) throws Exception {
        PrintStream answers = Answering.ownOutput();
        if (arguments.length != Servers.COUNT) {
            System.err.println("expected three addresses");
            System.exit(2);
        }
        try (LockTarget target = opening.open(List.of(arguments));
                BufferedReader commands = Answering.input()) {
            new LockClient(target).serve(commands, answers);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    void serve(BufferedReader commands, PrintStream answers) throws IOException, InterruptedException {
        Answering.serve(commands, answers, words -> switch (words.get(0)) {
            case "roles" -> target.rolesLine();
            case "contend" ->
                contend(Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)), Long.parseLong(words.get(3)));
            default -> Answering.unknown(words);
        });
    }

    private String contend(int waiters, long settleMillis, long millis) throws InterruptedException {
        Turns turns =
                new Turns(waiters, TimeUnit.MILLISECONDS.toNanos(settleMillis), TimeUnit.MILLISECONDS.toNanos(millis));
        target.contend("lock" + ++locks, waiters, turns);
        return turns.await().toLine();
    }
}
