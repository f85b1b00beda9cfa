package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipStub;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java of the pages on elections, workers and testing, run. */
@Tag("real-time")
class PagesTest {

    private final List<String> told = new ArrayList<>();

    private void route(String leader) {
        told.add(leader);
    }

    private Behavior<String> billing(long token) {
        return telling(token > 0 ? "billing" : "no token");
    }

    private Behavior<String> room(int slot) {
        return telling("slot " + slot);
    }

    private Behavior<String> telling(String who) {
        return Behaviors.receive(String.class)
                .onAnyMessage(message -> {
                    told.add(who + ": " + message);
                    return message.equals("finish") ? Behaviors.stopped() : Behaviors.same();
                })
                .build();
    }

    @Test
    @MurmurationTest(nodes = 1)
    void anElection(Cluster cluster) {
        ActorSystem<?> system = cluster.node(1).system();
        ElectionListener listener = new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                told.add("started");
            }

            @Override
            public void stopped(String why) {
                told.add("stopped: " + why);
            }
        };

        // tag::campaign
        Election election = Coordination.get(system).election("scheduler");
        election.observe(leader -> route(leader.value().utf8()));
        Candidacy candidacy = election.campaign("10.0.0.7:8080", listener);
        // end::campaign
        cluster.await("it leads", () -> told.size() == 2);
        assertThat(told).containsExactlyInAnyOrder("started", "10.0.0.7:8080");

        // tag::resign
        candidacy.proclaim("10.0.0.7:8081"); // all who observe hear it
        candidacy.resign(); // stands again, behind all others
        // end::resign
        cluster.await(
                "it leads again", () -> told.stream().filter("started"::equals).count() == 2);
        assertThat(told).contains("10.0.0.7:8081", "stopped: resigned");
        cluster.await(candidacy.withdraw());
        assertThat(told).last().isEqualTo("stopped: withdrawn");
    }

    @Test
    @MurmurationTest(nodes = 1, config = "murmuration.membership.tags.disk = fast")
    void workers(Cluster cluster) {
        ActorSystem<?> system = cluster.node(1).system();

        // tag::workers
        SingletonWorker<String> worker = SingletonWorker.of("billing", String.class, token -> billing(token))
                .withTag("disk", "fast") // where it may run
                .withStopMessage("finish", Duration.ofSeconds(2));
        ActorRef<String> billing = Coordination.get(system).singleton(worker);
        billing.tell("a bill");

        Shards<String> rooms = Coordination.get(system)
                .sharded(ShardedWorker.of("rooms", String.class, 64, (slot, token) -> room(slot)));
        rooms.at("kitchen").tell("hello");
        // end::workers

        cluster.await("both have come", () -> told.size() == 2);
        assertThat(told).containsExactlyInAnyOrder("billing: a bill", "slot " + rooms.slotOf("kitchen") + ": hello");
        cluster.faults().leave(cluster.node(1));
        assertThat(told).last().isEqualTo("billing: finish");
    }

    @Test
    void aStub() throws Exception {
        // tag::stub
        MembershipStub stub = MembershipStub.named("alpha");
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "test", ActorSystemSetup.create(stub.setup()));
        stub.comes("beta", Tags.none());
        stub.fails("beta");
        // end::stub

        MembershipView view =
                Membership.get(system).join().toCompletableFuture().get(60, TimeUnit.SECONDS);
        assertThat(view.member("beta").orElseThrow().state()).isEqualTo(MemberState.DEAD);
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
