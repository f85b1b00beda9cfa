package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.store.QuietMessages;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a long quiet time of the store, once in each term that this node leads. Thread-safe. */
public final class QuietLog implements Consumer<CoordinationEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(QuietLog.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final QuietTimes SHORT = QuietTimes.of(kind -> 5_000);

    private final GroupClient store;

    /** The event by which this node leads, or a later one. */
    private volatile CoordinationEvent latest = new CoordinationEvent.LeaderChanged("", false, 0);

    public QuietLog(GroupClient store) {
        this.store = store;
    }

    @Override
    public void accept(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.Stopped || event instanceof CoordinationEvent.Joined) {
            latest = event;
        } else if (event instanceof CoordinationEvent.LeaderChanged changed && !changed.equals(latest)) {
            latest = event;
            if (changed.self()) {
                lookSoon(changed);
            }
        }
    }

    private void lookSoon(CoordinationEvent elected) {
        store.timing().after(PAUSE, () -> {
            if (elected.equals(latest)) {
                look(elected);
            }
        });
    }

    private void look(CoordinationEvent elected) {
        store.query(ReadMode.LINEARIZABLE, QuietMessages::encodeQuery, QuietMessages::decode)
                .whenComplete((left, failure) -> {
                    if (failure != null) {
                        lookSoon(elected);
                    } else if (!SHORT.covers(left)) {
                        LOG.warn("quiet time: reason={}", QuietMessages.describe(left));
                    }
                });
    }
}
