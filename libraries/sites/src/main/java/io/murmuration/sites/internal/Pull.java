package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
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
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to keep a copy current: follows the changes of the site, reads its keys meanwhile,
 * and writes what the copy lacks. No read needs an earlier revision, which a busy site may have
 * compacted before a distant one has read all. It ends at the first failure. The next attempt
 * compares all keys again, so compaction, a restore and a node that died in a batch need no care of
 * their own.
 *
 * <p>A site that returns from an old image of its disk keeps its id, and gives its revisions to
 * other changes. Only the lost connection shows that, so an attempt ends after each one.
 *
 * <p>Thread-safe: the client threads of both clusters call it.
 */
final class Pull {

    private static final Bytes BEHIND = Bytes.wrap(new byte[1]);

    /** For a page of keys, and for watches that do not move although the site answers. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final String SILENT = "the site answers, but sends no changes";

    /** How often it looks whether changes still have to wait. */
    private static final Duration LOOK = Duration.ofMillis(250);

    /** Prefixes are read one by one, as their pages may fill the line. */
    private static final int SERVICES_AT_ONCE = 16;

    /** The site had this revision at that time, or later. */
    private record Mark(long cluster, long revision, long millis) {}

    private final Links.Home home;
    private final LinkSettings link;
    private final SourceSite source;
    private final CopyWriter writer;
    private final Backlog backlog;
    private final ReturningInstances returning = new ReturningInstances();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final List<WatchHandle> watches = new ArrayList<>();

    /** What it reads at the site. */
    private List<KeyRange> ranges = List.of();

    /** The revision that the watch of each range has passed. */
    private long[] passed = new long[0];

    /** For each range of which a page is on its way: the keys of which its watch has told since. */
    private final Map<Integer, Set<Bytes>> overtaken = new HashMap<>();

    private int unread;

    /** The newest mark up to which the backlog has all changes. */
    private Mark reached = new Mark(0, 0, 0);

    private @Nullable Mark awaited;
    private boolean reachedIsNew;

    /** Whether all is read and the watches have caught up, so that no key goes back. */
    private boolean isLoaded;

    /** Whether a connection was lost since the attempt has begun to read. */
    private boolean isBroken;

    private @Nullable WatchHandle sentinel;
    private boolean writing;
    private boolean looksAgain;

    private long movedNanos;
    private volatile boolean hasWorked;

    Pull(Links.Home home, LinkSettings link, SourceSite source, CopyWriter writer) {
        this.home = home;
        this.link = link;
        this.source = source;
        this.writer = writer;
        backlog = new Backlog(link);
    }

    /** Starts. The result fails with the reason for which it has ended, unless it was stopped. */
    CompletionStage<Void> start() {
        then(far(Spellings.ranges(link, source.kv())), found -> {
            ranges = found;
            passed = new long[found.size()];
            // Unlike a watch, the first mark fails soon if the site does not answer.
            then(mark().thenCompose(answered -> watchConnection()).thenCompose(watched -> mark()), mark -> {
                reached = mark;
                follow();
                readSite();
            });
        });
        return ended;
    }

    /** Completes when every later loss of the connection will be noticed. */
    private CompletionStage<Void> watchConnection() {
        CompletableFuture<Void> open = new CompletableFuture<>();
        WatchSpec spec = WatchSpec.of(KeyRange.single(ranges.get(0).from()));
        step(() -> sentinel = source.kv()
                .get()
                .watchUnbroken(
                        spec,
                        event -> step(() -> {
                            if (event instanceof WatchEvent.Changed || event instanceof WatchEvent.Progress) {
                                open.complete(null);
                            } else if (!open.completeExceptionally(failureOf(event))) {
                                // If a right has ended, the other watches name that reason first.
                                isBroken = true;
                                home.kv().timing().after(LOOK, () -> step(this::endIfBroken));
                            }
                        })));
        home.kv().timing().after(PATIENCE, () -> open.completeExceptionally(new IllegalStateException(SILENT)));
        return open;
    }

    /** The first round is written anyway, or a line that breaks often would never give a copy. */
    private void endIfBroken() {
        if (isBroken && hasWorked) {
            throw new IllegalStateException("the connection to " + link.site() + " was lost for a while");
        }
    }

    private IllegalStateException failureOf(WatchEvent last) {
        return new IllegalStateException(
                last instanceof WatchEvent.Ended end
                        ? "at " + link.site() + ": " + end.why()
                        : "the site has compacted changes that the copy lacks");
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
        if (sentinel != null) {
            sentinel.close();
        }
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
        Op.Range nothing = new Op.Range(KeyRange.single(ranges.get(0).from()), 0, 1, true, true, false);
        return far(source.kv()
                .get()
                .find(nothing, ReadMode.LINEARIZABLE)
                .thenCompose(read -> source.cluster().get().thenApply(id -> new Mark(id, read.revision(), millis))));
    }

    private void readSite() {
        Queue<Integer> services = new ArrayDeque<>();
        Queue<Integer> prefixes = new ArrayDeque<>();
        for (KeyRange range : ranges) {
            (Spellings.isOfServices(range) ? services : prefixes).add(unread++);
        }
        readNext(prefixes);
        for (int i = 0; i < SERVICES_AT_ONCE; i++) {
            readNext(services);
        }
    }

    private void readNext(Queue<Integer> places) {
        Integer place = places.poll();
        if (place != null) {
            readSite(place, ranges.get(place), () -> {
                if (--unread == 0) {
                    readCopy(KeyRange.prefix(SiteKeys.copies(link.site())));
                } else {
                    readNext(places);
                }
            });
        }
    }

    /**
     * Reads page by page, so that a site beyond the limit is not read to its end. A page has all
     * that the watch has told before it was asked for. Of later changes, the watch tells the last.
     */
    private void readSite(int place, KeyRange range, Runnable next) {
        Set<Bytes> told = new HashSet<>();
        overtaken.put(place, told);
        then(far(page(source.kv().get(), range)), page -> {
            overtaken.remove(place);
            page.entries().stream().filter(entry -> !told.contains(entry.key())).forEach(this::put);
            rest(range, page).ifPresentOrElse(rest -> readSite(place, rest, next), next);
        });
    }

    private void readCopy(KeyRange range) {
        then(page(home.kv(), range), page -> {
            page.entries().forEach(this::present);
            rest(range, page).ifPresentOrElse(this::readCopy, this::beat);
        });
    }

    private long now() {
        return home.kv().timing().nowNanos();
    }

    private void put(KeyValue entry) {
        backlog.put(entry.key(), entry.value());
        if (Spellings.isNamed(link, entry.key())) {
            returning.put(entry, now());
        }
    }

    private void delete(Bytes key) {
        backlog.delete(key);
        long session = returning.delete(key, now());
        if (session != 0) {
            // Without an answer, the instance goes when its time is over.
            new Leases(source.kv().get().client())
                    .describe(session)
                    .thenRun(() -> step(() -> {
                        returning.deregistered(key);
                        write();
                    }));
        }
    }

    private void present(KeyValue copied) {
        backlog.present(copied.key(), copied.value());
        Bytes key = SiteKeys.original(link.site(), copied.key());
        if (Spellings.isNamed(link, key)) {
            returning.present(key, copied.value(), now());
        }
    }

    private static CompletionStage<Reading> page(Kv kv, KeyRange range) {
        return kv.within(PATIENCE).find(Op.Range.of(range), ReadMode.LINEARIZABLE);
    }

    private static Optional<KeyRange> rest(KeyRange range, Reading page) {
        List<KeyValue> entries = page.entries();
        return page.more() && !entries.isEmpty()
                ? Optional.of(new KeyRange(entries.get(entries.size() - 1).key().concat(BEHIND), range.to()))
                : Optional.empty();
    }

    private void follow() {
        Arrays.fill(passed, reached.revision());
        for (KeyRange range : ranges) {
            int place = watches.size();
            WatchSpec spec = WatchSpec.of(range).from(reached.revision() + 1);
            watches.add(source.kv().get().watch(spec, event -> step(() -> hear(place, event))));
        }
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
                    .forEach(each -> delete(each.entry().key()));
            changed.changes().stream().filter(each -> !each.isDelete()).forEach(each -> put(each.entry()));
            Set<Bytes> told = overtaken.get(place);
            if (told != null) {
                changed.changes().forEach(each -> told.add(each.entry().key()));
            }
            passed[place] = changed.revision();
        } else if (event instanceof WatchEvent.Progress progress) {
            passed[place] = progress.revision();
        } else {
            throw failureOf(event);
        }
        if (awaited != null && passed[place] < awaited.revision()) {
            movedNanos = now();
        }
        write();
    }

    private void beat() {
        long heard = Arrays.stream(passed).max().orElseThrow();
        then(mark(), mark -> marked(mark, heard));
    }

    /** @param heard the newest revision of which a watch had told when the mark was asked for */
    private void marked(Mark mark, long heard) {
        requireSame(mark.cluster());
        if (mark.revision() < heard) {
            // The watches would wait for revisions that the site has yet to reach again.
            throw new IllegalStateException("the site has gone back from revision " + heard + " to " + mark.revision()
                    + ", as after an old image of its disk was restored");
        }
        long now = now();
        if (awaited == null) {
            awaited = mark;
            movedNanos = now;
            watches.forEach(watch -> watch.requestProgress(mark.revision()));
        } else if (now - movedNanos > PATIENCE.toNanos()) {
            throw new IllegalStateException(SILENT);
        }
        write();
        home.kv().timing().after(link.beat(), () -> step(this::beat));
    }

    private void write() {
        long revision = Arrays.stream(passed).min().orElseThrow();
        if (awaited != null && revision >= awaited.revision()) {
            reached = awaited;
            reachedIsNew = true;
            isLoaded = true;
            awaited = null;
        }
        holdBack();
        if (isLoaded && !writing && (reachedIsNew || backlog.hasNews())) {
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
                    "",
                    link.scope(),
                    SiteScope.NOTHING));
        }
    }

    private void holdBack() {
        Set<Bytes> held = returning.held(now());
        backlog.hold(held);
        if (!held.isEmpty() && !looksAgain) {
            looksAgain = true;
            home.kv().timing().after(LOOK, () -> step(this::lookAgain));
        }
    }

    private void lookAgain() {
        looksAgain = false;
        write();
    }

    /** @param after what holds when the round is over */
    private void writeRound(SiteState after) {
        List<Op> batch = backlog.nextBatch();
        SiteState before = writer.state();
        SiteScope had = Objects.requireNonNullElse(before.copied(), SiteScope.NOTHING);
        boolean hasScope = had.equals(link.scope());
        // Readers follow keys and state apart, so new parts are announced after their last keys.
        boolean isLast = backlog.isRoundOver() && (hasScope || batch.isEmpty());
        // The round deletes what the link no longer names.
        SiteState meanwhile = hasScope ? before : before.with(had.sharedWith(link.scope()), link.scope());
        writer.write(batch, isLast ? after : meanwhile)
                .whenComplete((done, failure) -> step(() -> {
                    if (failure != null && !(SiteFailure.isFull(failure) && backlog.takeBack(batch))) {
                        ended.completeExceptionally(failure);
                    } else if (failure == null && isLast) {
                        hasWorked = true;
                        writing = false;
                        endIfBroken();
                        write();
                    } else {
                        writeRound(after);
                    }
                }));
    }
}
