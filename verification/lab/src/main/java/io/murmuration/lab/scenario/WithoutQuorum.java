package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.group.GroupEvent.QuorumLost;
import io.murmuration.consensus.group.GroupEvent.QuorumRegained;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.lab.simulation.Moment;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedClient.Answer;
import io.murmuration.lab.stack.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Four nodes are divided into two and two for fifteen minutes, so that no side has a majority. Both
 * sides must report it within two seconds, stale reads must continue, and clients must learn in
 * time that their sessions are lost. After the outage, everything must work within five seconds,
 * without a storm of requests.
 */
final class WithoutQuorum implements Scenario {

    private static final Duration OUTAGE = Duration.ofMinutes(15);
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final int NODES = 4;
    private static final int CLIENTS = 8;
    private static final long SECOND = 1_000_000_000L;

    /** The maximum number of requests per second of one client, including retries. */
    private static final long MAX_REQUESTS = 40;

    @Override
    public String name() {
        return "fifteen-minutes-without-quorum";
    }

    @Override
    public String question() {
        return "Divided into halves for 15 minutes: is it reported in time, and does everything work 5 s after "
                + "the outage?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScriptedCluster cluster = new ScriptedCluster(NODES, CLIENTS, Duration.ofMillis(50), options.seed());
        List<Long> sessions = openSessions(cluster);
        cluster.run(Duration.ofSeconds(10));
        Answer before = put(cluster.client(1), "before");
        cluster.run(PATIENCE);
        long cutAt = cluster.nowNanos();
        cluster.cutOff(List.of(1, 2), List.of(1, 2, 5, 6));
        Outage outage = new Outage(cluster, cutAt);
        outage.run();
        long healedAt = cluster.nowNanos();
        long sentBefore = outage.requests();
        cluster.heal();
        List<Answer> after = new ArrayList<>();
        for (int i = 1; i <= CLIENTS; i++) {
            after.add(put(cluster.client(i), "after-" + i));
        }
        boolean recovered = cluster.runUntil(
                () -> after.stream().allMatch(answer -> answer.result() != null), Duration.ofSeconds(5));
        long recoveredNanos = cluster.nowNanos() - healedAt;
        long storm = outage.requests() - sentBefore;
        cluster.run(Duration.ofSeconds(3));
        long lostAfter = slowest(cluster, cutAt, QuorumLost.class);
        long regainedAfter = slowest(cluster, healedAt, QuorumRegained.class);
        long toldLost = outage.lostAfterNanos(sessions);
        long perSecond = outage.mostRequestsInASecond;
        return new ScenarioResult.Builder(this)
                .figure("quorum-lost-told-after-ms", lostAfter / 1_000_000)
                .figure("sessions-told-lost-after-ms", toldLost / 1_000_000)
                .figure("stale-reads-answered", outage.staleAnswered + " of " + outage.staleAsked)
                .figure("writes-acknowledged-meanwhile", outage.writesAcknowledged)
                .figure("requests-of-a-client-in-a-second-at-most", perSecond)
                .figure("requests-of-all-till-recovered", storm)
                .figure("recovered-after-ms", recoveredNanos / 1_000_000)
                .figure("quorum-regained-told-after-ms", regainedAfter / 1_000_000)
                .require(before.result() != null, "no write before the cut")
                .require(
                        lostAfter > 0 && lostAfter <= 2 * SECOND,
                        "not all nodes reported the loss of quorum within 2 s")
                .require(
                        toldLost > 0 && toldLost <= TTL.toNanos(),
                        "not all sessions were reported as lost within their TTL")
                .require(outage.staleAnswered == outage.staleAsked, "stale reads were rejected")
                .require(outage.writesAcknowledged == 0, "a write was acknowledged without a quorum")
                .require(perSecond <= MAX_REQUESTS, "a client sent " + perSecond + " requests in a second")
                .require(recovered, "not all writes were answered 5 s after the outage")
                .require(storm <= MAX_REQUESTS * CLIENTS * 5, "a storm of requests after the outage: " + storm)
                .require(
                        regainedAfter > 0 && regainedAfter <= 5 * SECOND,
                        "not all nodes reported that they have a quorum again")
                .timeline(outage.timeline)
                .build();
    }

    /** Opens a session for each client, which knows the node nearest to it first. */
    private static List<Long> openSessions(ScriptedCluster cluster) {
        List<String> all =
                IntStream.rangeClosed(1, NODES).mapToObj(cluster::endpoint).toList();
        List<Long> sessions = new ArrayList<>();
        for (int i = 1; i <= CLIENTS; i++) {
            List<String> nearest = new ArrayList<>(all.subList((i - 1) % NODES, NODES));
            nearest.addAll(all.subList(0, (i - 1) % NODES));
            cluster.client(i).know(nearest);
            sessions.add(cluster.client(i).openSession(TTL, PATIENCE));
        }
        return sessions;
    }

    private static Answer put(ScriptedClient client, String key) {
        return client.command(Txn.of(new Op.Put(Bytes.of(key), Bytes.of("x"), 0, false)), PATIENCE.plusSeconds(3));
    }

    /** Returns the time until the last node published such an event, -1 if one did not. */
    private static long slowest(ScriptedCluster cluster, long since, Class<?> event) {
        long last = -1;
        TreeSet<Integer> nodes = new TreeSet<>();
        for (ScriptedCluster.Told told : cluster.told()) {
            if (told.atNanos() >= since && event.isInstance(told.event()) && nodes.add(told.node())) {
                last = told.atNanos() - since;
            }
        }
        return nodes.size() == NODES ? last : -1;
    }

    /** Runs the outage of fifteen minutes. */
    private static final class Outage {

        private final ScriptedCluster cluster;
        private final long cutAt;
        final List<Moment> timeline = new ArrayList<>();
        int staleAsked;
        int staleAnswered;
        int writesAcknowledged;
        long mostRequestsInASecond;

        Outage(ScriptedCluster cluster, long cutAt) {
            this.cluster = cluster;
            this.cutAt = cutAt;
        }

        void run() {
            List<Answer> writes = new ArrayList<>();
            List<Answer> reads = new ArrayList<>();
            timeline.add(new Moment(Duration.ofNanos(cutAt), "link", "n1 and n2 are cut off from n3 and n4"));
            long[] sent = new long[CLIENTS + 1];
            for (long second = 0; second < OUTAGE.toSeconds(); second++) {
                for (int i = 1; i <= CLIENTS; i++) {
                    sent[i] = cluster.client(i).requests();
                    if (second % 10 == i) {
                        writes.add(put(cluster.client(i), "meanwhile-" + i + "-" + second));
                        reads.add(cluster.client(i)
                                .read(
                                        Op.Range.of(Bytes.of("before")),
                                        new ReadMode.Stale(Duration.ofHours(1)),
                                        PATIENCE));
                    }
                }
                cluster.run(Duration.ofSeconds(1));
                for (int i = 1; i <= CLIENTS; i++) {
                    mostRequestsInASecond =
                            Math.max(mostRequestsInASecond, cluster.client(i).requests() - sent[i]);
                }
            }
            cluster.run(Duration.ofSeconds(10));
            staleAsked = reads.size();
            staleAnswered =
                    (int) reads.stream().filter(each -> each.result() != null).count();
            writesAcknowledged =
                    (int) writes.stream().filter(each -> each.result() != null).count();
            timeline.add(new Moment(Duration.ofNanos(cluster.nowNanos()), "link", "is restored"));
        }

        long requests() {
            return IntStream.rangeClosed(1, CLIENTS)
                    .mapToLong(i -> cluster.client(i).requests())
                    .sum();
        }

        /** Returns the time until the last session was reported as lost, -1 if one was not. */
        long lostAfterNanos(List<Long> sessions) {
            long last = -1;
            for (int i = 1; i <= CLIENTS; i++) {
                long session = sessions.get(i - 1);
                long at = cluster.client(i).sessionChanges().stream()
                        .filter(change -> change.session() == session && change.state() == SessionState.LOST)
                        .mapToLong(change -> change.atNanos() - cutAt)
                        .findFirst()
                        .orElse(-1);
                if (at < 0) {
                    return -1;
                }
                last = Math.max(last, at);
            }
            return last;
        }
    }
}
