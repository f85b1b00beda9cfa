package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.lab.simulation.Moment;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedClient.Answer;
import io.murmuration.lab.stack.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader is cut off for 33 hours together with clients that know no other node. Similar outages:
 * Cloudflare 2020, and GitHub 2018, where a side without a majority continued. The leader must
 * acknowledge no write and answer no linearizable read. The entries that it appended before it
 * stepped down are truncated after the outage, and its clients are redirected to the new leader.
 */
final class PinnedToTheStaleLeader implements Scenario {

    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int PINNED = 3;
    private static final int FREE = 4;

    @Override
    public String name() {
        return "pinned-to-the-stale-leader";
    }

    @Override
    public String question() {
        return "A leader is cut off with clients that know no other node: does it acknowledge no write and "
                + "answer no read?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        Duration outage = Duration.ofMinutes(options.pick(66, 33 * 60, 33 * 60));
        ScriptedCluster cluster = new ScriptedCluster(3, FREE, TICK, options.seed());
        List<Moment> timeline = new ArrayList<>();
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        boolean led = cluster.runUntil(() -> cluster.leader() != 0, Duration.ofMinutes(1));
        int stale = cluster.leader();
        List<String> all = List.of(cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3));
        for (int i = 1; i <= PINNED; i++) {
            cluster.client(i).know(List.of(cluster.endpoint(stale)));
        }
        cluster.client(FREE).know(all);
        Answer before = put(cluster.client(1), "before", "pinned");
        cluster.run(PATIENCE);
        note(timeline, cluster, "n" + stale, "is leader, and is cut off with clients 1 to " + PINNED);
        cluster.cutOff(List.of(stale), List.of(1, 2, 3));
        long cutAt = cluster.nowNanos();
        long tailFrom = cluster.lastIndex(stale) + 1;

        Requests requests = new Requests();
        requests.round(cluster, 0);
        cluster.run(Duration.ofMillis(300));
        long tail = cluster.lastIndex(stale) - tailFrom + 1;
        long tailTerm = cluster.termAt(stale, tailFrom);
        note(timeline, cluster, "n" + stale, "has appended " + tail + " entries that no other node gets");
        for (int round = 1; cluster.nowNanos() - cutAt < outage.toNanos(); round++) {
            cluster.run(Duration.ofMinutes(10));
            requests.round(cluster, round);
        }
        cluster.run(PATIENCE.plusSeconds(5));
        note(timeline, cluster, "link", "is restored");
        cluster.heal();
        result.figure("virtual-hours", outage.toMinutes() / 60.0)
                .require(led && before.result() != null, "no leader before the cut");
        requests.addTo(result);
        afterTheOutage(cluster, result);
        boolean truncated = tail > 0 && cluster.termAt(stale, tailFrom) != tailTerm;
        note(timeline, cluster, "n" + stale, "redirects its clients to n" + cluster.leader());
        return result.figure("tail-entries", tail)
                .figure("tail-truncated", truncated)
                .require(truncated, "the stale leader's tail was not truncated")
                .timeline(timeline)
                .build();
    }

    private static void afterTheOutage(ScriptedCluster cluster, ScenarioResult.Builder result) {
        long healedAt = cluster.nowNanos();
        List<Answer> after = new ArrayList<>();
        for (int i = 1; i <= PINNED; i++) {
            after.add(put(cluster.client(i), "after-" + i, "healed"));
        }
        boolean ended = cluster.runUntil(() -> after.stream().allMatch(Answer::hasEnded), Duration.ofMinutes(1));
        boolean healed = ended && after.stream().allMatch(answer -> answer.result() != null);
        long healedNanos = cluster.nowNanos() - healedAt;
        cluster.run(PATIENCE);
        Answer everything = cluster.client(FREE).read(Op.Range.of(KeyRange.ALL), ReadMode.LINEARIZABLE, PATIENCE);
        cluster.run(PATIENCE);
        boolean staleWriteKept = everything.found().entries().stream()
                .anyMatch(entry -> entry.value().utf8().equals("pinned")
                        && !entry.key().utf8().equals("before"));
        String leader = cluster.endpoint(Math.max(1, cluster.leader()));
        List<String> redirects = cluster.client(1).redirects();
        boolean equal = cluster.stateHash(1) == cluster.stateHash(2) && cluster.stateHash(2) == cluster.stateHash(3);
        result.figure("all-answered-after-heal-ms", healedNanos / 1_000_000)
                .require(healed, "no writes after the outage")
                .require(!staleWriteKept, "a write of the stale leader was kept")
                .require(redirects.contains(leader), "the old leader did not redirect to the new one: " + redirects)
                .require(equal, "states differ");
    }

    private static Answer put(ScriptedClient client, String key, String value) {
        return client.command(Txn.of(new Op.Put(Bytes.of(key), Bytes.of(value), 0, false)), PATIENCE);
    }

    private static void note(List<Moment> timeline, ScriptedCluster cluster, String who, String what) {
        timeline.add(new Moment(Duration.ofNanos(cluster.nowNanos()), who, what));
    }

    /** The requests during the outage. */
    private static final class Requests {

        final List<Answer> writes = new ArrayList<>();
        final List<Answer> reads = new ArrayList<>();
        final List<Answer> staleReads = new ArrayList<>();
        final List<Answer> freeWrites = new ArrayList<>();

        void round(ScriptedCluster cluster, int round) {
            for (int i = 1; i <= PINNED; i++) {
                ScriptedClient client = cluster.client(i);
                writes.add(put(client, "pinned-" + i + "-" + round, "pinned"));
                reads.add(client.read(Op.Range.of(Bytes.of("before")), ReadMode.LINEARIZABLE, PATIENCE));
                reads.add(client.read(Op.Range.of(Bytes.of("before")), ReadMode.LEASE, PATIENCE));
                staleReads.add(client.read(
                        Op.Range.of(Bytes.of("before")), new ReadMode.Stale(Duration.ofHours(1)), PATIENCE));
            }
            freeWrites.add(put(cluster.client(FREE), "free-" + round, "free"));
        }

        void addTo(ScenarioResult.Builder result) {
            result.figure("pinned-writes", writes.size())
                    .figure("pinned-writes-acknowledged", acknowledged(writes))
                    .figure("pinned-linearizable-reads", reads.size())
                    .figure("pinned-linearizable-reads-answered", acknowledged(reads))
                    .figure("pinned-stale-reads-answered", acknowledged(staleReads))
                    .figure("free-writes-acknowledged", acknowledged(freeWrites) + " of " + freeWrites.size())
                    .require(acknowledged(writes) == 0, "the stale leader acknowledged writes")
                    .require(acknowledged(reads) == 0, "the stale leader answered linearizable reads")
                    .require(acknowledged(freeWrites) == freeWrites.size(), "the majority refused writes");
        }

        long acknowledged(List<Answer> answers) {
            return answers.stream().filter(answer -> answer.result() != null).count();
        }
    }
}
