package io.murmuration.membership.swim;

import io.murmuration.failuredetector.FailureDetector;
import io.murmuration.failuredetector.PathEstimate;
import io.murmuration.failuredetector.PauseMeter;
import java.time.Duration;

/**
 * The settings of the protocol. {@link #lan()} is the default, and the others are derived from it.
 *
 * @param cluster name of the cluster; nodes of a cluster with another name are refused
 * @param probe who is probed, and how often
 * @param silence when a silent member is suspected or declared dead
 * @param spread how updates spread
 * @param upkeep joining, partitions, comparisons of views, removal of old records, leaving
 */
public record SwimSettings(String cluster, Probe probe, Silence silence, Spread spread, Upkeep upkeep) {

    /**
     * Who is probed, and how often.
     *
     * @param interval mean time between two regular probes that a node sends, and between two that
     *     it receives; an observer probes each of its members once in (interval times observers);
     *     10 ms or more
     * @param observers number of observers of each member; 1 to 8
     * @param indirect number of indirect probes when a probe is not answered; 0 to 8
     * @param suspectInterval time between two probes of a member that does not answer; 10 ms or
     *     more
     * @param randomEvery after so many intervals a random member is probed as well; 0 = never
     * @param path when a probe counts as unanswered
     * @param pauses how the pauses of this process are measured
     */
    public record Probe(
            Duration interval,
            int observers,
            int indirect,
            Duration suspectInterval,
            int randomEvery,
            PathEstimate.Settings path,
            PauseMeter.Settings pauses) {

        public Probe {
            check(interval.toMillis() >= 10, "probe.interval must be 10 ms or more", interval);
            check(observers >= 1 && observers <= 8, "probe.observers must be from 1 to 8", observers);
            check(indirect >= 0 && indirect <= 8, "probe.indirect must be from 0 to 8", indirect);
            check(suspectInterval.toMillis() >= 10, "probe.suspect-interval must be 10 ms or more", suspectInterval);
            check(randomEvery >= 0, "probe.random-every must be 0 or more", randomEvery);
        }
    }

    /**
     * When a silent member is suspected or declared dead.
     *
     * @param floor no member is declared dead after a shorter silence; 100 ms or more
     * @param ceiling every member is declared dead after this silence; at least the floor
     * @param suspectFloor no member is suspected after a shorter silence; 10 ms up to the floor
     * @param falseSuspicionsPerHour tolerated rate of false suspicions of a member whose pauses
     *     match its profile; above zero
     * @param falseDeathsPerHour tolerated rate at which such a member is declared dead by mistake;
     *     above zero
     */
    public record Silence(
            Duration floor,
            Duration ceiling,
            Duration suspectFloor,
            double falseSuspicionsPerHour,
            double falseDeathsPerHour) {

        public Silence {
            check(floor.toMillis() >= 100, "silence.floor must be 100 ms or more", floor);
            check(ceiling.compareTo(floor) >= 0, "silence.ceiling must be at least the floor", ceiling);
            check(
                    suspectFloor.toMillis() >= 10 && suspectFloor.compareTo(floor) <= 0,
                    "silence.suspect-floor must be from 10 ms to the floor",
                    suspectFloor);
            check(
                    falseSuspicionsPerHour > 0,
                    "silence.false-suspicions-per-hour must be above zero",
                    falseSuspicionsPerHour);
            check(falseDeathsPerHour > 0, "silence.false-deaths-per-hour must be above zero", falseDeathsPerHour);
        }

        /**
         * Returns the limits in a cluster of so many members. Each suspicion is gossiped to all, so
         * more than 64 members may cause only five false ones an hour together.
         */
        FailureDetector.Limits limits(int members) {
            return new FailureDetector.Limits(
                    floor.toNanos(),
                    ceiling.toNanos(),
                    suspectFloor.toNanos(),
                    members > 64 ? Math.min(falseSuspicionsPerHour, 5.0 / members) : falseSuspicionsPerHour,
                    falseDeathsPerHour);
        }
    }

    /**
     * How updates spread.
     *
     * @param interval time between two rounds in which updates are repeated; 10 ms or more
     * @param fanout number of members that receive the updates in a round; 1 to 16
     * @param retransmit an update is sent this times log₁₀ of ten times the number of members; 1 to
     *     16
     * @param packetBytes size limit of a packet, without the 32 bytes that encryption will need;
     *     1,200 to 1,368
     * @param queue limit of updates that wait to be sent; 16 or more
     */
    public record Spread(Duration interval, int fanout, int retransmit, int packetBytes, int queue) {

        public Spread {
            check(interval.toMillis() >= 10, "gossip.interval must be 10 ms or more", interval);
            check(fanout >= 1 && fanout <= 16, "gossip.fanout must be from 1 to 16", fanout);
            check(retransmit >= 1 && retransmit <= 16, "gossip.retransmit must be from 1 to 16", retransmit);
            check(
                    packetBytes >= 1_200 && packetBytes <= 1_368,
                    "gossip.packet-bytes must be from 1200 to 1368",
                    packetBytes);
            check(queue >= 16, "gossip.queue must be 16 or more", queue);
        }
    }

    /**
     * The less frequent parts of the protocol.
     *
     * @param joinRetry time between the first attempts to contact the seeds; 10 ms or more
     * @param joinGrace if no seed answers within this time, the node starts a cluster of its own,
     *     which merges with others when they meet
     * @param syncAfter views that have differed for so long are compared
     * @param healInterval time between attempts to contact a seed or a dead member
     * @param tombstone how long members that are dead or have left are remembered
     * @param leaveTimeout how long a leaving node waits for acknowledgements
     */
    public record Upkeep(
            Duration joinRetry,
            Duration joinGrace,
            Duration syncAfter,
            Duration healInterval,
            Duration tombstone,
            Duration leaveTimeout) {

        public Upkeep {
            check(joinRetry.toMillis() >= 10, "join.retry must be 10 ms or more", joinRetry);
            check(joinGrace.compareTo(joinRetry) >= 0, "join.grace must be at least join.retry", joinGrace);
            check(syncAfter.toMillis() >= 100, "sync.after must be 100 ms or more", syncAfter);
            check(healInterval.toMillis() >= 100, "heal.interval must be 100 ms or more", healInterval);
            check(tombstone.compareTo(healInterval) >= 0, "tombstone must be at least heal.interval", tombstone);
            check(leaveTimeout.toMillis() >= 10, "leave.timeout must be 10 ms or more", leaveTimeout);
        }
    }

    public SwimSettings {
        boolean named =
                !cluster.isEmpty() && cluster.length() <= 64 && cluster.chars().allMatch(c -> c > ' ' && c < 0x7f);
        check(named, "cluster-name must be 1 to 64 visible ASCII characters", "'" + cluster + "'");
    }

    /** Returns the settings for members in one data centre or on one machine. */
    public static SwimSettings lan() {
        return new SwimSettings(
                "default",
                new Probe(
                        Duration.ofSeconds(1),
                        4,
                        2,
                        Duration.ofMillis(125),
                        0,
                        PathEstimate.Settings.lan(),
                        PauseMeter.Settings.standard()),
                new Silence(Duration.ofSeconds(4), Duration.ofSeconds(7), Duration.ofMillis(800), 5, 1.5e-3),
                new Spread(Duration.ofMillis(200), 3, 4, 1_368, 4_096),
                new Upkeep(
                        Duration.ofMillis(250),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(10),
                        Duration.ofHours(24),
                        Duration.ofSeconds(2)));
    }

    /** Returns settings with faster detection and more false alarms than {@link #lan()}. */
    public static SwimSettings fast() {
        SwimSettings lan = lan();
        return lan.withSilence(
                new Silence(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofMillis(600), 5, 2e-2));
    }

    /** Returns the settings for members on different continents or with slow links. */
    public static SwimSettings wan() {
        SwimSettings lan = lan();
        Probe probe = lan.probe();
        return new SwimSettings(
                        lan.cluster(),
                        new Probe(
                                Duration.ofSeconds(2),
                                probe.observers(),
                                3,
                                Duration.ofMillis(500),
                                probe.randomEvery(),
                                PathEstimate.Settings.wan(),
                                probe.pauses()),
                        lan.silence(),
                        new Spread(Duration.ofMillis(500), 4, 4, 1_368, 4_096),
                        lan.upkeep())
                .withSilence(
                        new Silence(Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofSeconds(3), 5e-4, 1e-4));
    }

    /** Returns these settings with another cluster name. */
    public SwimSettings withCluster(String name) {
        return new SwimSettings(name, probe, silence, spread, upkeep);
    }

    /** Returns these settings with other limits of silence. */
    public SwimSettings withSilence(Silence changed) {
        return new SwimSettings(cluster, probe, changed, spread, upkeep);
    }

    /** Returns these settings with other upkeep settings. */
    public SwimSettings withUpkeep(Upkeep changed) {
        return new SwimSettings(cluster, probe, silence, spread, changed);
    }

    private static void check(boolean condition, String rule, Object value) {
        if (!condition) {
            throw new IllegalArgumentException(rule + ": " + value);
        }
    }
}
