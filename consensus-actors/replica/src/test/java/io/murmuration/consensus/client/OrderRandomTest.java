package io.murmuration.consensus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three orders and other commands of one client, while requests are lost, repeated and reordered.
 * More seeds with {@code -Dmurmuration.seeds=10000}.
 */
class OrderRandomTest {
    private static final long MILLI = 1_000_000;
    private static final ClientSettings SETTINGS =
            new ClientSettings(5 * MILLI, 100 * MILLI, 200 * MILLI, 2_000, 0.05, 0.5, 500);

    /** An order with the numbers of its commands. */
    private record Given(Order order, List<Long> commands) {}

    private final ClientRig rig = new ClientRig(SETTINGS, "a", "b", "c");
    private final List<Given> orders = new ArrayList<>();

    /** The call of each command. */
    private final List<Long> calls = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("murmuration.seeds", 100) / 5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatIsExecutedOfAnOrderIsItsBeginningAndEachOutcomeIsTrue(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        FakeGroup group = new FakeGroup(rig, seed);
        Given[] used = {begin(), begin(), begin()};
        for (int milli = 0; milli < 10_000; milli++) {
            int at = random.nextInt(100);
            if (at < used.length) {
                used[at] = used[at].order.refusal() != null && random.nextBoolean() ? begin() : used[at];
                give(used[at], random.nextInt(20) == 0 ? random.nextInt(300) : 3_000);
            } else if (at == used.length) {
                calls.add(rig.core.command(next(), rig.in(random.nextInt(1_000)), rig.now));
            }
            step(group);
        }
        group.faulty = false;
        pass(group, 4_000);
        Given last = begin();
        IntStream.range(0, 50).forEach(each -> give(last, 2_000));
        pass(group, 2_100);

        judge(group);
        assertThat(group.log).as("without faults, only reordered").endsWith(last.commands.toArray(Long[]::new));
        assertThat(group.overtaken).isPositive();
    }

    private Given begin() {
        orders.add(new Given(new Order(), new ArrayList<>()));
        return orders.get(orders.size() - 1);
    }

    private byte[] next() {
        return ByteBuffer.allocate(Long.BYTES).putLong(calls.size()).array();
    }

    private void give(Given to, long withinMillis) {
        to.commands.add((long) calls.size());
        calls.add(rig.core.command(to.order, next(), rig.in(withinMillis), rig.now));
    }

    private void pass(FakeGroup group, int millis) {
        IntStream.range(0, millis).forEach(each -> step(group));
    }

    private void step(FakeGroup group) {
        group.step();
        if (rig.core.idleNanos(rig.now) <= 0) {
            rig.core.tick(rig.now);
        }
    }

    private void judge(FakeGroup group) {
        assertThat(group.log).doesNotHaveDuplicates();
        for (Given given : orders) {
            List<Long> executed = group.log.stream()
                    .filter(Set.copyOf(given.commands)::contains)
                    .toList();
            assertThat(executed).isEqualTo(given.commands.subList(0, executed.size()));
            assertThat(given.order.pending).isEmpty();
        }
        assertThat(rig.overAt.keySet().containsAll(calls))
                .as("all calls are over")
                .isTrue();
        for (int command = 0; command < calls.size(); command++) {
            CoordinationException why = rig.failed.get(calls.get(command));
            if (why == null || why.outcome() != Outcome.UNKNOWN) {
                assertThat(group.executed.containsKey((long) command))
                        .as("command %d: %s", command, why)
                        .isEqualTo(why == null || why.outcome() == Outcome.DONE);
            }
        }
    }
}
