package io.murmuration.services.internal;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.health.DampedInstances;
import io.murmuration.services.health.Damping;
import io.murmuration.services.health.HealthTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a node has registered: decides when their checks run, and what is written to
 * the catalogue. All of them are bound to one session, with which they vanish. If it is lost while
 * the node lives, they are written again under a new one.
 *
 * <p>Input and time go in, effects come out. After one or several inputs, and after {@link
 * #waitNanos}, its owner calls {@link #proceed}. Single-threaded.
 */
public final class Registry {

    /** What the owner does for the registry. */
    public interface Effects {

        /** Opens a session. {@link Registry#opened} or {@link Registry#notOpened} follows. */
        void open();

        /** Runs a check. {@link Registry#checked} follows. */
        void check(OwnInstance own, int check);

        /**
         * Executes a transaction under this session. {@link Registry#written} or {@link
         * Registry#notWritten} follows.
         */
        void write(long session, Txn txn);

        /** An instance has another health, which will be written. */
        void healthChanged(ServiceInstance instance);

        /**
         * Passes what is in rotation of a service to {@link Registry#inRotation}, now and after
         * each change, until {@link #unfollow}.
         */
        void follow(String service);

        void unfollow(String service);

        /** Nothing can be written at the moment. Called once for the same reason in a row. */
        void problem(String reason);
    }

    /**
     * The settings.
     *
     * @param writeInterval shortest time between two writes of changes of health
     */
    public record Settings(Damping damping, int parallelChecks, Duration writeInterval) {}

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Time between two checks of a program that has not passed any yet. */
    private static final Duration STARTING = Duration.ofSeconds(1);

    /** Instances of one node: as many as a session can have keys. */
    private static final int MOST = 50_000;

    private final Settings settings;
    private final Effects effects;
    private final SplittableRandom random;
    private final Set<OwnInstance> all = new LinkedHashSet<>();
    private final Map<Bytes, OwnInstance> byKey = new LinkedHashMap<>();
    private final PendingWrites writes;
    private final CheckPlan plan;
    private final DampedInstances<OwnInstance> heldBack = new DampedInstances<>();
    private OwnInstance.@Nullable Identity identity;

    /** The writes of the transaction that is on its way. */
    private List<PendingWrites.Write> sent = List.of();

    /** The session of all instances; 0 = none is open. */
    private long session;

    private boolean opening;

    /** When to open a session again after a failure. */
    private long openNanos;

    private String problem = "";
    private boolean stopped;

    public Registry(Settings settings, Effects effects, long seed, long nowNanos) {
        this.settings = settings;
        this.effects = effects;
        random = new SplittableRandom(seed);
        writes = new PendingWrites(nowNanos);
        plan = new CheckPlan(settings.parallelChecks());
        openNanos = nowNanos;
    }

    /** Returns the number of instances. */
    public int size() {
        return byKey.size();
    }

    /** Returns how many checks are late, because too many run. */
    public int late() {
        return plan.late();
    }

    /** Does what is due. */
    public void proceed(long nowNanos, int members) {
        for (CheckPlan.Due due = plan.nextMoment(nowNanos); due != null; due = plan.nextMoment(nowNanos)) {
            due.own().planned = false;
            HealthTracker tracker = due.own().tracker;
            if (tracker != null && !due.own().ended) {
                changed(due.own(), tracker, tracker.tick(nowNanos), nowNanos);
            }
        }
        for (CheckPlan.Due due = plan.nextCheck(); due != null; due = plan.nextCheck()) {
            effects.check(due.own(), due.check());
        }
        if (needsSession() && nowNanos - openNanos >= 0) {
            opening = true;
            effects.open();
        }
        if (session != 0 && writes.waitNanos(nowNanos) <= 0) {
            write(nowNanos, members);
        }
    }

    private boolean needsSession() {
        return session == 0 && !opening && !stopped && (!all.isEmpty() || writes.size() > 0);
    }

    /**
     * Returns after which time {@link #proceed} has something to do; {@code Long.MAX_VALUE} = after
     * the next input.
     */
    public long waitNanos(long nowNanos) {
        long wait = Math.min(plan.waitNanos(nowNanos), session == 0 ? Long.MAX_VALUE : writes.waitNanos(nowNanos));
        return needsSession() ? Math.min(wait, Math.max(0, openNanos - nowNanos)) : wait;
    }

    /** Registers an instance. */
    public void register(OwnInstance own, long nowNanos) {
        if (stopped) {
            own.registered.completeExceptionally(new IllegalStateException("this node is shutting down"));
            return;
        }
        own.tracker = new HealthTracker(own.definition.checks(), settings.damping(), nowNanos);
        all.add(own);
        if (session != 0) {
            begin(own, nowNanos);
        }
    }

    /** The session is open. */
    void opened(long opened, OwnInstance.Identity of, long nowNanos) {
        opening = false;
        session = opened;
        identity = of;
        List.copyOf(all).forEach(own -> begin(own, nowNanos));
    }

    /**
     * The session is open.
     *
     * @param node name of this node, {@code uid} of its process, and its address
     */
    public void opened(long opened, String node, long uid, String address, long nowNanos) {
        opened(opened, new OwnInstance.Identity(node, uid, address, ""), nowNanos);
    }

    /** The session could not be opened. */
    public void notOpened(String why, long nowNanos) {
        opening = false;
        openNanos = nowNanos + RETRY_NANOS;
        problem(why);
    }

    /** A session has ended. */
    public void lost(long ended) {
        if (ended == session && session != 0) {
            session = 0;
            problem("their session has ended");
        }
    }

    /** Writes an instance for the first time, or again under a new session. */
    private void begin(OwnInstance own, long now) {
        HealthTracker tracker = Objects.requireNonNull(own.tracker);
        ServiceInstance instance = own.instance;
        boolean first = instance == null;
        if (instance == null) {
            instance = OwnInstance.instance(
                    own.definition, Objects.requireNonNull(identity), tracker.health(), tracker.reason());
            Bytes key = keyOf(instance);
            String problem = problem(instance);
            if (!problem.isEmpty()) {
                all.remove(own);
                own.ended = true;
                own.registered.completeExceptionally(new IllegalStateException(problem));
                return;
            }
            instance = own.shown(instance, tracker, Objects.requireNonNull(identity));
            own.instance = instance;
            byKey.put(key, own);
        }
        ServiceInstance known = instance;
        own.storedBytes = 0;
        writes.urgent(keyOf(known), own.encode(known), () -> own.registered.complete(known));
        if (first) {
            for (int check = 0; check < own.definition.checks().size(); check++) {
                if (CheckPlan.isTimed(own.definition.checks().get(check))) {
                    plan.add(new CheckPlan.Due(now, own, check));
                }
            }
            planMoment(own, tracker, now);
        }
    }

    private String problem(ServiceInstance instance) {
        if (instance.address().isEmpty()) {
            return "this process is no member, so others do not know its address: give the instance an address";
        }
        return byKey.size() >= MOST
                ? "this node has registered " + MOST + " instances, the maximum: spread them over more nodes"
                : "";
    }

    private static Bytes keyOf(ServiceInstance instance) {
        return InstanceCodec.key(instance.service(), instance.id());
    }

    /** Removes an instance from the catalogue; {@code done} is completed then. */
    public void deregister(OwnInstance own, CompletableFuture<Void> done) {
        ServiceInstance instance = own.instance;
        own.ended = true;
        if (all.remove(own) && instance != null) {
            notHeldBack(own);
            byKey.remove(keyOf(instance));
            writes.urgent(keyOf(instance), null, () -> done.complete(null));
        } else {
            done.complete(null);
        }
        own.registered.completeExceptionally(new CancellationException("the registration was closed"));
    }

    /** The program reports the health of its instance. */
    public void report(OwnInstance own, Health health, String reason, long nowNanos) {
        List<Check> checks = own.definition.checks();
        for (int check = 0; check < checks.size(); check++) {
            if (checks.get(check).kind() == Check.Kind.TTL) {
                take(own, check, health, reason, nowNanos);
            }
        }
    }

    /**
     * A check has a result.
     *
     * @param ran whether {@link Effects#check} has asked for it
     */
    public void checked(OwnInstance own, int check, CheckRunner.Result result, boolean ran, long nowNanos) {
        take(own, check, result.health(), result.reason(), nowNanos);
        if (ran) {
            plan.ended();
            plan.add(new CheckPlan.Due(nowNanos + wait(own, check), own, check));
        }
    }

    /** Sets why an instance is critical whatever its checks say; empty to let them decide again. */
    void withhold(OwnInstance own, String reason, CompletableFuture<Void> done) {
        own.withheld = reason;
        writeAtOnce(own, done);
    }

    /** Replaces what the owner of an instance has stated. */
    void state(OwnInstance own, OwnInstance.Stated stated, CompletableFuture<Void> done) {
        own.stated = stated;
        writeAtOnce(own, done);
    }

    private void writeAtOnce(OwnInstance own, CompletableFuture<Void> done) {
        ServiceInstance instance = own.instance;
        if (instance == null || own.ended) {
            var _ = own.registered.whenComplete((written, failure) -> done.complete(null));
            return;
        }
        ServiceInstance next =
                own.shown(instance, Objects.requireNonNull(own.tracker), Objects.requireNonNull(identity));
        own.instance = next;
        if (next.health() != instance.health() || (own.stated == null && !next.equals(instance))) {
            effects.healthChanged(next);
        }
        writes.urgent(keyOf(next), own.encode(next), () -> done.complete(null));
    }

    /**
     * Returns the time until a check runs again. A program that is starting is checked more often.
     */
    private long wait(OwnInstance own, int check) {
        long interval = own.definition.checks().get(check).interval().toNanos();
        if (own.tracker != null && own.tracker.isStarting(check)) {
            return Math.min(interval, STARTING.toNanos());
        }
        // The first interval is shorter by chance, so that instances of one start are not checked
        // together.
        boolean first = !own.spread;
        own.spread = true;
        return first ? interval / 2 + random.nextLong(interval / 2) : interval;
    }

    private void take(OwnInstance own, int check, Health health, String reason, long now) {
        HealthTracker tracker = own.tracker;
        if (tracker != null && !own.ended) {
            changed(own, tracker, tracker.result(check, health, reason, now), now);
        }
    }

    /**
     * Writes the health of an instance if it has changed, and plans when time alone may change it.
     */
    private void changed(OwnInstance own, HealthTracker tracker, boolean changed, long now) {
        ServiceInstance instance = own.instance;
        if ((releasedIfNeeded(own, tracker) || changed) && instance != null && own.withheld.isEmpty()) {
            ServiceInstance next = own.shown(instance, tracker, Objects.requireNonNull(identity));
            own.instance = next;
            effects.healthChanged(next);
            writes.change(keyOf(next), own.encode(next));
        }
        planMoment(own, tracker, now);
    }

    /** Takes back an instance that is held back if clients have no other; returns whether. */
    private boolean releasedIfNeeded(OwnInstance own, HealthTracker tracker) {
        ServiceInstance instance = own.instance;
        boolean needed = false;
        if (instance != null && tracker.isHeldBack()) {
            if (heldBack.add(instance.service(), own)) {
                effects.follow(instance.service());
            }
            needed = heldBack.isNeeded(instance.service(), instance.id());
        }
        if (needed) {
            tracker.release();
        }
        if (!tracker.isHeldBack()) {
            notHeldBack(own);
        }
        return needed;
    }

    private void notHeldBack(OwnInstance own) {
        if (heldBack.remove(own.definition.service(), own)) {
            effects.unfollow(own.definition.service());
        }
    }

    /** Clients have these instances of a service that is followed. */
    public void inRotation(ServiceView view, long nowNanos) {
        for (OwnInstance own : heldBack.update(view)) {
            changed(own, Objects.requireNonNull(own.tracker), false, nowNanos);
        }
    }

    private void planMoment(OwnInstance own, HealthTracker tracker, long now) {
        long wait = tracker.waitNanos(now);
        if (wait != Long.MAX_VALUE && (!own.planned || now + wait - own.plannedNanos < 0)) {
            own.planned = true;
            own.plannedNanos = now + wait;
            plan.add(new CheckPlan.Due(own.plannedNanos, own, -1));
        }
    }

    private void write(long now, int members) {
        sent = writes.hasAhead()
                ? writes.takeAhead(this::brief)
                : writes.take(now, PendingWrites.spacing(settings.writeInterval(), members));
        if (sent.isEmpty()) {
            return;
        }
        List<Op> ops = new ArrayList<>();
        for (PendingWrites.Write write : sent) {
            Bytes value = write.value();
            ops.add(
                    value == null
                            ? new Op.Delete(KeyRange.single(write.key()), false)
                            : new Op.Put(write.key(), value, session, false));
        }
        effects.write(session, new Txn(List.of(), ops, List.of()));
    }

    private boolean isStored(Bytes key) {
        OwnInstance own = byKey.get(key);
        return own != null && own.storedBytes > 0;
    }

    private @Nullable Bytes brief(Bytes key) {
        OwnInstance own = byKey.get(key);
        return own == null ? null : own.brief();
    }

    /** The transaction was committed. */
    public void written() {
        for (PendingWrites.Write write : sent) {
            OwnInstance own = byKey.get(write.key());
            if (own != null) {
                own.storedBytes = write.value() == null ? 0 : write.value().size();
            }
        }
        writes.written(sent);
        if (!writes.isAhead()) {
            problem = "";
        }
    }

    /** The transaction under this session has failed, or nobody knows. It is repeated. */
    public void notWritten(long under, CoordinationException why, long nowNanos) {
        if (why.reason() == Reason.QUOTA) {
            writes.refused(sent, this::isStored, nowNanos);
        } else {
            writes.failed(sent, nowNanos);
        }
        problem(String.valueOf(why.getMessage()));
        if (why.reason() == Reason.UNKNOWN_SESSION) {
            lost(under);
        }
    }

    /** Tells a problem once, until it is over or another. */
    private void problem(String reason) {
        // The reason for a full store names the store's size, which changes.
        String kind = reason.replaceAll("[0-9]+", "");
        if (!kind.equals(problem)) {
            effects.problem(reason);
            problem = kind;
        }
    }

    /** Forgets all instances, which vanish with the session. Later registrations fail. */
    public void stop() {
        stopped = true;
        all.forEach(own -> {
            own.ended = true;
            notHeldBack(own);
        });
        all.clear();
        byKey.clear();
        session = 0;
    }
}
