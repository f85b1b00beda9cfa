package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a process uses over time, as Linux and the JVM's own tools report it. */
final class Footprint {

    private final long pid;
    private final Path data;
    private final List<Sample> samples = new ArrayList<>();

    /** Amounts by name at a time since the start. */
    record Sample(Duration at, Map<String, Long> amounts) {}

    /** @param data the folder whose files count as the disk space of the process */
    Footprint(long pid, Path data) {
        this.pid = pid;
        this.data = data;
    }

    /** Collects the garbage of the process, and measures. */
    Sample measure(Duration at) throws IOException, InterruptedException {
        Map<String, Long> amounts = new TreeMap<>();
        amounts.put("heap", liveHeap());
        amounts.put("threads", entries(Path.of("/proc", Long.toString(pid), "task")));
        amounts.put("files", entries(Path.of("/proc", Long.toString(pid), "fd")));
        amounts.put("disk", diskBytes());
        Sample sample = new Sample(at, amounts);
        samples.add(sample);
        return sample;
    }

    /** Returns the median of each amount in a part of the time. */
    Map<String, Long> medians(Duration from, Duration to) {
        Map<String, Long> medians = new TreeMap<>();
        List<Sample> part = samples.stream()
                .filter(each -> each.at().compareTo(from) >= 0 && each.at().compareTo(to) < 0)
                .toList();
        assertThat(part).as("samples from %s to %s", from, to).isNotEmpty();
        for (String name : part.get(0).amounts().keySet()) {
            List<Long> sorted =
                    part.stream().map(each -> each.amounts().get(name)).sorted().toList();
            medians.put(name, sorted.get(sorted.size() / 2));
        }
        return medians;
    }

    private long liveHeap() throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = Programs.run(
                Path.of("."), List.of(jcmd, Long.toString(pid), "GC.class_histogram"), "cannot read the heap");
        // The last line has the number of all live objects, and their bytes.
        String total = histogram
                .lines()
                .filter(line -> line.startsWith("Total"))
                .findFirst()
                .orElseThrow(() -> new IOException("no total in " + histogram));
        return Long.parseLong(total.trim().split("\\s+", -1)[2]);
    }

    private static long entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.count();
        }
    }

    private long diskBytes() throws IOException {
        long bytes = 0;
        List<Path> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.toList();
        }
        for (Path file : files) {
            try {
                bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
            } catch (NoSuchFileException gone) {
                // The node deletes old files.
            }
        }
        return bytes;
    }
}
