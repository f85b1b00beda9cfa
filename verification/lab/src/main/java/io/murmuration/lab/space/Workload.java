package io.murmuration.lab.space;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueKey;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueuedItem;
import io.murmuration.consensus.store.StoreCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Fills the store with keys and queue items, overwrites a large key and takes locks. When the
 * faults have ended, it reads and deletes the keys, works the queue off, and writes once more.
 */
final class Workload {

    private static final String QUEUE = "work";
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.of("k/"));
    private static final Bytes OWNER = Bytes.of("owner");

    private record Written(long revision, Bytes value) {}

    private final SpaceCluster cluster;
    private final SpacePlan plan;
    private final Client client;
    private final SplittableRandom random;
    private final Map<Bytes, Written> keys = new TreeMap<>();
    private final Set<Bytes> items = new TreeSet<>();
    private int written;
    private int underWay;
    private boolean filling = true;
    private boolean done;
    private String step = "waits for its last calls";
    private String lastFailure = "none";

    Workload(SpaceCluster cluster, Client client) {
        this.cluster = cluster;
        this.client = client;
        plan = cluster.plan();
        random = cluster.simulation().random("workload");
    }

    void fill() {
        int pauseMillis = 150 + random.nextInt(500);
        for (int i = 0; i < 2; i++) {
            repeat(pauseMillis, then -> put("k/" + written, random.nextInt(plan.storeBytes() / 20), then));
        }
        if (plan.has(SpacePlan.Feature.LARGE_KEY)) {
            // On a large disk, enough is written to exceed the bounds of the log.
            int pause = plan.has(SpacePlan.Feature.LARGE_DISKS) ? 40 : 500;
            repeat(pause, then -> put("k/large", plan.storeBytes() / 12, then));
        }
        if (plan.has(SpacePlan.Feature.QUEUE)) {
            repeat(pauseMillis, this::putItem);
        }
        if (plan.has(SpacePlan.Feature.LOCKS)) {
            repeat(1_000, this::lock);
        }
    }

    private void repeat(int pauseMillis, Consumer<Runnable> work) {
        if (filling) {
            underWay++;
            work.accept(() -> {
                underWay--;
                cluster.after(random.nextLong(pauseMillis * SpacePlan.MILLI), () -> repeat(pauseMillis, work));
            });
        }
    }

    private Bytes value(int bytes) {
        return Bytes.wrap(
                ByteBuffer.allocate(Integer.BYTES + bytes).putInt(++written).array());
    }

    private void put(String name, int bytes, Runnable then) {
        Bytes key = Bytes.of(name);
        Bytes value = value(bytes);
        grow(StoreCodec.encode(Txn.of(Op.put(key, value))), then, body -> {
            keys.put(key, new Written(StoreCodec.decodeTxnResult(body).revision(), value));
        });
    }

    private void putItem(Runnable then) {
        Bytes content = value(random.nextInt(plan.storeBytes() / 20));
        grow(
                QueueMessages.encode(new QueueCommand.Put(QUEUE, 1_000_000, List.of(QueueItem.of(content)))),
                then,
                body -> {
                    QueueMessages.decodeAnswer(body);
                    items.add(content);
                });
    }

    private void grow(byte[] command, Runnable then, Consumer<byte[]> acknowledged) {
        client.write(
                0,
                command,
                acknowledged.andThen(body -> {
                    cluster.tally().add(Count.WRITES);
                    then.run();
                }),
                why -> {
                    cluster.tally().add(Count.WRITES_REFUSED, why.reason() == Reason.QUOTA ? 1 : 0);
                    then.run();
                });
    }

    /** Takes a lock, and releases it by closing its session. */
    private void lock(Runnable then) {
        client.openSession(
                session -> {
                    Runnable release = () -> {
                        client.closeSession(session);
                        then.run();
                    };
                    client.write(
                            session,
                            LockMessages.encode(Acquire.exclusive("lock", session, OWNER)),
                            body -> {
                                cluster.tally()
                                        .add(
                                                Count.LOCKS,
                                                LockMessages.decode(body).isHeld() ? 1 : 0);
                                release.run();
                            },
                            needsRoom(release));
                },
                needsRoom(then));
    }

    /** Handles the failure of a call that a full store must not refuse. */
    private Consumer<CoordinationException> needsRoom(Runnable then) {
        return why -> {
            cluster.judge.refused(why);
            retry(then).accept(why);
        };
    }

    private Consumer<CoordinationException> retry(Runnable again) {
        return why -> {
            lastFailure = String.valueOf(why.getMessage());
            cluster.after(200 * SpacePlan.MILLI, again);
        };
    }

    void free() {
        filling = false;
        if (underWay > 0) {
            cluster.after(SpacePlan.TICK, this::free);
        } else {
            step = "reads the keys";
            check(KEYS);
        }
    }

    private void check(KeyRange rest) {
        client.read(
                Op.Range.of(rest),
                found -> {
                    Bytes last = Bytes.EMPTY;
                    for (KeyValue entry : found.entries()) {
                        last = entry.key();
                        Written known = keys.get(last);
                        if (known != null
                                && (entry.modRevision() > known.revision
                                        || known.equals(new Written(entry.modRevision(), entry.value())))) {
                            keys.remove(last);
                        }
                    }
                    if (found.more()) {
                        check(new KeyRange(last.concat(Bytes.of("\0")), rest.to()));
                    } else {
                        Invariant.WRITES_KEPT.require(keys.isEmpty(), () -> "missing or older: " + keys.keySet());
                        subscribe();
                    }
                },
                retry(() -> check(rest)));
    }

    /** The queue comes first, while the store is still full. */
    private void subscribe() {
        step = "works the queue off";
        client.openSession(
                session -> {
                    Runnable again = () -> {
                        client.closeSession(session);
                        subscribe();
                    };
                    // The reserve of so small a store may not hold a consumer.
                    Runnable makeRoom = () -> delete(again);
                    client.write(
                            session,
                            QueueMessages.encode(
                                    new QueueCommand.Subscribe(QUEUE, session, 8, 60 * SpacePlan.SECOND, 1_000, "")),
                            body -> consume(
                                    session, QueueMessages.decodeAnswer(body).number(), needsRoom(again)),
                            retry(makeRoom));
                },
                needsRoom(this::subscribe));
    }

    private void consume(long session, long consumer, Consumer<CoordinationException> failed) {
        client.read(
                Op.Range.of(QueueKey.claims(QUEUE, consumer)),
                found -> {
                    List<QueueCommand.Settlement> all = new ArrayList<>();
                    for (KeyValue claim : found.entries()) {
                        items.remove(QueuedItem.of(claim).content());
                        all.add(new QueueCommand.Settlement(
                                QueueKey.claimOf(claim.key()), QueueCommand.Action.ACKNOWLEDGE, 0));
                    }
                    if (all.isEmpty()) {
                        awaitOtherClaims(() -> consume(session, consumer, failed), failed);
                        return;
                    }
                    client.write(
                            session,
                            QueueMessages.encode(new QueueCommand.Settle(QUEUE, session, consumer, all)),
                            body -> {
                                QueueMessages.decodeAnswer(body);
                                cluster.tally().add(Count.ITEMS_WORKED_OFF, all.size());
                                consume(session, consumer, failed);
                            },
                            failed);
                },
                failed);
    }

    /** A consumer of an earlier attempt may still have items. */
    private void awaitOtherClaims(Runnable again, Consumer<CoordinationException> failed) {
        client.read(
                Op.Range.of(KeyRange.prefix(QueueKey.queue(QUEUE))),
                found -> {
                    if (found.entries().stream().anyMatch(entry -> QueueKey.stateOf(entry.key()) != null)) {
                        cluster.after(SpacePlan.SECOND, () -> {
                            lastFailure = "items are left";
                            again.run();
                        });
                    } else {
                        Invariant.WRITES_KEPT.require(items.isEmpty(), () -> items.size() + " items are missing");
                        delete(this::writeAgain);
                    }
                },
                failed);
    }

    private void delete(Runnable then) {
        step = "deletes the keys";
        client.write(
                0,
                StoreCodec.encode(Txn.of(new Op.Delete(KEYS, false))),
                body -> {
                    StoreCodec.decodeTxnResult(body);
                    then.run();
                },
                needsRoom(() -> delete(then)));
    }

    private void writeAgain() {
        step = "writes to the empty store";
        client.write(
                0,
                StoreCodec.encode(Txn.of(Op.put(Bytes.of("again"), value(plan.storeBytes() / 12)))),
                body -> done = StoreCodec.decodeTxnResult(body).succeeded(),
                retry(this::writeAgain));
    }

    boolean isDone() {
        return done;
    }

    @Override
    public String toString() {
        return "the client " + step + ", its last failure: " + lastFailure;
    }
}
