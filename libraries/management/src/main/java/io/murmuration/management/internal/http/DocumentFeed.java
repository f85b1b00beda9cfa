package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.consensus.internal.client.RangeFollower;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Tells a stream of all documents whose names have a prefix: first the current ones, then each
 * change. The current ones are written while they are read, so that they are never in memory
 * together. After a compaction they are read again, and what has changed is told.
 */
final class DocumentFeed implements RangeFollower.Copy {

    private static final Set<Reason> TEMPORARY =
            Set.of(Reason.DEADLINE, Reason.NO_QUORUM, Reason.COMPACTED, Reason.OVERLOADED, Reason.UNAVAILABLE);

    /** Reads the first page of a range. */
    @FunctionalInterface
    interface Reader {

        Pages read(KeyRange range, RequestMemory.Share share) throws InterruptedException;
    }

    private final KeyRange range;
    private final Reader reader;
    private final RequestMemory.Share share;
    private final EventStream events;

    /** Versions by name. Of the stream's thread, but for changes that arrive one at a time. */
    private final Map<String, Long> known = new TreeMap<>();

    private boolean begun;

    private DocumentFeed(String prefix, Reader reader, RequestMemory.Share share, EventStream events) {
        this.share = share;
        this.reader = reader;
        this.events = events;
        range = ConfigKeys.documents(prefix);
    }

    /** Begins to tell {@code events}, until the result is closed. */
    static AutoCloseable tell(
            ClusterStore store, String prefix, Reader reader, RequestMemory.Share share, EventStream events) {
        DocumentFeed feed = new DocumentFeed(prefix, reader, share, events);
        Executor later =
                CompletableFuture.delayedExecutor(RangeFollower.PAUSE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
        RangeFollower follower = new RangeFollower(store::watch, later, feed.range, feed);
        follower.start();
        return follower;
    }

    @Override
    public CompletionStage<Long> read() {
        CompletableFuture<Long> revision = new CompletableFuture<>();
        events.write(out -> {
            try (share) {
                read(out, revision);
            }
        });
        return revision;
    }

    /** Reads the documents. Called by the stream's thread. */
    private void read(OutputStream out, CompletableFuture<Long> revision) throws IOException, InterruptedException {
        Pages pages;
        try {
            pages = reader.read(range, share);
        } catch (CoordinationException e) {
            revision.completeExceptionally(e);
            return;
        }
        if (begun) {
            differences(pages, out);
        } else {
            EventStream.event(out, "current", "", json -> current(json, pages));
            begun = true;
        }
        revision.complete(pages.revision());
    }

    @Override
    public boolean goesOnAfter(Throwable failure) {
        if (failure instanceof CoordinationException refusal && TEMPORARY.contains(refusal.reason())) {
            return true;
        }
        events.configured(new ConfigEvent.Ended(String.valueOf(failure)));
        return false;
    }

    @Override
    public boolean goesOnAfter(WatchEvent.Ended ended) {
        events.configured(new ConfigEvent.Ended(ended.why()));
        return false;
    }

    private void current(JsonGenerator json, Pages pages) throws IOException, InterruptedException {
        json.writeStartObject();
        json.writeStringField("type", "current");
        json.writeNumberField("revision", pages.revision());
        Listing.array(json, "documents", pages, entry -> take(entry).map(ConfigJson::document));
        json.writeEndObject();
    }

    /** Tells what has changed since the documents were read or followed last. */
    private void differences(Pages pages, OutputStream out) throws IOException, InterruptedException {
        TreeSet<String> missing = new TreeSet<>(known.keySet());
        pages.forEach(entry -> {
            missing.remove(ConfigKeys.nameOf(entry.key()));
            Optional<ConfigDocument> next = take(entry);
            if (next.isPresent()) {
                write(out, new ConfigEvent.Changed(pages.revision(), List.of(next.get()), List.of()));
            }
        });
        known.keySet().removeAll(missing);
        if (!missing.isEmpty()) {
            write(out, new ConfigEvent.Changed(pages.revision(), List.of(), List.copyOf(missing)));
        }
    }

    private static void write(OutputStream out, ConfigEvent.Changed event) throws IOException, InterruptedException {
        EventStream.event(out, "changed", "", json -> json.writeTree(ConfigJson.event(event)));
    }

    /** Returns the document of an entry, unless it is known. */
    private Optional<ConfigDocument> take(KeyValue entry) {
        ConfigDocument document = StoredVersion.decode(entry.value()).under(ConfigKeys.nameOf(entry.key()));
        Long before = known.put(document.name(), document.version());
        return before != null && before == document.version() ? Optional.empty() : Optional.of(document);
    }

    @Override
    public void changed(WatchEvent.Changed changed) {
        List<ConfigDocument> published = new ArrayList<>();
        TreeSet<String> removed = new TreeSet<>();
        for (WatchEvent.Change change : changed.changes()) {
            if (!change.isDelete()) {
                take(change.entry()).ifPresent(published::add);
            } else if (known.remove(ConfigKeys.nameOf(change.entry().key())) != null) {
                removed.add(ConfigKeys.nameOf(change.entry().key()));
            }
        }
        if (!published.isEmpty() || !removed.isEmpty()) {
            published.sort(Comparator.comparing(ConfigDocument::name));
            events.configured(new ConfigEvent.Changed(changed.revision(), published, List.copyOf(removed)));
        }
    }
}
