package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.CoordinationEvent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class EventLogTest {

    @Test
    void leadersAndQuorumsAreLoggedWhenTheyChange() {
        Logger logger = (Logger) LoggerFactory.getLogger(EventLogTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        EventLog log = new EventLog(logger);

        log.add(new CoordinationEvent.LeaderChanged("", false, 1));
        log.add(new CoordinationEvent.LeaderChanged("beta", false, 2));
        log.add(new CoordinationEvent.LeaderChanged("beta", false, 2));
        log.add(new CoordinationEvent.LeaderChanged("", false, 3));
        log.add(new CoordinationEvent.LeaderChanged("", false, 4));
        log.add(new CoordinationEvent.QuorumLost(Duration.ofSeconds(3)));
        log.add(new CoordinationEvent.QuorumRegained(Duration.ofSeconds(9)));
        log.add(new CoordinationEvent.LeaderChanged("beta", true, 5));

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "leader elected: node=beta term=2",
                        "leader lost: node=beta term=2",
                        "no quorum, this node can write nothing: silence=PT3S advice=\"a majority of the voters must"
                                + " run and reach each other\"",
                        "quorum regained: after=PT9S",
                        "leader elected: node=beta term=5");

        lines.list.clear();
        log.add(new CoordinationEvent.Joined(1, 7));
        log.add(new CoordinationEvent.QuorumLost(Duration.ofSeconds(3)));
        log.add(new CoordinationEvent.MembersChanged(List.of(), ""));
        log.add(new CoordinationEvent.QuorumLost(Duration.ofSeconds(3)));

        assertThat(lines.list)
                .as("only a replica that has its first state warns while it hears a leader")
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.INFO, Level.INFO, Level.WARN);
    }
}
