package io.murmuration.lab.durable;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.durable.EntityQuery;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Target;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.store.History;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** The store, the clients of the accounts, and the faults. */
final class Bank extends PlannedCluster<DurablePlan> {

    static final EntityKeys KEYS = new EntityKeys("account");

    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long TTL_NANOS = 2 * DurablePlan.SECOND;
    private static final long RECOVERY_NANOS = 600 * DurablePlan.SECOND;

    /** Twice what a step writes beside the state. */
    private static final long STEP_BYTES = 1_500;

    /** What a burst of sagas may store, and the margin of a full store. */
    private static final long BURST_BYTES = 8_000;

    private static final long MARGIN_BYTES = 3_000;

    final Judge judge = new Judge(this);
    private final SplittableRandom random = simulation().random("bank");
    private final Set<Long> sessions = new TreeSet<>();
    private final Map<Long, Integer> failures = new TreeMap<>();

    /** All that have not stopped, also those whose slots have moved. */
    private final List<Holder> holders = new ArrayList<>();

    private final Map<Integer, Holder> current = new TreeMap<>();
    private Store store = new Store(sessions::contains);
    private long numbered;
    private long quotaFullUntil;
    private long storeFullUntil;

    /** The size of the store at which it is full, until then. */
    private long fullBytes;

    private long quotaBytes;
    private long failingUntil;
    private long downUntil;
    private int sending;

    Bank(DurablePlan plan, Timeline timeline) {
        super(plan, timeline);
    }

    @Override
    protected void run() {
        try {
            for (int slot = 0; slot < plan().slots(); slot++) {
                start(slot);
            }
            order();
            long lastNanos = DurablePlan.FAULTS_NANOS;
            for (Fault<Trouble> fault : plan().faults()) {
                after(fault.atNanos(), () -> strike(fault));
                lastNanos = Math.max(lastNanos, fault.atNanos() + fault.lengthNanos());
            }
            // Late requests have arrived by then.
            simulation().runUntil(lastNanos + 5 * TTL_NANOS);
            settle(Invariant.PROGRESS);
            finish();
            runSagas();
        } finally {
            tally().add(Tally.Common.EVENTS, simulation().events());
        }
    }

    private void settle(Invariant rule) {
        long untilNanos = nowNanos() + RECOVERY_NANOS;
        while (!isSettled()) {
            rule.require(
                    nowNanos() < untilNanos,
                    () -> "left: " + read(KEYS.pending()).size());
            simulation().runUntil(nowNanos() + DurablePlan.SECOND);
        }
    }

    /** A burst fills the quota of the type or the store, and neither gets larger again. */
    private void runSagas() {
        quotaFullUntil = 0;
        storeFullUntil = 0;
        if (oneIn(2)) {
            quotaBytes = BURST_BYTES
                    + EntityCodec.decodeUsage(query(EntityCodec.encode(new EntityQuery.Count(KEYS.type()))))
                            .bytes();
        } else {
            storeFullUntil = Long.MAX_VALUE;
            fullBytes = BURST_BYTES + store.footprint().takenBytes();
        }
        long desks = 1 + upTo(oneIn(2) ? 2 : 50);
        long accepted = runBurst(Saga.DESK, desks);
        judge.sagasEnded(
                accepted, account(Saga.STOCK), read(KEYS.state(Saga.DESK)).size());
        judge.plainSagasEnded(runBurst(Saga.PLAIN + Saga.DESK, desks));
    }

    /** Stores orders until one is refused, and returns their number when nothing is left. */
    private long runBurst(String desk, long desks) {
        long accepted = 0;
        try {
            for (; ; accepted++) {
                submit(send(desk + upTo(desks), new Order(Order.Kind.PLACE, ++numbered, "", 0), ""));
            }
        } catch (CoordinationException full) {
            Invariant.SOUND.require(full.reason() == Reason.QUOTA, full::toString);
        }
        settle(Invariant.DRAINS);
        return accepted;
    }

    private boolean isSettled() {
        return sending == 0
                && read(KEYS.pending()).isEmpty()
                && current.size() == plan().slots()
                && current.values().stream().allMatch(Holder::isEmpty);
    }

    private void finish() {
        Map<String, Account> accounts = new TreeMap<>();
        for (int number = 0; number < plan().accounts(); number++) {
            accounts.put("a" + number, account("a" + number));
        }
        List<Order> dead = read(KEYS.dead()).stream()
                .map(entry -> Order.parse(
                        Pending.decode(entry.value()).message().bytes().utf8()))
                .toList();
        judge.finish(accounts, dead);
    }

    private List<KeyValue> read(Bytes prefix) {
        return StoreCodec.decodeRange(query(StoreCodec.encode(Op.Range.of(KeyRange.prefix(prefix)))))
                .entries();
    }

    private Account account(String id) {
        List<KeyValue> found = read(KEYS.state(id));
        return Account.of(found.isEmpty() ? null : found.get(0).value());
    }

    private void order() {
        if (nowNanos() >= DurablePlan.FAULTS_NANOS) {
            return;
        }
        after(upTo(oneIn(3) ? DurablePlan.MILLI : 200 * DurablePlan.MILLI), this::order);
        String id = anyAccount();
        Order order = anyOrder();
        if (order.isBad() || (order.kind() != Order.Kind.READ && oneIn(3))) {
            sending++;
            store(id, order);
            return;
        }
        // A client may not have heard yet that the slot has moved.
        List<Holder> known =
                holders.stream().filter(each -> each.slot == slotOf(id)).toList();
        if (!known.isEmpty()) {
            known.get(random.nextInt(known.size())).ask(id, order, account(id));
        }
    }

    private String anyAccount() {
        return "a" + random.nextInt(plan().accounts());
    }

    private Order anyOrder() {
        String name = "r" + random.nextInt(2);
        int choice = random.nextInt(plan().has(DurablePlan.Feature.REMINDERS) ? 12 : 7);
        if (plan().has(DurablePlan.Feature.POISON) && oneIn(40)) {
            return new Order(oneIn(4) ? Order.Kind.FATAL : Order.Kind.POISON, ++numbered, "", 0);
        }
        return switch (choice) {
            case 0, 1, 2 -> new Order(Order.Kind.READ, ++numbered, "", 0);
            case 7, 8, 9 -> new Order(Order.Kind.REMIND, ++numbered, name, nowMillis() + upTo(oneIn(2) ? 20 : 3_000));
            case 10 -> new Order(Order.Kind.FORGET, ++numbered, name, 0);
            case 11 -> new Order(Order.Kind.REPEAT, ++numbered, name, 1 + upTo(3));
            default -> new Order(Order.Kind.TRANSFER, ++numbered, anyAccount(), 1 + upTo(100));
        };
    }

    /** A client repeats a message under its id until it hears that it is stored. */
    private void store(String id, Order order) {
        try {
            if (nowNanos() >= downUntil) {
                submit(send(id, order, "order " + order.number()));
                if (!oneIn(4)) {
                    judge.stored(order);
                    sending--;
                    return;
                }
                count(Count.REPEATED_SENDS);
            }
        } catch (CoordinationException refused) {
            Invariant.SOUND.require(refused.reason() == Reason.QUOTA, refused::toString);
        }
        after(upTo(DurablePlan.SECOND), () -> store(id, order));
    }

    EntityCommand.Send send(String id, Order order, String messageId) {
        return new EntityCommand.Send(target(id), messageId, order.payload(), nowMillis());
    }

    Target target(String id) {
        return new Target(KEYS.type(), plan().slots(), nowNanos() < quotaFullUntil ? smallQuota() : quotaBytes, id);
    }

    /** Returns a quota that all accounts together exceed, and into which each step fits. */
    private long smallQuota() {
        return STEP_BYTES
                + read(KEYS.states()).stream()
                        .mapToLong(state -> state.value().size())
                        .max()
                        .orElse(0);
    }

    private int slotOf(String id) {
        return EntityKeys.slotOf(Bytes.of(id), plan().slots());
    }

    /** Returns whether the handler throws for this order now. */
    boolean fails(Order order) {
        return order.kind() == Order.Kind.POISON
                || (nowNanos() < failingUntil && failures.merge(order.number(), 1, Integer::sum) <= 2);
    }

    private void strike(Fault<Trouble> fault) {
        Holder holder = current.get(Math.floorMod(fault.choice(), plan().slots()));
        if (holder == null) {
            return;
        }
        tally().add(fault.kind());
        note(holder.toString(), fault.kind().toString());
        long until = nowNanos() + fault.lengthNanos();
        switch (fault.kind()) {
            case MOVE -> {
                holder.leave();
                stop(holder, DurablePlan.SECOND / 10, fault.lengthNanos());
            }
            case CRASH -> stop(holder, TTL_NANOS, fault.lengthNanos());
            case PAUSE, STORE_CUT -> silence(holder, fault, until);
            case LIVES_HALTED -> holder.haltsUntil = until;
            case SLOW_WATCH -> holder.slowUntil = until;
            case SCALE_TO_ZERO -> scaleToZero(fault.lengthNanos());
            case QUOTA_FULL -> fill(fault, until);
            case FAILING_HANDLERS -> failingUntil = until;
        }
    }

    private void fill(Fault<Trouble> fault, long until) {
        if (Math.floorMod(fault.choice(), 4) == 0) {
            quotaFullUntil = Math.max(quotaFullUntil, until);
        } else {
            storeFullUntil = Math.max(storeFullUntil, until);
            fullBytes = store.footprint().takenBytes();
        }
    }

    /** An order ends the process of its node, which is soon started again. */
    void end(Holder holder) {
        note(holder.toString(), "is ended by an order");
        count(Count.NODES_ENDED);
        stop(holder, upTo(TTL_NANOS), 0);
    }

    private void silence(Holder holder, Fault<Trouble> fault, long until) {
        if (fault.kind() == Trouble.PAUSE) {
            holder.pausedUntil = Math.max(holder.pausedUntil, until);
        } else {
            holder.cutUntil = until;
        }
        if (fault.lengthNanos() > TTL_NANOS) {
            after(TTL_NANOS, () -> expire(holder, 0));
            after(fault.lengthNanos() + TTL_NANOS, () -> stop(holder, 0, 0));
        }
    }

    private void stop(Holder holder, long expiryNanos, long restartNanos) {
        holder.stop();
        holders.remove(holder);
        after(expiryNanos, () -> expire(holder, restartNanos));
    }

    private void expire(Holder holder, long restartNanos) {
        if (sessions.remove(holder.session)) {
            store.sessionsEnded(applied(), new long[] {holder.session});
            current.remove(holder.slot);
            after(restartNanos, () -> start(holder.slot));
        }
    }

    private void scaleToZero(long lengthNanos) {
        downUntil = nowNanos() + lengthNanos;
        List.copyOf(holders).forEach(holder -> stop(holder, 0, lengthNanos));
        apply(StoreCodec.encodeCompact(store.revision()));
        Store restored = new Store(sessions::contains);
        restored.restore(store.freeze());
        store = restored;
    }

    private void start(int slot) {
        long session = ++numbered;
        sessions.add(session);
        String election = "_slot/" + KEYS.type() + "/" + slot;
        Grant grant = LockMessages.decode(
                apply(LockMessages.encode(Acquire.candidate(election, 0, Bytes.EMPTY, session, Bytes.of("node")))));
        Holder holder = new Holder(this, slot, session, Compare.leads(election, grant.token()));
        tally().add(Count.MOVES, nowNanos() == 0 ? 0 : 1);
        note(holder.toString(), "starts");
        holders.add(holder);
        current.put(slot, holder);
        holder.start();
    }

    private Applied applied() {
        return new Applied(store.revision() + 1, nowNanos(), nowMillis(), 0);
    }

    /** Applies a command if a leader would admit it. */
    EntityCommand.Result submit(EntityCommand command) {
        byte[] bytes = EntityCodec.encode(command);
        if (nowNanos() < storeFullUntil) {
            Growth growth = store.footprint().growth(ByteBuffer.wrap(bytes), false);
            long room = fullBytes
                    + growth.sharedBytes(MARGIN_BYTES)
                    - store.footprint().takenBytes();
            if (growth.bytes() > Math.max(0, room)) {
                throw CoordinationException.refused(Reason.QUOTA, "the store is full");
            }
        }
        return EntityCodec.decodeResult(apply(bytes));
    }

    private byte[] apply(byte[] command) {
        byte[] answer = store.apply(applied(), ByteBuffer.wrap(command));
        simulation().trace().add(store.hash());
        holders.forEach(Holder::storeChanged);
        return answer;
    }

    byte[] query(byte[] query) {
        return store.query(ByteBuffer.wrap(query));
    }

    long takenBytes() {
        return store.footprint().takenBytes();
    }

    History history() {
        return store;
    }

    long nowMillis() {
        return START_MILLIS + nowNanos() / DurablePlan.MILLI;
    }

    void after(long nanos, Runnable task) {
        simulation().at(nowNanos() + nanos, (kind, value) -> task.run(), 0, 0);
    }

    long upTo(long bound) {
        return random.nextLong(bound);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    void count(Count what) {
        tally().add(what);
    }
}
