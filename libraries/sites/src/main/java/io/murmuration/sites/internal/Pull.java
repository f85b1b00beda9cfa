package io.murmuration.sites.internal;

import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to keep a copy current: reads the site at one revision, writes what the copy lacks,
 * and then follows the changes. It ends at the first failure. The next attempt compares all keys
 * again, so compaction, a restore and a node that died in a batch need no care of their own.
 *
 * <p>Thread-safe: the client threads of both clusters call it.
 */
final class Pull {

    private static final Bytes BEHIND = Bytes.wrap(new byte[1]);

    /** For a page of keys, and for watches that do not move although the site answers. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The site had this revision at that time, or later. */
    private record Mark(long cluster, long revision, long millis) {}

    private final Links.Home home;
    private final LinkSettings link;
    private final SourceSite source;
    private final CopyWriter writer;
    private final Backlog backlog;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final List<WatchHandle> watches = new ArrayList<>();

    /** The revision that the watch of each range has passed. */
    private final long[] passed;

    /** The newest mark up to which the backlog has all changes. */
    private Mark reached = new Mark(0, 0, 0);

    private @Nullable Mark awaited;
    private boolean reachedIsNew;

    /** Whether no round may begin: one is under way, or the site is still being read. */
    private boolean writing = true;

    private long movedNanos;
    private volatile boolean hasWorked;

    Pull(Links.Home home, LinkSettings link, SourceSite source, CopyWriter writer) {
        this.home = home;
        this.link = link;
        this.source = source;
        this.writer = writer;
        backlog = new Backlog(link);
        passed = new long[link.ranges().size()];
    }

    /** Starts. The result fails with the reason for which it has ended, unless it was stopped. */
    CompletionStage<Void> start() {
        then(mark(), mark -> {
            reached = mark;
            readSite(0);
        });
        return ended;
    }

    /** Returns whether it has made the copy equal to the site. */
    boolean hasWorked() {
        return hasWorked;
    }

    /** Returns how much of the site it has read. */
    synchronized long bytes() {
        return backlog.bytes();
    }

    synchronized void stop() {
        ended.complete(null);
        watches.forEach(WatchHandle::close);
    }

    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
        stage.whenComplete((result, failure) -> {
            if (failure == null) {
                step(() -> next.accept(result));
            } else {
                ended.completeExceptionally(failure);
            }
        });
    }

    /** Marks the failure of a request as one of the other site. */
    private <T> CompletionStage<T> far(CompletionStage<T> request) {
        return request.exceptionally(failure -> {
            throw new SiteFailure(link.site(), failure);
        });
    }

    private synchronized void step(Runnable work) {
        try {
            if (!ended.isDone()) {
                work.run();
            }
        } catch (RuntimeException failure) {
            ended.completeExceptionally(failure);
        }
    }

    private CompletionStage<Mark> mark() {
        long millis = home.wallMillis().getAsLong();
        Op.Range nothing = new Op.Range(KeyRange.single(link.ranges().get(0).from()), 0, 1, true, true, false);
        return far(source.kv()
                .find(nothing, ReadMode.LINEARIZABLE)
                .thenCompose(read -> source.cluster().get().thenApply(id -> new Mark(id, read.revision(), millis))));
    }

    private void readSite(int place) {
        if (place == passed.length) {
            KeyRange copy = KeyRange.prefix(SiteKeys.copies(link.site()));
            read(
                    this::pageOfCopy,
                    Op.Range.of(copy),
                    entry -> backlog.present(entry.key(), entry.value()),
                    this::follow);
        } else if (reached.revision() == 0) {
            readSite(passed.length); // it is empty, and a read at revision 0 is one of the newest
        } else {
            Op.Range range = Op.Range.of(link.ranges().get(place)).atRevision(reached.revision());
            read(this::pageOfSite, range, entry -> backlog.put(entry.key(), entry.value()), () -> readSite(place + 1));
        }
    }

    private CompletionStage<Reading> pageOfCopy(Op.Range query) {
        return home.kv().within(PATIENCE).find(query, ReadMode.LINEARIZABLE);
    }

    private CompletionStage<Reading> pageOfSite(Op.Range query) {
        return far(source.kv().within(PATIENCE).find(query, ReadMode.LINEARIZABLE));
    }

    /** Reads page by page, so that a site beyond the limit is not read to its end. */
    private void read(
            Function<Op.Range, CompletionStage<Reading>> pages,
            Op.Range query,
            Consumer<KeyValue> each,
            Runnable next) {
        then(pages.apply(query), page -> {
            page.entries().forEach(each);
            if (page.more() && !page.entries().isEmpty()) {
                Bytes last = page.entries().get(page.entries().size() - 1).key();
                KeyRange rest = new KeyRange(last.concat(BEHIND), query.range().to());
                read(pages, Op.Range.of(rest).atRevision(query.revision()), each, next);
            } else {
                next.run();
            }
        });
    }

    private void follow() {
        Arrays.fill(passed, reached.revision());
        for (KeyRange range : link.ranges()) {
            int place = watches.size();
            WatchSpec spec = WatchSpec.of(range).from(reached.revision() + 1);
            watches.add(source.kv().watch(spec, event -> step(() -> hear(place, event))));
        }
        // A site that was replaced while it was read must not count as copied.
        then(far(source.cluster().get()), cluster -> {
            requireSame(cluster);
            reachedIsNew = true;
            writing = false;
            write();
            beatLater();
        });
    }

    private void requireSame(long cluster) {
        if (cluster != reached.cluster()) {
            throw new IllegalStateException("the site has a new cluster id, as after a restore");
        }
    }

    private void hear(int place, WatchEvent event) {
        if (event instanceof WatchEvent.Changed changed) {
            changed.changes().stream()
                    .filter(WatchEvent.Change::isDelete)
                    .forEach(each -> backlog.delete(each.entry().key()));
            changed.changes().stream()
                    .filter(each -> !each.isDelete())
                    .forEach(
                            each -> backlog.put(each.entry().key(), each.entry().value()));
            passed[place] = changed.revision();
        } else if (event instanceof WatchEvent.Progress progress) {
            passed[place] = progress.revision();
        } else {
            throw new IllegalStateException(
                    event instanceof WatchEvent.Ended end
                            ? "at " + link.site() + ": " + end.why()
                            : "the site has compacted changes that the copy lacks");
        }
        if (awaited != null && passed[place] < awaited.revision()) {
            movedNanos = home.kv().timing().nowNanos();
        }
        write();
    }

    private void beatLater() {
        home.kv().timing().after(link.beat(), () -> step(() -> then(mark(), this::marked)));
    }

    private void marked(Mark mark) {
        requireSame(mark.cluster());
        long now = home.kv().timing().nowNanos();
        if (awaited == null) {
            awaited = mark;
            movedNanos = now;
            watches.forEach(watch -> watch.requestProgress(mark.revision()));
        } else if (now - movedNanos > PATIENCE.toNanos()) {
            throw new IllegalStateException("the site answers, but sends no changes");
        }
        write();
        beatLater();
    }

    private void write() {
        long revision = Arrays.stream(passed).min().orElseThrow();
        if (awaited != null && revision >= awaited.revision()) {
            reached = awaited;
            reachedIsNew = true;
            awaited = null;
        }
        if (!writing && (reachedIsNew || backlog.hasNews())) {
            writing = true;
            reachedIsNew = false;
            backlog.beginRound();
            writeRound(new SiteState(
                    link.site(),
                    home.node(),
                    true,
                    reached.millis(),
                    link.maxAge(),
                    reached.cluster(),
                    revision,
                    backlog.keys(),
                    backlog.leftOut(),
                    ""));
        }
    }

    /** @param after what holds when the round is over */
    private void writeRound(SiteState after) {
        List<Op> batch = backlog.nextBatch();
        boolean isLast = backlog.isRoundOver();
        writer.write(batch, isLast ? after : writer.state())
                .whenComplete((done, failure) -> step(() -> {
                    if (failure != null && !(SiteFailure.isFull(failure) && backlog.takeBack(batch))) {
                        ended.completeExceptionally(failure);
                    } else if (failure == null && isLast) {
                        hasWorked = true;
                        writing = false;
                        write();
                    } else {
                        writeRound(after);
                    }
                }));
    }
}
