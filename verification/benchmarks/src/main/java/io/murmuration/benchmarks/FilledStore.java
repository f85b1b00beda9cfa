package io.murmuration.benchmarks;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.store.StoreCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** One replica's store without log and network, to see what its commands cost when it is full. */
final class FilledStore {

    private static final long SESSION = 7;
    private static final int BATCH = 100;
    private static final int SAMPLES = 20_000;
    private static final String QUEUE = "work";

    private final SessionTable sessions = new SessionTable();
    private final Store store = new Store(sessions, new Bounds(3L << 30, 32L << 20));
    private long index;

    FilledStore() {
        sessions.open(SESSION, 60_000, false);
    }

    private byte[] apply(byte[] command) {
        long next = ++index;
        return store.apply(new Applied(next, next * 1_000, next, SESSION), ByteBuffer.wrap(command));
    }

    /** Returns the time for each of so many, in microseconds. */
    private static double micros(long startNanos, int count) {
        return (System.nanoTime() - startNanos) / 1e3 / count;
    }

    /** Puts items of 100 bytes; returns the time for the last ones. */
    double put(int items) {
        QueueItem item = QueueItem.of("x".repeat(100));
        byte[] put = QueueMessages.encode(new QueueCommand.Put(QUEUE, items, Collections.nCopies(BATCH, item)));
        long start = 0;
        for (int done = 0; done < items; done += BATCH) {
            start = done == items - SAMPLES ? System.nanoTime() : start;
            QueueMessages.decodeAnswer(apply(put));
        }
        return micros(start, SAMPLES);
    }

    /** Claims and acknowledges items; returns the time for each. */
    double take() {
        long claim = Duration.ofHours(1).toNanos();
        long consumer = QueueMessages.decodeAnswer(
                        apply(QueueMessages.encode(new QueueCommand.Subscribe(QUEUE, SESSION, BATCH, claim, 5, "a"))))
                .number();
        byte[] claimed = StoreCodec.encode(Op.Range.of(QueueKey.claims(QUEUE, consumer)));
        long start = System.nanoTime();
        for (int done = 0; done < SAMPLES; done += BATCH) {
            List<Settlement> settlements = new ArrayList<>();
            for (KeyValue entry : StoreCodec.decodeRange(store.query(ByteBuffer.wrap(claimed)))
                    .entries()) {
                settlements.add(new Settlement(QueueKey.claimOf(entry.key()), Action.ACKNOWLEDGE, 0));
            }
            QueueCommand settle = new QueueCommand.Settle(QUEUE, SESSION, consumer, settlements);
            QueueMessages.decodeAnswer(apply(QueueMessages.encode(settle)));
        }
        return micros(start, SAMPLES);
    }

    /**
     * Publishes documents of 1,000 bytes, then some of them again; returns the time for each of
     * these.
     */
    double publish(int documents) {
        String content = "x".repeat(1_000);
        for (int i = 0; i < documents; i++) {
            publish(i, content);
        }
        long start = System.nanoTime();
        int again = documents / 4;
        for (int i = 0; i < again; i++) {
            publish(i * 4, content);
        }
        return micros(start, again);
    }

    private void publish(int number, String content) {
        Publication publication = Publication.by("a", ConfigEdit.set("service-" + number, content));
        ConfigCodec.decodePublished(apply(ConfigCodec.encode(publication)));
    }

    /**
     * Writes keys of 300 bytes as registered instances are, then changes some; returns the time for
     * each.
     */
    double write(int instances) {
        for (int i = 0; i < instances; i++) {
            write(i, 'a');
        }
        long start = System.nanoTime();
        for (int i = 0; i < SAMPLES; i++) {
            write((int) (i * 7_919L % instances), 'b');
        }
        return micros(start, SAMPLES);
    }

    private void write(int number, char health) {
        Op.Put put = new Op.Put(
                Bytes.of("/_services/billing/" + number),
                Bytes.of(String.valueOf(health).repeat(300)),
                0,
                false);
        StoreCodec.decodeTxnResult(apply(StoreCodec.encodeRecipe(new Txn(List.of(), List.of(put), List.of()))));
    }

    /** Returns how many keys are left, so that the store stays in use. */
    long keys() {
        return StoreCodec.decodeRange(store.query(ByteBuffer.wrap(
                        StoreCodec.encode(Op.Range.of(KeyRange.ALL).withLimit(1)))))
                .count();
    }
}
