package io.murmuration.benchmarks.peers.scalecube;

import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.util.List;

/**
 * A member with the default settings for a LAN, over TCP. It publishes no suspicions: a member has
 * failed when it is removed. Its transport has no setting for the address that it binds.
 */
final class ScalecubeMember implements MemberHost.Node, ClusterMessageHandler {

    private final int node;
    private final ClusterImpl cluster;

    private ScalecubeMember(int node, int seed) {
        this.node = node;
        List<String> seeds = node == seed ? List.of() : List.of(MemberHost.address(seed));
        cluster = new ClusterImpl(ClusterConfig.defaultLanConfig())
                .config(config -> config.externalHost(MemberHost.LOOPBACK))
                .transport(transport -> transport.port(MemberHost.port(node)))
                .transportFactory(TcpTransportFactory::new)
                .membership(membership -> membership.seedMembers(seeds))
                .handler((Cluster own) -> this);
    }

    public static void main(String[] arguments) {
        MemberHost.run(ScalecubeMember::new);
    }

    @Override
    public void join() {
        cluster.startAwait();
    }

    @Override
    public void leave() {
        cluster.shutdown();
        cluster.onShutdown().block();
    }

    @Override
    public void onMembershipEvent(MembershipEvent event) {
        String address = event.member().address();
        int subject = MemberHost.atPort(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        if (event.isAdded()) {
            MemberHost.report(News.UP, node, subject);
        } else if (event.isLeaving()) {
            MemberHost.report(News.LEFT, node, subject);
        } else if (event.isRemoved()) {
            MemberHost.report(News.FAILED, node, subject);
        }
    }
}
