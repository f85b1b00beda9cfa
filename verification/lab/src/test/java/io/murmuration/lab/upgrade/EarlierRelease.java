package io.murmuration.lab.upgrade;

import io.murmuration.lab.build.Programs;
import io.murmuration.lab.faults.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the program of an earlier commit from the history of this repository, and keeps it in
 * {@code target/upgrade/COMMIT}.
 */
public final class EarlierRelease {

    /** Every later release has to be compatible with these four. */
    public static final EarlierRelease MILESTONE_1 = new EarlierRelease("20c41b4", "tooling/agent");

    public static final EarlierRelease MILESTONE_2 = new EarlierRelease("7dc80b38", "tooling/lab");

    public static final EarlierRelease MILESTONE_3 = new EarlierRelease("7fc8145e", "tooling/lab");

    public static final EarlierRelease MILESTONE_4 = new EarlierRelease("24bd67a6", "tooling/lab");

    private final String commit;
    private final String module;
    private final Path top = Programs.top();

    /**
     * @param commit a commit of this repository
     * @param module the module whose build leaves the program with all its commands
     */
    EarlierRelease(String commit, String module) {
        this.commit = commit;
        this.module = module;
    }

    @Override
    public String toString() {
        return commit;
    }

    /** Returns the program; builds it if that has not been done yet. */
    public Program program() throws IOException, InterruptedException {
        Path folder = top.resolve("verification/lab/target/upgrade").resolve(commit);
        if (!Files.isDirectory(folder)) {
            requireCommit();
            Files.createDirectories(folder.getParent());
            Path work = Files.createTempDirectory(folder.getParent(), "build-");
            build(work);
            Files.move(work.resolve(module).resolve("target/quick/app"), folder, StandardCopyOption.ATOMIC_MOVE);
            Programs.run(top, List.of("rm", "-rf", work.toString()), "cannot remove the sources");
        }
        return Program.in(commit, folder);
    }

    private void requireCommit() throws IOException, InterruptedException {
        Programs.run(
                top,
                List.of("git", "cat-file", "-e", commit + "^{commit}"),
                "This test runs nodes of commit " + commit + " beside nodes of this build, but " + top
                        + " is no git repository whose history has that commit. In a shallow clone, run"
                        + " `git fetch --unshallow` first");
    }

    private void build(Path work) throws IOException, InterruptedException {
        Path archive = work.resolve("sources.tar");
        Programs.run(top, List.of("git", "archive", "-o", archive.toString(), commit), "cannot read commit " + commit);
        Programs.run(work, List.of("tar", "-xf", archive.toString()), "cannot unpack commit " + commit);
        List<String> maven = new ArrayList<>(List.of("sh", "./mvnw", "-q", "-B", "-ntp", "-Dquick"));
        String repository = System.getProperty("maven.repo.local", "");
        if (!repository.isEmpty()) {
            maven.add("-Dmaven.repo.local=" + repository);
        }
        maven.addAll(List.of("-pl", module, "-am", "package"));
        Programs.run(work, maven, "the build of commit " + commit + " failed; its sources are in " + work);
    }
}
