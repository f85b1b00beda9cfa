package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.consul.SessionKeys;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.lock.AcquireCommand;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueuedItem;
import io.murmuration.consensus.topic.TopicKeys;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the existing keys of each {@link Reserve}, queue and type of entities take. */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are never stored
final class KeyUsage {

    private record Prefix(Bytes bytes, Reserve reserve) {

        Prefix(String text, Reserve reserve) {
            this(Bytes.of(text), reserve);
        }
    }

    private static final List<Prefix> RESERVED = List.of(
            new Prefix("/_locks/", Reserve.LOCKS),
            new Prefix("/_elections/", Reserve.ELECTIONS),
            new Prefix(NamedKeys.LIMIT.prefix(), Reserve.LIMITS),
            new Prefix(NamedKeys.COUNTER.prefix(), Reserve.NUMBERS),
            new Prefix(NamedKeys.IDS.prefix(), Reserve.NUMBERS),
            new Prefix("/_services/", Reserve.SERVICES),
            new Prefix("/_jobs/", Reserve.JOBS),
            new Prefix("/_job_history/", Reserve.JOBS),
            new Prefix(TxnValidation.CLAIMS, Reserve.JOBS),
            new Prefix("/_barrier/", Reserve.BARRIERS),
            new Prefix("/_latch/", Reserve.BARRIERS),
            new Prefix("/_config/", Reserve.CONFIGURATION),
            new Prefix("/_rollouts/", Reserve.CONFIGURATION),
            new Prefix("/_auth/", Reserve.ADMINISTRATION),
            new Prefix(SessionKeys.AGENTS, Reserve.SERVICES),
            new Prefix(SessionKeys.SESSIONS, Reserve.LEASED_KEYS),
            new Prefix(SessionKeys.CHECKED, Reserve.LEASED_KEYS));

    /** Recipes that write ordinary keys. */
    private static final List<Prefix> ORDINARY = List.of(
            new Prefix("bucket4j/", Reserve.LIMITS),
            new Prefix("shedlock/", Reserve.JOBS),
            new Prefix("murmuration/autopilot/", Reserve.ADMINISTRATION));

    private final long[] reserved = new long[Reserve.values().length];
    private final TreeMap<Bytes, Long> queues = new TreeMap<>();
    private final TreeMap<Bytes, Long> entities = new TreeMap<>();

    /** Returns the reserve that a key belongs to. */
    static Reserve reserveOf(Bytes key, int valueBytes, long session) {
        Reserve plain = session != 0 && valueBytes <= Reserve.LEASED_VALUE_BYTES ? Reserve.LEASED_KEYS : Reserve.NONE;
        if (ZnodeKeys.isOurs(key)) {
            return ZnodeKeys.isSession(key) ? Reserve.TREE_SESSIONS : plain;
        } else if (key.startsWith(TxnValidation.RESERVED.from())) {
            if (QueueKey.isOurs(key)) {
                return QueueKey.isConsumer(key) ? Reserve.CONSUMERS : Reserve.NONE;
            } else if (key.startsWith(StoreCodec.GROUP_KEYS)) {
                // A full store takes no part of a log, but notes which node offers it.
                return key.utf8().contains("#") ? Reserve.NONE : Reserve.JOBS;
            }
            return Beside.isHeldLock(key, valueBytes) ? Reserve.LEASED_KEYS : find(RESERVED, key, Reserve.NONE);
        } else if (TopicKeys.isPositionOrRetention(key)) {
            return Reserve.CONSUMERS;
        }
        return find(ORDINARY, key, plain);
    }

    private static Reserve find(List<Prefix> prefixes, Bytes key, Reserve otherwise) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (key.startsWith(prefixes.get(i).bytes)) {
                return prefixes.get(i).reserve;
            }
        }
        return otherwise;
    }

    /** @param sign 1 for a key that is added, -1 for one that is removed */
    void count(Bytes key, int valueBytes, long session, int sign) {
        Reserve reserve = reserveOf(key, valueBytes, session);
        if (reserve != Reserve.NONE) {
            long request =
                    reserve == Reserve.LOCKS || reserve == Reserve.ELECTIONS ? AcquireCommand.requestBytes(key) : 0;
            reserved[reserve.ordinal()] += sign * (Growth.ofKey(key.size(), valueBytes, session != 0) + request);
        } else if (QueueKey.isOurs(key)) {
            queues.merge(QueueKey.queueOf(key), sign * QueuedItem.countedBytesOfValue(valueBytes), KeyUsage::sum);
        } else if (EntityKeys.isOurs(key)) {
            entities.merge(
                    EntityKeys.prefixOf(key), sign * (Growth.OVERHEAD_BYTES + key.size() + valueBytes), KeyUsage::sum);
        }
    }

    private static @Nullable Long sum(long had, long more) {
        return had + more == 0 ? null : had + more;
    }

    /** Returns the bytes of the keys of a type of entities, as its quota counts them. */
    long entityBytes(Bytes prefix) {
        return entities.getOrDefault(prefix, 0L);
    }

    /** Returns the heap that the keys of a reserve take. */
    long bytesOf(Reserve reserve) {
        return reserved[reserve.ordinal()];
    }

    /** Returns the bytes of the items of a queue, as its capacity counts them. */
    long queueBytes(Bytes queue) {
        return queues.getOrDefault(queue, 0L);
    }
}
