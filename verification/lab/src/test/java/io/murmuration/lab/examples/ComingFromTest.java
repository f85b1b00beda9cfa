package io.murmuration.lab.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.DoubleBarrier;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.IdGenerator;
import io.murmuration.consensus.Job;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.KvCache;
import io.murmuration.consensus.Latch;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Children;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.membership.Groups;
import io.murmuration.membership.LocalCache;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.Tags;
import io.murmuration.services.Registration;
import io.murmuration.services.Services;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the calls of docs/start/coming-from.md, and checks the differences that it names. */
@Tag("real-time")
@MurmurationTest(nodes = 1)
@Timeout(120)
@Tag("slow")
class ComingFromTest {

    private final Duration patience = Duration.ofSeconds(10);
    private final List<Object> told = new CopyOnWriteArrayList<>();

    private final ElectionListener listener = new ElectionListener() {
        @Override
        public void started(Leadership leadership) {
            use("started");
        }

        @Override
        public void stopped(String why) {
            use(why);
        }
    };

    private Cluster cluster;
    private Coordination coordination;
    private Membership membership;
    private Kv kv;
    private Locks locks;

    @BeforeEach
    void start(Cluster started) {
        cluster = started;
        coordination = cluster.node(1).coordination();
        membership = cluster.node(1).membership();
        kv = coordination.kv();
        locks = coordination.locks();
    }

    private <T> T await(CompletionStage<T> result) {
        return cluster.await(result);
    }

    private void use(Object result) {
        told.add(result);
    }

    /** Lets both real and virtual time pass: some code has threads of its own. */
    private void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    cluster.time().advance(Duration.ofMillis(50));
                    return condition.call();
                });
    }

    private void awaitUsed(Object... results) {
        until(() -> told.containsAll(List.of(results)));
    }

    private Optional<String> value(String key) {
        return await(kv.get(key)).map(entry -> entry.value().utf8());
    }

    private boolean isFree(Lock lock) {
        Optional<Held> held = await(lock.tryAcquire());
        held.ifPresent(taken -> await(taken.release()));
        return held.isPresent();
    }

    private static void assertRefused(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    private Behavior<String> actor(String name) {
        return Behaviors.receiveMessage(message -> {
            use(name + ": " + message);
            return Behaviors.same();
        });
    }

    @Test
    void theNodesOfZooKeeperAreKeys() {
        // tag::from-zookeeper
        // create().forPath(path, data)
        boolean created = await(kv.compareAndSet(Bytes.of("/app/mode"), 0, Bytes.of("slow")));
        // getData().storingStatIn(stat), checkExists()
        KeyValue mode = await(kv.get("/app/mode")).orElseThrow();
        // setData().withVersion(version)
        boolean changed = await(kv.compareAndSet(mode.key(), mode.modRevision(), Bytes.of("fast")));
        // CreateMode.EPHEMERAL, CreateMode.PERSISTENT_SEQUENTIAL
        Session session = await(coordination.openSession(Duration.ofSeconds(10)));
        await(kv.put(Bytes.of("/app/alpha"), Bytes.of("here"), session));
        Bytes task = await(kv.putSequential(Bytes.of("/app/task-"), Bytes.of("print")));
        // getChildren()
        Children children = await(kv.children("/app"));
        // CuratorCache
        KvCache cache = await(kv.cached("/app/"));
        // ConnectionStateListener
        session.listen(state -> use(state.name()));
        // end::from-zookeeper

        assertThat(List.of(created, changed)).containsOnly(true);
        assertThat(mode.version()).isEqualTo(1);
        assertThat(task.utf8()).isEqualTo("/app/task-0000000001");
        assertThat(children.entries().stream().map(child -> child.name().utf8()))
                .containsExactly("alpha", "mode", "task-0000000001");
        assertThat(cache.get("/app/mode").orElseThrow().value().utf8()).isEqualTo("fast");
        assertThat(value("/app")).isEmpty();
        await(kv.put("/app", "parent"));
        assertThat(await(kv.delete("/app"))).isTrue();
        assertThat(value("/app/mode")).contains("fast");
        await(coordination.leases().revoke(session.id()));
        awaitUsed("LOST");
        assertThat(value("/app/alpha")).isEmpty();
    }

    @Test
    void theRecipesOfCuratorHaveCounterparts() throws InterruptedException {
        int parties = 1;

        // tag::from-curator
        // InterProcessMutex.acquire(time, unit), release()
        try (Held held = locks.lock("stock").acquire(patience)) {
            use(held.name());
        }
        // InterProcessReadWriteLock, InterProcessSemaphoreV2, InterProcessMultiLock
        Lock reading = locks.readWrite("catalogue").read();
        Lock licence = locks.semaphore("licences", 5).permits(1);
        Lock both = locks.all("alice", "bob");
        // LeaderLatch with a LeaderLatchListener
        Candidacy candidacy = coordination.election("scheduler").campaign("alpha", listener);
        // LeaderSelector with autoRequeue()
        Coordination.Leading leading = coordination.lead("report", leadership -> use(leadership.election()));
        // DistributedDoubleBarrier.enter(), leave()
        DoubleBarrier.Inside inside =
                coordination.doubleBarrier("phase", parties).enter(patience);
        inside.leave(patience);
        // DistributedAtomicLong.increment(), postValue()
        long visits = await(coordination.counter("visits").increment());
        // end::from-curator

        assertThat(visits).isEqualTo(1);
        awaitUsed("stock", "started", "report");
        leading.close();
        await(candidacy.withdraw());
        assertThat(List.of(reading, licence, both, locks.lock("stock"))).allMatch(this::isFree);
        await(locks.readWrite("catalogue").write().acquireAsync());
        assertRefused(Reason.HELD_OTHERWISE, () -> await(reading.acquireAsync()));
    }

    @Test
    void aLockThatIsNotAcquiredInTimeIsAnException() {
        await(locks.as("other").lock("stock").acquireAsync());

        assertRefused(Reason.DEADLINE, () -> await(locks.lock("stock").acquireAsync(patience)));
        assertRefused(Reason.DEADLINE, () -> locks.lock("stock").acquire(Duration.ZERO));
    }

    @Test
    void theCpSubsystemOfHazelcastHasCounterparts() throws InterruptedException {
        // tag::from-hazelcast-cp
        // FencedLock.tryLockAndGetFence(time, unit), unlock()
        try (Held held = locks.lock("stock").acquire(patience)) {
            use(held.token());
        }
        // ISemaphore.init(5), acquire(2), release(2)
        Held permits = locks.semaphore("licences", 5).permits(2).acquire(patience);
        await(permits.release());
        // ICountDownLatch.trySetCount(1), countDown(), await(time, unit)
        Latch loaded = coordination.latch("loaded", 1);
        await(loaded.countDown());
        loaded.await(patience);
        // IAtomicLong.addAndGet(5), compareAndSet(5, 0)
        long visits = await(coordination.counter("visits").add(5));
        boolean reset = await(coordination.counter("visits").compareAndSet(5, 0));
        // IAtomicReference.compareAndSet(null, "open")
        boolean opened = await(coordination.atomicValue("phase").compareAndSet(null, "open"));
        // end::from-hazelcast-cp

        assertThat(visits).isEqualTo(5);
        assertThat(List.of(reset, opened)).containsOnly(true);
        assertThat(await(coordination.atomicValue("phase").get())).contains("open");
        assertThat(permits.token()).isGreaterThan((Long) told.get(0));
        assertThat(isFree(locks.semaphore("licences", 5).permits(5))).isTrue();
        assertThat(await(loaded.left())).isZero();
    }

    @Test
    void theOtherStructuresOfHazelcastHaveCounterparts() {
        long greatestInUse = 1L << 60;

        // tag::from-hazelcast
        // IMap.put(key, value), get(key)
        await(kv.put("prices/tea", "3.20"));
        Optional<KeyValue> tea = await(kv.get("prices/tea"));
        // ReplicatedMap, PNCounter
        membership.shared().map("weights").put("eu", "70");
        membership.shared().counter("requests").increment();
        // FlakeIdGenerator.newId(); keep the generator
        IdGenerator orders = coordination.idGenerator("orders");
        await(orders.skipTo(greatestInUse));
        long order = await(orders.next());
        // IQueue.put(item), take()
        await(coordination.queue("mail").put("welcome Ann"));
        coordination.queue("mail").work(4, item -> use(item.text()));
        // ITopic.addMessageListener(listener), publish(message)
        membership.topic("prices").subscribe(message -> use(message.text()));
        membership.topic("prices").publish("tea 3.20");
        // getCluster().getMembers(), getPartitionService().getPartition(key).getOwner()
        List<Member> members = membership.view().live();
        Optional<Member> owner = membership.view().ownerOf("tea");
        // end::from-hazelcast

        awaitUsed("welcome Ann", "tea 3.20");
        assertThat(List.of(order, await(orders.next()))).containsExactly(greatestInUse + 1, greatestInUse + 2);
        assertThat(tea.orElseThrow().value().utf8()).isEqualTo("3.20");
        assertThat(membership.shared().map("weights").get("eu")).contains("70");
        assertThat(membership.shared().counter("requests").get()).isEqualTo(1);
        assertThat(members).containsExactly(owner.orElseThrow());
    }

    @Test
    void theLocksOfRedissonHaveCounterparts() throws InterruptedException {
        // tag::from-redisson-locks
        // RLock.tryLock(wait, unit), unlock(); also getFairLock and getFencedLock
        try (Held held = locks.lock("stock").acquire(patience)) {
            use(held.token());
        }
        // RLock.tryLock()
        Optional<Held> taken = await(locks.lock("import").tryAcquire());
        // RLock.lock(leaseTime, unit), RPermitExpirableSemaphore
        Lock export = locks.semaphore("export", 1).permits(1, Duration.ofSeconds(30));
        Held leased = export.acquire(patience);
        // RReadWriteLock, getMultiLock(locks)
        Lock writing = locks.readWrite("catalogue").write();
        Lock both = locks.all("alice", "bob");
        // end::from-redisson-locks

        assertThat(leased.token()).isGreaterThan((Long) told.get(0));
        assertThat(List.of(writing, both, locks.as("other").lock("stock"))).allMatch(this::isFree);
        assertThat(isFree(locks.semaphore("export", 1).permits(1))).isFalse();
        cluster.time().advance(Duration.ofSeconds(32));
        assertThat(leased.isValid()).isFalse();
        assertThat(isFree(locks.semaphore("export", 1).permits(1))).isTrue();
        assertThat(taken.orElseThrow().isValid()).isTrue();
    }

    @Test
    void theOtherObjectsOfRedissonHaveCounterparts() throws InterruptedException {
        // tag::from-redisson
        // RRateLimiter.trySetRate(OVERALL, 100, interval), tryAcquire(); keep the limiter
        RateLimiter logins = coordination.rateLimiter("logins", RateLimit.of(100, Duration.ofMinutes(1)));
        boolean allowed = logins.tryAcquire();
        // RAtomicLong.incrementAndGet(), RIdGenerator.nextId()
        long visits = await(coordination.counter("visits").increment());
        IdGenerator ids = coordination.idGenerator("orders");
        long id = await(ids.next());
        // RBucket.set(value, duration)
        long lease = await(coordination.leases().grant(Duration.ofSeconds(30)));
        await(kv.commit(Txn.of(new Op.Put(Bytes.of("code/ann"), Bytes.of("4711"), lease, false))));
        // RBlockingQueue with RDelayedQueue
        Queue mail = coordination.queue("mail");
        await(mail.put(QueueItem.of("remind Ann").delayedBy(Duration.ofSeconds(20))));
        mail.work(4, item -> use(item.text()));
        // RReliableTopic
        DurableTopic orders = coordination.topic("orders");
        await(orders.publish("one book"));
        orders.subscribe("billing", DurableTopic.Start.oldest(), order -> use(order.text()));
        // RLocalCachedMap, in front of your own database
        Duration maxAge = Duration.ofMinutes(5);
        LocalCache<String, String> prices = membership.cache("prices", maxAge, new ConcurrentHashMap<>());
        String price = prices.get("tea", article -> "3.20");
        prices.invalidate("tea");
        // end::from-redisson

        assertThat(allowed).isTrue();
        assertThat(await(logins.tryAcquireAsync(100, Duration.ZERO))).isFalse();
        assertThat(List.of(visits, id)).containsOnly(1L);
        assertThat(List.of(price, prices.get("tea", article -> "3.40"))).containsExactly("3.20", "3.40");
        assertThat(value("code/ann")).contains("4711");
        assertThat(await(coordination.queue("mail").counts()).delayed()).isEqualTo(1);
        cluster.time().advance(Duration.ofSeconds(32));
        awaitUsed("remind Ann", "one book");
        assertThat(value("code/ann")).isEmpty();
    }

    @Test
    void theEndpointsOfConsulHaveCounterparts() throws InterruptedException {
        Services services = Services.get(cluster.node(1).system());

        // tag::from-consul
        // /agent/service/register, /agent/check/pass
        ServiceDefinition billing = ServiceDefinition.of("billing", 8080).with(Check.ttl(Duration.ofSeconds(30)));
        Registration registration = services.register(billing);
        registration.pass();
        // /health/service/billing?passing, as a blocking query
        services.watch("billing", view -> view.instances().forEach(instance -> use(instance.port())));
        // PUT /kv/app/mode?cas=0
        boolean created = await(kv.compareAndSet(Bytes.of("app/mode"), 0, Bytes.of("slow")));
        // GET /kv/app/?recurse; the same with index and wait
        KeyRange app = KeyRange.prefix(Bytes.of("app/"));
        Reading now = await(kv.find(Op.Range.of(app), ReadMode.LINEARIZABLE));
        CompletionStage<Reading> next = kv.awaitChange(app, now.revision(), Duration.ofMinutes(5));
        // /session/create, PUT /kv/import?acquire
        Held held = locks.lock("import").withDelay(Duration.ofSeconds(15)).acquire(patience);
        // end::from-consul

        assertThat(created).isTrue();
        assertThat(held.isValid()).isTrue();
        assertThat(value("import")).isEmpty();
        awaitUsed(8080);
        registration.warn("slow");
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(await(services.find("billing")).stream().map(ServiceInstance::reason))
                .singleElement()
                .asString()
                .contains("slow");
        assertThat(next.toCompletableFuture()).isNotDone();
        await(kv.put("app/mode", "fast"));
        assertThat(await(next).first().orElseThrow().value().utf8()).isEqualTo("fast");
    }

    @Test
    void theClientsOfEtcdHaveCounterparts() throws InterruptedException {
        // tag::from-etcd
        // KV.put(key, value), get(key, option) for a prefix
        long revision = await(kv.put("app/mode", "slow"));
        KeyRange app = KeyRange.prefix(Bytes.of("app/"));
        Reading all = await(kv.find(Op.Range.of(app), ReadMode.LINEARIZABLE));
        // KV.txn().If(...).Then(...).commit()
        Compare unchanged = Compare.unchangedSince(Bytes.of("app/mode"), revision);
        TxnResult result = await(kv.commit(Txn.onlyIf(unchanged, Op.put("app/mode", "fast"))));
        // Watch.watch(key, option, listener) from a revision
        kv.watch(WatchSpec.of(app).from(all.revision() + 1), event -> use(event));
        // Lease.grant(ttl), keepAliveOnce(id), revoke(id)
        long lease = await(coordination.leases().grant(Duration.ofSeconds(10)));
        await(coordination.leases().keepAlive(lease));
        await(coordination.leases().revoke(lease));
        // Lease.keepAlive(id, observer), Lock.lock(name, id)
        Session session = await(coordination.openSession(Duration.ofSeconds(10)));
        Held held = locks.in(session).lock("import").acquire(patience);
        // Election.campaign(name, id, proposal), observe(name, listener)
        Election election = coordination.election("scheduler");
        election.campaign("alpha", listener);
        election.observe(leader -> use(leader.value().utf8()));
        // end::from-etcd

        awaitUsed("started", "alpha");
        assertThat(all.entries()).extracting(KeyValue::modRevision).containsExactly(revision);
        assertThat(result.succeeded()).isTrue();
        assertThat(told.stream().filter(WatchEvent.Changed.class::isInstance).map(WatchEvent.Changed.class::cast))
                .extracting(WatchEvent.Changed::revision)
                .containsExactly(result.revision());
        assertRefused(Reason.UNKNOWN_SESSION, () -> await(coordination.leases().keepAlive(lease)));
        cluster.time().advance(Duration.ofSeconds(30));
        assertThat(held.isValid()).isTrue();
        await(session.end());
        assertThat(isFree(locks.lock("import"))).isTrue();
    }

    @Test
    void theTasksOfShedLockAreJobs() {
        // tag::from-shedlock
        // @Scheduled(fixedRate = 1000) with @SchedulerLock(name = "report")
        coordination.every("report", Duration.ofSeconds(1), run -> use(run.job()));
        // @Scheduled(cron = "0 30 3 * * *", zone = "Europe/Berlin") with @SchedulerLock
        Job nightly = Job.cron("clean up", "30 3 * * *", ZoneId.of("Europe/Berlin"));
        coordination.schedule(nightly.withMissed(MissedTicks.SKIP).withoutRepetition(), run -> use(run.job()));
        // LockingTaskExecutor.executeWithLock(task, configuration)
        await(locks.lock("import").tryAcquire()).ifPresent(held -> {
            try (held) {
                use(held.name());
            }
        });
        // end::from-shedlock

        awaitUsed("report", "import");
        assertThat(await(coordination.jobs())).hasSize(2);
        assertThat(isFree(locks.as("other").lock("import"))).isTrue();
        for (String ofSpring : List.of("0 30 3 * * *", "30 3 L * *", "30 3 15W * *", "30 3 * * 5#2")) {
            assertThatThrownBy(() -> Job.cron("clean up", ofSpring, ZoneId.of("UTC")))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void theToolsOfAkkaClusterHaveCounterparts() {
        ActorRef<String> greeter = cluster.node(1).spawn(actor("greeter"), "greeter");

        // tag::from-akka
        // ClusterSingleton.init(SingletonActor.of(behavior, name))
        var billing = SingletonWorker.of("billing", String.class, token -> actor("billing"));
        coordination.singleton(billing).tell("a bill");
        // ClusterSharding.init(entity), entityRefFor(typeKey, id)
        var room = EntityType.of("room", String.class, 64, entity -> actor(entity.id()));
        Entities<String> rooms = coordination.entities(room);
        rooms.entity("kitchen").tell("hello, kitchen");
        // Receptionist.register(key, ref), Receptionist.find(key, replyTo)
        Groups.Key<String> greeters = Groups.Key.of("greeters", String.class);
        membership.groups().join(greeters, greeter);
        membership.groups().find(greeters).thenAccept(actors -> use(actors));
        // Cluster.state().getMembers(), roles
        await(membership.updateTags(Tags.none().with("role", "billing")));
        List<Member> members = membership.view().live();
        // Distributed Data: ORSet, LWWMap, PNCounter
        membership.shared().set("blocked").add("mallory");
        membership.shared().map("weights").put("eu", "70");
        membership.shared().counter("requests").increment();
        // end::from-akka

        awaitUsed("billing: a bill", "kitchen: hello, kitchen");
        assertThat(told).hasSize(3);
        assertThat(await(membership.groups().find(greeters))).containsExactly(greeter);
        assertThat(members.get(0).tags().values()).containsEntry("role", "billing");
        assertThat(membership.shared().set("blocked").elements()).containsExactly("mallory");
        assertThat(membership.shared().map("weights").get("eu")).contains("70");
        assertThat(membership.shared().counter("requests").get()).isEqualTo(1);
    }
}
