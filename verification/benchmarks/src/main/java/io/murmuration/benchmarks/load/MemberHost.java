package io.murmuration.benchmarks.load;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A process with members of a cluster, the same for every library. Nodes have numbers, from which
 * their names and ports follow. It reads one command a line, and answers each with {@code done}:
 *
 * <pre>
 * create NODE SEED    prepares a node, which sends nothing yet
 * join NODE           joins the cluster of its seed
 * leave NODE          leaves in good order, and ends
 * forget NODE         waits until a node that has ended no longer keeps others from joining
 * </pre>
 *
 * <p>It writes {@code NEWS OBSERVER SUBJECT} for what its nodes learn. It ends with its input.
 */
public final class MemberHost {

    /** The address of all nodes. */
    public static final String LOOPBACK = "127.0.0.1";

    /** The answer to a command. */
    public static final String DONE = "done";

    /** Below the ports that systems use for outgoing connections. */
    private static final int PORTS = 21_000;

    private static final PrintStream OUT = System.out;

    /** What a node reports about a member. */
    public enum News {
        /** The node itself is about to call join or leave. */
        CALLS,
        UP,
        SUSPECTED,
        /** Dead, or unreachable. */
        FAILED,
        LEFT
    }

    /** A node of one library. */
    public interface Node {

        /** Begins to join. */
        void join() throws Exception;

        /** Leaves, and returns when the node has ended. */
        void leave() throws Exception;

        /** Returns when a member that has ended no longer keeps others from joining. */
        default void forget(int member) throws Exception {}
    }

    /** Creates nodes. */
    @FunctionalInterface
    public interface Library {

        /**
         * Prepares a node that will join {@code seed}. The first node of a cluster is its own seed.
         */
        Node create(int node, int seed) throws Exception;
    }

    private MemberHost() {}

    public static String name(int node) {
        return "n" + node;
    }

    /** The opposite of {@link #name}. */
    public static int named(String name) {
        return Integer.parseInt(name.substring(1));
    }

    public static int port(int node) {
        return PORTS + node;
    }

    /** The opposite of {@link #port}. */
    public static int atPort(int port) {
        return port - PORTS;
    }

    public static String address(int node) {
        return LOOPBACK + ":" + port(node);
    }

    /** Reports news at once. Thread-safe. */
    public static void report(News news, int observer, int subject) {
        OUT.println(news + " " + observer + " " + subject);
    }

    /** Serves commands, and then ends the process. A command that fails ends it too. */
    public static void run(Library library) {
        System.setOut(System.err);
        Map<Integer, Node> nodes = new HashMap<>();
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            // The first report loads classes, which no measurement should wait for.
            report(News.CALLS, 0, 0);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                obey(line.split(" ", -1), library, nodes);
                OUT.println(DONE);
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void obey(String[] words, Library library, Map<Integer, Node> nodes) throws Exception {
        int node = Integer.parseInt(words[1]);
        switch (words[0]) {
            case "create" -> nodes.put(node, library.create(node, Integer.parseInt(words[2])));
            case "join" -> {
                report(News.CALLS, node, node);
                Objects.requireNonNull(nodes.get(node)).join();
            }
            case "leave" -> {
                report(News.CALLS, node, node);
                Objects.requireNonNull(nodes.remove(node)).leave();
            }
            case "forget" -> {
                for (Node each : nodes.values()) {
                    each.forget(node);
                }
            }
            default -> throw new IllegalArgumentException("no such command: " + words[0]);
        }
    }
}
