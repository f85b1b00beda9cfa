package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures each contender once a round, in rotating order, each time with new processes and empty
 * folders. A disturbance of the machine for a minute then affects one round only, and hardly its
 * ratios.
 */
final class Rota {

    private final String benchmark;
    private final int rounds;
    private final Home home;
    private final Consumer<String> progress;
    private final FreePorts ports = new FreePorts();
    private final List<String> failures = new ArrayList<>();

    Rota(String benchmark, int rounds, Home home, Consumer<String> progress) {
        this.benchmark = benchmark;
        this.rounds = rounds;
        this.home = home;
        this.progress = progress;
    }

    /**
     * One contender in one round.
     *
     * @param who the beginning of lines about it
     */
    record Turn(Contender contender, int round, Site site, Children children, String who) {}

    /** What is done for one contender. */
    @FunctionalInterface
    interface Measuring<T> {
        T measure(Turn turn) throws IOException, InterruptedException;
    }

    /** Runs all rounds. A contender that fails is left out of that round; see {@link #failures}. */
    <T> List<T> run(List<Contender> contenders, Measuring<T> measuring) throws IOException, InterruptedException {
        List<T> all = new ArrayList<>();
        try (Children children = new Children()) {
            for (int round = 1; round <= rounds; round++) {
                List<Contender> order = new ArrayList<>(contenders);
                Collections.rotate(order, 1 - round);
                for (Contender contender : order) {
                    try {
                        all.add(measure(contender, round, children, measuring));
                    } catch (IOException e) {
                        failed(contender.name(), round, String.valueOf(e.getMessage()));
                    }
                }
            }
        }
        return all;
    }

    private <T> T measure(Contender contender, int round, Children children, Measuring<T> measuring)
            throws IOException, InterruptedException {
        Path folder = fresh(home.work(benchmark).resolve(contender.name() + "-" + round));
        Site site = new Site(folder, ports.take(Site.SERVERS * contender.portsPerServer()));
        String who = benchmark + ": round " + round + " of " + rounds + ", " + contender.name() + ": ";
        T measured = measuring.measure(new Turn(contender, round, site, children, who));
        remove(folder);
        return measured;
    }

    /** Returns a port that no site has. */
    int freePort() throws IOException {
        return ports.take(1).get(0);
    }

    void failed(String contender, int round, String why) {
        String failure = contender + ", round " + round + ": " + why;
        failures.add(failure);
        progress.accept(benchmark + ": FAILED " + failure);
    }

    /** What could not be measured, and why. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Creates an empty folder. */
    static Path fresh(Path folder) throws IOException {
        remove(folder);
        return Files.createDirectories(folder);
    }

    static void remove(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> found = Files.walk(folder)) {
                for (Path path : found.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
