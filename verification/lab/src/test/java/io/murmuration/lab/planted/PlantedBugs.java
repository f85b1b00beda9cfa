package io.murmuration.lab.planted;

import java.util.List;
import java.util.stream.Stream;

/**
 * The bugs that are planted into Raft. The number of each is its kind:
 *
 * <ul>
 *   <li>1: entries of an older term committed by counting (Figure 8 of the paper; logcabin#44)
 *   <li>2: votes and terms answered before they are durable (sofa-jraft#1241)
 *   <li>3: votes without the right look at the log
 *   <li>4: votes and majorities miscounted (little-raft#44, nats-server#5021, akka-raft#45)
 *   <li>5: changes that follow each other too soon (raft-dev 2015; braft#182)
 *   <li>6: the configuration in a snapshot
 *   <li>7: a removed or returning replica disturbs the group (thesis §4.2.3)
 *   <li>8: dead ends of elections and probes (etcd#8334, raft-rs#84)
 *   <li>9: a leader without a quorum goes on (openraft#2080)
 *   <li>10: an empty disk under its old name (tikv#994)
 *   <li>11: a failed sync retried (cockroach#37102)
 *   <li>12: a stalled disk, and heartbeats all the same (consul#22064)
 *   <li>14: a follower goes beyond what is verified (rabbitmq/ra#508)
 *   <li>15: acknowledged before it is durable (ZOOKEEPER-3911)
 *   <li>16: snapshots stale, mixed or incomplete (hashicorp/raft#697, RATIS-1305)
 *   <li>17: reads too early, or answers taken for others (etcd#7331, etcd#20418)
 *   <li>18: leases across hints, transfers, restarts, clocks (etcd#12704, etcd-io/raft#99)
 *   <li>19: answers of storage about what was overwritten (the "ABA race" of etcd-io/raft)
 *   <li>20: damage taken for a torn end (Jepsen on etcd)
 *   <li>21: an entry skipped in applying (sofa-jraft#1246)
 *   <li>22: applying that depends on more than the entry
 *   <li>23: a buffer used again too early (RATIS-2114)
 *   <li>24: messages queued without end or room never returned (RATIS-2234)
 *   <li>25: callers and room left behind (RATIS-2345)
 *   <li>26: joint configurations (etcd#12136, etcd#10563)
 *   <li>28: a command passed on twice
 *   <li>30: applied twice, or skipped, around a restart (etcd#13766)
 * </ul>
 */
final class PlantedBugs {

    private PlantedBugs() {}

    static List<Bug> all() {
        return Stream.of(ElectionBugs.ALL, ReplicationBugs.ALL, MembershipBugs.ALL, ReadBugs.ALL, EnvironmentBugs.ALL)
                .flatMap(List::stream)
                .toList();
    }
}
