package io.murmuration.benchmarks;

import io.murmuration.benchmarks.Figure.Bound;
import io.murmuration.benchmarks.coordination.ManyMembers;
import io.murmuration.benchmarks.store.Children;
import io.murmuration.benchmarks.store.Home;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures a large cluster. The voters have a process of their own, and so has the last tenth. */
@Command(
        name = "members",
        description = "Members with default settings form one cluster, elect a singleton, and lose a tenth of "
                + "their number at once. The leader's costs are compared with those at ten members.",
        mixinStandardHelpOptions = true)
final class MembersCommand implements Callable<Integer> {

    private static final int FEW = 10;
    private static final int VOTERS = 3;
    private static final int TOGETHER = 16;
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private record Load(String name, int inFlight, int pauseMillis) {}

    private static final List<Load> LOADS = List.of(new Load("1 in flight", 1, 0), new Load("64 in flight", 64, 0));

    /** So many writes give each learner a batch with each heartbeat. */
    private static final Load TRICKLE = new Load("a write every 50 ms", 1, 50);

    /** What the leader has spent in a window. */
    private record Spent(double writes, double messages, double micros, double seconds) {}

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Printing printing = new Printing();

    @Option(names = "--members", description = "Members of the cluster (default: ${DEFAULT-VALUE}).")
    private int members = 250;

    @Option(names = "--window", description = "Seconds of each measurement (default: ${DEFAULT-VALUE}).")
    private int window = 10;

    private final List<Figure> figures = new ArrayList<>();
    private long failedWrites;

    @Override
    public Integer call() throws Exception {
        if (members < 2 * FEW || members > 1_000 || window < 1) {
            throw new ParameterException(spec.commandLine(), "--members must be 20 to 1000, --window 1 or more");
        }
        List<Spent> few = measureFew();
        Path work = Home.told().freshWork("members");
        try (Children children = new Children()) {
            Jvm voters = new Jvm(children, work.resolve("voters"), "1g");
            Jvm most = new Jvm(children, work.resolve("most"), "12g");
            Jvm tenth = new Jvm(children, work.resolve("tenth"), "2g");
            voters.start(0, VOTERS);
            long term = voters.ask("leader")[3];
            int staying = members - members / 10;
            long begun = System.nanoTime();
            tenth.start(staying, members);
            most.start(VOTERS, staying);
            await(() -> allSee(members, voters, most, tenth), "all see all members");
            note("start all, until each serves and sees all", "s", secondsSince(begun), null);
            most.ask("write 64 0 " + 1_000 * window);
            compare(few, measure(voters, most, members));
            electAndKill(children, voters, most, tenth);
            note("elections of the store", "terms", (double) (voters.ask("leader")[3] - term), Bound.atMost(0));
        }
        note("failed writes", "writes", (double) failedWrites, Bound.atMost(0));
        return printing.print("members", figures);
    }

    /**
     * Ten members are a cluster of their own, so that those of the large one have nothing to load.
     */
    private List<Spent> measureFew() throws Exception {
        Path work = Home.told().freshWork("members");
        try (Children children = new Children()) {
            Jvm voters = new Jvm(children, work.resolve("voters"), "1g");
            Jvm others = new Jvm(children, work.resolve("most"), "1g");
            voters.start(0, VOTERS);
            others.start(VOTERS, FEW);
            others.ask("write 64 0 " + 1_000 * window);
            return measure(voters, others, FEW);
        }
    }

    /** Returns what the leader spends for a trickle of writes, and then under each load. */
    private List<Spent> measure(Jvm voters, Jvm writer, int size) throws IOException, InterruptedException {
        List<Spent> spent = new ArrayList<>();
        TimeUnit.SECONDS.sleep(2);
        Spent idle = window(voters, writer, null);
        Spent trickle = window(voters, writer, TRICKLE);
        spent.add(trickle);
        note(size + " members, idle", "messages a second", idle.messages / idle.seconds, null);
        note(size + " members, idle", "µs a second", idle.micros / idle.seconds, null);
        note(size + " members, " + TRICKLE.name, "µs a second", trickle.micros / trickle.seconds, null);
        note(size + " members, a write and its local read", "µs", (double) writer.ask("own")[0], null);
        for (Load load : LOADS) {
            Spent under = window(voters, writer, load);
            spent.add(under);
            String subject = size + " members, " + load.name;
            note(subject, "writes a second", under.writes / under.seconds, null);
            note(subject, "messages a write, with idle work", under.messages / under.writes, null);
            note(subject, "µs a write, with idle work", under.micros / under.writes, null);
            note(subject, "batched learners", (double) voters.ask("leader")[2], null);
        }
        return spent;
    }

    private Spent window(Jvm voters, Jvm writer, @Nullable Load load) throws IOException, InterruptedException {
        long[] before = voters.ask("leader");
        long begun = System.nanoTime();
        long[] writes = {0, 0};
        if (load == null) {
            TimeUnit.SECONDS.sleep(window);
        } else {
            writes = writer.ask("write " + load.inFlight + " " + load.pauseMillis + " " + 1_000 * window);
        }
        long[] after = voters.ask("leader");
        failedWrites += writes[1];
        return new Spent(writes[0], after[0] - before[0], (after[1] - before[1]) / 1e3, secondsSince(begun));
    }

    private void compare(List<Spent> few, List<Spent> many) {
        for (int i = 1; i <= LOADS.size(); i++) {
            Spent small = ofWrite(few.get(i), few.get(0));
            Spent large = ofWrite(many.get(i), many.get(0));
            String subject = "a further write, " + LOADS.get(i - 1).name;
            note(subject, "messages at ten members", small.messages, null);
            note(subject, "messages at " + members, large.messages, Bound.atMost(1.5 * small.messages));
            note(subject, "µs at ten members", small.micros, null);
            note(subject, "µs at " + members, large.micros, Bound.atMost(2 * small.micros));
        }
    }

    private static Spent ofWrite(Spent all, Spent trickle) {
        double share = all.seconds / trickle.seconds;
        double writes = Math.max(1, all.writes - share * trickle.writes);
        return new Spent(
                1,
                (all.messages - share * trickle.messages) / writes,
                (all.micros - share * trickle.micros) / writes,
                all.seconds / writes);
    }

    /** The singleton runs on one of the members that are killed. */
    private void electAndKill(Children children, Jvm voters, Jvm most, Jvm tenth) throws Exception {
        long begun = System.nanoTime();
        tenth.ask("singleton");
        await(() -> tenth.ask("token")[0] > 0, "the singleton runs");
        note("until the singleton runs", "s", secondsSince(begun), Bound.atMost(10));
        voters.ask("singleton");
        most.ask("singleton");
        TimeUnit.SECONDS.sleep(window);
        Callable<Long> token = () -> Math.max(voters.ask("token")[0], most.ask("token")[0]);
        note("singletons beside the first", "processes", Long.signum(token.call()), Bound.atMost(0));
        long killed = System.nanoTime();
        children.kill(tenth.process);
        failedWrites += most.ask("write 1 1 1")[1];
        note("kill -9 of a tenth, until a write", "s", secondsSince(killed), Bound.atMost(5));
        await(() -> allSee(members - tenth.nodes, voters, most), "the others see exactly each other");
        note("kill -9 of a tenth, until all know", "s", secondsSince(killed), Bound.atMost(15));
        await(() -> token.call() > 0, "the singleton runs again");
        note("kill -9 of a tenth, until the singleton runs", "s", secondsSince(killed), Bound.atMost(15));
        await(() -> most.ask("serving")[0] == most.nodes, "the others serve");
    }

    private static boolean allSee(int live, Jvm... jvms) throws IOException {
        for (Jvm each : jvms) {
            if (each.ask("seeing " + live)[0] < each.nodes) {
                return false;
            }
        }
        return true;
    }

    private static void await(Callable<Boolean> condition, String what) throws Exception {
        long begun = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - begun > PATIENCE_NANOS) {
                throw new IOException("waited two minutes until " + what + ": see the logs of the processes");
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private void note(String subject, String measure, double value, @Nullable Bound bound) {
        printing.say(String.format(Locale.ROOT, "%s: %.2f %s", subject, value, measure));
        figures.add(new Figure(subject, measure, Spread.of(List.of(value)), bound));
    }

    /** A process of {@link ManyMembers}. */
    private static final class Jvm {

        final Process process;
        int nodes;

        Jvm(Children children, Path folder, String heap) throws IOException {
            // Beside thousands of threads, the second compiler never gets through its work.
            List<String> options =
                    List.of("-Xms" + heap, "-Xmx" + heap, "-XX:TieredStopAtLevel=1", "-XX:+UseParallelGC");
            // The voters go first, as if they had machines of their own.
            List<String> command = new ArrayList<>(folder.endsWith("voters") ? List.of() : List.of("nice", "-n", "15"));
            command.addAll(Home.told().loggingJvm(options, ManyMembers.class.getName()));
            process = children.start(command, folder, true);
        }

        void start(int from, int to) throws Exception {
            for (int node = from; node < to; node += TOGETHER) {
                nodes += (int) ask("start " + node + " " + Math.min(to, node + TOGETHER))[0];
                await(() -> ask("serving")[0] == nodes, "the nodes from " + node + " on serve");
                TimeUnit.MILLISECONDS.sleep(nodes * 20L); // the others have not heard of them yet
            }
        }

        long[] ask(String command) throws IOException {
            Writer commands = process.outputWriter(StandardCharsets.UTF_8);
            commands.write(command + "\n");
            commands.flush();
            BufferedReader answers = process.inputReader(StandardCharsets.UTF_8);
            String answer = answers.readLine();
            if (answer == null || answer.startsWith("error")) {
                throw new IOException("'" + command + "' has failed: " + (answer == null ? "no process" : answer));
            }
            return Arrays.stream(answer.split(" ", -1))
                    .mapToLong(Long::parseLong)
                    .toArray();
        }
    }
}
