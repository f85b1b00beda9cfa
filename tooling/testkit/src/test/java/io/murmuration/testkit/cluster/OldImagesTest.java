package io.murmuration.testkit.cluster;

import static io.murmuration.testkit.cluster.ArbiterTest.put;
import static io.murmuration.testkit.cluster.ArbiterTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Old disk images elect each other. The next cluster has the most writes all the same. */
@Tag("cluster")
@Tag("slow")
class OldImagesTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);

    @TempDir
    private Path top;

    private Platform platform(String key, String more) throws IOException {
        Files.createDirectory(top.resolve("arbiter"));
        mount(true);
        return new Platform("transient = on\nexpect = 1\n" + key + " = \"" + top.resolve("mount") + "\"\n" + more);
    }

    private void mount(boolean works) throws IOException {
        Files.deleteIfExists(top.resolve("mount"));
        Files.createSymbolicLink(
                top.resolve("mount"), works ? top.resolve("arbiter") : Files.createTempFile(top, "no", "folder"));
    }

    /** The images lack that many writes, and all instances crash after them. */
    private record Crashed(List<Instance> all, List<MemoryDirectory> images) {

        static Crashed in(Platform platform, int instances, int writes) {
            for (int count = 1; count <= instances; count++) {
                int voters = Math.min(count, 3);
                platform.start(1);
                platform.await("they vote", () -> platform.voters().size() == voters);
            }
            platform.pass(A_WHILE.multipliedBy(3)); // The first backup is written meanwhile.
            put(platform, "old");
            List<Instance> all = List.copyOf(platform.running);
            List<MemoryDirectory> images =
                    all.stream().map(each -> each.disk.afterCrash()).toList();
            for (int write = 0; write < writes; write++) {
                put(platform, "new");
            }
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(all);
            return new Crashed(all, images);
        }

        void restore(Platform platform, int from, int to) {
            for (int each = from; each < to; each++) {
                platform.restart(all.get(each), images.get(each));
            }
        }
    }

    /** Their elections take their logs beyond the backup, which has the later write. */
    @ParameterizedTest
    @CsvSource({"2, 0, false", "2, 2, false", "2, 1, true", "2, 2, true", "3, 0, false", "3, 2, true"})
    void thoseOfAllVotersContinueFromTheBackup(int voters, int crashes, boolean isMountedFirst) throws IOException {
        try (Platform platform = platform("arbiter.url", "")) {
            Crashed crashed = Crashed.in(platform, voters, 1);

            mount(false);
            crashed.restore(platform, 0, voters);
            for (int left = crashes; left > 0; left--) {
                platform.pass(A_WHILE);
                List<Instance> again = List.copyOf(platform.running);
                platform.crash(again);
                mount(isMountedFirst && left == 1);
                again.forEach(platform::restart);
            }
            platform.pass(A_WHILE);
            mount(true);
            platform.pass(A_WHILE.multipliedBy(15));

            assertThat(read(platform, platform.running.get(0))).isEqualTo("new");
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 5", "2, 1, 30", "3, 1, 15", "3, 20, 15"})
    void theyLoseToTheLogOfAVoterThatReturnsLater(int voters, int writes, int seconds) throws IOException {
        try (Platform platform = platform("arbiter.url", "backup.every = 1 hour\narbiter.wait-for-voters = 60 s")) {
            Crashed crashed = Crashed.in(platform, voters, writes);

            crashed.restore(platform, 1, voters);
            platform.pass(Duration.ofSeconds(seconds));
            Instance complete = platform.restart(crashed.all().get(0));
            platform.pass(A_WHILE.multipliedBy(15));

            assertThat(read(platform, complete)).isEqualTo("new");
        }
    }

    @Test
    void oneThatOnlyFollowsLosesToTheLogOfASpare() throws IOException {
        try (Platform platform = platform("arbiter.url", "backup.every = 1 hour\narbiter.wait-for-voters = 60 s")) {
            Crashed crashed = Crashed.in(platform, 4, 20);

            crashed.restore(platform, 1, 3);
            platform.pass(Duration.ofSeconds(15));
            Instance spare = platform.restart(crashed.all().get(3));
            platform.pass(A_WHILE.multipliedBy(15));

            assertThat(read(platform, spare)).isEqualTo("new");
        }
    }

    @Test
    void oneThatHasServedWithoutALeaseKeepsThoseWrites() throws IOException {
        try (Platform platform = platform("backup.dir", "backup.every = 1 hour")) {
            Crashed crashed = Crashed.in(platform, 1, 5);

            mount(false);
            crashed.restore(platform, 0, 1);
            platform.pass(A_WHILE);
            put(platform, "served");
            mount(true);
            platform.pass(A_WHILE.multipliedBy(15));

            assertThat(read(platform, platform.running.get(0))).isEqualTo("served");
        }
    }
}
