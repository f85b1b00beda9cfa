package io.murmuration.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The network splits as a seed says, and operators on both sides remove members that still run. */
class RandomRemovalsTest {

    static LongStream seeds() {
        long first = Long.getLong("murmuration.seed", 1);
        return LongStream.range(first, first + Long.getLong("murmuration.seeds", 20));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void allAreMembersAgainWhenTheNetworkHeals(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Cores cores = Cores.formed("abcdefg".substring(0, 3 + random.nextInt(5)).split("", 0));
        List<Core> all = new ArrayList<>(cores.byAddress.values());
        Collections.shuffle(all, new Random(random.nextLong()));
        List<String> side = all.stream()
                .limit(1 + random.nextInt(all.size() / 2))
                .map(each -> each.name)
                .toList();
        cores.lose(flight ->
                side.contains(flight.from().host()) != side.contains(flight.to().host()));
        cores.run(20_000);

        List<String> removals = new ArrayList<>();
        for (int tries = random.nextInt(20); tries > 0 || removals.isEmpty(); tries--) {
            Core at = all.get(random.nextInt(all.size()));
            String name = all.get(random.nextInt(all.size())).name;
            if (side.contains(at.name) != side.contains(name)) {
                cores.call(at, swim -> swim.remove(name, cores.clock(), at));
                removals.add(at.name + " removes " + name);
                cores.run(random.nextInt(3_000));
            }
        }
        cores.lose(flight -> false);
        cores.run(120_000);

        for (Core each : all) {
            assertThat(each.swim.view().members())
                    .as("seed %d: the view of %s after the split of %s and %s", seed, each.name, side, removals)
                    .hasSameSizeAs(all)
                    .allMatch(member -> member.state() == MemberState.ALIVE);
        }
    }
}
