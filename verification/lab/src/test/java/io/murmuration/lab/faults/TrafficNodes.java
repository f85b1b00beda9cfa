package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.TrafficNode.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Processes of {@link TrafficNode}, each with a new name, new ports and an empty folder. */
final class TrafficNodes implements AutoCloseable {

    /** About so long an instance takes to be replaced. It only decides how fast nodes send. */
    private static final int REPLACING_SECONDS = Integer.getInteger("murmuration.replacing.seconds", 20);

    /** A JVM that starts beside busy ones gets little of a small machine. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /**
     * What each node runs and sends.
     *
     * @param rate of the messages of one node for each target, in a second at most
     * @param database of the carts
     */
    record Traffic(List<Target> targets, int entities, int rate, boolean stopMessages, String database) {}

    /** The size of a test: so many messages for each target at least, during so many updates. */
    record Size(int messages, int entities, int updates) {

        /** Reads the system properties that begin with this prefix. */
        static Size of(String prefix, int messages, int entities, int updates) {
            return new Size(
                    Integer.getInteger(prefix + ".count", messages),
                    Integer.getInteger(prefix + ".entities", entities),
                    Integer.getInteger(prefix + ".updates", updates));
        }

        Traffic traffic(List<Target> targets, String database) {
            return new Traffic(targets, entities, messages / (updates * 3 * REPLACING_SECONDS) / 3, false, database);
        }
    }

    /** One instance. Its number is its place in {@link #all}. */
    record Node(int number, Path folder, JavaProcess process, int port) {

        /** Returns the lines of one of its files that concern a target, without the target. */
        List<String> lines(String file, Target target) {
            String prefix = target + ",";
            try (var lines = Files.lines(folder.resolve(file))) {
                return lines.filter(line -> line.startsWith(prefix))
                        .map(line -> line.substring(prefix.length()))
                        .toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        int sent(Target target) {
            return progress(target, 0);
        }

        /** Returns the number of the message below which all its asks have ended. */
        int answered(Target target) {
            return progress(target, 1);
        }

        private int progress(Target target, int column) {
            List<String> lines = lines(TrafficNode.PROGRESS, target);
            return lines.isEmpty() ? 0 : Integer.parseInt(lines.get(0).split(",", -1)[column]);
        }
    }

    /** All that were started, the oldest first. */
    final List<Node> all = new ArrayList<>();

    /** Those that were not told to end. */
    final List<Node> running = new ArrayList<>();

    final Traffic traffic;
    final Path folder;

    TrafficNodes(Path folder, Traffic traffic) throws IOException {
        this.folder = folder;
        this.traffic = traffic;
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
                  </appender>
                  <logger name="io.murmuration" level="INFO"/>
                  <root level="WARN"><appender-ref ref="out"/></root>
                </configuration>
                """);
    }

    /** Starts three instances, replaces them again and again, and stops the last three. */
    void update(Program program, Size size) throws IOException, InterruptedException {
        add(3, program);
        int steps = 3 * size.updates();
        for (int step = 1; step <= steps; step++) {
            add(1, program);
            awaitSent((long) size.messages() * step / steps);
            stopOldest();
        }
        Node newest = all.get(all.size() - 1);
        int ofAll = size.entities() * TrafficNode.RUN;
        for (Target target : traffic.targets()) {
            awaitGrowth("one node has sent to all entities", () -> newest.sent(target), ofAll);
        }
        stopAll();
    }

    /** Starts instances together, and waits until they get answers. */
    void add(int count, Program program) throws IOException {
        List<Node> added = new ArrayList<>();
        for (int port : SecuredNodes.ports(count)) {
            added.add(create(port));
        }
        running.addAll(added);
        for (Node each : added) {
            Files.writeString(each.folder().resolve(TrafficNode.SETTINGS), settings(each));
            each.process().start(program, List.of());
        }
        for (Node each : added) {
            await(
                    "n" + each.number() + " sends",
                    () -> each.sent(traffic.targets().get(0)) > 0);
        }
        awaitAnswers();
    }

    private Node create(int port) throws IOException {
        String name = "n" + all.size();
        Path home = Files.createDirectory(folder.resolve(name));
        for (String file :
                List.of(TrafficNode.HANDLED, TrafficNode.PROGRESS, TrafficNode.FAILED, TrafficNode.REPORTED)) {
            Files.createFile(home.resolve(file));
        }
        List<String> arguments = List.of(
                "-Xmx256m",
                "-Djava.io.tmpdir=" + home,
                "-Dlogback.configurationFile=" + folder.resolve("logback.xml"),
                TrafficNode.class.getName());
        Node node = new Node(all.size(), home, new JavaProcess(name, home, arguments), port);
        all.add(node);
        return node;
    }

    private String settings(Node node) {
        return String.format(
                Locale.ROOT,
                """
                murmuration.membership { name = n%d, bind.port = %d, seeds = "%s" }
                traffic { number = %1$d, targets = %s, entities = %d, rate = %d, stop-messages = %s }
                jdbc-journal.slick.db.url = "%s"
                """,
                node.number(),
                node.port(),
                running.stream().map(each -> "127.0.0.1:" + each.port()).collect(Collectors.joining(",")),
                traffic.targets(),
                traffic.entities(),
                traffic.rate(),
                traffic.stopMessages(),
                traffic.database());
    }

    /** Waits until each ask that was sent so far has an answer, or has failed. */
    private void awaitAnswers() {
        for (Node each : running) {
            for (Target target : traffic.targets()) {
                int sent = each.sent(target);
                await("the asks of n" + each.number() + " to " + target + " end", () -> each.answered(target) >= sent);
            }
        }
    }

    private void awaitSent(long messages) {
        for (Target target : traffic.targets()) {
            awaitGrowth(
                    "messages are sent to " + target,
                    () -> all.stream().mapToInt(each -> each.sent(target)).sum(),
                    messages);
        }
    }

    /** Waits for as long as a count grows. */
    private void awaitGrowth(String what, IntSupplier count, long wanted) {
        for (int now = count.getAsInt(); now < wanted; now = count.getAsInt()) {
            int before = now;
            await(what, () -> count.getAsInt() > before);
        }
    }

    /** Sends SIGTERM to the oldest instance while it sends, and waits until it has ended. */
    void stopOldest() throws InterruptedException {
        Node oldest = running.remove(0);
        assertThat(oldest.process().terminate(PATIENCE.toMillis()))
                .as("n%d ends (logs in %s)", oldest.number(), folder)
                .isTrue();
    }

    /** Lets all instances stop sending, waits for their answers, and ends them. */
    void stopAll() throws IOException, InterruptedException {
        for (Node each : running) {
            Files.createFile(each.folder().resolve(TrafficNode.ENOUGH));
        }
        for (Node each : running) {
            await(
                    "n" + each.number() + " sends no more",
                    () -> !Files.exists(each.folder().resolve(TrafficNode.ENOUGH)));
        }
        awaitAnswers();
        for (Node each : running) {
            each.process().kill();
        }
        running.clear();
    }

    void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what + " (logs in " + folder + ")")
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .failFast(
                        "an instance has ended: see " + folder,
                        () -> running.stream().anyMatch(each -> !each.process().isAlive()))
                .until(condition);
    }

    @Override
    public void close() {
        all.forEach(each -> each.process().destroy());
    }
}
