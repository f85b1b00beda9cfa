package io.murmuration.lab.planted;

import io.murmuration.lab.planted.Bug.Edit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The source of the stack and of its simulators, and what an edit makes of it. */
final class Sources {

    /** A bug names its class relative to the first of these packages that has it. */
    private static final List<String> PACKAGES = List.of(
            "io.murmuration.consensus.raft",
            "io.murmuration.lab.raft",
            "io.murmuration.lab.stack",
            "io.murmuration.consensus",
            "io.murmuration.config",
            "io.murmuration.services",
            "io.murmuration.lab.algorithms");

    private static final List<String> MODULES = List.of(
            "consensus-actors/api",
            "consensus-actors/raft",
            "consensus-actors/replica",
            "consensus-actors/recipes",
            "consensus-actors/store",
            "consensus-actors/node",
            "libraries/config",
            "libraries/services",
            "verification/lab");

    private static final List<String> COPIED = List.of(
            "io.murmuration.consensus.",
            "io.murmuration.config.rollout.",
            "io.murmuration.services.",
            "io.murmuration.lab.actors.",
            "io.murmuration.lab.algorithms.",
            "io.murmuration.lab.compare.",
            "io.murmuration.lab.deploy.",
            "io.murmuration.lab.durable.",
            "io.murmuration.lab.model.",
            "io.murmuration.lab.raft.",
            "io.murmuration.lab.space.",
            "io.murmuration.lab.stack.",
            "io.murmuration.testkit.history.");

    /** What no white space can divide. */
    private static final Pattern TOKEN = Pattern.compile("\\w+|[^\\w\\s]");

    private final Path top;

    private Sources(Path top) {
        this.top = top;
    }

    /** Those of this project: the folder that holds the build's own script, or lies below it. */
    static Sources ofThisProject() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("mvnw"))) {
            Path parent = folder.getParent();
            if (parent == null) {
                throw new IllegalStateException("no mvnw in " + Path.of("").toAbsolutePath()
                        + " or above it: run from within the project, bugs are planted in its source");
            }
            folder = parent;
        }
        return new Sources(folder);
    }

    /** Returns the folder that holds the build's own script. */
    Path top() {
        return top;
    }

    /** Whether a class is one of those of which each bug has a copy of its own. */
    static boolean belongs(String className) {
        return COPIED.stream().anyMatch(className::startsWith);
    }

    /** Returns the files that a bug changes, as it leaves them, by the name of their class. */
    Map<String, String> with(Bug bug) {
        Map<String, String> changed = new LinkedHashMap<>();
        for (Edit edit : bug.edits()) {
            String name = className(edit.file());
            changed.put(name, edited(changed.computeIfAbsent(name, this::read), edit, bug));
        }
        return changed;
    }

    private String className(String file) {
        return PACKAGES.stream()
                .map(each -> each + "." + file)
                .filter(each -> path(each).isPresent())
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no " + file + ".java in " + PACKAGES
                        + ": was it renamed? Then name the new one in the table of planted bugs"));
    }

    private Optional<Path> path(String className) {
        return MODULES.stream()
                .map(module -> top.resolve(module + "/src/main/java/" + className.replace('.', '/') + ".java"))
                .filter(Files::exists)
                .findFirst();
    }

    private String read(String className) {
        try {
            return Files.readString(path(className).orElseThrow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces one text by another, which must stand there once. */
    static String edited(String source, Edit edit, Bug bug) {
        Pattern pattern = Pattern.compile(TOKEN.matcher(edit.text())
                .results()
                .map(token -> Pattern.quote(token.group()))
                .collect(Collectors.joining("\\s*")));
        Matcher found = pattern.matcher(source);
        long times = found.results().count();
        if (times != 1) {
            throw new AssertionError("\"" + bug + "\" cannot be planted: in " + edit.file() + ".java this stands "
                    + times + " times, not once. Was the source changed? Then change the bug too:\n" + edit.text());
        }
        return found.replaceFirst(Matcher.quoteReplacement(edit.planted()));
    }
}
