package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process that runs a {@link MemberHost}. */
final class JvmHost implements Host {

    private static final Pattern REPORT = Pattern.compile("([A-Z]+) (\\d+) (\\d+)");

    private final String name;
    private final Process process;
    private final BufferedWriter commands;
    private final Semaphore answers = new Semaphore(0);
    private int unanswered;

    JvmHost(List<String> command, String name, Network network, Reports reports) throws IOException {
        this.name = name;
        process = network.start(command, name, line -> {
            long now = System.nanoTime();
            Matcher report = REPORT.matcher(line);
            if (report.matches()) {
                int observer = Integer.parseInt(report.group(2));
                reports.add(News.valueOf(report.group(1)), observer, Integer.parseInt(report.group(3)), now);
            } else if (line.equals(MemberHost.DONE)) {
                answers.release();
            }
        });
        commands = process.outputWriter(StandardCharsets.UTF_8);
    }

    @Override
    public void create(int node, int seed) throws IOException {
        say("create " + node + " " + seed);
    }

    @Override
    public void join(int node) throws IOException {
        say("join " + node);
    }

    @Override
    public void leave(int node) throws IOException {
        say("leave " + node);
    }

    @Override
    public void forget(int node) throws IOException {
        say("forget " + node);
    }

    private void say(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
        unanswered++;
    }

    @Override
    public void awaitDone() throws IOException, InterruptedException {
        for (; unanswered > 0; unanswered--) {
            for (int seconds = 0; !answers.tryAcquire(1, TimeUnit.SECONDS); seconds++) {
                if (!process.isAlive() || seconds > Reports.PATIENCE.toSeconds()) {
                    throw new IOException(name + (process.isAlive() ? " does not answer" : " has ended"));
                }
            }
        }
    }

    @Override
    public Process process(int node) {
        return process;
    }
}
