package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.bootstrap.Rollbacks;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the reminders and stored messages of one slot, for as long as that runs on this node
 * under one token.
 *
 * <p>It keeps only when each entity has something due. That time is never too late, and may be too
 * early: at that time it <em>visits</em> the entity, which means that it reads what is due and
 * delivers one item after the other. So a backlog stays in the store, and whatever goes wrong ends
 * with another visit.
 *
 * <p>An item may end the process that handles it, and then would end that of each next holder of
 * the slot. So one that the former holder may have been handling is <em>on trial</em>: a failure is
 * stored before its delivery, and taken back if it only has to wait. {@link Trials} keeps it apart
 * from other such items, and remembers the failure if that cannot be taken back.
 *
 * <p>In a <em>crash loop</em>, each crash takes the whole store back to a backup. The first trial
 * of a visit then waits until a backup has its failure. If that failure is found again, any item of
 * the visit may be the cause, so each of them is tried like that. {@link Suspects} keeps the
 * items of other entities from taking its success back.
 *
 * <p>A message whose effect finds no room in the store lets those of other senders pass that are
 * {@linkplain Pending.Source#depth deeper}, since they finish work and may free the room.
 * Reminders pass it too, and one that waits in a stash, or for a retry, its trial or another
 * release. The item keeps its {@link Shortage}, and comes again by a trial that the store admits
 * only with room.
 *
 * <p>Pure and single-threaded; times are those of the wall clock.
 */
public final class Courier {

    /** The time of something that is not due. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Actions of the courier. They must not call back. */
    public interface Effects {

        /** Reads linearizably; answered by {@link #read} or {@link #failed}. */
        void read(EntityQuery.Due query);

        /**
         * Passes an item to its entity, which starts if need be; answered by {@link #delivered}.
         */
        void deliver(String id, Item item, Step.Settlement settlement);

        /**
         * The item that a plain entity has yet to handle or confirm is stored no longer; answered
         * by {@link #delivered}, unless that is under way.
         */
        void withdraw(String id);

        /** Tells an entity whether it is kept alive; answered by {@link #delivered}. */
        void keep(String id, boolean isKept);

        /** Answered by {@link #written} or {@link #failed}. */
        void write(Step step);

        /** Returns those of this process. */
        Trials trials();

        default Rollbacks rollbacks() {
            return Rollbacks.NONE;
        }

        /** Returns the revision that the next crash of a crash loop leaves; else {@link #NEVER}. */
        default long lastingRevision() {
            return NEVER;
        }

        /** An item has failed for the last time. */
        void gaveUp(String id, Item item, String why);

        /** The items of an entity have to wait. */
        void postponed(String id, String why);
    }

    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final int MAX_DOUBLINGS = 6;

    /**
     * A visit that takes longer leaves its place to others: a slow entity holds none of them up.
     */
    private static final long SLOW_MILLIS = 1_000;

    private static final String ENDS_NODES = "its node has ended or frozen each time before it was handled";

    private static final String IN_CRASH_LOOP =
            "all instances have crashed repeatedly, so what may be the cause waits for the next backup";

    private static final String ANOTHER_IS_TRIED =
            "all instances have crashed repeatedly, so it waits while what may be the cause is tried alone";

    /** The process was frozen if it has not ticked for so long. */
    private static final long FROZEN_MILLIS = 3_000;

    /** An entity that is kept alive has failed again if it ends within this time. */
    private static final long STABLE_MILLIS = 60_000;

    /** A clock that goes back by less only delays the visits by as much. */
    private static final long STEP_MILLIS = 1_000;

    /**
     * When an entity is visited next.
     *
     * @param sinceMillis since when it has had something due; {@link #NEVER} if it has not
     * @param pauses visits in a row that had to be repeated
     */
    private record Appointment(long dueMillis, String id, long sinceMillis, int pauses) {}

    /** An entity that is kept alive. */
    private static final class Kept {
        boolean runs;
        long startedMillis;
        long restartMillis;
        int restarts;
    }

    /** What is stored about the failure of an item in advance. */
    private enum Trial {
        NONE,
        /** It is being written. */
        OPENING,
        /** It is written, and waits for a backup. */
        UNSAVED,
        OPEN,
        /** It is being taken back. */
        CLOSING
    }

    private static final class Visit {
        final String id;
        final long sinceMillis;
        final int pauses;
        final ArrayDeque<Item> items = new ArrayDeque<>();

        /** The revision of its read; 0 before that. */
        long revision;

        long nextMillis = NEVER;

        /** The first time that a read has named which was still to come. */
        long laterMillis = NEVER;

        long deliveredMillis;
        boolean mustRepeat;
        boolean hasProgressed;
        boolean hasPassedMessage;

        /** The revision of the last deletion among the keys of a plain entity. */
        long deletedRevision;

        /** Whether its item was deleted, at a plain entity. */
        boolean isWithdrawn;

        /** The depth up to which messages wait with its item, if other items may pass that. */
        int heldDepth = EntityQuery.Due.NONE_HELD;

        /** Whether it has gone on to the items that pass a message which waits. */
        boolean isPassing;

        /**
         * The item that is delivered or written; null during a read, or the end of a keep-alive.
         */
        @Nullable
        Item item;

        /** Why the item has failed, while that is written. */
        @Nullable
        String error;

        Trial trial = Trial.NONE;

        /** Whether a trial of it has begun. */
        boolean hasTried;

        /** Whether each of its trials waits for a backup, in a crash loop. */
        boolean isCareful;

        /** Whether a crash now would take back the success of a retry, in a crash loop. */
        boolean followsRetry;

        /** Whether all other entities wait for it, in a crash loop. */
        boolean hasTurn;

        /** Whether it waits for its own turn, which the others then wait for. */
        boolean awaitsTurn;

        /** The names of its items that wait for another release. */
        Set<Bytes> tooNew = new LinkedHashSet<>();

        /** Whether it is among the {@link Trials} of its node. */
        boolean takesRoom;

        Visit(String id, long sinceMillis, int pauses) {
            this.id = id;
            this.sinceMillis = sinceMillis;
            this.pauses = pauses;
        }
    }

    private final Function<String, Target> targets;
    private final Compare guard;
    private final int atOnce;
    private final Effects effects;
    private final TreeSet<Appointment> agenda =
            new TreeSet<>(Comparator.comparingLong(Appointment::dueMillis).thenComparing(Appointment::id));
    private final Map<String, Appointment> byId = new LinkedHashMap<>();
    private final Map<String, Visit> visits = new LinkedHashMap<>();
    private final Map<String, Kept> kept = new LinkedHashMap<>();

    /** The visits that take one of the places. */
    private final Set<Visit> placed = new LinkedHashSet<>();

    /** The visits whose trial is {@link Trial#UNSAVED}, the oldest first. */
    private final ArrayDeque<Visit> unsaved = new ArrayDeque<>();

    /** The entities that wait for room among the trials, with the failures of their items. */
    private final Map<String, Integer> withoutRoom = new LinkedHashMap<>();

    /**
     * The items that wait for another release between two visits. They keep their failures, as they
     * may end its nodes. Trials out of their turn would only count the crashes of other items.
     */
    private final Map<String, Set<Bytes>> tooNew = new LinkedHashMap<>();

    /** The appointments of visits that are repeated, the oldest first. */
    private final TreeSet<Appointment> repeated =
            new TreeSet<>(Comparator.comparingLong(Appointment::sinceMillis).thenComparing(Appointment::id));

    /** What has not changed since this revision is from a former holder of the slot. */
    private long inheritedRevision;

    private long startMillis;
    private long tickedMillis;

    /**
     * @param targets returns the entity of an id
     * @param atOnce the limit for visits that are under way and not slow
     */
    public Courier(Function<String, Target> targets, Compare guard, int atOnce, long nowMillis, Effects effects) {
        this.targets = targets;
        this.guard = guard;
        this.atOnce = atOnce;
        this.effects = effects;
        startMillis = nowMillis;
        tickedMillis = nowMillis;
    }

    /** Takes a page of the slot's agenda. The changes since the first page must follow. */
    public void listed(EntityQuery.Page page, long nowMillis) {
        inheritedRevision = inheritedRevision == 0 ? page.revision() : inheritedRevision;
        page.appointments().forEach(each -> expect(each.id(), each.dueMillis(), nowMillis));
        tick(nowMillis);
    }

    /** Takes the changes of the slot's keys at one revision. */
    public void changed(EntityKeys keys, WatchEvent.Changed changed, long nowMillis) {
        for (WatchEvent.Change change : changed.changes()) {
            String id = keys.idOfPending(change.entry().key());
            Visit visit = visits.get(id);
            if (visit != null && changed.revision() <= visit.revision) {
                continue;
            }
            if (visit != null) {
                changed(visit, change, changed.revision());
            }
            if (!change.isDelete()) {
                Pending value = Pending.decode(change.entry().value());
                // Its own note of a shortage must not end the pause of an entity.
                if (value.progress().shortage().lastMillis() == 0 || (visit == null && !byId.containsKey(id))) {
                    expect(id, value.dueMillis(nowMillis), nowMillis);
                }
            } else if (byId.containsKey(id) || kept.containsKey(id) || (visit != null && visit.revision == 0)) {
                // The appointment may have been that of a reminder which is cancelled.
                expect(id, nowMillis, nowMillis);
            }
        }
        tick(nowMillis);
    }

    /** A durable entity finds out by its step that an item has gone. A plain one does not. */
    private void changed(Visit visit, WatchEvent.Change change, long revision) {
        Target entity = targets.apply(visit.id);
        Bytes key = change.entry().key();
        Bytes name = EntityKeys.part(key, entity.pending().size(), key.size());
        boolean isWithdrawn = change.isDelete() && !entity.isDurable();
        visit.items.removeIf(item -> (item.isReminder() || isWithdrawn)
                && !item.keepsAlive()
                && item.name().equals(name));
        if (!isWithdrawn) {
            return;
        }
        visit.deletedRevision = revision;
        if (visit.item != null && !visit.item.keepsAlive() && visit.item.name().equals(name)) {
            visit.isWithdrawn = true;
            if (visit.deliveredMillis != 0) {
                effects.withdraw(visit.id);
            }
        }
    }

    /** Makes sure that an entity is visited at this time or before, behind those that wait now. */
    private void expect(String id, long dueMillis, long nowMillis) {
        long due = Math.max(dueMillis, nowMillis);
        Visit visit = visits.get(id);
        Appointment before = byId.get(id);
        if (visit != null) {
            visit.nextMillis = Math.min(visit.nextMillis, due);
        } else if (before == null && due != NEVER) {
            appoint(new Appointment(due, id, NEVER, 0));
        } else if (before != null && due < before.dueMillis()) {
            cancel(before);
            appoint(new Appointment(due, id, before.sinceMillis(), before.pauses()));
        }
    }

    private void appoint(Appointment appointment) {
        agenda.add(appointment);
        byId.put(appointment.id(), appointment);
        if (appointment.sinceMillis() != NEVER) {
            repeated.add(appointment);
        }
    }

    private void cancel(Appointment appointment) {
        agenda.remove(appointment);
        byId.remove(appointment.id());
        repeated.remove(appointment);
    }

    /** Begins the visits that are due. To be called at {@link #nextMillis}, and each second. */
    public void tick(long nowMillis) {
        noticeFreeze(nowMillis);
        if (tickedMillis - nowMillis >= STEP_MILLIS) {
            setBack(tickedMillis - nowMillis, nowMillis);
        }
        tickedMillis = nowMillis;
        while (!unsaved.isEmpty() && lasts(unsaved.element())) {
            open(unsaved.remove(), nowMillis);
        }
        offerRoom(nowMillis);
        if (placed.size() >= atOnce) {
            placed.removeIf(visit -> visit.deliveredMillis != 0 && nowMillis - visit.deliveredMillis >= SLOW_MILLIS);
        }
        while (nextMillis() <= nowMillis) {
            Appointment first = agenda.first();
            cancel(first);
            withoutRoom.remove(first.id());
            Visit visit = new Visit(first.id(), Math.min(first.sinceMillis(), first.dueMillis()), first.pauses());
            visit.tooNew = Objects.requireNonNullElse(tooNew.remove(visit.id), visit.tooNew);
            visits.put(visit.id, visit);
            placed.add(visit);
            effects.read(due(visit, EntityQuery.Due.NONE_HELD, nowMillis));
        }
    }

    private EntityQuery.Due due(Visit visit, int heldDepth, long nowMillis) {
        return new EntityQuery.Due(targets.apply(visit.id), nowMillis, heldDepth, effects.lastingRevision());
    }

    /** Those who wait for room would else come back together, and one would get it each time. */
    private void offerRoom(long nowMillis) {
        if (!withoutRoom.isEmpty()) {
            Map.Entry<String, Integer> first = withoutRoom.entrySet().iterator().next();
            if (!visits.containsKey(first.getKey()) && effects.trials().hasRoom(first.getValue(), nowMillis)) {
                expect(first.getKey(), nowMillis, nowMillis);
            }
        }
    }

    /**
     * An item that freezes its process for long loses the slot each time, and so can store no
     * outcome. The failure that was stored in advance then stands. To be called as the slot stops.
     */
    public void noticeFreeze(long nowMillis) {
        if (nowMillis - tickedMillis >= FROZEN_MILLIS) {
            visits.values().stream().filter(visit -> visit.deliveredMillis != 0).forEach(this::settleTrial);
        }
    }

    /** The clock was set back. No visit waits longer for that, and each finds out what is due. */
    private void setBack(long millis, long nowMillis) {
        startMillis = Math.min(startMillis, nowMillis);
        for (Appointment each : List.copyOf(agenda)) {
            cancel(each);
            long since = each.sinceMillis() == NEVER ? NEVER : Math.min(each.sinceMillis(), nowMillis);
            appoint(new Appointment(Math.max(nowMillis, each.dueMillis() - millis), each.id(), since, each.pauses()));
        }
        for (Visit visit : visits.values()) {
            visit.nextMillis = Math.min(visit.nextMillis, nowMillis);
            visit.deliveredMillis = Math.min(visit.deliveredMillis, nowMillis);
        }
        kept.values().forEach(alive -> alive.restartMillis -= millis);
    }

    /** Returns when the next visit can begin; {@link #NEVER} if none waits, or no place is free. */
    public long nextMillis() {
        return agenda.isEmpty() || placed.size() >= atOnce
                ? NEVER
                : agenda.first().dueMillis();
    }

    /** Returns for how long the entity has had something due that has waited for the longest. */
    public long lateMillis(long nowMillis) {
        long since = agenda.isEmpty()
                ? nowMillis
                : Math.min(nowMillis, agenda.first().dueMillis());
        since = repeated.isEmpty() ? since : Math.min(since, repeated.first().sinceMillis());
        for (Visit visit : visits.values()) {
            since = Math.min(since, visit.sinceMillis);
        }
        return nowMillis - since;
    }

    /** Returns for how many entities it keeps something. */
    public int size() {
        return byId.size() + visits.size();
    }

    /** Returns false if an entity is certainly not kept alive. */
    public boolean mayKeep(String id, long nowMillis) {
        Appointment next = byId.get(id);
        return kept.containsKey(id) || visits.containsKey(id) || (next != null && next.dueMillis() <= nowMillis);
    }

    private Visit visitOf(String id) {
        return Objects.requireNonNull(visits.get(id));
    }

    /** Takes what is due for an entity. */
    public void read(String id, EntityQuery.Batch batch, long nowMillis) {
        Visit visit = visitOf(id);
        if (batch.revision() < visit.deletedRevision) {
            lookAgain(visit, nowMillis);
            return;
        }
        visit.revision = visit.isPassing ? visit.revision : batch.revision();
        visit.nextMillis = Math.min(visit.nextMillis, batch.nextMillis());
        if (batch.nextMillis() > nowMillis) {
            visit.laterMillis = Math.min(visit.laterMillis, batch.nextMillis());
        }
        if (batch.caution() == EntityQuery.Caution.WAIT && !batch.items().isEmpty()) {
            visit.awaitsTurn = batch.items().stream().anyMatch(Item::isTriedAlone);
            postpone(visit, ANOTHER_IS_TRIED, nowMillis);
            return;
        }
        visit.followsRetry |= batch.caution() == EntityQuery.Caution.TRY;
        visit.hasTurn = batch.caution() == EntityQuery.Caution.TURN;
        Target entity = targets.apply(id);
        batch.items().forEach(item -> visit.items.add(effects.trials().corrected(entity, item)));
        Kept alive = visit.isPassing || batch.items().stream().anyMatch(Item::keepsAlive) ? null : kept.remove(id);
        if (alive != null && alive.runs) {
            visit.deliveredMillis = nowMillis;
            effects.keep(id, false);
        } else {
            proceed(visit, nowMillis);
        }
    }

    private void proceed(Visit visit, long nowMillis) {
        leaveItem(visit);
        Item item = visit.items.poll();
        visit.item = item;
        if (item == null) {
            end(visit, nowMillis);
        } else if (item.keepsAlive()) {
            keep(visit, nowMillis);
        } else if (item.isSkipped(startMillis, effects.rollbacks())) {
            write(visit, item.handled(startMillis - 1));
        } else if (isSuspect(visit, item)) {
            tryOut(visit, item, nowMillis);
        } else {
            deliver(visit, item, nowMillis);
        }
    }

    private void leaveItem(Visit visit) {
        leaveRoom(visit);
        visit.item = null;
        visit.error = null;
        visit.trial = Trial.NONE;
        visit.deliveredMillis = 0;
        visit.isWithdrawn = false;
        visit.heldDepth = EntityQuery.Due.NONE_HELD;
    }

    private void leaveRoom(Visit visit) {
        if (visit.takesRoom) {
            visit.takesRoom = false;
            effects.trials().end(visit);
        }
    }

    private void deliver(Visit visit, Item item, long nowMillis) {
        visit.deliveredMillis = nowMillis;
        effects.deliver(visit.id, item, item.handled(nowMillis));
    }

    /** A message behind another one was not begun, so a backlog costs few further writes. */
    private boolean isSuspect(Visit visit, Item item) {
        Pending.Progress progress = item.value().progress();
        boolean mayHaveBegun = item.isReminder() || !visit.hasPassedMessage || visit.isCareful;
        boolean wasDue = progress.dueMillis() <= startMillis && mayHaveBegun;
        return item.hasNoTryLeft()
                || item.shortage().lastMillis() != 0
                || (item.revision() <= inheritedRevision && (wasDue || progress.failures() > 0))
                || item.followsSkipped(startMillis)
                || visit.hasTurn
                || (visit.followsRetry && !visit.tooNew.contains(item.name()));
    }

    private void tryOut(Visit visit, Item item, long nowMillis) {
        int failures = item.value().progress().failures();
        visit.isCareful |= failures > 0 && effects.lastingRevision() != NEVER;
        if (item.hasNoTryLeft()) {
            fail(visit, item, ENDS_NODES, nowMillis);
        } else if (failures > 0 && !effects.trials().begin(visit, failures, nowMillis)) {
            visit.heldDepth = Pending.Source.DEEPEST;
            withoutRoom.putIfAbsent(visit.id, failures);
            postpone(visit, "it has failed before, and waits while others that have failed are tried", nowMillis);
        } else {
            visit.takesRoom = failures > 0;
            visit.trial = Trial.OPENING;
            effects.trials().advance(targets.apply(visit.id), item);
            write(visit, item.tried());
        }
    }

    /** Goes on with a trial whose failure is stored. */
    private void open(Visit visit, long nowMillis) {
        if (visit.isWithdrawn) {
            lookAgain(visit, nowMillis);
        } else if (lasts(visit) || (visit.hasTried && !visit.isCareful)) {
            visit.hasTried = true;
            visit.trial = Trial.OPEN;
            deliver(visit, Objects.requireNonNull(visit.item), nowMillis);
        } else {
            visit.trial = Trial.UNSAVED;
            unsaved.add(visit);
            effects.postponed(visit.id, IN_CRASH_LOOP);
        }
    }

    private boolean lasts(Visit visit) {
        return Objects.requireNonNull(visit.item).revision() <= effects.lastingRevision();
    }

    private void fail(Visit visit, Item item, String why, long nowMillis) {
        visit.error = why;
        write(visit, item.failed(nowMillis, why));
    }

    /**
     * The item of an entity is ending this process. So {@link #stop} takes nothing back for it, and
     * no other trial gets its room.
     */
    public void convict(String id) {
        Visit visit = visitOf(id);
        visit.trial = Trial.NONE;
        visit.takesRoom = false;
        settleTrial(visit);
    }

    private void settleTrial(Visit visit) {
        if (visit.item != null) {
            effects.trials().settle(targets.apply(visit.id), visit.item);
        }
    }

    /** The slot has stopped in good order, which is no failure of the items that are on trial. */
    public void stop() {
        for (Visit visit : visits.values()) {
            if (visit.trial == Trial.UNSAVED || (visit.trial == Trial.OPEN && visit.deliveredMillis != 0)) {
                closeTrial(visit);
            }
            leaveRoom(visit);
        }
    }

    private void closeTrial(Visit visit) {
        visit.trial = Trial.CLOSING;
        write(visit, Objects.requireNonNull(visit.item).untried());
    }

    private void keep(Visit visit, long nowMillis) {
        Kept alive = kept.computeIfAbsent(visit.id, first -> new Kept());
        if (!alive.runs && alive.restartMillis <= nowMillis) {
            alive.runs = true;
            alive.startedMillis = nowMillis;
            visit.deliveredMillis = nowMillis;
            effects.keep(visit.id, true);
        } else {
            visit.nextMillis = Math.min(visit.nextMillis, alive.runs ? NEVER : alive.restartMillis);
            proceed(visit, nowMillis);
        }
    }

    /** A life has ended that was told that it is kept alive. */
    public void stopped(String id, long nowMillis) {
        Kept alive = kept.get(id);
        if (alive != null && alive.runs) {
            alive.runs = false;
            alive.restarts = nowMillis - alive.startedMillis < STABLE_MILLIS ? alive.restarts + 1 : 1;
            alive.restartMillis = nowMillis + pauseMillis(alive.restarts);
            expect(id, alive.restartMillis, nowMillis);
        }
    }

    private static long pauseMillis(int pauses) {
        return FIRST_PAUSE_MILLIS << Math.min(pauses, MAX_DOUBLINGS);
    }

    private void write(Visit visit, Step.Settlement settlement) {
        effects.write(new Step(targets.apply(visit.id), guard, Step.ANY, settlement, Step.Change.NONE));
    }

    /** Takes how a delivery has ended. */
    public void delivered(String id, Ending ending, long nowMillis) {
        noticeFreeze(nowMillis);
        Visit visit = visitOf(id);
        Item item = visit.item;
        long deliveredMillis = visit.deliveredMillis;
        visit.deliveredMillis = 0;
        if (item == null || item.keepsAlive()) {
            if (item != null && ending.loss() != null) {
                stopped(id, nowMillis);
            }
            proceed(visit, nowMillis);
            return;
        }
        switch (ending.kind()) {
            case SETTLED -> {
                settleTrial(visit);
                settled(visit, nowMillis);
            }
            case HANDLED -> write(visit, item.handled(deliveredMillis));
            case GONE -> lookAgain(visit, nowMillis);
            case FAILED -> fail(visit, item, ending.why(), nowMillis);
            case FATAL -> postpone(visit, ending.why(), nowMillis);
            case STASHED -> {
                visit.heldDepth = Pending.Source.DEEPEST;
                postponeUntried(visit, ending.why(), nowMillis);
            }
            case POSTPONED -> {
                Reason reason = ending.loss() == null ? null : ending.loss().reason();
                if (reason == Reason.QUOTA) {
                    lacksRoom(visit, item, ending.shortage(), nowMillis);
                } else if (reason == Reason.UNSUPPORTED) {
                    visit.heldDepth = Pending.Source.DEEPEST;
                    visit.tooNew.add(item.name());
                }
                postponeUntried(visit, ending.why(), nowMillis);
            }
        }
    }

    /** Its handler has returned, so all its failures are taken back, like that of a trial. */
    private void lacksRoom(Visit visit, Item item, Shortage shortage, long nowMillis) {
        visit.heldDepth = item.value().source().depth();
        if (shortage.needsRoom() || item.value().progress().failures() > 0) {
            visit.item =
                    item.with(0, shortage.needsRoom() ? shortage.after(item.shortage(), nowMillis) : Shortage.NONE);
            visit.trial = Trial.OPEN;
        }
    }

    /** The item has not ended its node, so the failure that was stored in advance is taken back. */
    private void postponeUntried(Visit visit, String why, long nowMillis) {
        if (visit.trial == Trial.OPEN) {
            visit.error = why;
            closeTrial(visit);
        } else {
            postpone(visit, why, nowMillis);
        }
    }

    private void settled(Visit visit, long nowMillis) {
        visit.hasProgressed = true;
        Item item = Objects.requireNonNull(visit.item);
        visit.hasPassedMessage |= !item.isReminder();
        if (item.isTriedAlone() && effects.lastingRevision() != NEVER) {
            // The next turn may be that of another entity.
            lookAgain(visit, nowMillis);
        } else {
            proceed(visit, nowMillis);
        }
    }

    /** No message may pass one that is still stored. */
    private void lookAgain(Visit visit, long nowMillis) {
        visit.items.clear();
        visit.nextMillis = nowMillis;
        proceed(visit, nowMillis);
    }

    /** Takes how a delivery has ended as the slot stops. What was handled does not come again. */
    public void deliveredLast(String id, Ending ending) {
        Visit visit = visitOf(id);
        if (ending.kind() == Ending.Kind.HANDLED && visit.item != null && visit.trial != Trial.CLOSING) {
            Step.Settlement handled = visit.item.handled(visit.deliveredMillis);
            visit.deliveredMillis = 0;
            write(visit, handled);
        }
    }

    /** Takes the answer to a write and goes no further, as the slot stops. */
    public void writtenLast(String id, EntityCommand.Result result) {
        Visit visit = visitOf(id);
        if (result.verdict() == EntityCommand.Verdict.DONE && visit.trial != Trial.OPENING) {
            settleTrial(visit);
        }
    }

    /** Takes the answer to a write. */
    public void written(String id, EntityCommand.Result result, long nowMillis) {
        writtenLast(id, result);
        Visit visit = visitOf(id);
        Item item = Objects.requireNonNull(visit.item);
        String error = visit.error;
        if (result.verdict() == EntityCommand.Verdict.FENCED) {
            visit.items.clear();
            postpone(visit, "its slot has moved", nowMillis);
        } else if (visit.trial == Trial.CLOSING) {
            postpone(visit, String.valueOf(error), nowMillis);
        } else if (visit.trial == Trial.OPENING && visit.isWithdrawn) {
            lookAgain(visit, nowMillis);
        } else if (visit.trial == Trial.OPENING && result.verdict() == EntityCommand.Verdict.DONE) {
            visit.item = new Item(item.name(), result.revision(), item.value());
            open(visit, nowMillis);
        } else if (result.verdict() != EntityCommand.Verdict.DONE || (error != null && !item.isLastTry())) {
            lookAgain(visit, nowMillis);
        } else {
            if (error != null) {
                effects.gaveUp(id, item, error);
            }
            settled(visit, nowMillis);
        }
    }

    /** The read or the write for an entity has failed. */
    public void failed(String id, CoordinationException why, long nowMillis) {
        Visit visit = visitOf(id);
        Item item = visit.item;
        if (why.reason() == Reason.QUOTA && item != null && visit.trial == Trial.OPENING) {
            visit.heldDepth = item.value().source().depth();
            settleTrial(visit);
            postpone(visit, String.valueOf(why.getMessage()), nowMillis);
        } else if (why.reason() == Reason.QUOTA) {
            // There is no room to set its item aside.
            visit.heldDepth = visit.trial == Trial.CLOSING ? visit.heldDepth : Pending.Source.DEEPEST;
            postponeUntried(visit, String.valueOf(why.getMessage()), nowMillis);
        } else {
            postpone(visit, String.valueOf(why.getMessage()), nowMillis);
        }
    }

    /** A reminder that has to wait holds nothing else up, and a message what cannot pass it. */
    private void postpone(Visit visit, String why, long nowMillis) {
        if (visit.item == null || !visit.item.isReminder()) {
            visit.items.clear();
        }
        visit.mustRepeat = true;
        effects.postponed(visit.id, why);
        int depth = visit.heldDepth;
        if (depth != EntityQuery.Due.NONE_HELD && visit.item != null && !visit.item.isReminder()) {
            leaveItem(visit);
            visit.isPassing = true;
            effects.read(due(visit, depth, nowMillis));
        } else {
            proceed(visit, nowMillis);
        }
    }

    private void end(Visit visit, long nowMillis) {
        visits.remove(visit.id);
        placed.remove(visit);
        if (visit.mustRepeat) {
            tooNew.put(visit.id, visit.tooNew);
            int pauses = visit.hasProgressed ? 0 : visit.awaitsTurn ? Math.min(1, visit.pauses) : visit.pauses;
            // What is due now would only meet the same obstacle, unless the visit has got further.
            long next = visit.nextMillis > nowMillis || visit.hasProgressed ? visit.nextMillis : visit.laterMillis;
            long due = Math.max(nowMillis, Math.min(next, nowMillis + pauseMillis(pauses)));
            appoint(new Appointment(due, visit.id, visit.sinceMillis, pauses + 1));
        } else if (visit.nextMillis != NEVER) {
            expect(visit.id, visit.nextMillis, nowMillis);
        }
        tick(nowMillis);
    }
}
