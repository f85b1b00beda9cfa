package io.murmuration.lab.detectors;

import io.murmuration.lab.swim.SwimCluster;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.swim.SwimSettings;
import java.time.Duration;

/** The product's protocol core and codec, with the profile {@code lan}. */
final class MurmurationCluster implements Cluster, SwimCluster.Listener {

    private final SwimCluster cluster;
    private final Verdicts verdicts;

    MurmurationCluster(Site site) {
        verdicts = site.verdicts();
        cluster = new SwimCluster(site.simulation(), site.network(), SwimSettings.lan(), site.nodes(), SEEDS);
        cluster.listen(this);
    }

    @Override
    public void published(int observer, int subject, MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged change
                && change.member().id().equals(cluster.id(subject))) {
            switch (change.member().state()) {
                case ALIVE -> verdicts.alive(observer, subject);
                case SUSPECT -> verdicts.suspect(observer, subject);
                case DEAD, LEFT -> verdicts.dead(observer, subject);
            }
        }
    }

    @Override
    public void start(int node) {
        cluster.start(node);
    }

    @Override
    public void crash(int node) {
        cluster.crash(node);
    }

    @Override
    public void pause(int node, long nanos) {
        cluster.pause(node, Duration.ofNanos(nanos));
    }

    @Override
    public long packets() {
        return cluster.network().allPacketsSent();
    }

    @Override
    public long bytes() {
        return cluster.network().allBytesSent();
    }
}
