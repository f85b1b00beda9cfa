package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.durable.Courier;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Item;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.durable.Trials;
import io.murmuration.consensus.entity.Loss;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node while it runs one slot under one token, or believes that it does. */
final class Holder implements Courier.Effects {

    private static final long TICK_NANOS = 500 * DurablePlan.MILLI;
    private static final int AT_ONCE = 2;

    final int slot;
    final long session;
    final Compare guard;
    long pausedUntil;
    long cutUntil;
    long haltsUntil;
    long slowUntil;
    long arrivals;

    private final Bank bank;
    private final Courier courier;
    private final Trials trials = new Trials();
    private final Map<String, Life> lives = new TreeMap<>();

    /** The next revision for the courier; 0 while it lists the slot. */
    private long watched;

    private boolean pulls;
    private boolean hasStopped;

    Holder(Bank bank, int slot, long session, Compare guard) {
        this.bank = bank;
        this.slot = slot;
        this.session = session;
        this.guard = guard;
        courier = new Courier(bank::target, guard, AT_ONCE, bank.nowMillis(), this);
    }

    void start() {
        list("", 0);
        tick();
    }

    void leave() {
        courier.stop();
    }

    void stop() {
        hasStopped = true;
        lives.values().forEach(Life::abandon);
        lives.clear();
    }

    boolean isEmpty() {
        return courier.size() == 0 && watched != 0;
    }

    private void tick() {
        courier.tick(bank.nowMillis());
        if (bank.nowNanos() < haltsUntil || bank.oneIn(20)) {
            lives.values().forEach(life -> life.replace(bank.nowNanos() < haltsUntil));
        }
        after(bank.upTo(bank.nowNanos() < haltsUntil ? TICK_NANOS / 10 : TICK_NANOS), this::tick);
    }

    /** Runs a task on this node, when that runs. */
    void after(long nanos, Runnable task) {
        bank.after(nanos, () -> {
            if (bank.nowNanos() < pausedUntil) {
                after(pausedUntil - bank.nowNanos(), task);
            } else if (!hasStopped) {
                task.run();
            }
        });
    }

    long shortly() {
        return bank.upTo((bank.oneIn(10) ? 50 : 3) * DurablePlan.MILLI);
    }

    <T> void query(
            EntityQuery query, Function<byte[], T> decode, Consumer<T> then, Consumer<CoordinationException> failed) {
        request(() -> decode.apply(bank.query(EntityCodec.encode(query))), then, failed);
    }

    void write(Step step, Consumer<EntityCommand.Result> then, Consumer<CoordinationException> failed) {
        request(() -> counted(bank.submit(step)), then, failed);
    }

    private EntityCommand.Result counted(EntityCommand.Result result) {
        switch (result.verdict()) {
            case FENCED -> bank.count(Count.STEPS_FENCED);
            case STALE -> bank.count(Count.STEPS_STALE);
            case GONE -> bank.count(Count.STEPS_GONE);
            case DONE -> {}
        }
        return result;
    }

    /** A request that is cut off may arrive long after its sender has given it up. */
    private <T> void request(Supplier<T> atStore, Consumer<T> then, Consumer<CoordinationException> failed) {
        boolean isCut = bank.nowNanos() < cutUntil && !bank.oneIn(3);
        if (isCut) {
            var unknown = new CoordinationException(Outcome.UNKNOWN, Reason.DEADLINE, "no answer", 0);
            after(bank.upTo(DurablePlan.SECOND / 2), () -> failed.accept(unknown));
        }
        if (isCut && bank.oneIn(3)) {
            return;
        }
        bank.after(isCut ? bank.upTo(2 * DurablePlan.SECOND) : shortly(), () -> {
            Runnable answer;
            try {
                T result = atStore.get();
                answer = () -> then.accept(result);
            } catch (CoordinationException refused) {
                Invariant.SOUND.require(refused.reason() == Reason.QUOTA, refused::toString);
                bank.count(Count.STEPS_OVER_QUOTA);
                answer = () -> failed.accept(refused);
            }
            if (!isCut) {
                after(shortly(), answer);
            }
        });
    }

    private void list(String after, long firstRevision) {
        watched = 0;
        query(
                new EntityQuery.Agenda(Bank.KEYS.type(), slot, after, bank.nowMillis()),
                EntityCodec::decodePage,
                page -> {
                    courier.listed(page, bank.nowMillis());
                    long first = after.isEmpty() ? page.revision() : firstRevision;
                    List<EntityQuery.Appointment> all = page.appointments();
                    if (all.isEmpty()) {
                        watched = first + 1;
                        storeChanged();
                    } else {
                        list(all.get(all.size() - 1).id(), first);
                    }
                },
                failure -> list("", 0));
    }

    void storeChanged() {
        if (!pulls) {
            pulls = true;
            after(bank.nowNanos() < slowUntil ? bank.upTo(3 * DurablePlan.SECOND) : shortly(), this::pull);
        }
    }

    /** The watch passes on one change or all. */
    private void pull() {
        pulls = false;
        if (watched == 0) {
            return;
        } else if (watched < bank.history().compactedBelow()) {
            list("", 0);
            return;
        }
        Bytes prefix = Bank.KEYS.pending(slot);
        watched = bank.history().read(watched, bank.oneIn(2) ? 1 : Long.MAX_VALUE, (revision, changes) -> {
            List<WatchEvent.Change> own = changes.stream()
                    .filter(change -> change.entry().key().startsWith(prefix))
                    .toList();
            if (!own.isEmpty()) {
                courier.changed(Bank.KEYS, new WatchEvent.Changed(revision, own), bank.nowMillis());
            }
        });
        if (watched <= bank.history().revision()) {
            storeChanged();
        }
    }

    private Life lifeOf(String id) {
        return lives.computeIfAbsent(id, first -> new Life(bank, this, id));
    }

    /** @param before the account as the store has it now */
    void ask(String id, Order order, Account before) {
        after(
                shortly(),
                () -> lifeOf(id).arrive(order, null, (ending, answer) -> {
                    if (ending.loss() == null) {
                        bank.judge.answered(order, before, answer);
                    } else {
                        bank.judge.failed(order, ending.loss().isDropped());
                    }
                }));
    }

    @Override
    public void read(EntityQuery.Due query) {
        String id = query.entity().id();
        query(query, EntityCodec::decodeBatch, batch -> courier.read(id, batch, bank.nowMillis()), failing(id));
    }

    @Override
    public void write(Step step) {
        String id = step.entity().id();
        write(step, result -> courier.written(id, result, bank.nowMillis()), failing(id));
    }

    private Consumer<CoordinationException> failing(String id) {
        return why -> courier.failed(id, why, bank.nowMillis());
    }

    @Override
    public void deliver(String id, Item item, Step.Settlement settlement) {
        Order order = orderOf(item);
        Consumer<Ending> delivered = ending -> after(shortly(), () -> courier.delivered(id, ending, bank.nowMillis()));
        after(shortly(), () -> {
            if (id.equals(Account.NOTES)) {
                bank.judge.noted(order);
                delivered.accept(Ending.HANDLED);
            } else if (id.startsWith(Saga.PLAIN)) {
                handlePlain(id, item, settlement, delivered);
            } else if (order.kind() == Order.Kind.FATAL) {
                bank.end(this);
            } else {
                lifeOf(id).arrive(order, settlement, (ending, answer) -> delivered.accept(ending));
            }
        });
    }

    /** A plain entity calls {@code send}, and confirms its message when that is stored. */
    private void handlePlain(String id, Item item, Step.Settlement settlement, Consumer<Ending> delivered) {
        Order order = orderOf(item);
        EntityCommand.Send send = Saga.handlePlain(id, order, bank);
        if (send == null) {
            bank.judge.plainSagaEnded(order);
            delivered.accept(Ending.HANDLED);
            return;
        }
        var call = new EntityCommand.Call(
                bank.target(id).sender(), item.value().source().depth(), EntityCommand.Room.of(settlement, true), send);
        request(
                () -> bank.submit(call),
                stored -> delivered.accept(Ending.HANDLED),
                why -> delivered.accept(Ending.postponed(Loss.unknown(why.reason(), why.toString()))));
    }

    private static Order orderOf(Item item) {
        return Order.parse(item.value().message().bytes().utf8());
    }

    @Override
    public void withdraw(String id) {
        throw new IllegalStateException(id + " is durable");
    }

    @Override
    public void keep(String id, boolean isKept) {
        throw new IllegalStateException(id + " has not asked to be kept alive");
    }

    @Override
    public Trials trials() {
        return trials;
    }

    @Override
    public void gaveUp(String id, Item item, String why) {
        bank.note(toString(), "gives up " + item.value().message().bytes().utf8());
    }

    @Override
    public void postponed(String id, String why) {
        bank.message(() -> this + " postpones " + id + ": " + why);
    }

    @Override
    public String toString() {
        return "slot " + slot + " under " + guard.number();
    }
}
