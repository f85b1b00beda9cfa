package io.murmuration.consul.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Reads selections linearizably, a bounded number at a time. Requests that wait for the same read
 * share it, as those do that one change has woken. For the port's thread.
 */
final class Reads {
    /** So many single keys are read at a time. */
    private static final int ROOM = 64;

    /** A prefix takes as much room as so many keys. */
    private static final int PREFIX = 24;

    /** The heap of an entry beyond its key and value. */
    private static final int ENTRY_BYTES = 200;

    /** How much of a key is read. Each includes those before it. */
    enum Detail {
        KEY,
        VALUE_AND_FLAGS,
        LOCK
    }

    private record Query(Selection selection, Detail detail) {
        int weight() {
            return selection.isPrefix() ? PREFIX : 1;
        }
    }

    private final Kv kv;
    private final PortThread thread;
    private final long mostBytes;
    private final Map<Query, CompletableFuture<Found>> waiting = new LinkedHashMap<>();
    private int used;

    /** @param mostBytes of one read */
    Reads(Kv kv, PortThread thread, long mostBytes) {
        this.kv = kv;
        this.thread = thread;
        this.mostBytes = mostBytes;
    }

    CompletionStage<Found> read(Selection selection, Detail detail) {
        CompletableFuture<Found> found =
                waiting.computeIfAbsent(new Query(selection, detail), first -> new CompletableFuture<>());
        proceed();
        return found;
    }

    private void proceed() {
        while (!waiting.isEmpty() && used + waiting.keySet().iterator().next().weight() <= ROOM) {
            Query query = waiting.keySet().iterator().next();
            CompletableFuture<Found> result = Objects.requireNonNull(waiting.remove(query));
            used += query.weight();
            thread.take(new Read(query).all()).whenComplete((found, failure) -> {
                used -= query.weight();
                if (failure == null) {
                    result.complete(found);
                } else {
                    result.completeExceptionally(failure);
                    failWaiting(failure);
                }
                proceed();
            });
        }
    }

    /** Without a majority each read would wait for its deadline, one after the other. */
    private void failWaiting(Throwable failure) {
        if (GroupClient.causeOf(failure) instanceof CoordinationException refused
                && refused.reason() == Reason.NO_QUORUM) {
            List<CompletableFuture<Found>> all = List.copyOf(waiting.values());
            waiting.clear();
            all.forEach(each -> each.completeExceptionally(failure));
        }
    }

    /** One read, page by page, at the revision of its first page. */
    private final class Read {
        private final Query query;
        private final Found found;
        private long bytes;

        Read(Query query) {
            this.query = query;
            found = new Found(query.selection);
        }

        CompletionStage<Found> all() {
            Selection selection = query.selection;
            CompletionStage<Void> read = PortThread.done();
            for (KeyRange range : selection.ranges()) {
                read = read.thenCompose(before -> pages(range, found.entries::add));
            }
            return read.thenCompose(before -> {
                        if (query.detail == Detail.KEY
                                || found.entries.isEmpty()
                                || !selection.root().isEmpty()) {
                            return PortThread.done();
                        }
                        return query.detail == Detail.LOCK
                                ? beside(Beside.FLAGS).thenCombine(beside(Beside.LOCK), (flags, locks) -> null)
                                : beside(Beside.FLAGS);
                    })
                    .thenApply(done -> found);
        }

        /** Deleted keys leave their flags and delays for a while. Those take no room here. */
        private CompletionStage<Void> beside(Beside kind) {
            Bytes key = query.selection.key();
            Set<Bytes> wanted = new HashSet<>();
            return pages(query.selection.isPrefix() ? kind.below(key) : KeyRange.single(kind.of(key)), entry -> {
                if (wanted.isEmpty()) {
                    found.entries.forEach(each -> wanted.add(kind.of(each.key())));
                }
                return wanted.contains(entry.key()) && found.beside.put(entry.key(), entry) == null;
            });
        }

        private CompletionStage<Void> pages(KeyRange range, Predicate<KeyValue> take) {
            boolean isFirst = found.revision < 0;
            Op.Range search =
                    new Op.Range(range, isFirst ? 0 : found.revision, 0, query.detail == Detail.KEY, false, false);
            return kv.find(search, isFirst ? ReadMode.LINEARIZABLE : new ReadMode.AtLeast(found.revision))
                    .thenCompose(page -> {
                        found.revision = isFirst ? page.revision() : found.revision;
                        // The answers for flags and locks may come on different threads.
                        synchronized (this) {
                            for (KeyValue entry : page.entries()) {
                                if (take.test(entry)) {
                                    bytes += entry.key().size() + entry.value().size() + ENTRY_BYTES;
                                }
                            }
                        }
                        if (bytes > mostBytes) {
                            throw new Refusal(
                                    413,
                                    "the keys of this prefix take more than " + mostBytes
                                            + " bytes: read longer prefixes");
                        } else if (!page.more() || page.entries().isEmpty()) {
                            return PortThread.done();
                        }
                        Bytes last =
                                page.entries().get(page.entries().size() - 1).key();
                        return pages(new KeyRange(last.concat(Bytes.wrap(new byte[1])), range.to()), take);
                    });
        }
    }
}
