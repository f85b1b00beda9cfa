package io.murmuration.lab.scenario;

import io.murmuration.lab.raft.ScriptedGroup;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Write;
import io.murmuration.lab.simulation.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Five voters with round trips of 100 ms, 1 % message loss and up to 30 % jitter. Uses the profile
 * for such links: a tick of 100 ms, a heartbeat every 2 ticks, and an election timeout of 10 to 19
 * ticks, which is 0.9 to 1.9 s after the last message of the leader. That is nearly ten round trips
 * or more (§5.6), and an election starts only after four lost heartbeats in a row.
 */
final class AcrossContinents implements Scenario {

    private static final int VOTERS = 5;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final long MAX_JITTER_NANOS = 15_000_000;
    private static final double LOSS = 0.01;
    private static final int HOUR_SECONDS = 3_600;
    private static final int WRITE_SECONDS = 10;
    private static final Duration FAILOVER = Duration.ofSeconds(10);
    private static final Setup WAN =
            new Setup(VOTERS, Duration.ofMillis(100), 10, 2, ROUND_TRIP.dividedBy(2), Duration.ofMillis(1));

    @Override
    public String name() {
        return "across-continents";
    }

    @Override
    public String question() {
        return "Five voters 100 ms apart: is there no needless election within an hour, and is a real crash detected?";
    }

    private record Outcome(
            long needlessElections,
            long unacknowledged,
            List<Long> waitedNanos,
            long failoverMs,
            List<Moment> timeline) {}

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int hours = options.pick(2, 24, 500);
        List<Outcome> outcomes = options.each(hours, run -> play(options.seed(run)));
        List<Long> waited = outcomes.stream()
                .flatMap(each -> each.waitedNanos.stream())
                .sorted()
                .toList();
        long needlessElections =
                outcomes.stream().mapToLong(Outcome::needlessElections).sum();
        long missed = outcomes.stream().mapToLong(Outcome::unacknowledged).sum();
        return new ScenarioResult.Builder(this)
                .figure("hours", hours)
                .figure("election-timeout-ms", "900 to 1900")
                .figure("heartbeat-ms", 200)
                .figure("needless-campaigns", needlessElections)
                .figure("writes", waited.size())
                .figure("write-median-ms", at(waited, waited.size() / 2))
                .figure("write-worst-ms", at(waited, waited.size() - 1))
                .figure(
                        "failover-worst-ms",
                        outcomes.stream().mapToLong(Outcome::failoverMs).max().orElse(0))
                .require(
                        needlessElections == 0,
                        needlessElections + " elections were started although the leader was alive")
                .require(missed == 0, missed + " writes were not acknowledged within a minute")
                .require(
                        outcomes.stream().allMatch(each -> each.failoverMs <= FAILOVER.toMillis()),
                        "no write within " + FAILOVER + " of a crash")
                .timeline(outcomes.get(0).timeline)
                .build();
    }

    private static Outcome play(long seed) {
        ScriptedGroup group = new ScriptedGroup(WAN, seed);
        SplittableRandom random = group.simulation().random("scenario");
        group.delay(message -> random.nextDouble() < LOSS ? -1 : random.nextLong(MAX_JITTER_NANOS));
        group.writeWithin(FAILOVER);
        long before = electionsStarted(group);
        List<Write> writes = new ArrayList<>();
        int leader = group.leader();
        for (int second = 0; second < HOUR_SECONDS; second += WRITE_SECONDS) {
            if (group.leader() != 0) {
                leader = group.leader();
            }
            writes.add(group.write(leader));
            // Between writes, followers get only heartbeats from the leader.
            group.run(Duration.ofSeconds(WRITE_SECONDS));
        }
        long needlessElections = electionsStarted(group) - before;
        group.note("clients", writes.size() + " writes in an hour, " + needlessElections + " elections started");
        group.run(Duration.ofMinutes(1));
        group.crash(leader);
        long crashed = group.nowNanos();
        group.writeWithin(FAILOVER.multipliedBy(2));
        long failover = (group.nowNanos() - crashed) / 1_000_000;
        group.note("clients", "write " + failover + " ms after the crash");
        List<Long> waited = writes.stream()
                .filter(Write::isAcknowledged)
                .map(Write::waitedNanos)
                .toList();
        return new Outcome(needlessElections, writes.size() - waited.size(), waited, failover, group.timeline());
    }

    private static long at(List<Long> sortedNanos, int place) {
        return sortedNanos.isEmpty() ? 0 : sortedNanos.get(place) / 1_000_000;
    }

    private static long electionsStarted(ScriptedGroup group) {
        return IntStream.rangeClosed(1, VOTERS)
                .mapToLong(id -> group.core(id).counters().preCampaigns())
                .sum();
    }
}
