package io.murmuration.lab.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A fault in a simulated cluster, or the end of one. Nodes are given by index. */
public sealed interface Fault {

    /** Applies it now. */
    void happen(SwimCluster cluster);

    /** Kills a node. */
    record Crash(int node) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.crash(node);
        }
    }

    /** Restarts a node, unless it runs. */
    record Restart(int node, SwimCluster.Memory memory) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.restart(node, memory);
        }
    }

    /** Shuts a node down: it leaves the cluster. */
    record Leave(int node) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.leave(node);
        }
    }

    /** Pauses a node for some time. */
    record Pause(int node, Duration length) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.pause(node, length);
        }
    }

    /** Separates some nodes from all others. Replaces an earlier partition. */
    record Partition(List<Integer> island) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            VirtualNetwork network = cluster.network();
            for (int node = 0; node < cluster.capacity(); node++) {
                network.isolate(island.contains(node) ? 1 : 0, node);
            }
            cluster.falseAlarms().partitioned();
        }
    }

    /** Loses everything that one node sends to another. */
    record OneWayCut(int from, int to) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.network().cut(from, to);
            cluster.falseAlarms().cutOneWay(from);
            cluster.falseAlarms().cutOneWay(to);
        }
    }

    /** Delays everything that a node sends and receives. */
    record Slow(int node, Duration delay) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.network().slow(node, delay.toNanos());
        }
    }

    /** Loses this share of all packets. */
    record Loss(double share) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.network().conditions(cluster.network().conditions().withLoss(share));
        }
    }

    /** Duplicates this share of all packets, and delays as many by up to a second. */
    record Disorder(double share) implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            VirtualNetwork network = cluster.network();
            network.conditions(network.conditions().withDisorder(share, share, Duration.ofSeconds(1)));
        }
    }

    /** Ends all partitions, cuts and delays. Loss and disorder stay. */
    record Heal() implements Fault {
        @Override
        public void happen(SwimCluster cluster) {
            cluster.network().heal();
            cluster.falseAlarms().healed(cluster.simulation().nowNanos());
        }
    }

    /** Draws any fault except {@link Leave}, which is no fault. */
    static Fault draw(RandomGenerator random, int nodes) {
        int node = random.nextInt(nodes);
        SwimCluster.Memory[] memories = SwimCluster.Memory.values();
        return switch (random.nextInt(12)) {
            case 0, 1 -> new Crash(node);
            case 2, 3, 4 -> new Restart(node, memories[random.nextInt(memories.length)]);
            case 5 -> new Pause(node, Duration.ofMillis(1 + (long) (20_000 * random.nextDouble())));
            case 6 -> new Partition(drawIsland(random, nodes));
            case 7 -> new OneWayCut(node, (node + 1 + random.nextInt(nodes - 1)) % nodes);
            case 8 -> new Slow(node, Duration.ofMillis(random.nextInt(500)));
            case 9 -> new Loss(0.2 * random.nextDouble());
            case 10 -> new Disorder(0.2 * random.nextDouble());
            default -> new Heal();
        };
    }

    private static List<Integer> drawIsland(RandomGenerator random, int nodes) {
        List<Integer> island = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            if (random.nextBoolean()) {
                island.add(node);
            }
        }
        return island;
    }
}
