package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.durable.EntityCommand.Verdict;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.machine.Reserve;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies each {@link EntityCommand} to the keys. It first collects the changes, so that a command
 * which is refused changes nothing, and the leader can ask how much a command would add.
 *
 * <p>The quota of a type admits new work, and does not hold up the effect of a stored reminder or
 * message. In a full store, such an effect may use the more of {@link Reserve#WORK}, the more
 * effects have led to it: 1/2, 2/3, 3/4 and so on. So the steps that begin work cannot take the
 * room of those that finish it. A reminder that comes again, because it is repeated or its effect
 * sets it anew, finishes nothing: its effect is new work.
 */
public final class EntityTable {

    /** The store, beyond its keys. */
    public interface Host {

        KeyStore keys();

        /** Says whether the guard of an election holds. */
        boolean holds(Compare guard);

        /** Returns what all keys with the prefix of a type take, without visiting each. */
        long bytesOf(Bytes prefix);

        long quotaBytes();
    }

    /** The id of a message is kept for so long, in log time. */
    static final long ID_NANOS = 3_600_000_000_000L;

    private static final int MARK_BYTES = 256;

    /** A type without a quota of its own gets one part in so many of the store's. */
    private static final int QUOTA_PART = 4;

    private final Host host;
    private final KeyStore keys;
    private final MessageIds ids;
    final Suspects suspects;

    public EntityTable(Host host) {
        this.host = host;
        keys = host.keys();
        ids = new MessageIds(keys);
        suspects = new Suspects(keys);
    }

    /** Returns the log time at which the next ids are deleted; {@link Long#MAX_VALUE} = never. */
    public long dueNanos() {
        return ids.dueNanos();
    }

    /** Deletes ids of messages that have expired. */
    public void elapsed(long logNanos) {
        ids.elapsed(logNanos);
    }

    /** Reads a command. */
    public StoreCommand command(Input in) {
        return new Command(EntityCodec.readCommand(in));
    }

    /** Reads a query. */
    public StoreQuery query(Input in) {
        return new EntityReads(host, this).query(EntityCodec.readQuery(in));
    }

    /**
     * Says whether a description may replace the stored one. Reminders and messages are stored by
     * slot, so nobody would find them with another number of slots.
     */
    public boolean admits(String type, String description) {
        return fits(new EntityKeys(type), EntityKeys.slotsOf(description));
    }

    private boolean fits(EntityKeys type, int slots) {
        return slots == storedSlots(type) || keys.count(KeyRange.prefix(type.pending())) == 0;
    }

    /** A message may be stored before the first description, so the number has a key of its own. */
    private int storedSlots(EntityKeys type) {
        KeyValue slots = keys.get(type.slots());
        return slots == null ? 0 : Integer.parseInt(slots.value().utf8());
    }

    /**
     * Returns the number of slots in which a message would be found; 0 if there are no entities.
     */
    private int slotsOf(EntityKeys type) {
        KeyValue description = keys.get(type.description());
        return description == null
                ? storedSlots(type)
                : EntityKeys.slotsOf(description.value().utf8());
    }

    /**
     * Says whether the nodes that run a type, if there are any, take it for what the sender does.
     */
    private boolean isDescribedAs(Target entity) {
        EntityKeys type = entity.keys();
        return keys.get(type.description()) == null
                || (slotsOf(type) == entity.slots() && isDurable(type) == entity.isDurable());
    }

    private boolean isDurable(EntityKeys type) {
        KeyValue description = keys.get(type.description());
        return description != null && description.value().utf8().endsWith(EntityKeys.DURABLE);
    }

    /** Checks what a step and a load depend on, apart from the state. */
    Verdict check(Target entity, Compare guard, Step.@Nullable Settlement item) {
        if (!host.holds(guard)) {
            return Verdict.FENCED;
        }
        if (item == null) {
            return Verdict.DONE;
        }
        KeyValue entry = keys.get(entity.pending().concat(item.name()));
        boolean isThere =
                entry != null && (item.namesMessage() ? markOf(entry) : entry.modRevision()) == item.revision();
        return isThere ? Verdict.DONE : Verdict.GONE;
    }

    private static long markOf(KeyValue item) {
        Payload message = Pending.decode(item.value()).message();
        return Step.Settlement.markOf(message.manifest(), message.bytes());
    }

    /** Returns the room that a step takes. */
    Shortage measure(Step step) {
        Changes changes = new Changes(0);
        changes.plan(step);
        return new Shortage(changes.need(step.entity().keys()), changes.isTick, step.stateRevision(), 0, 0, 0);
    }

    /** Returns -1 for a key that does not exist. */
    private long revisionOf(Bytes key) {
        KeyValue entry = keys.get(key);
        return entry == null ? -1 : entry.modRevision();
    }

    static RequiredRights rightsTo(String action, Compare guard) {
        return new RequiredRights(action)
                .read(KeyRange.prefix(guard.range().from().concat(Bytes.of("#"))));
    }

    static KeyRange all(String type) {
        return KeyRange.prefix(new EntityKeys(type).prefix());
    }

    private final class Command implements StoreCommand {

        private final EntityCommand whole;

        /** The same, or the write of a {@link EntityCommand.Call}. */
        private final EntityCommand command;

        Command(EntityCommand whole) {
            this.whole = whole;
            command = whole instanceof EntityCommand.Call call ? call.write() : whole;
        }

        @Override
        public int level() {
            return FeatureLevel.ENTITIES;
        }

        @Override
        public RequiredRights needs() {
            if (command instanceof Step step) {
                RequiredRights needs = rightsTo("change entity", step.guard());
                needs.write(all(step.entity().type()));
                step.change().sends().stream()
                        .map(send -> send.to().type())
                        .distinct()
                        .forEach(type -> needs.write(all(type)));
                return needs;
            } else if (command instanceof EntityCommand.Send send) {
                return new RequiredRights("send to entity").write(all(send.to().type()));
            } else if (command instanceof EntityCommand.Delete delete) {
                return new RequiredRights("delete entity", delete.type() + " " + delete.id()).write(all(delete.type()));
            } else if (command instanceof EntityCommand.Skip skip) {
                return new RequiredRights("skip message", skip.type() + " " + skip.id()).write(all(skip.type()));
            }
            EntityCommand.MoveDead move = (EntityCommand.MoveDead) command;
            return new RequiredRights(move.retries() ? "retry dead messages" : "delete dead messages")
                    .write(all(move.type()));
        }

        @Override
        public Growth growth(boolean overfull) {
            Changes changes = new Changes(0);
            changes.plan(whole);
            long bytes = changes.heapBytes;
            if (overfull && bytes <= 0) {
                // The former values stay in the heap for some time, so these go one at a time.
                return Growth.of(changes.putBytes, Reserve.EXCHANGE);
            }
            if (changes.isHousekeeping) {
                return Growth.of(bytes, Reserve.WORK);
            }
            return changes.settles || changes.usesReserve
                    ? new Growth(bytes, Reserve.WORK, 0, changes.depth + 2)
                    : Growth.of(bytes);
        }

        @Override
        public void apply(Applied at, Output answer) {
            Verdict verdict = command instanceof Step step ? check(step) : Verdict.DONE;
            Changes changes = new Changes(at.logNanos());
            if (verdict == Verdict.DONE) {
                changes.plan(whole);
                changes.apply();
            }
            suspects.applied(at.logNanos(), changes.isRetry);
            EntityCodec.writeResult(answer, verdict, changes.count);
        }

        private Verdict check(Step step) {
            Target entity = step.entity();
            Verdict verdict = EntityTable.this.check(entity, step.guard(), step.settlement());
            boolean isStale = step.stateRevision() != Step.ANY
                    && step.stateRevision()
                            != Math.max(0, revisionOf(entity.keys().state(entity.id())));
            return verdict == Verdict.DONE && isStale ? Verdict.STALE : verdict;
        }
    }

    /** The bytes that a command adds to one type, and their limit. */
    private static final class Share {
        long limitBytes = Long.MAX_VALUE;
        long addedBytes;
    }

    /** The changes of one command. */
    private final class Changes {

        private final long logNanos;

        /** The new value of each key; none for one that is deleted. */
        private final Map<Bytes, Optional<Bytes>> values = new LinkedHashMap<>();

        /** The keys that get a number. */
        private final List<Map.Entry<LongFunction<Bytes>, Bytes>> numbered = new ArrayList<>();

        private final Map<EntityKeys, Share> shares = new LinkedHashMap<>();
        private final List<EntityKeys> withIds = new ArrayList<>();
        private long heapBytes;
        private long putBytes;

        /** A trial counts these bytes of its effect beyond those in the shares. */
        private long otherBytes;

        private int count;

        /** Whether it moves a message out of the way, or back. No quota holds that up. */
        private boolean isHousekeeping;

        /** Whether it ends a stored reminder or message, and the depth of that. */
        private boolean settles;

        /** Whether it may use the reserve, although the quotas of types hold. */
        private boolean usesReserve;

        /** Whether it handles a reminder that comes again. */
        private boolean isTick;

        /** Whether it begins or ends the trial of an item that has failed before. */
        private boolean isRetry;

        private int depth;

        /** Of the reminders and messages that it stores. */
        private Pending.Source source = Pending.Source.NONE;

        Changes(long logNanos) {
            this.logNanos = logNanos;
        }

        void plan(EntityCommand command) {
            if (command instanceof Step step) {
                plan(step);
            } else if (command instanceof EntityCommand.Send send) {
                send(send);
            } else if (command instanceof EntityCommand.Call call) {
                depth = call.depth();
                beginEffect(call.sender());
                plan(call.write());
                settles = call.room() == EntityCommand.Room.BEYOND_QUOTA;
                usesReserve = call.room() == EntityCommand.Room.RESERVE;
            } else if (command instanceof EntityCommand.Delete delete) {
                delete(stored(delete.type(), delete.id()));
                count = values.size();
            } else if (command instanceof EntityCommand.Skip skip) {
                skip(stored(skip.type(), skip.id()));
            } else if (command instanceof EntityCommand.MoveDead move) {
                moveDead(move);
            }
        }

        private Target stored(String type, String id) {
            return new Target(type, Math.max(1, storedSlots(new EntityKeys(type))), 0, id);
        }

        private void skip(Target entity) {
            Bytes prefix = entity.pending();
            KeyValue first = keys.first(KeyRange.prefix(prefix.concat(EntityKeys.MESSAGE)));
            if (first != null) {
                Bytes name =
                        EntityKeys.part(first.key(), prefix.size(), first.key().size());
                settle(entity, new Step.Settlement(name, first.modRevision(), null, "an operator has skipped it"));
                count = 1;
            }
        }

        private void plan(Step step) {
            Target entity = step.entity();
            EntityKeys type = entity.keys();
            Step.Change change = step.change();
            limit(type, quotaOf(entity));
            if (step.settlement() != null) {
                settle(entity, step.settlement());
            }
            beginEffect(entity.sender());
            if (change.deletes()) {
                delete(entity);
            }
            if (change.state() != null) {
                set(type, type.state(entity.id()), change.state());
            }
            if (!change.reminders().isEmpty()) {
                remind(entity, change.reminders());
            }
            change.sends().forEach(this::send);
            settles = step.settlement() != null
                    && values.getOrDefault(
                                    entity.pending().concat(step.settlement().name()), Optional.empty())
                            .isEmpty();
            isTick = step.settlement() != null && !settles;
            if (step.settlement() != null
                    && step.settlement().needsRoom()
                    && step.settlement().next() != null) {
                standFor(type, step.settlement().next().shortage());
            }
        }

        private void beginEffect(long sender) {
            source = new Pending.Source(sender, Math.min(depth + 1, Pending.Source.DEEPEST), 0);
        }

        Shortage.Need need(EntityKeys own) {
            int heap = Math.toIntExact(heapBytes);
            int store = Math.toIntExact(addedBytes());
            int type = Math.toIntExact(shareOf(own).addedBytes);
            for (Map.Entry<EntityKeys, Share> each : shares.entrySet()) {
                Share share = each.getValue();
                if (!each.getKey().equals(own) && exceeds(each.getKey(), share)) {
                    long quota = share.limitBytes == quotaOf(0) ? 0 : share.limitBytes;
                    int hash = each.getKey().type().hashCode();
                    return new Shortage.Need(heap, store, type, hash, Math.toIntExact(share.addedBytes), quota);
                }
            }
            return new Shortage.Need(heap, store, type, 0, 0, 0);
        }

        /** Counts the bytes of an effect, so that each limit treats this like that effect. */
        private void standFor(EntityKeys own, Shortage effect) {
            Shortage.Need need = effect.need();
            if (need.otherBytes() > quotaOf(need.otherQuota())) {
                // That type may have no key by which to find it.
                throw CoordinationException.refused(
                        Reason.QUOTA,
                        need.otherBytes() + " bytes exceed the whole quota of another type: raise it (withQuota)");
            }
            heapBytes += Math.max(0, need.heapBytes());
            shareOf(own).addedBytes += Math.max(0, need.typeBytes());
            for (EntityKeys type : need.otherBytes() > 0 ? EntityKeys.allIn(keys) : List.<EntityKeys>of()) {
                if (type.type().hashCode() == need.otherType() && !type.equals(own)) {
                    limit(type, quotaOf(need.otherQuota()));
                    shareOf(type).addedBytes += need.otherBytes();
                }
            }
            otherBytes = Math.max(0, need.storeBytes()) - addedBytes();
            isTick = effect.isTick();
            settles = !isTick;
        }

        long addedBytes() {
            long added = otherBytes;
            for (Share share : shares.values()) {
                added += share.addedBytes;
            }
            return added;
        }

        private void settle(Target entity, Step.Settlement settlement) {
            EntityKeys type = entity.keys();
            Bytes key = entity.pending().concat(settlement.name());
            KeyValue entry = keys.get(key);
            set(type, key, null);
            if (entry == null) {
                return;
            }
            // The calls of a plain reminder that keeps setting itself must not get ever more room.
            depth = settlement.namesMessage()
                    ? 0
                    : Pending.Source.of(entry.value()).depth();
            // A trial counts as a failure in advance.
            isRetry = Pending.Progress.failuresOf(entry.value()) > 1
                    || (settlement.next() != null && settlement.next().failures() > 1);
            if (settlement.next() != null) {
                set(
                        type,
                        key,
                        Pending.decode(entry.value())
                                .with(settlement.next(), "")
                                .encode());
            } else if (settlement.error() != null) {
                Pending old = Pending.decode(entry.value());
                isHousekeeping = true;
                if (settlement.isOfReminder()) {
                    // It keeps its name, so that it can still be cancelled or replaced.
                    set(type, key, old.resting().encode());
                }
                Bytes dead = old.with(old.progress(), settlement.error()).encode();
                add(type, number -> type.dead(number).concat(Bytes.of(entity.id())), dead);
            }
        }

        private void delete(Target entity) {
            set(entity.keys(), entity.keys().state(entity.id()), null);
            keys.all(remindersOf(entity)).forEach(reminder -> set(entity.keys(), reminder.key(), null));
        }

        private KeyRange remindersOf(Target entity) {
            return KeyRange.prefix(entity.pending().concat(EntityKeys.REMINDER));
        }

        private void remind(Target entity, List<Step.Reminder> reminders) {
            Bytes prefix = entity.pending();
            for (Step.Reminder reminder : reminders) {
                Pending value = reminder.value();
                if (value != null) {
                    useSlots(entity);
                }
                set(
                        entity.keys(),
                        prefix.concat(EntityKeys.reminder(reminder.name())),
                        value == null ? null : value.from(source).encode());
            }
            KeyRange range = remindersOf(entity);
            long after = keys.count(range);
            for (Map.Entry<Bytes, Optional<Bytes>> each : values.entrySet()) {
                if (range.contains(each.getKey())) {
                    after += (each.getValue().isPresent() ? 1 : 0) - (keys.get(each.getKey()) == null ? 0 : 1);
                }
            }
            if (after > Step.MOST) {
                throw CoordinationException.refused(
                        Reason.TOO_LARGE, "an entity may have " + Step.MOST + " reminders, not " + after);
            }
        }

        private void send(EntityCommand.Send send) {
            Target to = send.to();
            EntityKeys type = to.keys();
            limit(type, quotaOf(to));
            if (!send.messageId().isEmpty()) {
                Bytes seen = type.seen(to.id(), send.messageId());
                KeyValue former = keys.get(seen);
                if (former != null && EntityKeys.timeOf(former.value()) > logNanos) {
                    return;
                }
                set(type, seen, EntityKeys.time(logNanos + ID_NANOS));
                add(type, number -> type.expiry(logNanos + ID_NANOS, number), seen);
                withIds.add(type);
            }
            addMessage(to, send.message(), send.sentMillis());
        }

        /** Something is stored in a slot of this type. */
        private void useSlots(Target entity) {
            EntityKeys type = entity.keys();
            if (!isDescribedAs(entity) || !fits(type, entity.slots())) {
                throw CoordinationException.refused(
                        Reason.UNSUPPORTED,
                        "the store does not know '" + type.type() + "' as " + (entity.isDurable() ? "durable" : "plain")
                                + " entities in " + entity.slots() + " slots");
            } else if (storedSlots(type) != entity.slots()) {
                set(type, type.slots(), Bytes.of(Integer.toString(entity.slots())));
            }
        }

        private void addMessage(Target to, Payload message, long sentMillis) {
            useSlots(to);
            Bytes prefix = to.pending();
            add(
                    to.keys(),
                    number -> prefix.concat(EntityKeys.message(number)),
                    Pending.of(message)
                            .from(new Pending.Source(source.sender(), source.depth(), sentMillis))
                            .encode());
        }

        private void moveDead(EntityCommand.MoveDead move) {
            EntityKeys type = new EntityKeys(move.type());
            int slots = slotsOf(type);
            if (move.retries() && slots == 0) {
                throw CoordinationException.refused(Reason.UNSUPPORTED, "'" + move.type() + "' is no type of entities");
            }
            isHousekeeping = true;
            List<KeyValue> found = new ArrayList<>();
            long[] bytes = {0};
            keys.scan(KeyRange.prefix(move.number() == 0 ? type.dead() : type.dead(move.number())), dead -> {
                bytes[0] += dead.value().size();
                return found.add(dead) && found.size() < Step.MOST && bytes[0] < Limits.VALUE_BYTES;
            });
            for (KeyValue dead : found) {
                set(type, dead.key(), null);
                Pending item = Pending.decode(dead.value());
                Target to = new Target(move.type(), Math.max(1, slots), isDurable(type), 0, type.idOfDead(dead.key()));
                if (item.isOfReminder()) {
                    wake(to, item, move.retries());
                } else if (move.retries()) {
                    addMessage(to, item.message(), item.source().sentMillis());
                }
            }
            count = found.size();
        }

        /** Makes a reminder that was set aside due, or deletes it, if it has rested since. */
        private void wake(Target entity, Pending dead, boolean retries) {
            Bytes resting = dead.resting().encode();
            Pending due = dead.with(Pending.Progress.at(dead.progress().tickMillis()), "");
            keys.all(remindersOf(entity)).stream()
                    .filter(reminder -> reminder.value().equals(resting) && !values.containsKey(reminder.key()))
                    .findFirst()
                    .ifPresent(reminder -> set(entity.keys(), reminder.key(), retries ? due.encode() : null));
        }

        private long quotaOf(Target entity) {
            return quotaOf(entity.quotaBytes());
        }

        private long quotaOf(long ownBytes) {
            return ownBytes == 0 ? host.quotaBytes() / QUOTA_PART : ownBytes;
        }

        private Share shareOf(EntityKeys type) {
            return shares.computeIfAbsent(type, first -> new Share());
        }

        private void limit(EntityKeys type, long bytes) {
            Share share = shareOf(type);
            share.limitBytes = Math.min(share.limitBytes, bytes);
        }

        /** @param value null to delete the key */
        private void set(EntityKeys type, Bytes key, @Nullable Bytes value) {
            KeyValue stored = keys.get(key);
            Optional<Bytes> planned = values.remove(key);
            Bytes before = planned != null ? planned.orElse(null) : stored == null ? null : stored.value();
            if (before != null) {
                grow(type, key, before, -1);
            }
            if (value != null) {
                grow(type, key, value, 1);
            }
            if (value != null || stored != null) {
                values.put(key, Optional.ofNullable(value));
            }
        }

        private void add(EntityKeys type, LongFunction<Bytes> key, Bytes value) {
            numbered.add(Map.entry(key, value));
            grow(type, key.apply(0), value, 1);
        }

        private void grow(EntityKeys type, Bytes key, Bytes value, int sign) {
            if (value.size() > Limits.VALUE_BYTES) {
                throw CoordinationException.refused(Reason.TOO_LARGE, "a stored message has more than 1 MiB");
            }
            long bytes = Growth.OVERHEAD_BYTES + key.size() + value.size();
            shareOf(type).addedBytes += sign * bytes;
            heapBytes += sign * Growth.ofKey(key.size(), value.size(), false);
            putBytes += Math.max(0, sign) * Growth.ofKey(key.size(), value.size(), false);
        }

        void apply() {
            for (Map.Entry<EntityKeys, Share> each : shares.entrySet()) {
                if (exceeds(each.getKey(), each.getValue())) {
                    throw full(each.getKey(), each.getValue());
                }
            }
            keys.reserve(0, addedBytes());
            values.forEach((key, value) -> value.ifPresentOrElse(set -> keys.put(key, set, 0), () -> keys.delete(key)));
            long number = numbered.isEmpty() ? 0 : keys.numberItems(numbered.size());
            for (int i = 0; i < numbered.size(); i++) {
                keys.put(
                        numbered.get(i).getKey().apply(number + i),
                        numbered.get(i).getValue(),
                        0);
            }
            withIds.forEach(ids::look);
        }

        private boolean exceeds(EntityKeys type, Share share) {
            long after = host.bytesOf(type.prefix()) + share.addedBytes;
            // A tick may only mark what a later one deletes.
            boolean marks = isTick && share.addedBytes <= MARK_BYTES && after <= host.quotaBytes() / 2;
            return !isHousekeeping && !marks && !settles && share.addedBytes > 0 && after > share.limitBytes;
        }

        private CoordinationException full(EntityKeys type, Share share) {
            long ids = keys.count(KeyRange.prefix(type.expiries()));
            return CoordinationException.refused(
                    Reason.QUOTA,
                    "the entities '" + type.type() + "' have stored " + host.bytesOf(type.prefix()) + " bytes, and "
                            + share.addedBytes + " more would exceed " + share.limitBytes
                            + ": delete some, or raise their quota (withQuota)"
                            + (ids == 0 ? "" : ". It also counts " + ids + " ids of messages, each for an hour"));
        }
    }
}
