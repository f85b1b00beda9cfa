package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.testkit.cluster.Faults;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The life of a session, again and again, with a fault before another step of its server. */
@Tag("cluster")
class EachStepTest {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The faults of the server and of the leader cost no session. */
    enum Fault {
        SERVER_KILLED,
        SERVER_PAUSED,
        SERVER_CUT_OFF,
        LEADER_KILLED,
        /** The followers have what comes next, and it is not committed. */
        LEADER_KILLED_BEFORE_COMMIT,
        /** What comes next is committed, and the server does not hear of it. */
        LEADER_KILLED_BEFORE_ANSWER,
        LEADER_PAUSED,
        LEADER_CUT_OFF,
        CLIENT_KILLED,
        CLIENT_PAUSED,
        CLIENT_CUT_OFF
    }

    private final Simulation simulation = new Simulation(1);
    private final Faults faults = simulation.cluster.faults();
    private final SimulatedClient other = simulation.connect(simulation.servers.get(0), TIMEOUT_MILLIS);
    private int stepsLeft;
    private long faultEndsNanos;

    @AfterEach
    void stop() {
        simulation.close();
    }

    @Test
    void aSessionSurvivesSomeFaultsInsideItsRequests() {
        assertThat(live(Fault.SERVER_PAUSED, 5)).isTrue();
        assertThat(live(Fault.LEADER_KILLED_BEFORE_ANSWER, 7)).isTrue();
        assertThat(live(Fault.CLIENT_KILLED, 20)).isTrue();
        simulation.judge();
    }

    @Tag("simulations")
    @ParameterizedTest
    @EnumSource
    void theOrdersHoldWithAFaultAtEachStep(Fault fault) {
        int step = 1;
        while (live(fault, step)) {
            step++;
        }
        simulation.judge();
        assertThat(step).isGreaterThan(30);
    }

    /** Returns whether the life had so many steps. */
    private boolean live(Fault fault, int step) {
        // The server is the leader in every third life.
        SimulatedClient client =
                simulation.connect(simulation.serverAfter(simulation.leader(), step % 3), TIMEOUT_MILLIS);
        stepsLeft = step;
        faultEndsNanos = 0;
        simulation.servers.forEach(server -> server.beforeStep = () -> {
            server.isFrozen |= server == client.socket().server && --stepsLeft == 0;
        });
        simulation.eachTick = () -> simulation.servers.stream()
                .filter(server -> server.isFrozen && faultEndsNanos == 0)
                .findFirst()
                .ifPresent(server -> inject(fault, server, client));
        for (List<Ask> asks : script()) {
            simulation.until("the client connects", () -> client.isConnected() || client.isOver);
            if (!client.isOver && asks.isEmpty()) {
                client.move();
            } else if (!client.isOver) {
                asks.forEach(client::send);
                disturb();
                simulation.until("the client has its answers", () -> client.pending() == 0 || client.isOver);
            }
        }
        client.kill();
        boolean hasFaulted = stepsLeft <= 0;
        stepsLeft = -1;
        simulation.until("the fault is over", () -> simulation.now() >= faultEndsNanos);
        simulation.mend();
        simulation.pass(Simulation.SECOND);
        if (!fault.name().startsWith("CLIENT")) {
            assertThat(client.expiries)
                    .as("expiries with a fault at step %d", step)
                    .isZero();
        }
        return hasFaulted;
    }

    /** The requests of one list are under way together. An empty list is a move. */
    private List<List<Ask>> script() {
        String item = Simulation.QUEUE + "/item-";
        List<Ask> reads = List.of(
                Ask.of(Types.GET_DATA, Ask.REGISTER),
                Ask.of(Types.EXISTS, "/late"),
                Ask.of(Types.GET_CHILDREN2, Simulation.QUEUE));
        Ask multi = Ask.write(
                Ask.create("/brief", "", ZnodeOp.Kind.PERSISTENT),
                simulation.set("/brief", 0),
                new ZnodeOp.Delete("/brief", 1),
                simulation.set(Ask.REGISTER, -1));
        return List.of(
                List.of(
                        set(),
                        Ask.write(Ask.create(item, simulation.value(), ZnodeOp.Kind.EPHEMERAL)),
                        set(),
                        Ask.ACQUIRE),
                reads,
                List.of(multi, Ask.of(Types.GET_DATA, Ask.REGISTER), set(), Ask.of(Types.GET_DATA, Ask.REGISTER)),
                List.of(),
                List.of(Ask.write(Ask.create("/late", simulation.value(), ZnodeOp.Kind.EPHEMERAL)), Ask.SYNC),
                List.of(Ask.CLOSE));
    }

    private Ask set() {
        return Ask.write(simulation.set(Ask.REGISTER, -1));
    }

    /** Another client watches what the first one does, and fires its watches. */
    private void disturb() {
        if (other.isConnected()) {
            other.send(Ask.of(Types.GET_CHILDREN2, Simulation.QUEUE));
            other.send(set());
        }
    }

    private void inject(Fault fault, SimulatedServer server, SimulatedClient client) {
        faultEndsNanos = simulation.now() + 8 * Simulation.SECOND;
        SimulatedServer leader = simulation.leader();
        List<Node> followers = simulation.cluster.nodes().stream()
                .filter(each -> each != leader.node)
                .toList();
        switch (fault) {
            case SERVER_KILLED -> simulation.kill(server);
            case SERVER_PAUSED -> faults.pause(server.node);
            case SERVER_CUT_OFF -> faults.isolate(server.node);
            case LEADER_KILLED -> simulation.kill(leader);
            case LEADER_KILLED_BEFORE_COMMIT -> followers.forEach(each -> faults.cutOneWay(each, leader.node));
            case LEADER_KILLED_BEFORE_ANSWER ->
                faults.cutOneWay(leader.node, server == leader ? followers.get(0) : server.node);
            case LEADER_PAUSED -> faults.pause(leader.node);
            case LEADER_CUT_OFF -> faults.isolate(leader.node);
            case CLIENT_KILLED -> client.kill();
            case CLIENT_PAUSED -> client.pausedUntilNanos = simulation.now() + 12 * Simulation.SECOND;
            case CLIENT_CUT_OFF -> client.socket().isCut = true;
        }
        if (!server.isDead) {
            server.goOn();
        }
        if (fault.name().startsWith("LEADER_KILLED_")) {
            simulation.cluster.time().advance(Duration.ofMillis(50));
            simulation.kill(leader);
        }
        if (fault.name().contains("KILLED")) {
            faultEndsNanos = simulation.now();
        }
    }
}
