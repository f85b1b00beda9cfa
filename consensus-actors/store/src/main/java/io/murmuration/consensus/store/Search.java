package io.murmuration.consensus.store;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Executes a range query and writes its result. */
final class Search {

    private final EtcdStep.Select select;
    private final Op.Range query;
    private final KeyView view;
    private final long asOf;
    private final int limit;
    private final int maxBytes;
    private final List<Version> entries = new ArrayList<>();
    private long bytes;
    private boolean more;

    private Search(EtcdStep.Select select, KeyView view, int maxBytes) {
        this.select = select;
        this.query = select.op();
        this.view = view;
        this.asOf = query.revision() == 0 ? KeySpace.NOW : query.revision();
        this.limit = query.limit() == 0 ? Limits.ENTRIES : Math.min(query.limit(), Limits.ENTRIES);
        this.maxBytes = maxBytes;
    }

    /** @throws CoordinationException if the revision does not exist yet or was compacted */
    static void checkKept(long revision, KeySpace keys) {
        if (revision > keys.revision()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.FUTURE_REVISION,
                    "revision " + revision + " is not there yet: the newest is " + keys.revision(),
                    keys.revision());
        }
        if (revision != 0 && revision < keys.compactedBelow()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.COMPACTED,
                    "revision " + revision + " is compacted: the oldest that is kept is " + keys.compactedBelow(),
                    keys.compactedBelow());
        }
    }

    /**
     * Writes the entries found, at most {@code maxBytes} of them; returns how many bytes are left.
     */
    static int write(Op.Range query, KeyView view, int maxBytes, Output out) {
        Search search = run(EtcdStep.Select.of(query), view, maxBytes);
        search.write(out);
        return maxBytes - search.bytes();
    }

    /**
     * Finds at most {@code maxBytes} of entries. If only the count is requested, keys are not
     * visited.
     */
    static Search run(EtcdStep.Select select, KeyView view, int maxBytes) {
        Search search = new Search(select, view, maxBytes);
        Op.Range query = select.op();
        if (query.countOnly()) {
            return search;
        } else if (select.order() == EtcdStep.Order.KEY) {
            search.more = !view.scan(query.range(), search.asOf, query.descending(), search::take);
        } else if (select.order() == EtcdStep.Order.CREATE_REVISION && query.limit() == 1) {
            search.takeFirstCreated();
        } else {
            search.takeSorted();
        }
        return search;
    }

    private boolean take(Version entry) {
        if (!select.filter().accepts(entry)) {
            return true;
        }
        int size = entry.entryBytes() - (query.keysOnly() ? entry.valueBytes() : 0);
        if (entries.size() == limit || bytes + size > maxBytes) {
            return false;
        }
        entries.add(entry);
        bytes += size;
        return true;
    }

    /** As {@link #takeSorted}, but copies no key: each waiter of etcd's locks asks this. */
    private void takeFirstCreated() {
        Version[] first = {null};
        int sign = query.descending() ? -1 : 1;
        view.scan(query.range(), asOf, false, entry -> {
            if (select.filter().accepts(entry)) {
                more |= first[0] != null;
                if (first[0] == null || sign * Long.signum(entry.createRevision - first[0].createRevision) < 0) {
                    first[0] = entry;
                }
            }
            return true;
        });
        if (first[0] != null && !take(first[0])) {
            more = true;
        }
    }

    /** Takes all entries that are requested, or none: an order has no pages. */
    private void takeSorted() {
        Comparator<Sorted> order = Comparator.comparing(Sorted::by, select.comparator());
        PriorityQueue<Sorted> first = new PriorityQueue<>(order.reversed());
        boolean fits = view.scan(query.range(), asOf, false, entry -> {
            if (select.filter().accepts(entry)) {
                first.add(new Sorted(
                        select.order() == EtcdStep.Order.VALUE ? entry.entry() : entry.withoutValue(), entry));
            }
            if (first.size() <= limit) {
                return true;
            }
            first.remove();
            more = true;
            return !select.wantsMoreThan(limit);
        });
        if (!fits || !first.stream().sorted(order).map(Sorted::version).allMatch(this::take)) {
            entries.clear();
            bytes = 0;
            more = true;
        }
    }

    private record Sorted(KeyValue by, Version version) {}

    List<Version> entries() {
        return entries;
    }

    /** Returns the size of the entries in a response. */
    int bytes() {
        return (int) bytes;
    }

    /** Says whether requested entries were left out because the response is full. */
    boolean isCut() {
        return more && select.wantsMoreThan(entries.size());
    }

    void write(Output out) {
        boolean isPlain = !query.countOnly() && select.filter().isNone();
        long count = isPlain && !more ? entries.size() : view.count(query.range(), asOf);
        if (isPlain && more && select.order() == EtcdStep.Order.KEY && !query.descending() && !entries.isEmpty()) {
            view.noteRest(query.range(), entries.get(entries.size() - 1).key(), asOf, count - entries.size());
        }
        out.reserve(1 + 8 + 4 + bytes()).flag(more).i8(count).i4(entries.size());
        for (Version entry : entries) {
            entry.write(out, !query.keysOnly());
        }
    }
}
