package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The group of an application outlives instances that do not run it. */
@Tag("cluster")
@Tag("slow")
class TransientGroupsTest {

    private static final Duration A_WHILE = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    private Platform platform() {
        return new Platform("transient = on\nexpect = 1\nbackup.every = 3 s\narbiter.url = \"" + folder + "\"");
    }

    private static Instance startAndWrite(Platform platform) {
        Instance first = platform.start(1).get(0);
        write(platform, first, "kept");
        return first;
    }

    private static void write(Platform platform, Instance at, String text) {
        platform.await(at.coordination.run(Memo.REPLICATED).apply(text));
    }

    private static String read(Platform platform, Instance at) {
        return platform.await(at.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
    }

    private static Instance afterStopOfAll(Platform platform) {
        platform.stop(platform.running);
        return platform.start(1).get(0);
    }

    private static Instance replace(Platform platform, Instance old) {
        Instance next = platform.start(1).get(0);
        platform.stop(List.of(old));
        return next;
    }

    @Test
    void theLastInstanceKeepsAGroupThatItHasNotRun() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            afterStopOfAll(platform);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void theLastInstanceKeepsTheEntriesThatACrashHasLeft() {
        try (Platform platform = platform()) {
            Instance crashed = startAndWrite(platform);
            platform.crash(platform.running);
            platform.await(platform.restart(crashed).joined);
            platform.pass(A_WHILE);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void aScheduledBackupHasAGroupThatTheLeaderHasNotRun() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            afterStopOfAll(platform);
            platform.pass(A_WHILE.multipliedBy(2));
            platform.crash(platform.running);

            assertThat(read(platform, platform.start(1).get(0))).isEqualTo("kept");
        }
    }

    @Test
    void successorsThatRunTheGroupLaterContinueItOnce() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance next = replace(platform, afterStopOfAll(platform));
            platform.start(2);
            platform.pass(A_WHILE);

            platform.running.forEach(each -> each.coordination.run(Memo.REPLICATED));

            assertThat(read(platform, next)).isEqualTo("kept");
            write(platform, next, "later");
            platform.pass(A_WHILE);
            assertThat(platform.running).allMatch(each -> read(platform, each).equals("later"));
            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("later");
        }
    }

    @Test
    void aRunningGroupOutlivesASuccessorThatNeverRunsIt() {
        try (Platform platform = platform()) {
            Instance next = replace(platform, startAndWrite(platform));
            assertThat(platform.await(next.coordination.backup()).head().missing())
                    .isEmpty();

            Instance third = afterStopOfAll(platform);
            assertThat(read(platform, third)).isEqualTo("kept");
            write(platform, third, "later");

            assertThat(read(platform, replace(platform, third))).isEqualTo("later");
        }
    }

    @Test
    void anInstanceThatRunsTheGroupGetsItFromOneThatDoesNot() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance idle = afterStopOfAll(platform);
            Instance other = platform.start(1).get(0);
            other.coordination.run(Memo.REPLICATED);
            platform.pass(Duration.ofSeconds(35));

            assertThat(read(platform, other)).isEqualTo("kept");
            write(platform, other, "later");
            assertThat(read(platform, idle)).isEqualTo("later");
            platform.pass(A_WHILE);
            platform.stop(List.of(other));
            assertThat(read(platform, idle)).isEqualTo("later");
        }
    }

    @Test
    void instancesThatStopBeforeTheirClusterTakesCommandsKeepTheGroup() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            platform.stop(platform.running);
            List<Instance> next = platform.launch(3, "murmuration.consensus.expect = 3");
            platform.awaitExactly(() -> next.get(0).joined.isDone());
            platform.crash(next.subList(2, 3));
            platform.pass(A_WHILE.multipliedBy(2));
            platform.stop(next.subList(0, 1));
            platform.pass(A_WHILE.multipliedBy(2));

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 5_000})
    void instancesThatStopTogetherWithoutRunningTheGroupKeepIt(int afterMillis) {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            platform.stop(platform.running);
            List<Instance> next = platform.launch(3, "murmuration.consensus.expect = 3");
            platform.awaitExactly(() -> next.stream().allMatch(each -> each.joined.isDone()));
            platform.pass(Duration.ofMillis(afterMillis));

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void aBackupNamesAGroupThatRunsOnlyElsewhere() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Instance other = platform.start(1).get(0);
            platform.pass(A_WHILE);

            Backup backup = platform.await(other.coordination.backup());

            assertThat(backup.head().missing()).containsExactly("memo");
        }
    }

    @Test
    void aBackupNamesAGroupThatHasGoneOnWithoutItsNode() {
        try (Platform platform = platform()) {
            Instance first = startAndWrite(platform);
            List<Instance> others = platform.start(2);
            others.forEach(each -> each.coordination.run(Memo.REPLICATED));
            platform.await("three vote", () -> platform.voters().size() == 3);
            platform.pass(A_WHILE.multipliedBy(4));
            platform.crash(List.of(first));
            Instance returned = platform.restart(first);
            platform.await(returned.joined);
            write(platform, others.get(0), "later");

            Backup backup = platform.await(returned.coordination.backup());

            assertThat(backup.positions()).extracting(Backup.Group::name).contains("memo");
            assertThat(backup.head().missing()).containsExactly("memo");
        }
    }

    @Test
    void anInstanceThatStopsWhileItCreatesAGroupLeavesOneThatWorks() {
        try (Platform platform = platform()) {
            platform.start(1).get(0).coordination.run(Memo.REPLICATED);

            assertThat(read(platform, afterStopOfAll(platform))).isEmpty();
        }
    }

    @Test
    void aVersionThatCannotRestoreTheGroupDoesNotLoseIt() {
        try (Platform platform = platform()) {
            startAndWrite(platform);
            Replicated<String, String> broken = Replicated.of("memo", Forgetful::new, Memo.REPLICATED.codec());
            afterStopOfAll(platform).coordination.run(broken);
            platform.pass(A_WHILE);

            assertThat(read(platform, afterStopOfAll(platform))).isEqualTo("kept");
        }
    }

    @Test
    void anInstanceSaysWhyAGroupWhoseOnlyReplicaIsGoneDoesNotAnswer() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.consensus.internal.node.ReplicaHost");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        try (Platform platform = platform()) {
            Instance crashed = startAndWrite(platform);
            Instance other = platform.start(2).get(0);
            platform.await("three vote", () -> platform.voters().size() == 3);
            platform.crash(List.of(crashed));

            other.coordination.run(Memo.REPLICATED);

            platform.await("it says why", () -> lines.list.toString().contains("has no leader: group=memo"));
        } finally {
            logger.detachAppender(lines);
        }
    }

    private static final class Forgetful implements Replicated.Machine<String, String> {

        @Override
        public String apply(String command) {
            return command;
        }

        @Override
        public String answer(String question) {
            return question;
        }

        @Override
        public byte[] snapshot() {
            return new byte[0];
        }

        @Override
        public void restore(byte[] snapshot) {
            throw new IllegalArgumentException("unknown format");
        }
    }
}
