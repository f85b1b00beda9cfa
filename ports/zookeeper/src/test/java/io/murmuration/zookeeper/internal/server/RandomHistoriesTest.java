package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.testkit.cluster.Faults;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Five clients and random faults. More seeds with {@code -Dmurmuration.seeds=1000}. */
@Tag("cluster")
class RandomHistoriesTest {
    private static final int CLIENTS = 5;
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final int MOST_PENDING = 12;
    private static final List<String> PATHS = List.of("/a", "/a/b", "/c", Simulation.QUEUE + "/d");

    private enum Fault {
        KILL,
        KILL_TWO,
        PAUSE,
        ISOLATE,
        /** The server misses some writes, and gets a snapshot. */
        LAG,
        /** The server's calls of the store wait, and its clients go elsewhere. */
        STALL,
        /** The same, but its clients reach no other server. */
        CONFINE,
        CUT_ONE_WAY,
        FILL,
        CLIENTS
    }

    private Simulation simulation;
    private SplittableRandom random;

    static LongStream seeds() {
        return LongStream.rangeClosed(2, 2 + Long.getLong("murmuration.seeds", 0) / 50);
    }

    @AfterEach
    void stop() {
        simulation.close();
    }

    @Test
    @Tag("slow")
    void aHistoryWithEachFaultHolds() {
        run(1, List.of(Fault.values()));

        assertThat(simulation.judge.countRefusedAsFull()).isPositive();
        assertThat(simulation.servers).anyMatch(each -> each.snapshots > 0);
    }

    @Tag("simulations")
    @ParameterizedTest
    @MethodSource("seeds")
    void historiesWithRandomFaultsHold(long seed) {
        run(
                seed,
                new SplittableRandom(seed)
                        .ints(20, 0, Fault.values().length)
                        .mapToObj(at -> Fault.values()[at])
                        .toList());
    }

    private void run(long seed, List<Fault> faults) {
        simulation = new Simulation(seed);
        random = simulation.random;
        simulation.eachTick = this::work;
        for (Fault fault : faults) {
            int answers = simulation.judge.countAnswers();
            simulation.until("clients get answers", () -> simulation.judge.countAnswers() > answers + 40);
            inject(fault, random.nextBoolean() ? simulation.leader() : any(simulation.servers));
            simulation.mend();
        }
        simulation.judge();
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void inject(Fault fault, SimulatedServer server) {
        Faults faults = simulation.cluster.faults();
        SimulatedServer next = simulation.serverAfter(server, 1);
        long nanos = random.nextLong(Simulation.SECOND / 5, 6 * Simulation.SECOND);
        switch (fault) {
            case KILL -> simulation.kill(server);
            case KILL_TWO -> List.of(server, next).forEach(simulation::kill);
            case PAUSE -> faults.pause(server.node);
            case ISOLATE -> faults.isolate(server.node);
            case LAG -> {
                faults.isolate(simulation.serverAfter(simulation.leader(), 1).node);
                nanos = Simulation.SECOND * 7 / 10;
            }
            case STALL -> server.isStalled = true;
            case CONFINE -> {
                server.isStalled = true;
                nanos = 6 * Simulation.SECOND;
                simulation.clients.stream()
                        .filter(each -> each.socket().server == server)
                        .forEach(each -> each.confinedUntilNanos = simulation.now() + 6 * Simulation.SECOND);
            }
            case CUT_ONE_WAY -> faults.cutOneWay(server.node, next.node);
            case FILL -> fill(simulation.leader().node.coordination().kv());
            case CLIENTS -> simulation.clients.forEach(this::trouble);
        }
        simulation.pass(nanos);
        if (fault == Fault.FILL) {
            simulation.until("a write is refused", () -> simulation.judge.countRefusedAsFull() > 0);
            simulation.cluster.await(server.node.coordination().kv().delete(KeyRange.prefix(Bytes.of("filler/"))));
        }
    }

    private void fill(Kv kv) {
        for (int bytes = 256 << 10; bytes >= 1_000; ) {
            try {
                simulation.cluster.await(kv.put("filler/" + simulation.value(), "x".repeat(bytes)));
            } catch (CoordinationException full) {
                bytes /= 4;
            }
        }
    }

    private void trouble(SimulatedClient client) {
        switch (random.nextInt(4)) {
            case 0 -> client.kill();
            case 1 -> client.pausedUntilNanos = simulation.now() + random.nextLong(7 * Simulation.SECOND);
            case 2 -> client.socket().isCut = true;
            default -> client.move();
        }
    }

    private void work() {
        if (simulation.clients.size() < CLIENTS) {
            simulation.connect(any(simulation.servers), TIMEOUT_MILLIS);
        }
        for (SimulatedClient client : simulation.clients) {
            if (!client.isConnected() || client.pending() >= MOST_PENDING || random.nextInt(4) > 0) {
                continue;
            }
            for (int burst = random.nextInt(1, 5); burst > 0; burst--) {
                client.send(ask(client));
            }
            if (random.nextInt(60) == 0) {
                trouble(client);
            } else if (random.nextInt(100) == 0) {
                client.send(Ask.CLOSE);
            }
        }
    }

    private Ask ask(SimulatedClient client) {
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> Ask.write(simulation.set(Ask.REGISTER, -1));
            case 3, 4 -> Ask.write(op());
            case 5 -> Ask.write(op(), new ZnodeOp.Check(Simulation.QUEUE, random.nextInt(-4, 2) / 4), op());
            case 6 -> client.believesInLock() ? Ask.RELEASE : Ask.ACQUIRE;
            case 7 -> Ask.of(Types.EXISTS, random.nextBoolean() ? Ask.LOCK : any(PATHS));
            case 8 -> Ask.of(Types.GET_CHILDREN2, any(List.of("/", "/a", Simulation.QUEUE)));
            case 9 -> Ask.SYNC;
            default -> Ask.of(Types.GET_DATA, random.nextBoolean() ? Ask.REGISTER : any(PATHS));
        };
    }

    private ZnodeOp op() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> Ask.create(any(PATHS), simulation.value().repeat(300), ZnodeOp.Kind.PERSISTENT);
            case 2 -> Ask.create(any(PATHS), simulation.value(), ZnodeOp.Kind.EPHEMERAL);
            case 3 -> Ask.create(Simulation.QUEUE + "/item-", simulation.value(), ZnodeOp.Kind.EPHEMERAL);
            case 4, 5 -> new ZnodeOp.Delete(any(PATHS), -1);
            default -> simulation.set(any(PATHS), random.nextInt(-1, 2));
        };
    }
}
