package io.murmuration.consul.internal.agent;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.services.catalog.Maintenance;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Deletes what nobody needs any more: the flags of keys that were deleted or written in
 * another way, and the registrations and maintenance of nodes that have been gone for three days.
 * Any number of nodes may do that at the same time. For the port's thread.
 */
public final class Sweep {

    /** A node that returns within this time gets its registrations back. */
    static final Duration ABSENCE = Duration.ofDays(3);

    private static final int PAGE = 128;

    private final Kv kv;
    private final PortThread thread;
    private final CatalogView view;
    private final LongSupplier wallMillis;

    public Sweep(Kv kv, PortThread thread, CatalogView view, LongSupplier wallMillis) {
        this.kv = kv;
        this.thread = thread;
        this.view = view;
        this.wallMillis = wallMillis;
    }

    public CompletionStage<Void> run() {
        Set<String> nodes = new TreeSet<>();
        // The flags first: a full store refuses the note that a node is absent.
        return flags(Beside.FLAGS.prefix())
                .thenCompose(swept -> names(ConsulKeys.REGISTRATIONS, Bytes.EMPTY, nodes))
                .thenCompose(found -> names(ConsulKeys.RUNNING, Bytes.EMPTY, nodes))
                .thenCompose(found -> names(ConsulKeys.MAINTENANCE, Bytes.EMPTY, nodes))
                .thenCompose(found -> names(ConsulKeys.ABSENT, Bytes.EMPTY, nodes))
                .thenCompose(found -> each(nodes, this::node));
    }

    private CompletionStage<List<KeyValue>> first(int count, Bytes prefix, Bytes from) {
        KeyRange range = new KeyRange(from, KeyRange.prefix(prefix).to());
        return thread.take(kv.find(new Op.Range(range, 0, count, true, false, false), ReadMode.LINEARIZABLE))
                .thenApply(Reading::entries);
    }

    /** Collects the names of the nodes below a prefix, with one read for each. */
    private CompletionStage<Void> names(Bytes prefix, Bytes from, Set<String> names) {
        return first(1, prefix, prefix.concat(from)).thenCompose(entries -> {
            if (entries.isEmpty()) {
                return PortThread.done();
            }
            String[] parts =
                    ConsulKeys.after(prefix, entries.get(0).key()).utf8().split("/", 2);
            names.add(parts[0]);
            return names(prefix, Bytes.of(parts[0] + (parts.length == 1 ? "\0" : (char) ('/' + 1))), names);
        });
    }

    private <T> CompletionStage<Void> each(Collection<T> all, Function<T, CompletionStage<?>> step) {
        CompletionStage<Void> done = PortThread.done();
        for (T one : all) {
            done = done.thenComposeAsync(before -> step.apply(one).thenAccept(result -> {}), thread);
        }
        return done;
    }

    private CompletionStage<?> node(String name) {
        Bytes absent = ConsulKeys.ABSENT.concat(Bytes.of(name));
        return thread.take(kv.find(Op.Range.of(absent), ReadMode.LINEARIZABLE)).thenCompose(read -> {
            KeyValue since = read.first().orElse(null);
            if (view.isMember(name)) {
                return since == null ? PortThread.done() : commit(Txn.of(delete(absent)));
            } else if (since == null) {
                return commit(Txn.onlyIf(
                        Compare.absent(absent), Op.put(absent, Bytes.of(Long.toString(wallMillis.getAsLong())))));
            } else if (wallMillis.getAsLong() - Long.parseLong(since.value().utf8()) < ABSENCE.toMillis()) {
                return PortThread.done();
            }
            Compare still = Compare.unchangedSince(absent, since.modRevision());
            return forget(name, still)
                    .thenCompose(done -> commit(Txn.onlyIf(still, delete(ConsulKeys.running(name)), delete(absent))));
        });
    }

    /**
     * Deletes what an earlier node with this name has left, after {@link #returned}. A transient
     * node is named after its address, which another instance may have had.
     */
    public CompletionStage<Void> forget(String name) {
        return forget(name, Compare.absent(ConsulKeys.ABSENT.concat(Bytes.of(name))))
                .thenCompose(done -> view.nodesCaughtUp());
    }

    /** Deletes the maintenance and the registrations of a node, while a guard holds. */
    private CompletionStage<Void> forget(String name, Compare guard) {
        return (view.maintenanceOf(name) == null
                        ? PortThread.done()
                        : commit(Txn.onlyIf(guard, delete(ConsulKeys.maintenance(name)))))
                .thenCompose(ended -> unmark(
                        view.marks().stream().filter(mark -> Maintenances.isOf(name, mark) && view.isOfNode(mark)),
                        guard))
                .thenCompose(done -> registrations(name, guard));
    }

    private CompletionStage<Void> unmark(Stream<Bytes> marks, Compare guard) {
        Map<Bytes, Op> deletes = new LinkedHashMap<>();
        marks.filter(view::endsWithInstance).forEach(mark -> deletes.put(mark, delete(mark)));
        return Maintenances.write(kv, thread, view, guard, deletes);
    }

    private CompletionStage<Void> registrations(String name, Compare guard) {
        Op.Range some = new Op.Range(KeyRange.prefix(ConsulKeys.registration(name, "")), 0, PAGE, false, false, false);
        return thread.take(kv.find(some, ReadMode.LINEARIZABLE)).thenCompose(page -> {
            if (page.entries().isEmpty()) {
                return PortThread.done();
            }
            List<Op> deletes =
                    page.entries().stream().map(entry -> delete(entry.key())).toList();
            return unmark(page.entries().stream().flatMap(entry -> markOf(name, entry)), guard)
                    .thenCompose(done -> thread.take(kv.commitConsul(new Txn(List.of(guard), deletes, List.of()))))
                    .thenCompose(result -> result.succeeded() ? registrations(name, guard) : PortThread.done());
        });
    }

    /** Returns the key of the mark of a registration; none if this release cannot read it. */
    private static Stream<Bytes> markOf(String node, KeyValue record) {
        try {
            Description description = Kept.decode(record.value()).description();
            return Stream.of(Maintenance.key(
                    description.service(), node + ":" + description.definition().id()));
        } catch (Refusal | IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return Stream.empty();
        }
    }

    /** Says that a node is there, before it reads its registrations. */
    public CompletionStage<Void> returned(String name) {
        Bytes absent = ConsulKeys.ABSENT.concat(Bytes.of(name));
        return thread.take(kv.find(Op.Range.of(absent), ReadMode.LINEARIZABLE))
                .thenCompose(read -> read.entries().isEmpty() ? PortThread.done() : commit(Txn.of(delete(absent))));
    }

    private CompletionStage<Void> flags(Bytes from) {
        return first(PAGE, Beside.FLAGS.prefix(), from)
                .thenCompose(page -> page.isEmpty()
                        ? PortThread.done()
                        : each(page, this::flagsOfKey)
                                .thenCompose(done ->
                                        flags(page.get(page.size() - 1).key().concat(Bytes.wrap(new byte[1])))));
    }

    private CompletionStage<?> flagsOfKey(KeyValue flags) {
        KeyRange key = Beside.FLAGS.owners(flags.key());
        return thread.take(kv.find(new Op.Range(key, 0, 0, true, false, false), ReadMode.LINEARIZABLE))
                .thenCompose(read -> read.more()
                                || read.entries().stream().anyMatch(entry -> entry.modRevision() == flags.modRevision())
                        ? PortThread.done()
                        : commit(Txn.onlyIf(
                                Compare.unchangedSince(flags.key(), flags.modRevision()), delete(flags.key()))));
    }

    private static Op delete(Bytes key) {
        return new Op.Delete(KeyRange.single(key), false);
    }

    private CompletionStage<Void> commit(Txn txn) {
        return thread.take(kv.commitConsul(txn)).thenAccept(result -> {});
    }
}
