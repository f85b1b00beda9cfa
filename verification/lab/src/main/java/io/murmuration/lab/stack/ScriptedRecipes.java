package io.murmuration.lab.stack;

import io.murmuration.config.rollout.ActiveDocuments;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.barrier.Arrival;
import io.murmuration.consensus.barrier.BarrierCommand;
import io.murmuration.consensus.barrier.BarrierMessages;
import io.murmuration.consensus.barrier.Party;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.queue.QueueCommand;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import io.murmuration.consensus.queue.QueueMessages;
import io.murmuration.consensus.queue.QueuedItem;
import io.murmuration.consensus.queue.Subscription;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.health.Damping;
import io.murmuration.services.internal.OwnInstance;
import io.murmuration.services.internal.Registry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues, barriers, services and configuration of a client of a {@link ScriptedCluster}, with the
 * product's cores. Records what the client learns, with the time. Not thread-safe.
 */
public final class ScriptedRecipes {

    /** An item that was delivered to this client. */
    public record Delivered(long atNanos, String content, int deliveries) {}

    /** A wait at a barrier. */
    public static final class Wait {
        private long endedNanos = -1;
        private @Nullable CoordinationException failure;

        public boolean hasEnded() {
            return endedNanos >= 0;
        }

        public long endedNanos() {
            return endedNanos;
        }

        /** Returns why the client does not wait any more; null if all have arrived. */
        public @Nullable CoordinationException failure() {
            return failure;
        }
    }

    /** The documents that this client uses from a revision on, by name. */
    public record Used(long atNanos, long revision, Map<String, String> contents) {}

    private final StackCluster cluster;
    private final ScriptedClient client;
    private final LockRequests requests;
    private final String name;
    private final long session;
    private final List<Consumer<CoordinationException>> losses = new ArrayList<>();

    ScriptedRecipes(StackCluster cluster, ScriptedClient client, LockRequests requests, String name, long session) {
        this.cluster = cluster;
        this.client = client;
        this.requests = requests;
        this.name = name;
        this.session = session;
    }

    void sessionLost(long lost) {
        if (lost == session) {
            CoordinationException why = CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost");
            List.copyOf(losses).forEach(each -> each.accept(why));
        }
    }

    private CoreRequests core() {
        return new CoreRequests(requests, session);
    }

    private long nowNanos() {
        return requests.process().nowNanos();
    }

    private void send(byte[] command) {
        core().send(command, body -> body, done -> {}, refused -> {});
    }

    /** Puts texts into a queue, in this order. */
    public void put(String queue, String... contents) {
        send(QueueMessages.encode(new QueueCommand.Put(
                queue, 1_000, List.of(contents).stream().map(QueueItem::of).toList())));
    }

    public void publish(Publication publication) {
        send(ConfigCodec.encode(publication));
    }

    public void commit(Txn txn) {
        send(StoreCodec.encodeRecipe(txn));
    }

    /**
     * Consumes a queue, one item at a time.
     *
     * @param acknowledges whether it ever finishes an item
     * @return the items, as a view
     */
    public List<Delivered> consume(String queue, boolean acknowledges) {
        Consuming consuming = new Consuming(queue, acknowledges);
        consuming.subscription.start();
        losses.add(consuming.subscription::sessionLost);
        return consuming.delivered;
    }

    private final class Consuming implements Subscription.Effects {

        private final CoreRequests core = core();
        private final boolean acknowledges;
        private final List<Delivered> delivered = new ArrayList<>();
        private final Subscription subscription;

        Consuming(String queue, boolean acknowledges) {
            this.acknowledges = acknowledges;
            long claim = Duration.ofHours(1).toNanos();
            subscription = new Subscription(new QueueCommand.Subscribe(queue, session, 1, claim, 5, name), this);
        }

        @Override
        public void send(QueueCommand command) {
            byte[] encoded = QueueMessages.encode(command);
            cluster.oracle().queues().asks(command, encoded);
            core.send(encoded, QueueMessages::decodeAnswer, subscription::answered, subscription::refused);
        }

        @Override
        public void watch(KeyRange claims, long fromRevision) {
            core.watch(claims, fromRevision, changed -> subscription.changed(changed, 0), subscription::watchEnded);
        }

        @Override
        public void look(KeyRange claims) {
            core.read(claims, found -> subscription.read(found.revision(), found.entries(), 0));
        }

        @Override
        public void delivered(Claim claim, QueuedItem item) {
            delivered.add(new Delivered(nowNanos(), item.content().utf8(), item.deliveries()));
            if (acknowledges) {
                core.later(0, () -> subscription.settle(new Settlement(claim, Action.ACKNOWLEDGE, 0), 0));
            }
        }

        @Override
        public void settled(Settlement settlement, boolean held) {}

        @Override
        public void lost(Claim claim) {}

        @Override
        public void over(@Nullable CoordinationException why) {
            core.unwatch();
        }
    }

    /** Arrives at a barrier. */
    public Wait arrive(String barrier, int parties) {
        Arriving arriving = new Arriving(barrier, parties);
        arriving.arrival.start();
        losses.add(arriving.arrival::refused);
        return arriving.wait;
    }

    private final class Arriving implements Arrival.Effects {

        private final CoreRequests core = core();
        private final Wait wait = new Wait();
        private final Arrival arrival;

        Arriving(String barrier, int parties) {
            arrival = new Arrival(new BarrierCommand.Arrive(barrier, false, parties, session, name), this);
        }

        @Override
        public void send(BarrierCommand command) {
            core.send(
                    BarrierMessages.encode(command),
                    BarrierMessages::decodeAnswer,
                    arrival::answered,
                    arrival::refused);
        }

        @Override
        public void watch(Bytes key, long fromRevision) {
            KeyRange range = KeyRange.single(key);
            core.watch(
                    range,
                    fromRevision,
                    this::changed,
                    () -> core.read(range, found -> {
                        watch(key, found.revision() + 1);
                        arrival.seen(
                                found.entries().isEmpty()
                                        ? null
                                        : Party.of(found.entries().get(0)));
                    }));
        }

        private void changed(WatchEvent.Changed changed) {
            for (WatchEvent.Change change : changed.changes()) {
                arrival.seen(change.isDelete() ? null : Party.of(change.entry()));
            }
        }

        @Override
        public boolean isSessionValid() {
            return core.isSessionValid();
        }

        @Override
        public void arrived() {
            wait.endedNanos = nowNanos();
        }

        @Override
        public void left() {}

        @Override
        public void failed(CoordinationException why) {
            wait.endedNanos = nowNanos();
            wait.failure = why;
        }

        @Override
        public void over() {
            core.unwatch();
        }
    }

    /** Offers a service at a port, under a session of its own with this TTL, from now on. */
    public void offer(String service, int port, Duration ttl) {
        Offering offering = new Offering(ttl);
        offering.execute(
                () -> offering.registry.register(new OwnInstance(ServiceDefinition.of(service, port)), nowNanos()));
    }

    private final class Offering implements Registry.Effects {

        private static final long STEP_NANOS = 50_000_000;

        private final Duration ttl;
        private final Registry registry;

        Offering(Duration ttl) {
            this.ttl = ttl;
            registry = new Registry(
                    new Registry.Settings(new Damping(Duration.ZERO, Duration.ZERO), 1, Duration.ofMillis(50)),
                    this,
                    1,
                    nowNanos());
        }

        void execute(Runnable work) {
            work.run();
            registry.proceed(nowNanos(), 1);
            long wait = registry.waitNanos(nowNanos());
            if (wait != Long.MAX_VALUE) {
                requests.process().later(Math.max(1, wait), () -> execute(() -> {}));
            }
        }

        @Override
        public void open() {
            awaitOpen(client.openSession(ttl, Duration.ofSeconds(5)), nowNanos());
        }

        private void awaitOpen(long opened, long sinceNanos) {
            requests.process().later(STEP_NANOS, () -> {
                if (client.validUntil(opened) > nowNanos()) {
                    execute(() -> registry.opened(opened, name, 1, name, nowNanos()));
                    awaitLoss(opened);
                } else if (nowNanos() - sinceNanos > Duration.ofSeconds(6).toNanos()) {
                    execute(() -> registry.notOpened("no session", nowNanos()));
                } else {
                    awaitOpen(opened, sinceNanos);
                }
            });
        }

        private void awaitLoss(long opened) {
            requests.process().later(STEP_NANOS, () -> {
                if (client.validUntil(opened) > nowNanos()) {
                    awaitLoss(opened);
                } else {
                    execute(() -> registry.lost(opened));
                }
            });
        }

        @Override
        public void check(OwnInstance own, int check) {
            throw new IllegalStateException("the instances have no checks");
        }

        @Override
        public void write(long under, Txn txn) {
            new CoreRequests(requests, under)
                    .send(
                            StoreCodec.encodeRecipe(txn),
                            StoreCodec::decodeTxnResult,
                            done -> execute(registry::written),
                            refused -> execute(() -> registry.notWritten(under, refused, nowNanos())));
        }

        @Override
        public void healthChanged(ServiceInstance instance) {}

        @Override
        public void follow(String service) {}

        @Override
        public void unfollow(String service) {}

        @Override
        public void problem(String reason) {}
    }

    /**
     * Uses documents from now on.
     *
     * @return what it uses, the newest last, as a view
     */
    public List<Used> follow(String... documents) {
        Following following = new Following(new TreeSet<>(List.of(documents)));
        following.read();
        return following.used;
    }

    private final class Following {

        private final CoreRequests core = core();
        private final ActiveDocuments active = new ActiveDocuments();
        private final List<Used> used = new ArrayList<>();
        private final Set<String> documents;

        Following(Set<String> documents) {
            this.documents = documents;
            active.identify(name, Map.of());
        }

        void read() {
            core.read(ActiveDocuments.watch().range(), found -> {
                active.read(
                        found.revision(),
                        documents,
                        within(ConfigKeys.documents(""), found),
                        within(Rollout.keys(), found));
                core.watch(ActiveDocuments.watch().from(found.revision() + 1), this::changed, this::read);
                use();
            });
        }

        private static List<KeyValue> within(KeyRange range, RangeResult found) {
            return found.entries().stream()
                    .filter(entry -> range.contains(entry.key()))
                    .toList();
        }

        private void changed(WatchEvent.Changed changed) {
            if (active.take(changed)) {
                use();
            }
        }

        private void use() {
            Map<String, String> contents = new TreeMap<>();
            active.active().forEach((document, now) -> contents.put(document, now.text()));
            used.add(new Used(nowNanos(), active.revision(), contents));
        }
    }
}
