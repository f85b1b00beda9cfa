package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.examples.BillingServer;
import io.murmuration.services.internal.ExternalInstances;
import io.murmuration.services.internal.Members;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@MurmurationTest(nodes = 3)
@Tag("slow")
class ServicesTest {

    private static final ServiceDefinition BILLING = ServiceDefinition.of("billing", 8080);

    // tag::balance
    static CompletionStage<Balancer> connect(ActorSystem<?> system) {
        return Services.get(system).balancer("billing", Balancing.ROUND_ROBIN);
    }

    static String target(Balancer billing) {
        return billing.next()
                .map(instance -> "http://" + instance.address() + ":" + instance.port() + "/bill")
                .orElseThrow(() -> new IllegalStateException("billing has no instance in rotation"));
    }
    // end::balance

    @Test
    void theExamplesOfTheManualWork(Cluster cluster) {
        Registration registration = BillingServer.serve(cluster.node(1).system(), 8080);
        cluster.await(registration.registered());
        cluster.await(
                "it is in rotation", () -> !found(cluster, cluster.node(2)).isEmpty());
        Balancer balancer = cluster.await(connect(cluster.node(2).system()));
        assertThat(target(balancer)).startsWith("http://").endsWith(":8080/bill");
    }

    private static Services services(Node node) {
        return Services.get(node.system());
    }

    private static List<String> ids(List<ServiceInstance> instances) {
        return instances.stream().map(ServiceInstance::id).toList();
    }

    private static List<String> found(Cluster cluster, Node by) {
        return ids(cluster.await(services(by).find("billing")));
    }

    @Test
    void anInstanceIsFoundByAllNodesUntilItsRegistrationIsClosed(Cluster cluster) {
        Registration registration = services(cluster.node(1)).register(BILLING.with("version", "3"));
        ServiceInstance instance = cluster.await(registration.registered());

        assertThat(instance.id()).isEqualTo("node-1:8080");
        assertThat(cluster.await(services(cluster.node(2)).find("billing"))).containsExactly(instance);
        assertThat(instance.metadata()).containsEntry("version", "3");
        assertThat(cluster.await(services(cluster.node(3)).names())).containsEntry("billing", 1);

        cluster.await(registration.deregister());
        assertThat(found(cluster, cluster.node(2))).isEmpty();
    }

    /** The complaint about Eureka: a dead instance gets requests for minutes. */
    @Test
    void theInstancesOfADeadNodeLeaveRotationWithTheVerdictAndReturnIfItWasWrong(Cluster cluster) {
        Node paused = cluster.follower();
        Node client = cluster.leader();
        cluster.await(services(paused).register(BILLING).registered());
        cluster.await(services(client).register(BILLING).registered());
        List<Integer> sizes = new ArrayList<>();
        services(client).watch("billing", view -> sizes.add(view.instances().size()));
        cluster.await("both are in rotation", () -> sizes.equals(List.of(2)));
        long revision = cluster.await(client.coordination().kv().status()).revision();

        cluster.faults().pause(paused);
        cluster.await("the node is declared dead", () -> state(client, paused) == MemberState.DEAD);
        cluster.time().advance(Duration.ofMillis(10));
        assertThat(sizes).isEqualTo(List.of(2, 1));
        assertThat(found(cluster, client)).containsExactly(client.name() + ":8080");
        assertThat(cluster.await(client.coordination().kv().status()).revision())
                .isEqualTo(revision);

        cluster.faults().resume(paused);
        cluster.await("it is back", () -> sizes.equals(List.of(2, 1, 2)));
    }

    private static long uid(Node by, Node of) {
        return by.membership().view().member(of.name()).orElseThrow().id().uid();
    }

    private static MemberState state(Node by, Node of) {
        return by.membership().view().member(of.name()).orElseThrow().state();
    }

    /**
     * The complaint about Consul and Curator: a service is missing after an outage, until a
     * restart.
     */
    @Test
    void anInstanceThatWasRemovedWhileItsNodeWasCutOffRegistersAgain(Cluster cluster) {
        Node cut = cluster.follower();
        Node client = cluster.leader();
        cluster.await(services(cut).register(BILLING).registered());
        cluster.faults().isolate(cut);
        cluster.await(
                "its session has ended",
                () -> cluster.await(services(client).list("billing")).isEmpty());

        cluster.faults().heal();
        cluster.await("it is registered again", () -> found(cluster, client).equals(List.of(cut.name() + ":8080")));
    }

    /** The complaint about Eureka and Consul: an instance of a killed process is never removed. */
    @Test
    void theInstancesOfACrashedNodeAreRemovedAndThoseOfItsNextProcessAreNotConfusedWithThem(Cluster cluster) {
        Node crashed = cluster.follower();
        Node client = cluster.leader();
        cluster.await(services(crashed).register(BILLING).registered());

        cluster.faults().crash(crashed);
        cluster.faults().restart(crashed);
        cluster.await("the client has seen the new process", () -> uid(client, crashed) == uid(crashed, crashed));
        cluster.time().advance(Duration.ofMillis(10));
        assertThat(cluster.await(services(client).list("billing"))).hasSize(1);
        assertThat(found(cluster, client)).isEmpty();
        cluster.await(
                "the old entry is gone",
                () -> cluster.await(services(client).list("billing")).isEmpty());
    }

    @Test
    void aNodeThatStopsTakesItsInstancesAlongAtOnce(Cluster cluster) {
        Node stopping = cluster.follower();
        cluster.await(services(stopping).register(BILLING).registered());
        cluster.faults().leave(stopping);
        assertThat(cluster.await(services(cluster.leader()).list("billing"))).isEmpty();
    }

    /** The complaint about Eureka: two nodes with the same id replace each other. */
    @Test
    void instancesOfDifferentNodesDoNotReplaceEachOther(Cluster cluster) {
        cluster.await(services(cluster.node(1)).register(BILLING.as("main")).registered());
        cluster.await(services(cluster.node(2)).register(BILLING.as("main")).registered());
        assertThat(found(cluster, cluster.node(3))).containsExactly("node-1:main", "node-2:main");
    }

    /** A user's complaint: the catalogue kept the first version, and nothing said so. */
    @Test
    void aSecondRegistrationOfAnInstanceIsRefusedUntilTheFirstIsClosed(Cluster cluster) {
        Services services = services(cluster.node(1));
        Registration first = services.register(BILLING.with("version", "1"));
        ServiceDefinition second = BILLING.with("version", "2");
        assertThatThrownBy(() -> services.register(second))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has registered 'node-1:8080' of service 'billing' already");
        assertThatThrownBy(() -> services.register(BILLING.as("8080"))).isInstanceOf(IllegalStateException.class);
        cluster.await(first.registered());
        assertThatThrownBy(() -> services.register(second)).isInstanceOf(IllegalStateException.class);

        first.close();
        cluster.await(services.register(second).registered());
        first.close();
        assertThat(cluster.await(services(cluster.node(2)).find("billing")))
                .extracting(instance -> instance.metadata().get("version"))
                .containsExactly("2");
    }

    @Test
    void aProgramReportsItsOwnHealth(Cluster cluster) {
        Registration registration = services(cluster.node(1)).register(BILLING.with(Check.ttl(Duration.ofSeconds(30))));
        cluster.await(registration.registered());
        assertThat(found(cluster, cluster.node(2))).isEmpty();

        registration.pass();
        cluster.await(
                "it is in rotation", () -> !found(cluster, cluster.node(2)).isEmpty());
        registration.warn("disk is at 91 %");
        cluster.await("the warning is seen", () -> health(cluster) == Health.WARNING);
        assertThat(found(cluster, cluster.node(2))).hasSize(1);
        cluster.time().advance(Duration.ofSeconds(31));
        assertThat(cluster.await(services(cluster.node(2)).list("billing")))
                .extracting(ServiceInstance::health, ServiceInstance::reason)
                .containsExactly(tuple(Health.CRITICAL, "no report within 30 s"));
    }

    /** The complaint about Consul: each result of a check is a write. */
    @Test
    void theNodeChecksItsInstanceAndWritesOnlyWhatHasChanged(Cluster cluster) throws IOException {
        Services services = services(cluster.node(1));
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            cluster.await(services.register(ServiceDefinition.of("billing", server.getLocalPort())
                            .at("127.0.0.1")
                            .with(Check.tcp()))
                    .registered());
            cluster.await(
                    "it is in rotation", () -> !found(cluster, cluster.node(2)).isEmpty());
            long revision =
                    cluster.await(cluster.node(1).coordination().kv().status()).revision();
            cluster.time().advance(Duration.ofMinutes(5));
            assertThat(cluster.await(cluster.node(1).coordination().kv().status())
                            .revision())
                    .isEqualTo(revision);
        }
        cluster.time().advance(Duration.ofSeconds(15));
        assertThat(found(cluster, cluster.node(2)))
                .as("after one or two failures")
                .hasSize(1);
        cluster.await(
                "it has left rotation", () -> found(cluster, cluster.node(2)).isEmpty());
        assertThat(cluster.await(services.list("billing")).get(0).reason()).contains("Connection refused");
    }

    private static Health health(Cluster cluster) {
        return cluster.await(services(cluster.node(2)).list("billing")).get(0).health();
    }

    @Test
    void anAliasIsAsHealthyAsTheServiceThatItNeeds(Cluster cluster) {
        Services services = services(cluster.node(1));
        cluster.await(services.register(BILLING.with(Check.alias("ledger"))).registered());
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(found(cluster, cluster.node(2))).isEmpty();

        Registration ledger = services(cluster.node(3)).register(ServiceDefinition.of("ledger", 9090));
        cluster.await(
                "billing is in rotation", () -> !found(cluster, cluster.node(2)).isEmpty());
        ledger.close();
        cluster.await("billing has left", () -> found(cluster, cluster.node(2)).isEmpty());
    }

    /** The complaint about Consul: a service that is deregistered elsewhere comes back. */
    @Test
    void onlyInstancesThatWereRegisteredOnBehalfOfAnotherAreChangedByAnybody(Cluster cluster) {
        Services services = services(cluster.node(1));
        ServiceDefinition printer = BILLING.at("10.0.0.9").with("zone", "b");
        ServiceInstance external = cluster.await(services.registerExternal(printer, Health.PASSING, 0));
        assertThat(external.id()).isEqualTo("10.0.0.9:8080");
        Services other = services(cluster.node(2));
        assertThat(cluster.await(other.report("billing", external.id(), Health.CRITICAL, "no paper\nat all")))
                .isTrue();
        assertThat(cluster.await(other.list("billing")).get(0).reason()).isEqualTo("no paper at all");
        assertThat(cluster.await(other.deregister("billing", external.id()))).isTrue();
        assertThat(cluster.await(other.deregister("billing", external.id()))).isFalse();

        ServiceInstance own = cluster.await(services.register(BILLING).registered());
        assertThatThrownBy(() -> cluster.await(other.deregister("billing", own.id())))
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("belongs to a process of node 'node-1'");
        assertThat(found(cluster, cluster.node(3))).containsExactly(own.id());
    }

    @Test
    void anInstanceThatMustBeNewDoesNotReplaceAnother(Cluster cluster) {
        ServiceDefinition printer = BILLING.at("10.0.0.9");
        long lease = cluster.await(cluster.node(1).coordination().leases().grant(Duration.ofHours(1)));
        ExternalInstances.Entry first =
                cluster.await(services(cluster.node(1)).registerIfAbsent(printer, Health.PASSING, lease));
        assertThat(first.isNew()).isTrue();

        ExternalInstances.Entry second =
                cluster.await(services(cluster.node(2)).registerIfAbsent(printer.with("a", "b"), Health.CRITICAL, 0));
        assertThat(second).isEqualTo(new ExternalInstances.Entry(first.instance(), lease, false));
        assertThat(cluster.await(services(cluster.node(3)).list("billing"))).containsExactly(first.instance());
    }

    @Test
    void theInstancesOfAMemberThatIsRemovedInAnOutageBecomeCriticalAfterIt(Cluster cluster) {
        Services services = services(cluster.node(2));
        ServiceInstance beside = cluster.await(services(cluster.node(1)).registerExternal(BILLING, Health.PASSING, 0));
        cluster.faults().crash(cluster.node(1));
        cluster.await("it is dead", () -> found(cluster, cluster.node(2)).isEmpty());
        cluster.faults().crash(cluster.node(3));

        cluster.await(cluster.node(2).membership().remove("node-1"));
        cluster.time().advance(Duration.ofSeconds(30));
        assertThat(services.external().isInRotation(beside)).isFalse();
        cluster.faults().restart(cluster.node(3));

        cluster.await(
                "it is critical",
                () -> cluster.await(services.list("billing")).get(0).health() == Health.CRITICAL);
    }

    @Test
    void aMemberThatOnlyHearsOfARemovalReportsItUntilTheNodeIsBack(Cluster cluster) {
        Services services = services(cluster.node(2));
        cluster.await(services(cluster.node(1)).registerExternal(BILLING, Health.WARNING, 0));
        cluster.faults().crash(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(30));

        cluster.await(cluster.node(3).membership().remove("node-1"));
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(cluster.await(services.list("billing")).get(0).health()).isEqualTo(Health.CRITICAL);

        cluster.faults().restart(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(found(cluster, cluster.node(2))).hasSize(1);
        assertThat(cluster.await(services.list("billing")).get(0).health()).isEqualTo(Health.WARNING);
    }

    @Test
    void aMemberThatLeavesWhileItIsTakenForDeadIsNotRemoved(Cluster cluster) {
        Node observer = cluster.node(2);
        Services services = services(observer);
        cluster.await(services(cluster.node(1)).registerExternal(BILLING, Health.PASSING, 0));
        cluster.faults().isolate(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(30));
        assertThat(found(cluster, observer)).isEmpty();

        cluster.faults().heal();
        cluster.await(cluster.node(1).membership().leave());
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(cluster.await(services.list("billing")).get(0).health()).isEqualTo(Health.PASSING);
        assertThat(found(cluster, observer)).hasSize(1);
    }

    @Test
    void aRemovalCountsAlthoughARefutationOfTheMemberWasMissed(Cluster cluster) {
        Members members = Members.of(cluster.node(2).membership(), true);
        ExternalInstances external =
                new ExternalInstances(cluster.node(2).coordination().kv(), members);
        cluster.await(services(cluster.node(1)).registerExternal(BILLING, Health.PASSING, 0));
        cluster.faults().crash(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(30));
        Member dead = members.view().member("node-1").orElseThrow();

        Member removed = new Member(dead.id(), dead.incarnation() + 1, MemberState.LEFT, dead.attributes());
        members.onEvent(new MembershipEvent.MemberLeft(members.view().version() + 1, removed));
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(cluster.await(external.list("billing")).get(0).health()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void anInstanceStaysCriticalIfTheNameOfItsRemovedNodeReturnsOnAnotherHost(Cluster cluster) {
        Members members = Members.of(cluster.node(2).membership(), true);
        ExternalInstances external =
                new ExternalInstances(cluster.node(2).coordination().kv(), members);
        cluster.await(services(cluster.node(1)).registerExternal(BILLING, Health.PASSING, 0));
        cluster.faults().crash(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(30));
        Member gone = cluster.await(cluster.node(3).membership().remove("node-1"));
        cluster.time().advance(Duration.ofSeconds(10));

        Attributes elsewhere = new Attributes(1, new Address("10.9.9.9", 7355), Map.of(), gone.tags(), 1, 1);
        Member moved = new Member(new NodeId("node-1", gone.id().uid() + 1), 0, MemberState.ALIVE, elsewhere);
        members.onEvent(new MembershipEvent.MemberUp(members.view().version() + 1, moved));
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(cluster.await(external.list("billing")).get(0).health()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void anInstanceUnderALeaseIsRemovedWithIt(Cluster cluster) {
        Services services = services(cluster.node(1));
        long lease = cluster.await(cluster.node(1).coordination().leases().grant(Duration.ofSeconds(5)));
        ServiceInstance beside = cluster.await(services.registerExternal(BILLING, Health.PASSING, lease));
        assertThat(beside.node()).isEqualTo("node-1");
        assertThat(found(cluster, cluster.node(2))).hasSize(1);
        cluster.time().advance(Duration.ofSeconds(4));
        cluster.await(
                "the lease has expired", () -> found(cluster, cluster.node(2)).isEmpty());
    }

    @Test
    void aBalancerFollowsTheServiceAndNeedsNoClusterForTheNextRequest(Cluster cluster) {
        for (Node node : cluster.nodes()) {
            cluster.await(services(node).register(BILLING).registered());
        }
        Node client = cluster.follower();
        Balancer balancer = cluster.await(services(client).balancer("billing", Balancing.ROUND_ROBIN));
        assertThat(next(balancer, 6))
                .containsOnly("node-1:8080", "node-2:8080", "node-3:8080")
                .hasSize(6);

        cluster.faults().isolate(client);
        cluster.time().advance(Duration.ofMinutes(1));
        assertThat(next(balancer, 3)).containsOnly("node-1:8080", "node-2:8080", "node-3:8080");
    }

    private static List<String> next(Balancer balancer, int count) {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(balancer.next().orElseThrow().id());
        }
        return ids;
    }

    /** The complaint about Consul: watches wake without a change. */
    @Test
    void aWatchIsCalledOnlyWhenTheInstancesInRotationHaveChanged(Cluster cluster) {
        List<ServiceView> views = new ArrayList<>();
        services(cluster.node(2)).watch("billing", views::add);
        cluster.await("there are none", () -> views.size() == 1);
        cluster.await(services(cluster.node(1))
                .register(ServiceDefinition.of("billing-ui", 1))
                .registered());
        cluster.await(cluster.node(1).coordination().kv().put("other", "key"));
        Registration starting = services(cluster.node(1)).register(BILLING.with(Check.ttl(Duration.ofHours(1))));
        cluster.await(starting.registered());
        starting.fail("still starting");
        cluster.time().advance(Duration.ofMinutes(5));
        assertThat(views).hasSize(1);
    }

    @Test
    void oneNodeChecksWhatWasRegisteredOnBehalfOfOthers(Cluster cluster) {
        AtomicBoolean broken = new AtomicBoolean();
        List<String> runs = new CopyOnWriteArrayList<>();
        for (Node node : cluster.nodes()) {
            services(node).checkExternal("printer", Duration.ofSeconds(5), instance -> {
                runs.add(node.name());
                if (broken.get()) {
                    throw new IOException("no page came out");
                }
            });
        }
        Services services = services(cluster.node(1));
        cluster.await(
                services.registerExternal(ServiceDefinition.of("printer", 631).at("10.0.0.9"), Health.CRITICAL, 0));
        cluster.await("it works", () -> cluster.await(services.find("printer")).size() == 1);
        assertThat(new TreeSet<>(runs)).hasSize(1);

        Node checking = cluster.nodes().stream()
                .filter(node -> node.name().equals(runs.get(0)))
                .findFirst()
                .orElseThrow();
        cluster.faults().crash(checking);
        broken.set(true);
        Node client = cluster.leader();
        cluster.await(
                "another node finds out",
                () -> cluster.await(services(client).find("printer")).isEmpty());
        assertThat(cluster.await(services(client).list("printer")).get(0).reason())
                .isEqualTo("no page came out");
        assertThat(new TreeSet<>(runs)).hasSize(2);
    }

    @Test
    void actorsRegisterAndWatchByMessages(Cluster cluster) {
        Node node = cluster.node(1);
        List<ServiceView> views = new ArrayList<>();
        ActorRef<ServiceView> watcher = node.spawn(
                Behaviors.receiveMessage(view -> {
                    views.add(view);
                    return Behaviors.same();
                }),
                "watcher");
        services(node).manager().tell(new ServicesCommand.Watch("billing", watcher));
        ActorRef<String> owner = node.spawn(Behaviors.receiveMessage(any -> Behaviors.stopped()), "owner");
        Registration registration = cluster.await(AskPattern.askWithStatus(
                services(node).manager(),
                replyTo -> new ServicesCommand.Register(BILLING, owner, replyTo),
                Duration.ofSeconds(10),
                node.system().scheduler()));
        assertThat(registration.definition()).isEqualTo(BILLING);
        cluster.await(
                "the watcher knows",
                () -> !views.isEmpty()
                        && views.get(views.size() - 1).instances().size() == 1);
        assertThatThrownBy(() -> cluster.await(AskPattern.<ServicesCommand, List<ServiceInstance>>askWithStatus(
                        services(node).manager(),
                        replyTo -> new ServicesCommand.Find("no/name", replyTo),
                        Duration.ofSeconds(10),
                        node.system().scheduler())))
                .hasMessageContaining("'no/name'");
    }

    @Test
    void servicesOfAnyNameAreCheckedAndKeepTheirTags(Cluster cluster) {
        Services services = services(cluster.node(1));
        for (String name : List.of("Web_App", "caf\u00e9 50%?", "C# shop", "\u5e97".repeat(128))) {
            services.checkExternal(name, Duration.ofSeconds(5), instance -> {});
            ServiceDefinition tagged =
                    ServiceDefinition.of(name, 0).at("10.0.0.9").tagged("b", "a");
            cluster.await(services.registerExternal(tagged, Health.CRITICAL, 0));

            cluster.await(name, () -> cluster.await(services.find(name)).size() == 1);
            assertThat(cluster.await(services.find(name)).get(0).tags()).containsExactly("b", "a");
        }
    }

    @Test
    void whatAnActorHasRegisteredEndsWithIt(Cluster cluster) {
        Node node = cluster.node(1);
        ActorRef<String> owner = node.spawn(Behaviors.receiveMessage(any -> Behaviors.stopped()), "owner");
        cluster.await(AskPattern.<ServicesCommand, Registration>askWithStatus(
                services(node).manager(),
                replyTo -> new ServicesCommand.Register(BILLING, owner, replyTo),
                Duration.ofSeconds(10),
                node.system().scheduler()));
        owner.tell("stop");
        cluster.await(
                "it is deregistered",
                () -> cluster.await(services(node).list("billing")).isEmpty());
    }

    @Test
    void aScriptThatTheSettingsDoNotNameIsRefused(Cluster cluster) {
        assertThatThrownBy(() -> services(cluster.node(1)).register(BILLING.with(Check.script("rm"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no script 'rm' is in the settings of this node");
    }
}
