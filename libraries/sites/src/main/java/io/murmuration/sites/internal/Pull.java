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
 * other changes. That needs a restart. So when another process leads the site, the attempt compares
 * all keys while it follows the changes, and ends if one differs. Earlier releases show no restart,
 * so they are compared again and again.
 *
 * <p>Thread-safe: the client threads of both clusters call it.
 */
final class Pull {

    private static final Bytes BEHIND = Bytes.wrap(new byte[1]);

    /** For a page of keys, and for watches that do not move although the site answers. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /** What a page should take. Changes and marks wait behind it on a thin line. */
    private static final int PAGE_BYTES = 256 << 10;

    private static final int FIRST_PAGE_KEYS = 16;
    private static final int KEY_OVERHEAD_BYTES = 40;

    /** How often it looks whether changes still have to wait. */
    private static final Duration LOOK = Duration.ofMillis(250);

    /** A site of an earlier release rests ten times as long as a comparison takes, within these. */
    private static final Duration LEAST_REST = Duration.ofSeconds(10);

    private static final Duration MOST_REST = Duration.ofMinutes(5);

    /** Prefixes are read one by one, as their pages may fill the line. */
    private static final int SERVICES_AT_ONCE = 16;

    /**
     * The site had this revision at that time, or later.
     *
     * @param leader the process that leads; 0 for an earlier release, which does not say
     */
    private record Mark(long cluster, long leader, long revision, long millis) {}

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
    private Mark reached = new Mark(0, 0, 0, 0);

    private @Nullable Mark awaited;
    private boolean reachedIsNew;

    /** Whether all is read and the watches have caught up, so that no key goes back. */
    private boolean isLoaded;

    /** The leader in whose history the keys were read, or are compared. */
    private long leader;

    private boolean compares;
    private long comparedNanos;
    private long restsUntilNanos;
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
            // A mark asks for the leader last, so only that of an earlier one has led before it.
            then(mark(), first -> then(home.admin().status(), own -> begin(first, own.clusterId())));
        });
        return ended;
    }

    private void begin(Mark first, long ownCluster) {
        if (first.cluster() == ownCluster) {
            throw new IllegalStateException(
                    LinkSettings.ROOT + "." + link.site() + ".addresses lead to this cluster itself: correct them");
        }
        leader = first.leader();
        restsUntilNanos = now() + LEAST_REST.toNanos();
        then(mark(), mark -> {
            reached = mark;
            follow();
            readSite();
        });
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
        Op.Range nothing = new Op.Range(KeyRange.single(ranges.get(0).from()), 0, 1, true, true, false);
        Kv kv = source.kv().get();
        return far((compares ? kv.within(PATIENCE) : kv)
                .find(nothing, ReadMode.LINEARIZABLE)
                .thenCompose(read -> source.status()
                        .get()
                        .thenApply(status ->
                                new Mark(status.clusterId(), status.account().life(), read.revision(), millis))));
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
            readSite(place, firstPage(place), () -> {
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
    private void readSite(int place, Op.Range asked, Runnable next) {
        Set<Bytes> told = new HashSet<>();
        overtaken.put(place, told);
        // The backlog has the range as it was at the revision that its watch has passed.
        Op.Range read = new Op.Range(asked.range(), compares ? passed[place] : 0, asked.limit(), false, false, false);
        then(far(page(source.kv().get(), read)), page -> {
            overtaken.remove(place);
            Optional<KeyRange> rest = rest(asked.range(), page);
            KeyRange covered = rest.map(after -> new KeyRange(asked.range().from(), after.from()))
                    .orElse(asked.range());
            if (!compares) {
                page.entries().stream()
                        .filter(entry -> !told.contains(entry.key()))
                        .forEach(this::put);
            } else if (!backlog.agrees(covered, page.entries(), told)) {
                throw new IllegalStateException("the site has other keys than its changes have shown,"
                        + " as after an old image of its disk was restored");
            }
            rest.ifPresentOrElse(after -> readSite(place, nextPage(after, page), next), next);
        });
    }

    private Op.Range firstPage(int place) {
        return new Op.Range(ranges.get(place), 0, FIRST_PAGE_KEYS, false, false, false);
    }

    /** Expects keys of the size of the last ones. */
    private static Op.Range nextPage(KeyRange range, Reading last) {
        long keys = last.entries().size();
        long bytes = last.entries().stream()
                .mapToLong(entry ->
                        KEY_OVERHEAD_BYTES + entry.key().size() + entry.value().size())
                .sum();
        return new Op.Range(range, 0, (int) Math.max(1, keys * PAGE_BYTES / bytes), false, false, false);
    }

    private void compareFrom(int place) {
        compares = place < ranges.size();
        if (compares) {
            readSite(place, firstPage(place), () -> compareFrom(place + 1));
        } else {
            long rest = Math.min(MOST_REST.toNanos(), 10 * (now() - comparedNanos));
            restsUntilNanos = now() + Math.max(LEAST_REST.toNanos(), rest);
        }
    }

    private void readCopy(KeyRange range) {
        then(page(home.kv(), Op.Range.of(range)), page -> {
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

    private static CompletionStage<Reading> page(Kv kv, Op.Range range) {
        return kv.within(PATIENCE).find(range, ReadMode.LINEARIZABLE);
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
            throw new IllegalStateException(
                    event instanceof WatchEvent.Ended end
                            ? "at " + link.site() + ": " + end.why()
                            : "the site has compacted changes that the copy lacks");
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
        if (!compares && (mark.leader() != leader || (leader == 0 && now - restsUntilNanos >= 0))) {
            leader = mark.leader();
            comparedNanos = now;
            compareFrom(0);
        }
        if (awaited == null) {
            awaited = mark;
            movedNanos = now;
            watches.forEach(watch -> watch.requestProgress(mark.revision()));
        } else if (now - movedNanos > PATIENCE.toNanos()) {
            throw new IllegalStateException("the site answers, but sends no changes");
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
                        write();
                    } else {
                        writeRound(after);
                    }
                }));
    }
}
