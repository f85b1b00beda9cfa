package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A sorted list of what must stay compatible, one entry per line. Lines that start with {@code #}
 * are comments and are at the top.
 *
 * <p>The test fails if an entry is missing in the product. New entries do not fail it. {@code
 * -Dmurmuration.compatibility.update=true} adds them to the list, and never removes a line.
 */
record CompatibilityList(Path file, List<String> comments, List<String> entries) {

    private static final String UPDATE = "murmuration.compatibility.update";

    /** Reads the list {@code name} from the source folder of this module. */
    static CompatibilityList read(String name) {
        Path file = module().resolve("src/test/resources/compatibility").resolve(name);
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return new CompatibilityList(
                    file,
                    lines.stream().filter(line -> line.startsWith("#")).toList(),
                    lines.stream()
                            .filter(line -> !line.startsWith("#") && !line.isBlank())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Fails if an entry of the list is not in {@code today}.
     *
     * @param advice what to do about it, one sentence
     */
    void assertKept(Collection<String> today, String advice) {
        (Boolean.getBoolean(UPDATE) ? with(today) : this).check(today, advice);
    }

    /** Does the same and never updates the list. */
    void check(Collection<String> today, String advice) {
        if (entries.isEmpty()) {
            fail("%s has no entries, so this test would check nothing: run it once with -D%s=true", file, UPDATE);
        }
        Set<String> kept = Set.copyOf(today);
        List<String> missing =
                entries.stream().filter(entry -> !kept.contains(entry)).toList();
        if (!missing.isEmpty()) {
            fail(
                    "%d of %d entries of %s are gone or changed:%n  %s%n%s%n"
                            + "If the change is intended, edit the list in the same commit, and say why there.",
                    missing.size(), entries.size(), file.getFileName(), String.join("\n  ", missing), advice);
        }
    }

    /** Writes the list with the entries of {@code today} added, and returns it. */
    CompatibilityList with(Collection<String> today) {
        TreeSet<String> all = new TreeSet<>(entries);
        all.addAll(today);
        List<String> lines = new ArrayList<>(comments);
        lines.addAll(all);
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new CompatibilityList(file, comments, List.copyOf(all));
    }

    /** Returns the folder of this module. */
    static Path module() {
        String top = System.getProperty("murmuration.root");
        return (top == null ? Path.of("") : Path.of(top, "verification", "lab")).toAbsolutePath();
    }
}
