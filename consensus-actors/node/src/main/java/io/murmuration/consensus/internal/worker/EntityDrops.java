package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.security.text.ShownText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fails the asks of dropped messages at once, and reports the drops together. Thread-safe. */
final class EntityDrops {

    private static final Logger LOG = LoggerFactory.getLogger(EntityDrops.class);

    private final EntityType<?> type;
    private final ActorRefResolver resolver;

    /** The drops since the last report, with the last text. */
    private final Map<Reason, WorkerEvent.Dropped> unreported = new LinkedHashMap<>();

    private long total;

    EntityDrops(EntityType<?> type, ActorRefResolver resolver) {
        this.type = type;
        this.resolver = resolver;
    }

    /** Drops a message; ignores a marker. */
    void drop(Envelope<EntityMessage> envelope, Failure failure) {
        if (envelope.content() != null) {
            count(failure);
            answer(envelope, failure);
        }
    }

    /** Fails the ask of a message, if it has one. */
    void answer(Envelope<EntityMessage> envelope, Failure failure) {
        EntityMessage message = envelope.content();
        ActorRef<Object> asker = message == null ? null : message.asker(resolver);
        if (asker != null) {
            asker.tell(failure);
        }
    }

    private synchronized void count(Failure failure) {
        total++;
        WorkerEvent.Dropped before = unreported.get(failure.reason());
        long count = before == null ? 1 : before.count() + 1;
        unreported.put(failure.reason(), new WorkerEvent.Dropped(type.name(), count, failure.why()));
    }

    synchronized long total() {
        return total;
    }

    /** Logs the drops since the last call, and tells the listener. */
    void report() {
        List<WorkerEvent.Dropped> events;
        synchronized (this) {
            events = List.copyOf(unreported.values());
            unreported.clear();
        }
        for (WorkerEvent.Dropped event : events) {
            LOG.warn(
                    "messages dropped: entities={} count={} reason={}",
                    type.name(),
                    event.count(),
                    ShownText.one(event.why()));
            ListenerCalls.tell(type.settings().listener(), event);
        }
    }
}
