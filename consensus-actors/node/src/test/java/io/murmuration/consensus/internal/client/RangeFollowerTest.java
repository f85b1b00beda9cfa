package io.murmuration.consensus.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RangeFollowerTest {

    @Test
    void aMissingRightIsLoggedOnceAndTheKeysAreFollowedWhenItIsGiven() {
        Queue<Reason> refusals =
                new ArrayDeque<>(List.of(Reason.DEADLINE, Reason.PERMISSION_DENIED, Reason.PERMISSION_DENIED));
        RangeFollower.Copy copy = new RangeFollower.Copy() {
            @Override
            public CompletionStage<Long> read() {
                Reason reason = refusals.poll();
                return reason == null
                        ? CompletableFuture.completedStage(7L)
                        : CompletableFuture.failedStage(CoordinationException.refused(reason, "refused as " + reason));
            }

            @Override
            public void changed(WatchEvent.Changed changed) {}
        };
        List<Long> watchedFrom = new ArrayList<>();
        RangeFollower.Watches watches = (spec, watcher) -> {
            watchedFrom.add(spec.fromRevision());
            return () -> {};
        };
        Logger logger = (Logger) LoggerFactory.getLogger(RangeFollower.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try (RangeFollower follower = new RangeFollower(watches, Runnable::run, KeyRange.prefix(Bytes.of("a")), copy)) {
            follower.start();
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .endsWith("refused as PERMISSION_DENIED");
        assertThat(watchedFrom).containsExactly(8L);
    }
}
