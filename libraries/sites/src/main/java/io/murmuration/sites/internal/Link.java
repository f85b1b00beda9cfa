package io.murmuration.sites.internal;

import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies one site while this node leads the election of that site. Thread-safe. */
final class Link implements ElectionListener {

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    /** After so many failures in a row another node tries, which may have a way to the site. */
    private static final int TRIES = 3;

    /** Bytes in a second that a link takes which reads the site again and again in vain. */
    private static final long VAIN_BYTES = 128 << 10;

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    /** How often it looks whether a full store has room again. */
    private static final Duration LOOK = Duration.ofSeconds(3);

    private final Links.Home home;
    private final LinkSettings link;
    private final Supplier<CompletionStage<SourceSite>> open;
    private @Nullable Candidacy candidacy;
    private @Nullable Leadership leading;
    private @Nullable Pull pull;
    private volatile @Nullable CopyWriter lastWriter;
    private int failures;

    Link(Links.Home home, LinkSettings link, Supplier<CompletionStage<SourceSite>> open) {
        this.home = home;
        this.link = link;
        this.open = open;
    }

    synchronized Candidacy campaign(Election election) {
        candidacy = election.campaign("", this);
        return candidacy;
    }

    @Override
    public void started(Leadership leadership) {
        synchronized (this) {
            leading = leadership;
            failures = 0;
            lastWriter = null;
        }
        LOG.info("this node copies a site: site={}", link.site());
        attempt(leadership, "", 0, Duration.ZERO);
    }

    @Override
    public void stopped(String why) {
        Pull running;
        synchronized (this) {
            leading = null;
            running = pull;
            pull = null;
        }
        if (running != null) {
            running.stop();
        }
    }

    private synchronized boolean leads(Leadership leadership) {
        return leading != null && leading.epoch() == leadership.epoch();
    }

    /** @param failed attempts in a row, the last of which had this problem */
    private void attempt(Leadership leadership, String problem, int failed, Duration pause) {
        CopyWriter.claim(home, link, leadership, problem, lastWriter).whenComplete((writer, failure) -> {
            lastWriter = writer;
            Runnable next = failed >= TRIES
                    ? this::resign
                    : failure != null ? () -> failed(leadership, failure, false, 0) : () -> connect(leadership, writer);
            pause(leadership, writer, pause, next);
        });
    }

    /** A pause that a full store has caused ends when there is room. */
    private void pause(Leadership leadership, @Nullable CopyWriter writer, Duration left, Runnable next) {
        boolean looks = writer != null && writer.wasFull() && left.compareTo(LOOK) > 0;
        home.kv().timing().after(looks ? LOOK : left, () -> {
            if (!leads(leadership)) {
                return;
            }
            if (looks && writer != null) {
                writer.isStillFull()
                        .thenAccept(full -> pause(leadership, writer, full ? left.minus(LOOK) : Duration.ZERO, next));
            } else {
                next.run();
            }
        });
    }

    private void connect(Leadership leadership, CopyWriter writer) {
        open.get().whenComplete((source, failure) -> {
            if (failure == null) {
                pull(leadership, source, writer);
            } else {
                failed(leadership, failure, false, 0);
            }
        });
    }

    private synchronized void resign() {
        if (candidacy != null) {
            candidacy.resign();
        }
    }

    private void pull(Leadership leadership, SourceSite source, CopyWriter writer) {
        Pull next = new Pull(home, link, source, writer);
        synchronized (this) {
            if (!leads(leadership)) {
                source.close().run();
                return;
            }
            pull = next;
        }
        next.start().whenComplete((stopped, failure) -> {
            next.stop();
            source.close().run();
            if (failure != null) {
                failed(leadership, failure, next.hasWorked(), next.bytes());
            }
        });
    }

    /** @param bytes that the attempt has read of the site */
    private void failed(Leadership leadership, Throwable failure, boolean hasWorked, long bytes) {
        int failed;
        synchronized (this) {
            if (!leads(leadership)) {
                return;
            }
            pull = null;
            failures = hasWorked ? 1 : failures + 1;
            failed = failures;
        }
        String problem = SiteFailure.problemOf(failure);
        long vain = hasWorked || SiteFailure.isSilence(failure) ? 0 : bytes;
        Duration pause = Duration.ofSeconds(Math.min(LONGEST_PAUSE.toSeconds(), failed + vain / VAIN_BYTES));
        LOG.warn(
                "a site is not copied, and will be read again: site={} pause={} s reason={}",
                link.site(),
                pause.toSeconds(),
                problem);
        attempt(leadership, problem, failed, pause);
    }
}
