package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Agents of serf, each a process. Their logs say what they learn: event handlers are called later,
 * because an agent collects events first.
 */
final class SerfHost implements Host {

    private static final String PROGRAM = "serf";
    private static final int RPC_PORTS = 2_000;
    private static final long START_SECONDS = 60;
    private static final Pattern CALLS = Pattern.compile("agent: (joining: |requesting graceful leave)");
    private static final Pattern LEARNS =
            Pattern.compile("(EventMemberJoin:|EventMemberFailed:|EventMemberLeave:|memberlist: Suspect) (n\\d+) ");

    private record Agent(Process process, int seed) {}

    private final Network network;
    private final Reports reports;
    private final Map<Integer, Agent> agents = new HashMap<>();

    SerfHost(Network network, Reports reports) {
        this.network = network;
        this.reports = reports;
    }

    static boolean isInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder(PROGRAM, "version").start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Notes what a line of an agent's log says, if it is news. */
    static void read(String line, int node, long nanos, Reports reports) {
        Matcher learns = LEARNS.matcher(line);
        if (learns.find()) {
            News news = switch (learns.group(1)) {
                case "EventMemberJoin:" -> News.UP;
                case "EventMemberFailed:" -> News.FAILED;
                case "EventMemberLeave:" -> News.LEFT;
                default -> News.SUSPECTED;
            };
            reports.add(news, node, MemberHost.named(learns.group(2)), nanos);
        } else if (CALLS.matcher(line).find()) {
            reports.add(News.CALLS, node, node, nanos);
        }
    }

    @Override
    public void create(int node, int seed) throws IOException, InterruptedException {
        String name = MemberHost.name(node);
        CountDownLatch running = new CountDownLatch(1);
        List<String> command =
                List.of(PROGRAM, "agent", "-node=" + name, "-bind=" + MemberHost.address(node), rpc(node));
        Process process = network.start(command, name, line -> {
            read(line, node, System.nanoTime(), reports);
            if (line.contains("Serf agent running")) {
                running.countDown();
            }
        });
        agents.put(node, new Agent(process, seed));
        if (!running.await(START_SECONDS, TimeUnit.SECONDS)) {
            throw new IOException("the agent " + name + " has not started");
        }
    }

    private static String rpc(int node) {
        return "-rpc-addr=" + MemberHost.address(RPC_PORTS + node);
    }

    @Override
    public void join(int node) throws IOException, InterruptedException {
        int seed = agent(node).seed();
        if (seed != node) {
            List<String> command = List.of(PROGRAM, "join", rpc(node), MemberHost.address(seed));
            if (network.start(command, MemberHost.name(node), line -> {}).waitFor() != 0) {
                throw new IOException("the agent " + MemberHost.name(node) + " cannot join");
            }
        }
    }

    /** A second join exchanges the whole state with the seed. */
    @Override
    public void catchUp(int node) throws IOException, InterruptedException {
        join(node);
    }

    @Override
    public void leave(int node) throws IOException, InterruptedException {
        Network.signal(process(node), "INT");
    }

    /** Agents need no waiting: one that has left ends by itself. */
    @Override
    public void awaitDone() {}

    @Override
    public Process process(int node) {
        return agent(node).process();
    }

    private Agent agent(int node) {
        return Objects.requireNonNull(agents.get(node));
    }
}
