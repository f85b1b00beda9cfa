package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.BlockingKv;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Latch;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.fencing.JdbcFence;
import io.murmuration.fencing.StaleTokenException;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.MembershipSubscription.Subscribe;
import io.murmuration.membership.MembershipUpdate;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snippets of the README and of pages under docs, run on real nodes. */
@Tag("real-time")
class ReadmeTest {

    /** Free ports, short timeouts, and no leave at the end of an actor system. */
    private static final String FOR_TESTS = """
            murmuration.management.enabled = off
            murmuration.membership {
              bind.port = 0
              profile = fast
              probe { interval = 100 ms, suspect-interval = 50 ms }
              silence { floor = 800 ms, ceiling = 1600 ms, suspect-floor = 300 ms }
              join.retry = 50 ms
            }
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              coordinated-shutdown.run-by-actor-system-terminate = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
            }
            """;

    private static final String ALONE =
            "murmuration.consensus { storage = memory, expect = 1, raft.segment-size = 1 MiB }";

    @TempDir
    private Path folder;

    private final List<ActorSystem<?>> systems = new ArrayList<>();

    @AfterEach
    void endAll() {
        systems.forEach(ActorSystem::terminate);
        for (ActorSystem<?> system : systems) {
            get(system.getWhenTerminated());
        }
    }

    // tag::form
    static ActorSystem<Void> start(Config config) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
        Membership membership = Membership.get(system);
        membership.join().thenAccept(view -> system.log().info("up, and with me are {}", view.live()));
        return system;
    }
    // end::form

    // tag::subscribe
    static Behavior<MembershipUpdate> reporter(Consumer<String> out) {
        return Behaviors.receive(MembershipUpdate.class)
                .onMessage(MembershipUpdate.Snapshot.class, first -> {
                    first.view().live().forEach(member -> out.accept(member.name() + " is here"));
                    return Behaviors.same();
                })
                .onMessage(MembershipUpdate.Changed.class, next -> {
                    if (next.event() instanceof MembershipEvent.MemberUp up) {
                        out.accept(up.member().name() + " has come");
                    } else if (next.event() instanceof MembershipEvent.MemberFailed failed) {
                        out.accept(failed.member().name() + " is dead, by "
                                + failed.evidence().observers());
                    }
                    return Behaviors.same();
                })
                .build();
    }

    static void report(ActorSystem<?> system, Consumer<String> out) {
        var reporter = system.systemActorOf(reporter(out), "reporter", Props.empty());
        Membership.get(system).subscriptions().tell(Subscribe.create(reporter));
    }
    // end::subscribe

    // tag::listen
    static Membership.Listening keep(Membership membership, Consumer<MembershipView> newest) {
        MembershipListener listener = new MembershipListener() {
            private MembershipView view = membership.view();

            @Override
            public void onSnapshot(MembershipView snapshot) {
                view = snapshot;
                newest.accept(view);
            }

            @Override
            public void onEvent(MembershipEvent event) {
                view = view.apply(event);
                newest.accept(view);
            }
        };
        return membership.listen(listener, Runnable::run);
    }
    // end::listen

    // tag::agree
    static CompletionStage<Optional<KeyValue>> agree(ActorSystem<?> system) {
        Coordination coordination = Coordination.get(system);
        Kv kv = coordination.kv();
        return coordination
                .start()
                .thenCompose(joined -> kv.compareAndSet(Bytes.of("leader"), 0, Bytes.of("alpha")))
                .thenCompose(won -> kv.get("leader"));
    }
    // end::agree

    // tag::locks
    static List<Lock> kinds(Locks locks) {
        return List.of(
                locks.readWrite("catalogue").read(), // many that read, or one that writes
                locks.semaphore("licences", 5).permits(2), // two of five
                locks.all("alice", "bob")); // both or none
    }
    // end::locks

    // tag::tree-locks
    static void changeOrder(Locks locks, int tenant, int order, LongConsumer change) throws InterruptedException {
        Lock one = locks.tree("tenant/" + tenant + "/orders/" + order).write();
        try (Held held = one.acquire(Duration.ofSeconds(10))) {
            change.accept(held.token());
        }
    }

    static void exportTenant(Locks locks, int tenant, LongConsumer export) throws InterruptedException {
        Lock all = locks.tree("tenant/" + tenant).read();
        try (Held held = all.acquire(Duration.ofMinutes(1))) {
            export.accept(held.token());
        }
    }
    // end::tree-locks

    // tag::config
    static CompletionStage<Optional<ConfigDocument>> configure(ActorSystem<?> system, Consumer<ConfigEvent> out) {
        var config = Coordination.get(system).config().as("deploy 42");
        config.watch("limits", out);
        return config.publish(ConfigEdit.set("limits", "max=3"), ConfigEdit.set("colour", "red"))
                .thenCompose(both -> config.compareAndSet("limits", both.version(), "max=5"))
                .thenCompose(version -> config.rollback("limits", version - 1))
                .thenCompose(version -> config.get("limits"));
    }
    // end::config

    // tag::counter
    record Counter(AtomicLong sum) implements Replicated.Machine<Long, Long> {
        @Override
        public Long apply(Long addend) {
            return sum.addAndGet(addend);
        }

        @Override
        public Long answer(Long question) {
            return sum.get();
        }

        @Override
        public byte[] snapshot() {
            return Longs.CODEC.encode(sum.get());
        }

        @Override
        public void restore(byte[] snapshot) {
            sum.set(Longs.CODEC.decode(snapshot));
        }
    }

    static CompletionStage<Long> count(ActorSystem<?> system) {
        Replicated<Long, Long> counter = Replicated.of("counter", () -> new Counter(new AtomicLong()), Longs.CODEC);
        return Coordination.get(system).run(counter).apply(42L);
    }
    // end::counter

    static Shards<Snippets.Bill> runSpread(ActorSystem<?> system) {
        return Coordination.get(system)
                .sharded(ShardedWorker.of(
                        "accounts", Snippets.Bill.class, 64, (slot, token) -> Snippets.billing(token)));
    }

    private static final String AUTOPILOT = """
            // tag::autopilot
            murmuration.consensus.autopilot { voters = 3, absence = 1 minute }
            // end::autopilot
            """;

    @Test
    void aVoterThatStaysAwayIsReplaced() {
        try (Cluster cluster = Cluster.start(new ClusterSettings(4, 1, AUTOPILOT))) {
            cluster.await("one of four does not vote", () -> voters(cluster).size() == 3);
            Node away = cluster.nodes().stream()
                    .filter(node -> node != cluster.leader() && voters(cluster).contains(node.name()))
                    .findFirst()
                    .orElseThrow();

            cluster.faults().crash(away);
            cluster.time().advance(Duration.ofSeconds(50));
            assertThat(voters(cluster)).contains(away.name());
            cluster.time().advance(Duration.ofSeconds(20));

            assertThat(voters(cluster)).hasSize(3).doesNotContain(away.name());
        }
    }

    private static List<String> voters(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().admin().status()).replicas().stream()
                .filter(replica -> !replica.role().equals("learner"))
                .map(replica -> replica.address().node())
                .toList();
    }

    @Test
    void theSnippetOfTheReadmeWorks() throws Exception {
        ActorSystem<Void> alone = started("alone", "", ALONE);
        BlockingQueue<String> told = new LinkedBlockingQueue<>();

        Snippets.run(Murmuration.join(alone), told::add);

        assertThat(List.of(told.take(), told.take(), told.take()))
                .containsExactlyInAnyOrder("alone writes the report", "one book sold", "sent welcome Ann");
    }

    @Test
    void theSnippetsOfElectionsAndWorkersWork() throws Exception {
        ActorSystem<Void> alone = started("alone", "", ALONE);
        get(Coordination.get(alone).start());
        BlockingQueue<String> told = new LinkedBlockingQueue<>();

        try (Coordination.Leading leading =
                Snippets.bill(alone, new LinkedBlockingQueue<>(List.of("order 1")), told::add)) {
            assertThat(leading).isNotNull();
            assertThat(told.poll(60, TimeUnit.SECONDS)).startsWith("order 1 billed under epoch ");
        }

        Candidacy candidacy = Snippets.lead(alone, "alpha", told::add);
        assertThat(told.poll(60, TimeUnit.SECONDS)).startsWith("alpha leads under epoch ");
        get(candidacy.withdraw());
        assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("alpha leads no more: withdrawn");

        ActorRef<String> replies = alone.systemActorOf(
                Behaviors.receiveMessage(reply -> {
                    told.add(reply);
                    return Behaviors.same();
                }),
                "replies",
                Props.empty());
        Snippets.runOnce(alone).tell(new Snippets.Bill("Ann", replies));
        assertThat(told.poll(60, TimeUnit.SECONDS)).startsWith("Ann billed under token ");
        runSpread(alone).at("Bob").tell(new Snippets.Bill("Bob", replies));
        assertThat(told.poll(60, TimeUnit.SECONDS)).startsWith("Bob billed under token ");
    }

    @Test
    void theSnippetsOfQueuesBarriersAndJobsWork() throws Exception {
        ActorSystem<Void> alone = started("alone", "", ALONE);
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        QueueConsumer consumer = Snippets.sendMail(alone, told::add);
        assertThat(List.of(told.take(), told.take()))
                .containsExactlyInAnyOrder("welcome Ann, delivery 1", "invoice Bob, delivery 1");
        get(consumer.stop());

        Latch phases = Coordination.get(alone).latch("phases", 2);
        Thread other = new Thread(() -> {
            try {
                Snippets.computeTogether(alone, () -> told.add("worked"));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        other.start();
        Snippets.computeTogether(alone, () -> told.add("worked"));
        phases.await(Duration.ofMinutes(1));
        other.join();
        assertThat(List.of(told.take(), told.take())).containsOnly("worked");

        List<Coordination.Leading> jobs = Snippets.schedule(alone, told::add);
        assertThat(told.poll(60, TimeUnit.SECONDS)).startsWith("report of ");
        jobs.forEach(Coordination.Leading::close);
    }

    @Test
    void theSnippetsOfStoreLocksConfigurationAndReplicatedCounterWork() throws Exception {
        ActorSystem<Void> alone = started("alone", "", ALONE);

        assertThat(get(agree(alone)).orElseThrow().value().utf8()).isEqualTo("alpha");
        BlockingQueue<String> prices = new LinkedBlockingQueue<>();
        Snippets.followPrices(alone, prices::add);
        get(Coordination.get(alone).kv().put("price/tea", "3"));
        get(Coordination.get(alone).kv().delete("price/tea"));
        await(prices, "price/tea set");
        await(prices, "price/tea deleted");
        assertThat(Snippets.setBalance(alone, "800")).isTrue();
        get(Coordination.get(alone).kv().put("flags/colour", "red"));
        String address = get(Coordination.get(alone).admin().status())
                .replicas()
                .get(0)
                .address()
                .endpoint();
        assertThat(Snippets.visit(address)).isEqualTo("red");
        book(alone);
        Path loaded = folder.resolve("loaded");
        Snippets.load(alone, loaded);
        assertThat(loaded).content().startsWith("token ");
        Coordination coordination = Coordination.get(alone);
        kinds(coordination.locks())
                .forEach(lock -> assertThat(get(lock.acquireAsync()).isValid()).isTrue());
        assertThat(kinds(coordination.locks()).stream()
                        .map(lock -> get(lock.tryAcquire()).isPresent()))
                .as("what another has beside them")
                .containsExactly(true, true, false);
        List<Long> tokens = new ArrayList<>();
        changeOrder(coordination.locks(), 7, 12, tokens::add);
        exportTenant(coordination.locks(), 7, tokens::add);
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
        assertThat(get(count(alone))).isEqualTo(42);
        BlockingQueue<ConfigEvent> told = new LinkedBlockingQueue<>();
        assertThat(get(configure(alone, told::add)).orElseThrow().text()).isEqualTo("max=3");
        awaitVersion(told, 3);
    }

    @Test
    void nodesWithTheSettingsOfTheManualFormACluster() throws Exception {
        ActorSystem<Void> alpha = started("alpha", "");
        BlockingQueue<List<String>> live = new LinkedBlockingQueue<>();
        try (Membership.Listening listening = keep(Membership.get(alpha), view -> live.add(names(view)))) {
            assertThat(listening).isNotNull();
            started("beta", addressOf(alpha));

            await(live, List.of("alpha", "beta"));
        }
    }

    @Test
    void aSubscriberGetsTheMembersAndThenEachChange() throws Exception {
        ActorSystem<Void> alpha = started("alpha", "");
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        report(alpha, told::add);
        await(told, "alpha is here");

        ActorSystem<Void> beta = started("beta", addressOf(alpha));
        await(told, "beta has come");
        beta.terminate();

        await(told, "beta is dead, by [alpha]");
    }

    // tag::paint
    static boolean paint(Coordination coordination) throws InterruptedException {
        BlockingKv kv = coordination.kv().blocking();
        long revision = kv.put("colour", "red");
        Compare unchanged = Compare.unchangedSince(Bytes.of("colour"), revision);
        return kv.commit(Txn.onlyIf(unchanged, Op.put("colour", "blue"))).succeeded();
    }
    // end::paint

    // tag::announce
    static Session announce(Coordination coordination) throws InterruptedException {
        Duration ttl = Duration.ofSeconds(10);
        Session session = coordination.openSession(ttl).toCompletableFuture().join();
        coordination.kv().blocking().put(Bytes.of("hosts/alpha"), Bytes.of("up"), session);
        return session;
    }
    // end::announce

    @Test
    void aKeyIsPaintedAndAnotherEndsWithItsSession() throws Exception {
        Coordination coordination = Coordination.get(started("alpha", "", ALONE));
        BlockingKv kv = coordination.kv().blocking();

        assertThat(paint(coordination)).isTrue();
        assertThat(kv.get("colour").orElseThrow().value().utf8()).isEqualTo("blue");

        Session session = announce(coordination);
        assertThat(kv.get("hosts/alpha")).isPresent();
        session.close();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> kv.get("hosts/alpha").isEmpty());
    }

    private ActorSystem<Void> started(String name, String seed) throws IOException {
        return started(name, seed, "");
    }

    private ActorSystem<Void> started(String name, String seed, String more) throws IOException {
        String page = Documents.ofProject().read("docs/start/first-cluster.md");
        String settings = Documents.files(page).get("src/main/resources/application.conf");
        Config own = ConfigFactory.parseString("NODE = " + name + "\nPORT = 0\nmurmuration.membership.seeds = ["
                + (seed.isEmpty() ? "" : "\"" + seed + "\"") + "]\n" + more);
        ActorSystem<Void> system = start(own.withFallback(ConfigFactory.parseString(FOR_TESTS))
                .withFallback(ConfigFactory.parseString(settings))
                .withFallback(ConfigFactory.parseResources("murmuration-artery.conf"))
                .withFallback(ConfigFactory.load())
                .resolve());
        systems.add(system);
        get(Membership.get(system).join());
        return system;
    }

    private void book(ActorSystem<?> system) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:booking");
                Statement statement = connection.createStatement();
                Held held = Coordination.get(system).locks().lock("orders").acquire(Duration.ofSeconds(10))) {
            JdbcFence.create().createTable(connection);
            statement.execute("CREATE TABLE booking (id TEXT)");

            Snippets.book(connection, held, "tea");
            Snippets.write(folder.resolve("tokens"), held, folder.resolve("report"), "tea");

            assertThatThrownBy(() -> JdbcFence.create().check(connection, "orders", held.token() - 1))
                    .isInstanceOf(StaleTokenException.class);
        }
    }

    private static String addressOf(ActorSystem<?> system) {
        Membership membership = Membership.get(system);
        Member self = membership.view().member(membership.self().name()).orElseThrow();
        return self.address().toString();
    }

    private static List<String> names(MembershipView view) {
        return view.live().stream().map(Member::name).toList();
    }

    private static void awaitVersion(BlockingQueue<ConfigEvent> told, long version) throws InterruptedException {
        ConfigEvent next = told.poll(60, TimeUnit.SECONDS);
        while (!(next instanceof ConfigEvent.Changed changed && isAt(changed.published(), version))
                && !(next instanceof ConfigEvent.Current current && isAt(current.documents(), version))) {
            assertThat(next).isNotNull();
            next = told.poll(60, TimeUnit.SECONDS);
        }
    }

    private static boolean isAt(List<ConfigDocument> documents, long version) {
        return documents.stream().anyMatch(document -> document.version() == version);
    }

    private static <T> void await(BlockingQueue<T> told, T wanted) throws InterruptedException {
        List<T> before = new ArrayList<>();
        T next = told.poll(60, TimeUnit.SECONDS);
        while (next != null && !next.equals(wanted)) {
            before.add(next);
            next = told.poll(60, TimeUnit.SECONDS);
        }
        assertThat(next).as("after " + before).isEqualTo(wanted);
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }
}
