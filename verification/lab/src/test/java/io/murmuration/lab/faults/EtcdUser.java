package io.murmuration.lab.faults;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.testkit.history.StoreModel;
import io.murmuration.testkit.history.WatchRecording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Has a client of etcd read, write and watch, and records that as operations of our store. Each
 * value is the number of the operation that writes it.
 */
final class EtcdUser {

    static final String PREFIX = "key/";

    private static final int KEYS = 4;
    private static final int WORDS_OF_ENTRY = 5;

    private final String name;
    private final EtcdClient client;
    private final Recorder recorder;
    private final long base;
    private final WatchRecording recording;
    private final Map<Long, Integer> tags = new TreeMap<>();
    private int watch;
    private long received;

    /** @param base the revision of the store before the first operation, which counts as 0 */
    EtcdUser(String name, EtcdClient client, Recorder recorder, long base) {
        this.name = name;
        this.client = client;
        this.recorder = recorder;
        this.base = base;
        recording = new WatchRecording(
                name, WatchSpec.of(KeyRange.prefix(Bytes.of(PREFIX))).from(1));
    }

    /** Does one random operation, or a read and a compare-and-set. */
    void step(RandomGenerator random) throws InterruptedException {
        int number = random.nextInt(KEYS);
        String key = PREFIX + number;
        switch (random.nextInt(5)) {
            case 0 -> put(key);
            case 1 -> move(key, PREFIX + (number + 1) % KEYS);
            case 2 -> {
                Optional<TxnResult> read = get(key);
                if (read.isPresent()) {
                    List<KeyValue> found =
                            ((OpResult.Found) read.get().results().get(0)).entries();
                    compareAndSet(key, found.isEmpty() ? 0 : found.get(0).modRevision());
                }
            }
            default -> get(key);
        }
    }

    /** Returns the response; empty if there was none. */
    Optional<TxnResult> put(String key) throws InterruptedException {
        return ask(
                id -> new StoreModel.Transact(Txn.of(putOf(key, id))),
                id -> "put " + key + " " + id,
                words -> result(words, true, putResult(key)));
    }

    private Optional<TxnResult> get(String key) throws InterruptedException {
        return ask(id -> StoreModel.Read.linearizable(Op.Range.of(Bytes.of(key))), id -> "get " + key, words -> {
            List<KeyValue> found = entries(words.subList(1, words.size()));
            return result(words, true, new OpResult.Found(found, found.size(), false));
        });
    }

    private void compareAndSet(String key, long seen) throws InterruptedException {
        ask(
                id -> new StoreModel.Transact(Txn.onlyIf(Compare.unchangedSince(Bytes.of(key), seen), putOf(key, id))),
                id -> "cas " + key + " " + (seen == 0 ? 0 : seen + base) + " " + id,
                words -> Boolean.parseBoolean(words.get(1))
                        ? result(words, true, putResult(key))
                        : result(words, false));
    }

    private void move(String key, String other) throws InterruptedException {
        Op delete = new Op.Delete(KeyRange.single(Bytes.of(key)), false);
        ask(
                id -> new StoreModel.Transact(Txn.of(delete, putOf(other, id))),
                id -> "move " + key + " " + other + " " + id,
                words -> result(
                        words, true, new OpResult.Deleted(Long.parseLong(words.get(1)), List.of()), putResult(other)));
    }

    /** An operation without a response stays unknown. */
    private Optional<TxnResult> ask(
            IntFunction<StoreModel.Input> input, IntFunction<String> command, Function<List<String>, TxnResult> output)
            throws InterruptedException {
        Recorder.Asking asking = recorder.ask(name, "", input);
        Optional<TxnResult> result = client.ask(command.apply(asking.id())).map(output);
        result.ifPresent(done -> recorder.answered(asking.id(), done, asking.input() instanceof StoreModel.Transact));
        return result;
    }

    private static Op putOf(String key, int id) {
        return new Op.Put(Bytes.of(key), Bytes.of(Integer.toString(id)), 0, false);
    }

    private static OpResult putResult(String key) {
        return new OpResult.Put(Bytes.of(key), null);
    }

    private TxnResult result(List<String> words, boolean succeeded, OpResult... results) {
        return new TxnResult(revision(words.get(0)), succeeded, List.of(results));
    }

    private long revision(String word) {
        return word.equals("0") ? 0 : Long.parseLong(word) - base;
    }

    private List<KeyValue> entries(List<String> words) {
        List<KeyValue> entries = new ArrayList<>();
        for (int at = 0; at < words.size(); at += WORDS_OF_ENTRY) {
            Bytes value = words.get(at + 1).equals("-") ? Bytes.EMPTY : Bytes.of(words.get(at + 1));
            long version = Long.parseLong(words.get(at + 4));
            entries.add(new KeyValue(
                    Bytes.of(words.get(at)),
                    value,
                    revision(words.get(at + 2)),
                    revision(words.get(at + 3)),
                    version,
                    0));
        }
        return entries;
    }

    /** Watches all keys from the first revision, and after each error from the next one. */
    synchronized void watch() {
        client.onWatch(this::told);
        client.tell("watch " + ++watch + " " + PREFIX + " " + (base + received + 1));
    }

    private synchronized void told(List<String> words) {
        if (Integer.parseInt(words.get(1)) != watch) {
            return;
        }
        if (words.get(0).equals("unwatched")) {
            watch();
            return;
        }
        List<WatchEvent.Change> changes = new ArrayList<>();
        for (KeyValue entry : entries(words.subList(2, words.size()))) {
            if (entry.modRevision() != received) {
                record(changes);
                received = entry.modRevision();
            }
            changes.add(new WatchEvent.Change(entry, null));
            if (entry.version() != 0) {
                tags.put(received, Integer.parseInt(entry.value().utf8()));
            }
        }
        record(changes);
    }

    private void record(List<WatchEvent.Change> changes) {
        if (!changes.isEmpty()) {
            recording.told(new WatchEvent.Changed(received, changes));
            changes.clear();
        }
    }

    /** Returns the last revision that its watch has received. */
    synchronized long received() {
        return received;
    }

    /** Returns by revision the operation that made it, as its watch has told. */
    synchronized Map<Long, Integer> tags() {
        return new TreeMap<>(tags);
    }

    /** Ends the recording of its watch, and returns it. */
    synchronized WatchRecording endWatch() {
        watch++;
        return recording;
    }
}
