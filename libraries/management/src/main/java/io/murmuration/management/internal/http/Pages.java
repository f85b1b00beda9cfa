package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * The entries of a range, however many there are. They are read page by page, all as of the
 * revision of the first page, so that one page is in memory at a time. For one thread.
 */
final class Pages {

    private static final Bytes BEHIND = Bytes.wrap(new byte[1]);

    /** Takes an entry. */
    @FunctionalInterface
    interface Reader {

        void read(KeyValue entry) throws IOException, InterruptedException;
    }

    /** Reads a page, when there is memory for it. */
    @FunctionalInterface
    interface Turn {

        Reading read(Ask ask) throws IOException, InterruptedException;
    }

    /** Asks the store for a page. */
    @FunctionalInterface
    interface Ask {

        Reading read() throws IOException, InterruptedException;
    }

    private final ClusterStore store;
    private final Op.Range query;
    private final long revision;
    private final long count;
    private Reading page;
    private int left;
    private Turn turn = Ask::read;

    private Pages(ClusterStore store, Op.Range query, Reading first) {
        this.store = store;
        this.query = query;
        revision = first.revision();
        count = first.count();
        page = first;
        left = query.limit() - first.entries().size();
    }

    /** Returns the part of a range after this key. */
    static KeyRange behind(KeyRange range, Bytes key) {
        return range.contains(key) ? new KeyRange(key.concat(BEHIND), range.to()) : range;
    }

    /** Reads the first page of a range. */
    static Pages of(ClusterStore store, KeyRange range) throws InterruptedException {
        return of(store, Op.Range.of(range));
    }

    /**
     * Reads the first page.
     *
     * @param query with the newest revision; its limit counts for all pages together
     */
    static Pages of(ClusterStore store, Op.Range query) throws InterruptedException {
        return new Pages(store, query, StoreRoutes.await(store.find(query, ReadMode.LINEARIZABLE)));
    }

    /** Sets who reads the further pages. */
    void each(Turn next) {
        turn = next;
    }

    /** Returns the revision of all pages. */
    long revision() {
        return revision;
    }

    /** Returns how many entries the range has, whatever the limit is. */
    long count() {
        return count;
    }

    /** Returns whether there are pages after the present one. */
    boolean hasMore() {
        return page.more() && !page.entries().isEmpty() && (query.limit() == 0 || left > 0);
    }

    /** Returns whether the limit leaves out entries behind the present page. */
    boolean isCut() {
        return page.more() && !hasMore();
    }

    /** Reads what is left. Fails with an {@link IOException} if a further page cannot be read. */
    void forEach(Reader reader) throws IOException, InterruptedException {
        while (true) {
            for (KeyValue entry : page.entries()) {
                reader.read(entry);
            }
            if (!hasMore()) {
                return;
            }
            Bytes last = page.entries().get(page.entries().size() - 1).key();
            // Not in memory together with the next page.
            page = new Reading(revision, page.age(), List.of(), count, false);
            KeyRange rest = behind(query.range(), last);
            Op.Range next = new Op.Range(rest, revision, Math.max(0, left), query.keysOnly(), false, false);
            page = turn.read(() -> ask(next));
            left -= page.entries().size();
        }
    }

    /** Reads another range as of the same revision, after {@link #forEach} without a limit. */
    void forEach(KeyRange further, Reader reader) throws IOException, InterruptedException {
        page = new Reading(revision, page.age(), List.of(), count, false);
        Op.Range next = new Op.Range(further, revision, 0, query.keysOnly(), false, false);
        Pages pages = new Pages(store, next, turn.read(() -> ask(next)));
        pages.each(turn);
        pages.forEach(reader);
    }

    private Reading ask(Op.Range next) throws IOException, InterruptedException {
        try {
            return StoreRoutes.await(store.find(next, ReadMode.LINEARIZABLE));
        } catch (CoordinationException | CompletionException e) {
            throw new IOException("the next page cannot be read: " + e, e);
        }
    }
}
