package io.murmuration.lab.faults;

import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A voter in its own process, with its data directory. */
final class StoreProcess {

    private static final String MAIN = "io.murmuration.agent.AgentMain";
    private static final int PAGE_BYTES = 4_096;

    private final String name;
    private final Path folder;
    private final JavaProcess process;

    /**
     * Describes a node.
     *
     * @param folder its directory
     * @param arguments arguments of {@code murmuration node}, without name, data and run directory
     */
    StoreProcess(String name, Path folder, List<String> arguments) {
        this.name = name;
        this.folder = folder;
        List<String> all = new ArrayList<>(List.of(MAIN, "node", "--name", name));
        all.addAll(List.of("--data", data().toString(), "--run-dir", runFolder().toString()));
        all.addAll(arguments);
        process = new JavaProcess(name, folder, all);
    }

    String name() {
        return name;
    }

    private Path data() {
        return folder.resolve("data");
    }

    private Path runFolder() {
        return folder.resolve("run");
    }

    /** Returns the run file of the node, while it is a member. */
    Optional<RunFile> run() throws IOException {
        return new RunDirectory(runFolder()).running().stream().findFirst();
    }

    Path log() {
        return process.log();
    }

    /** Returns the process. */
    JavaProcess process() {
        return process;
    }

    /**
     * Changes one byte in the first half of the oldest log segment of a stopped node. Later batches
     * prove that it was durable. Returns the position; empty if the segment is too short.
     */
    String damage() throws IOException {
        Path oldest;
        try (Stream<Path> files = Files.list(data().resolve("groups").resolve("store"))) {
            oldest = files.filter(file -> file.getFileName().toString().endsWith(".log"))
                    .sorted()
                    .findFirst()
                    .orElse(null);
        }
        if (oldest == null) {
            return "";
        }
        try (FileChannel file = FileChannel.open(oldest, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer content = ByteBuffer.allocate((int) file.size());
            while (content.hasRemaining() && file.read(content) >= 0) {
                // reads on
            }
            int used = content.position();
            while (used > 0 && content.get(used - 1) == 0) {
                used--;
            }
            if (used < 3 * PAGE_BYTES) {
                return "";
            }
            int place = PAGE_BYTES + (used - PAGE_BYTES) / 2;
            while (content.get(place) == 0) {
                place--; // zeros may be padding
            }
            file.write(ByteBuffer.wrap(new byte[] {(byte) (content.get(place) ^ 0x10)}), place);
            file.force(true);
            return oldest.getFileName() + " at " + place + " of " + used;
        }
    }

    /** Describes a node of another name with a copy of this node's current directory. */
    StoreProcess copy(String other, List<String> arguments) throws IOException {
        StoreProcess copy = new StoreProcess(other, Files.createDirectories(folder.resolveSibling(other)), arguments);
        copy(data(), copy.data());
        return copy;
    }

    /** Keeps a copy of the stopped node's directory. */
    void takeImage() throws IOException {
        copy(data(), image());
    }

    /** Puts back what {@link #takeImage} kept. */
    void putBackImage() throws IOException {
        delete(data());
        Files.move(image(), data());
    }

    void dropImage() throws IOException {
        delete(image());
    }

    /** Deletes all files of the ended process. */
    void delete() throws IOException {
        delete(folder);
    }

    private Path image() {
        return folder.resolve("image");
    }

    private static void copy(Path from, Path to) throws IOException {
        List<Path> paths;
        try (Stream<Path> all = Files.walk(from)) {
            paths = all.toList();
        }
        for (Path path : paths) {
            try {
                Files.copy(path, to.resolve(from.relativize(path)));
            } catch (NoSuchFileException gone) {
                // A running node deletes old files.
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        List<Path> paths;
        try (Stream<Path> all = Files.walk(folder)) {
            paths = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.delete(path);
        }
    }

    /** Returns how often the node has set its files aside. */
    long setAside() throws IOException {
        try (Stream<Path> files = Files.list(data())) {
            return files.filter(file -> file.getFileName().toString().startsWith("aside-"))
                    .count();
        }
    }

    /** Returns the last line of its log; empty if there is none. */
    String lastLine() throws IOException {
        List<String> lines = Files.exists(log()) ? Files.readAllLines(log(), StandardCharsets.UTF_8) : List.of();
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }

    /** Returns its newest warning or error; empty if there is none. */
    String lastWarning() throws IOException {
        List<String> warnings = new ArrayList<>(logged(" WARN "));
        warnings.addAll(logged(" ERROR "));
        // Each line starts with its time.
        return warnings.stream().max(Comparator.naturalOrder()).orElse("");
    }

    /** Returns the lines of its log that contain {@code text}. */
    List<String> logged(String text) throws IOException {
        if (!Files.exists(log())) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log(), StandardCharsets.UTF_8)) {
            return lines.filter(line -> line.contains(text)).toList();
        }
    }
}
