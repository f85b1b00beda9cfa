package io.murmuration.gossip.crdt;

import static io.murmuration.gossip.channel.VirtualNetwork.MILLI;
import static io.murmuration.gossip.channel.VirtualNetwork.SECOND;
import static io.murmuration.gossip.crdt.Replicas.COUNTER;
import static io.murmuration.gossip.crdt.Replicas.MAP;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.murmuration.gossip.channel.VirtualNetwork;
import io.murmuration.gossip.channel.VirtualNetwork.Host;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Removing counters frees a full state, whatever has become of their writer. */
class RemovedCountersTest {

    private static final int LIMIT = 1 << 20;

    /** So many counters fill the state, but for a few entries. */
    private static final int FULL = 3_700;

    private final Replicas replicas = new Replicas(1, new Replication.Limits(LIMIT, 512, 4));
    private final VirtualNetwork<Replication> network = replicas.network;
    private final Host<Replication> first = replicas.start("a");
    private final Host<Replication> remover = replicas.start("b");
    private final Host<Replication> writer = replicas.start("writer");

    @BeforeEach
    void join() {
        replicas.join(5 * SECOND);
    }

    private static Name name(int i) {
        return new Name(Name.Type.COUNTER, "visits/" + i);
    }

    private void count(int counters) {
        for (int i = 0; i < counters; i++) {
            writer.channel.add(name(i), 1, network.now());
        }
        replicas.heal();
    }

    private void remove(int counters) {
        for (int i = 0; i < counters; i++) {
            remover.channel.removeCounter(name(i), network.now());
        }
    }

    private static void isHalfEmpty(Host<Replication> host) {
        assertThat(host.channel.stats().bytes()).isLessThan(LIMIT / 2 + 1_000);
    }

    @Test
    void theCountersOfASilentMemberMakeRoomAtOnceAndStayAway() {
        count(FULL);
        replicas.isolate(writer);

        remove(FULL);

        isHalfEmpty(remover);
        replicas.heal();
        network.run(10 * SECOND);
        assertThat(network.hosts()).allMatch(host -> host.channel.stats().bytes() == 0);
    }

    @Test
    void removalsBeforeTheVerdictMakeRoomAfterIt() {
        count(FULL);
        writer.side = 1;
        remove(FULL);
        network.run(5 * SECOND);

        replicas.join(10 * SECOND);

        isHalfEmpty(first);
        isHalfEmpty(remover);
    }

    @Test
    void sharesThatASuccessorMayNotFoldMakeRoom() {
        count(FULL);
        replicas.isolate(first);
        Host<Replication> successor = replicas.start("writer");
        replicas.join(20 * SECOND);

        remove(FULL);
        network.run(10 * SECOND);

        isHalfEmpty(remover);
        isHalfEmpty(successor);
    }

    @Test
    void aRemovalInAFullStateTakesTheOldCountOfALiveMember() {
        replicas.add(writer, 1_000);
        count(FULL);
        writer.side = 1;
        replicas.add(writer, 1);

        remover.channel.removeCounter(COUNTER, network.now());
        network.run(3 * SECOND);
        replicas.heal();

        assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) == 1);
    }

    @Test
    void aRemovalThatIsSubtractedFromALaterSumStaysWhenRoomGetsShort() {
        replicas.add(writer, 1_000);
        network.run(SECOND);
        remover.side = 1;
        replicas.add(writer, 1);
        network.run(5 * MILLI);
        remover.side = 0;
        replicas.isolate(writer);
        remover.channel.removeCounter(COUNTER, network.now());
        network.run(10 * SECOND);

        for (int i = 0; i < 40; i++) {
            replicas.put(first, MAP, "k" + i, "x".repeat(16_000));
        }
        network.run(10 * SECOND);

        assertThat(first.channel.count(COUNTER)).isEqualTo(1);
    }

    /** The bytes that are allocated stand for the time, since they do not depend on the machine. */
    @Test
    void aLateRemovalCostsNoMoreThanAnEarlyOne() {
        count(FULL);
        replicas.isolate(writer);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] costs = new long[FULL / 100];

        for (int i = 0; i < FULL; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            remover.channel.removeCounter(name(i), network.now());
            network.run(20 * MILLI);
            costs[i / 100] += threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertThat(costs[costs.length - 1]).isLessThan(5 * costs[1]);
    }
}
