package io.murmuration.lab.scenario;

import io.murmuration.lab.raft.ScriptedGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The working links among five replicas.
 *
 * @param links bit 5 · from + to, both from 0
 */
record LinkGraph(int links) {

    static final int NODES = 5;
    static final int MAJORITY = 3;

    /** The number of graphs with only two-way links. */
    static final int TWO_WAY_GRAPHS = 1 << (NODES * (NODES - 1) / 2);

    /** How a graph connects a majority. */
    enum Kind {
        /** Three replicas reach each other in both directions. */
        MAJORITY_SEES_EACH_OTHER,
        /** One replica reaches two others in both directions, which do not reach each other. */
        ONE_SEES_A_MAJORITY,
        /** No replica reaches a majority. */
        NO_MAJORITY
    }

    /** Returns the graph of two-way links with this number. */
    static LinkGraph twoWay(int number) {
        int links = 0;
        int bit = 0;
        for (int one = 0; one < NODES; one++) {
            for (int other = one + 1; other < NODES; other++) {
                if ((number >> bit++ & 1) != 0) {
                    links |= bit(one, other) | bit(other, one);
                }
            }
        }
        return new LinkGraph(links);
    }

    /** Creates a random graph of one-way links, with a random density. */
    static LinkGraph random(SplittableRandom random) {
        double density = 0.3 + 0.65 * random.nextDouble();
        int links = 0;
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (from != to && random.nextDouble() < density) {
                    links |= bit(from, to);
                }
            }
        }
        return new LinkGraph(links);
    }

    /** Returns one graph of each shape with only two-way links: 34 for five replicas. */
    static List<LinkGraph> shapes() {
        List<int[]> orders = new ArrayList<>();
        permute(new int[NODES], 0, 0, orders);
        List<LinkGraph> shapes = new ArrayList<>();
        for (int number = 0; number < TWO_WAY_GRAPHS; number++) {
            LinkGraph graph = twoWay(number);
            if (orders.stream().noneMatch(order -> graph.renamed(order).links < graph.links)) {
                shapes.add(graph);
            }
        }
        return shapes;
    }

    private static void permute(int[] order, int place, int taken, List<int[]> orders) {
        if (place == NODES) {
            orders.add(order.clone());
            return;
        }
        for (int node = 0; node < NODES; node++) {
            if ((taken >> node & 1) == 0) {
                order[place] = node;
                permute(order, place + 1, taken | 1 << node, orders);
            }
        }
    }

    private LinkGraph renamed(int... order) {
        int renamed = 0;
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (reaches(from, to)) {
                    renamed |= bit(order[from], order[to]);
                }
            }
        }
        return new LinkGraph(renamed);
    }

    private static int bit(int from, int to) {
        return 1 << (from * NODES + to);
    }

    /** Returns whether messages from {@code from} reach {@code to}. */
    boolean reaches(int from, int to) {
        return (links & bit(from, to)) != 0;
    }

    private boolean areConnected(int one, int other) {
        return reaches(one, other) && reaches(other, one);
    }

    Kind kind() {
        Kind best = Kind.NO_MAJORITY;
        for (int one = 0; one < NODES; one++) {
            for (int other = 0; other < NODES; other++) {
                for (int third = 0; third < other; third++) {
                    if (one != other && one != third && areConnected(one, other) && areConnected(one, third)) {
                        if (areConnected(other, third)) {
                            return Kind.MAJORITY_SEES_EACH_OTHER;
                        }
                        best = Kind.ONE_SEES_A_MAJORITY;
                    }
                }
            }
        }
        return best;
    }

    void cut(ScriptedGroup group) {
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (from != to && !reaches(from, to)) {
                    group.cut(from + 1, to + 1);
                }
            }
        }
    }

    /** Returns a text such as {@code 1-2 2-4 3>5}, where {@code 3>5} is a one-way link. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int one = 0; one < NODES; one++) {
            for (int other = 0; other < NODES; other++) {
                boolean both = areConnected(one, other);
                if (reaches(one, other) && (!both || one < other)) {
                    text.append(text.isEmpty() ? "" : " ").append(one + 1).append(both ? '-' : '>');
                    text.append(other + 1);
                }
            }
        }
        return text.isEmpty() ? "no links" : text.toString();
    }
}
