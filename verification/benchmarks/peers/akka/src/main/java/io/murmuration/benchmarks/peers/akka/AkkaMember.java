package io.murmuration.benchmarks.peers.akka;

import akka.actor.AbstractActor;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A member of Akka Cluster with the default settings, over Artery's TCP. A member has failed when
 * it is unreachable, and has left with the first event that says so.
 */
final class AkkaMember implements MemberHost.Node {

    private static final String SYSTEM = "bench";
    private static final long POLL_MILLIS = 100;

    private final int seed;
    private final ActorSystem system;
    private final Cluster cluster;

    private AkkaMember(int node, int seed) {
        this.seed = seed;
        Map<String, Object> settings = Map.of(
                "akka.actor.provider",
                "cluster",
                "akka.loglevel",
                "ERROR",
                "akka.cluster.jmx.enabled",
                false,
                "akka.remote.artery.bind.bind-timeout",
                "30 s",
                "akka.remote.artery.canonical.hostname",
                MemberHost.LOOPBACK,
                "akka.remote.artery.canonical.port",
                MemberHost.port(node));
        system = ActorSystem.create(SYSTEM, ConfigFactory.load(ConfigFactory.parseMap(settings)));
        cluster = Cluster.get(system);
        cluster.subscribe(
                system.actorOf(Props.create(Listener.class, () -> new Listener(node))),
                ClusterEvent.initialStateAsEvents(),
                ClusterEvent.MemberEvent.class,
                ClusterEvent.UnreachableMember.class);
    }

    public static void main(String[] arguments) {
        MemberHost.run(AkkaMember::new);
    }

    private static Address address(int node) {
        return new Address("akka", SYSTEM, MemberHost.LOOPBACK, MemberHost.port(node));
    }

    @Override
    public void join() {
        cluster.join(address(seed));
    }

    /** The coordinated shutdown leaves the cluster, and each of its phases has a time limit. */
    @Override
    public void leave() {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
        system.getWhenTerminated().toCompletableFuture().join();
    }

    /**
     * No node becomes a member while another is unreachable, so this does what an operator would.
     */
    @Override
    public void forget(int member) throws InterruptedException {
        Address address = address(member);
        if (knows(address)) {
            cluster.down(address);
        }
        while (knows(address)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private boolean knows(Address address) {
        for (Member member : cluster.state().getMembers()) {
            if (member.address().equals(address)) {
                return true;
            }
        }
        return false;
    }

    private static final class Listener extends AbstractActor {

        private final int node;

        Listener(int node) {
            this.node = node;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(ClusterEvent.MemberUp.class, event -> report(News.UP, event.member()))
                    .match(ClusterEvent.UnreachableMember.class, event -> report(News.FAILED, event.member()))
                    .match(ClusterEvent.MemberLeft.class, event -> report(News.LEFT, event.member()))
                    .match(ClusterEvent.MemberExited.class, event -> report(News.LEFT, event.member()))
                    .match(ClusterEvent.MemberRemoved.class, event -> report(News.LEFT, event.member()))
                    .matchAny(other -> {})
                    .build();
        }

        private void report(News news, Member member) {
            MemberHost.report(
                    news, node, MemberHost.atPort(member.address().getPort().orElseThrow()));
        }
    }
}
