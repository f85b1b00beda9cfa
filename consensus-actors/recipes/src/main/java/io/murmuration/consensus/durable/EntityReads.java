package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.durable.EntityCommand.Verdict;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Answers each {@link EntityQuery} from the keys. */
final class EntityReads {

    /** A batch has so many messages at most. */
    static final int BATCH = 16;

    /** A page ends with the entity at which so many keys were visited. */
    static final int PAGE = 2_000;

    private final EntityTable.Host host;
    private final EntityTable table;
    private final KeyStore keys;

    EntityReads(EntityTable.Host host, EntityTable table) {
        this.host = host;
        this.table = table;
        keys = host.keys();
    }

    StoreQuery query(EntityQuery query) {
        if (query instanceof EntityQuery.Load load) {
            return new StoreQuery(
                    () -> EntityTable.rightsTo("load entity", load.guard())
                            .read(EntityTable.all(load.entity().type())),
                    out -> EntityCodec.writeLoaded(out, load(load)));
        } else if (query instanceof EntityQuery.Due due) {
            return reading(due.entity().type(), out -> due(due).write(out, caution(due)));
        } else if (query instanceof EntityQuery.Agenda agenda) {
            return reading(agenda.type(), out -> EntityCodec.writePage(out, page(agenda)));
        }
        EntityKeys type = new EntityKeys(((EntityQuery.Count) query).type());
        return reading(type.type(), out -> EntityCodec.writeUsage(out, usage(type)));
    }

    private static StoreQuery reading(String type, Consumer<Output> answer) {
        return new StoreQuery(() -> new RequiredRights("read entities").read(EntityTable.all(type)), answer);
    }

    private EntityQuery.Loaded load(EntityQuery.Load load) {
        Target entity = load.entity();
        Verdict verdict = table.check(entity, load.guard(), load.item());
        KeyValue state = keys.get(entity.keys().state(entity.id()));
        long revision = state == null ? 0 : state.modRevision();
        Step.Change refused = load.refused();
        if (refused != null) {
            Step step = new Step(entity, load.guard(), load.knownRevision(), load.item(), refused);
            return new EntityQuery.Loaded(verdict, revision, null, table.measure(step));
        }
        return verdict != Verdict.DONE || revision == load.knownRevision()
                ? new EntityQuery.Loaded(verdict, revision, null)
                : new EntityQuery.Loaded(Verdict.STALE, revision, state == null ? null : state.value());
    }

    /**
     * A reminder comes behind the messages that were stored before it was due, unless they wait. No
     * message passes one of its own sender.
     */
    private Collected due(EntityQuery.Due due) {
        Bytes prefix = due.entity().pending();
        Collected batch = new Collected(due.nowMillis());
        List<Item> sorted = new ArrayList<>();
        keys.scan(KeyRange.prefix(prefix.concat(EntityKeys.REMINDER)), entry -> sorted.add(item(due, prefix, entry)));
        sorted.sort(Comparator.comparingLong(batch::dueMillis));
        List<Item> waiting = batch.takeWaiting(sorted);
        ArrayDeque<Item> reminders = new ArrayDeque<>(sorted);
        Set<Long> held = new TreeSet<>();
        keys.scan(KeyRange.prefix(prefix.concat(EntityKeys.MESSAGE)), entry -> {
            Pending.Source source = Pending.Source.of(entry.value());
            if (source.depth() <= due.heldDepth() || held.contains(source.sender())) {
                held.add(source.sender());
                return due.heldDepth() < Pending.Source.DEEPEST;
            }
            while (!reminders.isEmpty() && batch.dueMillis(reminders.element()) <= source.sentMillis()) {
                batch.addReminder(reminders.remove());
            }
            Item message = item(due, prefix, entry);
            boolean isAdded = batch.addMessage(message);
            if (!isAdded && batch.dueMillis(message) <= due.nowMillis()) {
                // The batch is full, and the next one begins with this message.
                reminders.clear();
            }
            return isAdded;
        });
        reminders.forEach(batch::addReminder);
        waiting.forEach(batch::addReminder);
        return batch;
    }

    private EntityQuery.Caution caution(EntityQuery.Due due) {
        return due.lastingRevision() == Courier.NEVER ? EntityQuery.Caution.NONE : table.suspects.cautionFor(due);
    }

    private Item item(EntityQuery.Due due, Bytes prefix, KeyValue entry) {
        Bytes name = EntityKeys.part(entry.key(), prefix.size(), entry.key().size());
        Item item = new Item(name, entry.modRevision(), Pending.decode(entry.value()));
        if (!item.shortage().needsRoom()) {
            return item;
        }
        KeyValue state = keys.get(due.entity().keys().state(due.entity().id()));
        Pending.Repetition repetition = item.value().repetition();
        Shortage now = item.shortage()
                .at(
                        due.nowMillis(),
                        state == null ? 0 : state.modRevision(),
                        repetition == null ? Long.MAX_VALUE : repetition.periodMillis());
        return item.with(item.value().progress().failures(), now);
    }

    private static final class Collected {

        private static final int BYTES = 256 << 10;

        private final List<Item> items = new ArrayList<>();
        private final long nowMillis;
        private long nextMillis = Courier.NEVER;
        private int messages;
        private long messageBytes;
        private long reminderBytes;

        Collected(long nowMillis) {
            this.nowMillis = nowMillis;
        }

        long dueMillis(Item item) {
            return item.value().dueMillis(nowMillis);
        }

        /** Reminders that wait for room come last if they could crowd others out of the batch. */
        List<Item> takeWaiting(List<Item> reminders) {
            long bytes = reminders.stream()
                    .filter(each -> dueMillis(each) <= nowMillis)
                    .mapToLong(each -> each.value().message().bytes().size())
                    .sum();
            Predicate<Item> waits = each -> bytes >= BYTES && each.shortage().needsRoom();
            List<Item> waiting = reminders.stream()
                    .filter(waits)
                    .sorted(Comparator.comparingInt(
                            each -> each.shortage().need().storeBytes()))
                    .toList();
            reminders.removeIf(waits);
            return waiting;
        }

        void addReminder(Item item) {
            if (add(item, reminderBytes < BYTES)) {
                reminderBytes += item.value().message().bytes().size();
            }
        }

        /** Returns false if it has to wait. */
        boolean addMessage(Item item) {
            boolean fits = messages++ < BATCH && messageBytes < BYTES;
            messageBytes += item.value().message().bytes().size();
            return add(item, fits);
        }

        private boolean add(Item item, boolean fits) {
            long due = dueMillis(item);
            if (due > nowMillis || !fits) {
                nextMillis = Math.min(nextMillis, due);
                return false;
            }
            return items.add(item);
        }

        void write(Output out, EntityQuery.Caution caution) {
            EntityCodec.writeBatch(out, items, nextMillis, caution);
        }
    }

    private List<EntityQuery.Appointment> page(EntityQuery.Agenda agenda) {
        EntityKeys type = new EntityKeys(agenda.type());
        KeyRange rest = KeyRange.prefix(type.pending(agenda.slot()));
        rest = agenda.after().isEmpty() ? rest : behind(type.pending(agenda.slot(), agenda.after()), rest);
        List<EntityQuery.Appointment> page = new ArrayList<>();
        int visited = 0;
        for (KeyValue first = keys.first(rest); first != null && visited < PAGE; first = keys.first(rest)) {
            String id = type.idOfPending(first.key());
            Bytes prefix = type.pending(agenda.slot(), id);
            // The first key is the oldest message, if there is one.
            long due = Pending.decode(first.value()).dueMillis(agenda.nowMillis());
            for (KeyValue reminder : keys.all(KeyRange.prefix(prefix.concat(EntityKeys.REMINDER)))) {
                due = Math.min(due, Pending.decode(reminder.value()).dueMillis(agenda.nowMillis()));
                visited++;
            }
            visited++;
            page.add(new EntityQuery.Appointment(id, due));
            rest = behind(prefix, rest);
        }
        return page;
    }

    private static KeyRange behind(Bytes prefix, KeyRange all) {
        return new KeyRange(Objects.requireNonNull(KeyRange.prefix(prefix).to()), all.to());
    }

    private EntityQuery.Usage usage(EntityKeys type) {
        return new EntityQuery.Usage(
                keys.count(KeyRange.prefix(type.states())),
                keys.count(KeyRange.prefix(type.pending())),
                keys.count(KeyRange.prefix(type.dead())),
                host.bytesOf(type.prefix()));
    }
}
