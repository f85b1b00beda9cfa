package io.murmuration.benchmarks.coordination;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.load.MemberHost.News;
import io.murmuration.consensus.Murmuration;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.Map;

/**
 * A node of this project in a {@link MemberHost}. System properties have further settings. With
 * {@code murmuration.consensus.role = client} it does not start consensus, and has no TCP port.
 */
final class MurmurationMember implements MemberHost.Node, MembershipListener {

    private final int node;
    private final ActorSystem<Void> system;
    private final Membership membership;

    /** With {@link #join}, this is {@link Murmuration#start()} in two steps. */
    private MurmurationMember(int node, int seed) {
        this.node = node;
        system = Murmuration.createSystem(ConfigFactory.parseMap(Map.of(
                "murmuration.membership.name", MemberHost.name(node),
                "murmuration.membership.bind.port", MemberHost.port(node),
                "murmuration.membership.seeds", node == seed ? List.of() : List.of(MemberHost.address(seed)),
                "murmuration.consensus.data-dir", MemberHost.name(node))));
        membership = Membership.get(system);
        membership.listen(this, Runnable::run);
    }

    public static void main(String[] arguments) {
        MemberHost.run(MurmurationMember::new);
    }

    @Override
    public void join() {
        if (system.settings().config().getString("murmuration.consensus.role").equals("client")) {
            membership.join().toCompletableFuture().join();
        } else {
            Murmuration.join(system);
        }
    }

    @Override
    public void leave() {
        membership.leave().toCompletableFuture().join();
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @Override
    public void onSnapshot(MembershipView view) {
        view.live().forEach(member -> report(News.UP, member));
    }

    @Override
    public void onEvent(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberUp up) {
            report(News.UP, up.member());
        } else if (event instanceof MembershipEvent.MemberSuspected suspected) {
            report(News.SUSPECTED, suspected.member());
        } else if (event instanceof MembershipEvent.MemberFailed failed) {
            report(News.FAILED, failed.member());
        } else if (event instanceof MembershipEvent.MemberLeft left) {
            report(News.LEFT, left.member());
        }
    }

    private void report(News news, Member member) {
        MemberHost.report(news, node, MemberHost.named(member.name()));
    }
}
