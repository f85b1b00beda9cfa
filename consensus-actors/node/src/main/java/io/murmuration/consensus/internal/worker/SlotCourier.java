package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.bootstrap.Rollbacks;
import io.murmuration.consensus.durable.Courier;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Item;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Trials;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/**
 * Runs the {@link Courier} of one run of a slot. Only its owner uses it, apart from the methods
 * that say otherwise.
 */
final class SlotCourier implements Courier.Effects {

    /** All slots of a type together visit about so many entities at once. */
    private static final int VISITS = 2_048;

    private static final int MIN_VISITS = 2;
    private static final int MAX_VISITS = 256;

    /** A user without the right to the keys is refused again after this time. */
    private static final Duration DENIED_PAUSE = Duration.ofSeconds(10);

    private static final Loss STOPPED = Loss.dropped(Reason.UNAVAILABLE, "its slot has stopped");

    private static final Loss PASSIVATED = Loss.dropped(Reason.UNAVAILABLE, "its entity has passivated");
    private static final Duration RELEASE_PAUSE = Duration.ofSeconds(1);

    private final SlotRun run;
    private final WorkerNode node;
    private final Executor owner;
    private final EntityStore store;
    private final EntityKeys keys;
    private final Courier courier;
    private final RangeFollower follower;

    /** The entities that have passivated, until it is certain that no key keeps them alive. */
    private final Map<String, EntityContext> passivated = new HashMap<>();

    /** The ends of the deliveries that are under way, by id. */
    private final Map<String, CompletableFuture<Ending>> endings = new HashMap<>();

    private boolean isListed;
    private long timerMillis = Courier.NEVER;
    private volatile boolean isDenied;
    private boolean isClosed;

    SlotCourier(SlotRun run, WorkerNode node, Executor owner) {
        this.run = run;
        this.node = node;
        this.owner = owner;
        WorkerType<?> type = run.region.type();
        store = run.region.store();
        keys = new EntityKeys(type.name());
        int atOnce = Math.max(MIN_VISITS, Math.min(MAX_VISITS, VISITS / type.slots()));
        courier = new Courier(store::target, run.leadership.guard(), atOnce, node.wallMillis(), this);
        Kv kv = new Kv(store.client());
        follower = new RangeFollower(
                (spec, watcher) -> kv.watch(spec, watcher)::close,
                work -> kv.timing().again(isDenied ? DENIED_PAUSE : RangeFollower.PAUSE, work),
                KeyRange.prefix(keys.pending(run.slot)),
                new Agenda(kv));
    }

    void start() {
        follower.start();
    }

    /** The slot stops. What it has not begun stays in the store for the next run. */
    void close() {
        if (!isClosed) {
            courier.noticeFreeze(node.wallMillis());
        }
        isClosed = true;
        follower.close();
    }

    /** Its actors have ended. */
    void ended() {
        close();
        courier.stop();
        run.region.dropWaiting(run, STOPPED);
    }

    /** Handles the passing of {@link Region#TICK_NANOS}, and returns {@link Courier#lateMillis}. */
    long tick() {
        long now = node.wallMillis();
        if (!isClosed) {
            courier.tick(now);
            setTimer(now);
        }
        return isClosed ? 0 : courier.lateMillis(now);
    }

    /** Runs work with the time of the wall clock, unless the slot has stopped. For any thread. */
    private void later(LongConsumer work) {
        owner.execute(() -> unlessClosed(work));
    }

    private void unlessClosed(LongConsumer work) {
        if (!isClosed) {
            long now = node.wallMillis();
            work.accept(now);
            setTimer(now);
        }
    }

    /** Later times are left to the ticks, which also notice a step of the clock. */
    private void setTimer(long now) {
        long next = courier.nextMillis();
        if (next < timerMillis && next - now <= Region.TICK_NANOS / 1_000_000) {
            timerMillis = next;
            node.timing()
                    .after(
                            Duration.ofMillis(Math.max(1, next - now)),
                            () -> later(then -> {
                                timerMillis = Courier.NEVER;
                                courier.tick(then);
                            }));
        }
    }

    /** A life has ended that was kept alive. For any thread. */
    void stopped(String id) {
        later(now -> courier.stopped(id, now));
    }

    /**
     * An entity is to be kept alive no longer. For any thread.
     *
     * @param isKept false if it is not, or if its life has begun before it could be told
     */
    void passivated(EntityContext entity, boolean isKept) {
        CompletionStage<Void> released = isKept ? store.keepAlive(entity, false) : null;
        later(now -> {
            if (!isDenied) {
                passivated.put(entity.id(), entity);
            }
            if (released != null) {
                awaitRelease(entity, released);
            } else if (isListed) {
                release(entity, now);
            }
        });
    }

    /** Most entities are never kept alive, and cause no write. */
    private void release(EntityContext entity, long now) {
        CompletionStage<Void> released = courier.mayKeep(entity.id(), now) ? run.release(entity) : null;
        if (released == null) {
            passivated.remove(entity.id(), entity);
        } else {
            awaitRelease(entity, released);
        }
    }

    private void awaitRelease(EntityContext entity, CompletionStage<Void> released) {
        released.whenComplete((done, failure) -> later(now -> {
            if (failure == null) {
                passivated.remove(entity.id(), entity);
            } else {
                node.timing().after(RELEASE_PAUSE, () -> later(then -> release(entity, then)));
            }
        }));
    }

    @Override
    public void read(EntityQuery.Due query) {
        String id = query.entity().id();
        await(
                id,
                store.read(query, EntityCodec::decodeBatch),
                (batch, now) -> courier.read(id, batch, now),
                batch -> {});
    }

    @Override
    public void write(Step step) {
        String id = step.entity().id();
        await(
                id,
                store.write(step),
                (result, now) -> courier.written(id, result, now),
                result -> courier.writtenLast(id, result));
    }

    /** @param last takes the answer instead if the slot has stopped */
    private <T> void await(String id, CompletionStage<T> answer, ObjLongConsumer<T> then, Consumer<T> last) {
        answer.whenComplete((value, failure) -> owner.execute(() -> {
            if (failure != null) {
                unlessClosed(now -> courier.failed(id, GroupClient.reasonOf(failure), now));
            } else if (isClosed) {
                last.accept(value);
            } else {
                unlessClosed(now -> then.accept(value, now));
            }
        }));
    }

    @Override
    public void deliver(String id, Item item, Step.Settlement settlement) {
        Payload message = item.value().message();
        EntityMessage.Packed packed = new EntityMessage.Packed(
                message.serializer(), message.manifest(), message.bytes().toArray(), "", message.trace());
        int depth = item.value().source().depth();
        run.region.send(run.slot, id, new EntityMessage.Stored(run, packed, settlement, depth, endingOf(id)));
    }

    @Override
    public void withdraw(String id) {
        Objects.requireNonNull(endings.get(id)).complete(Ending.GONE);
    }

    @Override
    public void keep(String id, boolean isKept) {
        if (isKept && passivated.containsKey(id)) {
            endingOf(id).complete(Ending.postponed(PASSIVATED));
        } else if (isKept) {
            run.region.send(run.slot, id, new EntityMessage.Keep(run, endingOf(id)));
        } else {
            run.region.release(run, id);
            endingOf(id).complete(Ending.SETTLED);
        }
    }

    private CompletableFuture<Ending> endingOf(String id) {
        CompletableFuture<Ending> ending = new CompletableFuture<>();
        endings.put(id, ending);
        CompletionStage<Ending> stage = ending;
        stage.thenAccept(how -> {
            if (how.kind() == Ending.Kind.FATAL) {
                // Akka then stops the node in good order, which may have closed this courier.
                owner.execute(() -> courier.convict(id));
            }
            owner.execute(() -> {
                endings.remove(id);
                if (isClosed) {
                    courier.deliveredLast(id, how);
                } else {
                    unlessClosed(now -> courier.delivered(id, how, now));
                }
            });
        });
        return ending;
    }

    @Override
    public Trials trials() {
        return node.trials;
    }

    @Override
    public Rollbacks rollbacks() {
        return ArbiterWatch.get(node.system()).rollbacks();
    }

    @Override
    public long lastingRevision() {
        return ArbiterWatch.get(node.system()).lastingRevision();
    }

    @Override
    public void gaveUp(String id, Item item, String why) {
        run.region
                .reports()
                .setAside(
                        id,
                        item.describe() + " has failed " + Item.MAX_FAILURES + " times: " + why,
                        item.losesOnlyTick());
    }

    @Override
    public void postponed(String id, String why) {
        run.region.reports().postponed(id, why);
    }

    /** Follows the keys of the slot. */
    private final class Agenda implements RangeFollower.Copy {

        private final Kv kv;

        Agenda(Kv kv) {
            this.kv = kv;
        }

        /** It counts first, since replicas of older releases know no other query. */
        @Override
        public CompletionStage<Long> read() {
            Op.Range count = new Op.Range(KeyRange.prefix(keys.pending(run.slot)), 0, 0, true, true, false);
            return kv.find(count, ReadMode.LINEARIZABLE)
                    .thenCompose(found -> found.count() == 0
                            ? CompletableFuture.completedStage(found.revision())
                            : list("", found.revision()))
                    .thenApply(revision -> {
                        isDenied = false;
                        later(this::listed);
                        return revision;
                    });
        }

        private void listed(long now) {
            if (!isListed) {
                isListed = true;
                List.copyOf(passivated.values()).forEach(entity -> release(entity, now));
            }
        }

        private CompletionStage<Long> list(String after, long revision) {
            EntityQuery query = new EntityQuery.Agenda(keys.type(), run.slot, after, node.wallMillis());
            return store.read(query, EntityCodec::decodePage).thenCompose(page -> {
                List<EntityQuery.Appointment> all = page.appointments();
                later(now -> courier.listed(page, now));
                return all.isEmpty() || follower.isClosed()
                        ? CompletableFuture.completedStage(revision)
                        : list(all.get(all.size() - 1).id(), revision);
            });
        }

        @Override
        public void changed(WatchEvent.Changed changed) {
            later(now -> courier.changed(keys, changed, now));
        }

        @Override
        public boolean goesOnAfter(Throwable failure) {
            isDenied = GroupClient.reasonOf(failure).reason() == Reason.PERMISSION_DENIED;
            return true;
        }
    }
}
