package io.murmuration.sites.internal;

import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.Leader;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteState;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy going while a candidate that is no link leads the election of its site. A link of
 * any release writes the state of the copy as soon as it leads, and nobody else can. If the leader
 * does not, the links choose one of them in a second election. The leader keeps its office, as its
 * program may rely on that. Two that copy at once do no harm: see {@link CopyWriter}. Thread-safe.
 */
final class StandIn {

    private static final Logger LOG = LoggerFactory.getLogger(StandIn.class);

    /** For a new leader to write the state, and between further looks. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Follows the name of the node in the state, which so is not taken for the leader's. */
    private static final String MARK = " (stand-in)";

    private final Links.Home home;
    private final LinkSettings settings;
    private final Supplier<CompletionStage<SourceSite>> open;
    private final Election second;
    private @Nullable Leader leader;
    private Runnable withdraw = () -> {};
    private boolean campaigns;

    StandIn(Links.Home home, LinkSettings settings, Supplier<CompletionStage<SourceSite>> open, Election second) {
        this.home = new Links.Home(home.kv(), home.admin(), home.node() + MARK, home.wallMillis());
        this.settings = settings;
        this.open = open;
        this.second = second;
    }

    /** Takes each leader of the election of the site. */
    synchronized void observe(Leader next) {
        if (!leads(next)) {
            stop();
            leader = next;
            lookLater(next);
        }
    }

    synchronized void stop() {
        leader = null;
        campaigns = false;
        withdraw.run();
        withdraw = () -> {};
    }

    private synchronized boolean leads(Leader one) {
        return leader != null && leader.epoch() == one.epoch();
    }

    private void lookLater(Leader seen) {
        home.kv().timing().after(PATIENCE, () -> {
            if (leads(seen)) {
                home.kv()
                        .find(Op.Range.of(SiteKeys.state(settings.site())), ReadMode.LINEARIZABLE)
                        .whenComplete((read, failure) -> {
                            if (failure == null) {
                                judge(seen, read.first().orElse(null));
                            } else {
                                lookLater(seen);
                            }
                        });
            }
        });
    }

    private synchronized void judge(Leader seen, @Nullable KeyValue state) {
        if (!leads(seen)) {
            return;
        }
        // An epoch is the revision at which its leader took office.
        if (state != null
                && state.modRevision() > seen.epoch()
                && !SiteState.decode(state).node().endsWith(MARK)) {
            stop();
            return;
        }
        if (!campaigns) {
            campaigns = true;
            LOG.warn(
                    "the leader of the election of a site does not copy it, so a link stands in: election={}"
                            + " leader={} advice=give the election of that program another name",
                    seen.election(),
                    seen.node());
            Link link = new Link(home, settings, open);
            Candidacy candidacy = link.campaign(second);
            withdraw = () -> {
                link.stopped("no stand-in is needed");
                candidacy.close();
            };
        }
        // The leader may be a link that was only slow.
        lookLater(seen);
    }
}
