package io.murmuration.lab.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The seed that showed each planted bug when it was recorded. One run of that seed shows the bug
 * again, unless the simulator has changed; then the first seeds are searched.
 */
final class KnownSeeds {

    /** A test run with this property writes down the seeds that it had to search for. */
    static final String RECORD = "murmuration.planted.record";

    private static final String FILE = "verification/lab/src/test/resources/planted/first-seeds.txt";

    private final Path file;
    private final Map<String, Long> seeds;

    private KnownSeeds(Path file) {
        this.file = file;
        this.seeds = read(file);
    }

    static KnownSeeds of(Sources sources) {
        return new KnownSeeds(sources.top().resolve(FILE));
    }

    /**
     * Returns what does not hold with {@code bug}: with its known seed, or else with the first seed
     * that fails. The text is empty if no seed up to {@code last} fails.
     */
    String failure(PlantedSimulator simulator, Bug bug, long last) {
        Long known = seeds.get(bug.name());
        String failure = known != null && known <= last ? simulator.failureOf(known) : "";
        if (failure.isEmpty()) {
            long found = simulator.firstFailure(last);
            if (found <= last) {
                failure = simulator.failureOf(found);
                if (Boolean.getBoolean(RECORD)) {
                    record(bug, found);
                }
            }
        }
        return failure;
    }

    private void record(Bug bug, long seed) {
        try (FileChannel alone = FileChannel.open(
                file.resolveSibling(file.getFileName() + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            alone.lock();
            Map<String, Long> all = read(file);
            all.put(bug.name(), seed);
            List<String> lines = new ArrayList<>(Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith("#"))
                    .toList());
            all.forEach((name, first) -> lines.add(first + "\t" + name));
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Long> read(Path file) {
        try {
            Map<String, Long> seeds = new TreeMap<>();
            for (String line : Files.readAllLines(file)) {
                if (!line.startsWith("#")) {
                    String[] parts = line.split("\t", 2);
                    seeds.put(parts[1], Long.valueOf(parts[0]));
                }
            }
            return seeds;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
