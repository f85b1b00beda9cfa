package io.murmuration.lab.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.openpgp.PGPException;

/** A release in a folder, with addresses that lead nowhere and a key of its own. */
record TrialRelease(Path folder, ThrowawayKey key) {

    static final String VERSION = "0.0.1-trial";
    static final String URL = "https://project.invalid/page";
    static final String SCM = "https://project.invalid/sources.git";
    static final String MAINTAINER = "Trial & error";
    static final String EMAIL = "trial@project.invalid";

    /** Runs the command of {@code docs/internals/release.md}, with more arguments. */
    static TrialRelease build(Path temporary, String... more) throws IOException, InterruptedException, PGPException {
        TrialRelease release = new TrialRelease(temporary.resolve("release"), new ThrowawayKey());
        List<String> arguments = new ArrayList<>(List.of("clean", "deploy", "-Prelease", "-Dquick"));
        arguments.addAll(List.of(
                "-Drelease.folder=" + release.folder,
                "-Drevision=" + VERSION,
                "-Drelease.url=" + URL,
                "-Drelease.scm=" + SCM,
                "-Drelease.maintainer=" + MAINTAINER,
                "-Drelease.email=" + EMAIL,
                "-Drelease.key=" + release.key.export(temporary.resolve("key.asc"))));
        arguments.addAll(List.of(more));
        Maven.run(arguments);
        return release;
    }

    List<String> artifacts() throws IOException {
        try (Stream<Path> folders = Files.list(folder.resolve("io/murmuration"))) {
            return folders.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    /** @param ending such as {@code .pom} or {@code -sources.jar} */
    Path file(String artifact, String ending) {
        return folder.resolve(Path.of("io/murmuration", artifact, VERSION, artifact + "-" + VERSION + ending));
    }

    /** The files of an artifact, without their checksums and signatures. */
    List<Path> files(String artifact) throws IOException {
        try (Stream<Path> files = Files.list(file(artifact, ".pom").getParent())) {
            return files.filter(file -> !file.toString().matches(".*\\.(asc|md5|sha1)"))
                    .sorted()
                    .toList();
        }
    }
}
