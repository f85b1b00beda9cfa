package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BackupActorTest {

    @Test
    void aBackupThatTakesMoreThanHalfOfTheTimeToStopIsAWarningWhereAFinalOneIsDue() {
        assertThat(warnings(16, 30)).singleElement().asString().contains("took=PT16S", "shutdown.timeout");
        assertThat(warnings(15, 30)).isEmpty();
        assertThat(warnings(16, 0)).isEmpty();
    }

    @Test
    void aBackupThatHangsIsAWarningBeforeItEnds() {
        assertThat(warnings(61, 0)).singleElement().asString().contains("not finished yet");
        assertThat(warnings(59, 0)).isEmpty();
    }

    private static List<String> warnings(int takesSeconds, int stopSeconds) {
        AtomicLong now = new AtomicLong();
        TreeMap<Long, Runnable> timers = new TreeMap<>();
        Timing timing = new Timing() {
            @Override
            public long nowNanos() {
                return now.get();
            }

            @Override
            public Runnable after(Duration delay, Runnable work) {
                timers.put(now.get() + delay.toNanos(), work);
                return timers::clear;
            }

            @Override
            public Runnable again(Duration most, Runnable work) {
                return after(most, work);
            }
        };
        BackupPlace slow = new BackupPlace() {
            @Override
            public Optional<Instant> newest() {
                return Optional.empty();
            }

            @Override
            public String save(Backup backup) {
                now.addAndGet(Duration.ofSeconds(takesSeconds).toNanos());
                timers.headMap(now.get()).values().forEach(Runnable::run);
                return "shop.backup";
            }
        };
        BackupActor.Parts parts = new BackupActor.Parts(
                Duration.ofMinutes(1),
                Duration.ofSeconds(stopSeconds),
                slow,
                CompletableFuture::new,
                timing,
                TestInbox.<RaftActor.Command>create().getRef(),
                event -> {});
        Backup backup = new Backup(
                new Backup.Head(1, "n1", Instant.EPOCH, true, List.of()),
                List.of(new FrozenGroup(Coordination.STORE, 1, 1, 1, () -> null)));
        Logger logger = (Logger) LoggerFactory.getLogger(BackupActor.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Level before = logger.getLevel();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            BehaviorTestKit.create(BackupActor.create(parts)).run(new BackupActor.Collected(backup, null));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        assertThat(timers).isEmpty();
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
