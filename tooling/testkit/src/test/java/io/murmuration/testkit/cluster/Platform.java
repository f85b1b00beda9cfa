package io.murmuration.testkit.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.membership.discovery.ContactPoints;
import io.murmuration.membership.member.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Deploys real nodes in virtual time: each instance has a new name, address and disk. */
final class Platform implements AutoCloseable {

    private static final Map<Long, Platform> BY_LANE = new ConcurrentHashMap<>();

    /** Lists all instances that exist, as a headless service does. */
    public static final class Seeds implements ContactPoints {

        private final Platform platform;

        public Seeds(Config config) {
            platform = BY_LANE.get(config.getLong(Lane.KEY));
        }

        @Override
        public CompletionStage<List<Address>> contactPoints() {
            return CompletableFuture.completedFuture(List.copyOf(platform.listed));
        }
    }

    /** One instance. */
    static final class Instance {

        final int number;
        final MemoryDirectory disk;
        final NodeInstance process;
        final Coordination coordination;
        final CompletableFuture<?> joined;
        volatile String waiting = "";

        Instance(int number, MemoryDirectory disk, NodeInstance process, boolean startsConsensus) {
            this.disk = disk;
            this.number = number;
            this.process = process;
            coordination = Coordination.get(process.system());
            coordination.listen(
                    event -> waiting = event instanceof CoordinationEvent.Waiting wait ? wait.why() : waiting,
                    Runnable::run);
            joined = startsConsensus
                    ? process.join()
                    : Membership.get(process.system()).join().toCompletableFuture();
        }

        String name() {
            return Node.name(number);
        }
    }

    final List<Instance> running = new CopyOnWriteArrayList<>();
    final List<Address> listed = new CopyOnWriteArrayList<>();
    Consumer<Instance> atStart = instance -> {};
    boolean startsConsensus = true;

    private final VirtualTimeLoop loop = new VirtualTimeLoop();
    final Links links = new Links();
    private final Time time = new Time(loop);
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Instance> all = new ArrayList<>();
    private final String settings;

    /** @param settings below {@code murmuration.consensus} */
    Platform(String settings) {
        this.settings = "murmuration.consensus {\n" + settings + "\n}\n";
    }

    /** Starts instances together, and does not wait for them. */
    List<Instance> launch(int count, String more) {
        int first = all.size() + 1;
        for (int number = first; number < first + count; number++) {
            listed.add(Links.address(number));
        }
        List<Instance> started = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            started.add(run(number, new MemoryDirectory(Node.name(number)), more));
        }
        return started;
    }

    /** Starts an instance on the image of another's disk, as if under the same name. */
    Instance launch(MemoryDirectory image) {
        image.adopt(Node.name(all.size() + 1));
        return run(all.size() + 1, image, "");
    }

    /** Starts the disk of a crashed instance at the address of another that has gone. */
    Instance move(Instance crashed, Instance gone) {
        MemoryDirectory image = crashed.disk.afterCrash();
        image.adopt(Node.name(gone.number));
        return restart(gone, image);
    }

    /** Starts the process of a crashed instance again, with its disk. */
    Instance restart(Instance crashed) {
        return restart(crashed, "");
    }

    Instance restart(Instance crashed, MemoryDirectory image) {
        listed.add(Links.address(crashed.number));
        return run(crashed.number, image, "");
    }

    Instance restart(Instance crashed, String more) {
        listed.add(Links.address(crashed.number));
        return run(crashed.number, crashed.disk.afterCrash(), more);
    }

    private Instance run(int number, MemoryDirectory disk, String more) {
        Lane lane = Lane.open(loop, links, number);
        BY_LANE.put(lane.number, this);
        Config config = ConfigFactory.parseString(more)
                .withFallback(ConfigFactory.parseString(
                        "murmuration.membership { seeds = [], discovery.method = \"" + Seeds.class.getName() + "\" }"))
                .withFallback(new ClusterSettings(3, 1, settings + more).of(number, lane.number));
        Instance instance = new Instance(
                number,
                disk,
                NodeInstance.start(new NodeInstance.Start(lane, disk, config, random.split())),
                startsConsensus);
        atStart.accept(instance);
        all.add(instance);
        running.add(instance);
        return instance;
    }

    List<Instance> start(int count) {
        return start(count, "");
    }

    /** Starts instances together, and waits until each is ready. */
    List<Instance> start(int count, String more) {
        List<Instance> started = launch(count, more);
        for (Instance each : started) {
            await(each.joined);
            await(each.name() + " is ready", () -> isReady(each));
        }
        return started;
    }

    private boolean isReady(Instance instance) {
        await(instance.coordination.kv().get("any"));
        return instance.waiting.isEmpty()
                && await(instance.coordination.stats()).replicas().stream()
                        .allMatch(replica -> replica.status().appliedIndex() > 0);
    }

    /** Stops instances together, as SIGTERM does. Returns how long the slowest took. */
    Duration stop(List<Instance> instances) {
        List<Instance> stopping = List.copyOf(instances);
        Duration began = time.elapsed();
        running.removeAll(stopping);
        List<CompletableFuture<?>> ends = new ArrayList<>();
        stopping.forEach(each -> ends.add(each.process.leave()));
        await(CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)));
        crash(stopping);
        return time.elapsed().minus(began);
    }

    /** Pauses an instance for that long, as SIGSTOP does, and does not wait. */
    void pause(Instance paused, Duration duration, Instance timer) {
        paused.process.pause();
        timer.process
                .system()
                .scheduler()
                .scheduleOnce(
                        duration, paused.process::resume, timer.process.system().executionContext());
    }

    /** Cuts the network between these instances and the next ones that are launched. */
    void cutFromNext(List<Instance> instances, int next) {
        for (Instance each : instances) {
            for (int number = all.size() + 1; number <= all.size() + next; number++) {
                links.cutOneWay(each.number, number);
                links.cutOneWay(number, each.number);
            }
        }
    }

    /** Cuts the network between these instances and all others, or heals it. */
    void cutOff(List<Instance> some, boolean cut) {
        BiConsumer<Integer, Integer> change = cut ? links::cutOneWay : links::healOneWay;
        for (Instance other : all) {
            for (Instance one : some.contains(other) ? List.<Instance>of() : some) {
                change.accept(one.number, other.number);
                change.accept(other.number, one.number);
            }
        }
    }

    /** Lets an instance hear no other one. They still hear it. */
    void deafen(Instance deaf) {
        all.stream().filter(other -> !other.equals(deaf)).forEach(other -> links.cutOneWay(other.number, deaf.number));
    }

    void crash(List<Instance> instances) {
        for (Instance each : List.copyOf(instances)) {
            each.process.crash();
            running.remove(each);
            listed.remove(Links.address(each.number));
        }
    }

    GroupStatus status() {
        return await(running.get(running.size() - 1).coordination.admin().status());
    }

    List<String> voters() {
        return status().replicas().stream()
                .filter(each -> !each.role().equals("learner"))
                .map(each -> each.address().node())
                .sorted()
                .toList();
    }

    /** Returns the running instances that have a replica of the store. */
    List<Instance> holders() {
        List<String> names =
                status().replicas().stream().map(each -> each.address().node()).toList();
        return running.stream().filter(each -> names.contains(each.name())).toList();
    }

    Instance named(String name) {
        return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    }

    Duration elapsed() {
        return time.elapsed();
    }

    void pass(Duration duration) {
        time.advance(duration);
    }

    <T> T await(CompletionStage<T> result) {
        CompletableFuture<T> future = result.toCompletableFuture();
        if (!loop.pass(Cluster.PATIENCE, future::isDone)) {
            throw new AssertionError("no result after " + Cluster.PATIENCE + describe());
        }
        return future.join();
    }

    void await(String what, BooleanSupplier condition) {
        Duration end = time.elapsed().plus(Cluster.PATIENCE);
        while (!condition.getAsBoolean()) {
            if (time.elapsed().compareTo(end) >= 0) {
                throw new AssertionError("not after " + Cluster.PATIENCE + ": " + what + describe());
            }
            time.advance(Duration.ofMillis(100));
        }
    }

    /** Stops time as soon as the condition holds, which is checked on the nodes' thread. */
    void awaitExactly(BooleanSupplier condition) {
        if (!loop.pass(Cluster.PATIENCE, condition)) {
            throw new AssertionError("not after " + Cluster.PATIENCE + describe());
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        running.forEach(
                each -> text.append('\n').append(each.name()).append(": ").append(each.waiting));
        return text.toString();
    }

    @Override
    public void close() {
        try {
            CompletableFuture<?> ends = CompletableFuture.allOf(
                    all.stream().map(each -> each.process.terminate()).toArray(CompletableFuture<?>[]::new));
            // Threads outside the loop need real time to end.
            if (!loop.pass(Cluster.PATIENCE, ends::isDone)) {
                ends.orTimeout(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            }
        } finally {
            all.forEach(each -> each.process.forget());
            BY_LANE.values().removeIf(this::equals);
            loop.close();
        }
    }
}
