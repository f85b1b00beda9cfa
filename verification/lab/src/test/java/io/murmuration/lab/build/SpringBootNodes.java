package io.murmuration.lab.build;

import io.murmuration.consensus.Murmuration;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of processes of a Spring Boot application in {@code verification/consumers}. */
final class SpringBootNodes implements AutoCloseable {

    private static final Pattern REPORT = Pattern.compile("(\\w+) reports under epoch \\d+");
    private static final long PATIENCE_SECONDS = 90;
    private static final int VOTERS = 3;

    private final Map<String, Process> processes = new HashMap<>();
    private final Map<String, Thread> readers = new HashMap<>();
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private final List<Integer> ports = freePorts(VOTERS);
    private final List<String> seeds =
            ports.stream().map(port -> "127.0.0.1:" + port).toList();

    private SpringBootNodes() throws IOException {}

    /** Starts three processes at once, or two and leaves a place for {@link #thirdVoter}. */
    static SpringBootNodes start(String jar, String... names) throws IOException {
        SpringBootNodes nodes = new SpringBootNodes();
        for (int i = 0; i < names.length; i++) {
            nodes.start(
                    jar,
                    Map.of(
                            "NODE",
                            names[i],
                            "PORT",
                            String.valueOf(nodes.ports.get(i)),
                            "SEEDS",
                            String.join(",", nodes.seeds),
                            "EXPECT",
                            String.valueOf(VOTERS)));
        }
        return nodes;
    }

    /** Starts the third node in this process. */
    Murmuration thirdVoter() {
        return Murmuration.start(Map.of(
                "murmuration.membership.cluster-name",
                "reports",
                "murmuration.membership.name",
                "voter",
                "murmuration.membership.bind.port",
                ports.get(VOTERS - 1),
                "murmuration.membership.seeds",
                seeds,
                "murmuration.consensus.expect",
                VOTERS,
                "murmuration.consensus.storage",
                "memory"));
    }

    static List<Integer> freePorts(int count) throws IOException {
        List<DatagramSocket> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            taken.add(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        }
        List<Integer> ports = taken.stream().map(DatagramSocket::getLocalPort).toList();
        taken.forEach(DatagramSocket::close);
        return ports;
    }

    private void start(String jar, Map<String, String> settings) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder starting = new ProcessBuilder(
                        java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-jar", jar)
                .redirectErrorStream(true);
        starting.environment().putAll(settings);
        Process process = starting.start();
        processes.put(settings.get("NODE"), process);
        BufferedReader output = process.inputReader();
        Thread reader = new Thread(() -> output.lines().forEach(lines::add), "output of " + settings.get("NODE"));
        reader.setDaemon(true);
        reader.start();
        readers.put(settings.get("NODE"), reader);
    }

    /** Returns the name of the next node that reports. */
    String awaitReport() throws InterruptedException {
        return await(REPORT).group(1);
    }

    /** Waits until a node prints this line. */
    void awaitLine(String line) throws InterruptedException {
        await(Pattern.compile(Pattern.quote(line)));
    }

    private Matcher await(Pattern wanted) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        List<String> printed = new ArrayList<>();
        while (System.nanoTime() - end < 0) {
            String line = lines.poll(100, TimeUnit.MILLISECONDS);
            if (line == null) {
                continue;
            }
            printed.add(line);
            Matcher found = wanted.matcher(line);
            if (found.matches()) {
                return found;
            }
        }
        throw new AssertionError("no node prints " + wanted + ":\n" + String.join("\n", printed));
    }

    /** Kills a node, and forgets what it has printed. */
    void kill(String name) throws InterruptedException {
        processes.remove(name).toHandle().destroyForcibly();
        readers.remove(name).join();
        lines.removeIf(line -> line.startsWith(name));
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.toHandle().destroyForcibly());
    }
}
