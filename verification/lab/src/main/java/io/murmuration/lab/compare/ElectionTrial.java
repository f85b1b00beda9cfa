package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.LeaseRegister;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Node;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * No two nodes may lead at once, unless their terms tell which one is out of date. Once the network
 * is calm, all follow one leader, and keep it.
 */
final class ElectionTrial extends Trial {

    private static final long SETTLING = 3_000;
    private static final long KEEPING = 1_000;

    private final int[] followed = new int[n];
    private int lastLeader = Node.NONE;
    private int newLeaders;
    private boolean stale;
    private boolean settled;

    ElectionTrial(Setup setup) {
        super(setup, setup.algorithm() == Algorithm.LEASE ? 1 : 0, LeaseRegister.Register::new);
        Arrays.fill(followed, Node.NONE);
    }

    @Override
    void play(Scenario scenario, Runnable strike) {
        newLeaders = 0;
        stale = false;
        strike.run();
    }

    @Override
    void request(SplittableRandom random) {}

    @Override
    void on(int id, Effect effect) {}

    @Override
    public void stepped(int id, List<Effect> effects) {
        if (id >= n || !network.isHonest(id)) {
            return;
        }
        int leader = network.leaderOf(id);
        if (leader != followed[id]) {
            followed[id] = leader;
            onChange(id, leader);
        }
        if (leader == id) {
            lookForRivals(id);
        }
    }

    private void onChange(int id, int leader) {
        note(id, leader == id ? "leads" : leader == Node.NONE ? "has no leader" : "follows " + name(leader));
        Property.INTEGRITY.require(!settled, () -> name(id) + " changes its leader without a fault");
        if (leader == id && id != lastLeader) {
            lastLeader = id;
            newLeaders++;
            reached(id);
        }
    }

    private void lookForRivals(int id) {
        for (int other = 0; other < n; other++) {
            if (other != id && network.isHonest(other) && network.leaderOf(other) == other) {
                String both = name(id) + " and " + name(other);
                Property.AGREEMENT.require(
                        network.node(id).term() != network.node(other).term(), () -> both + " lead at once");
                stale = true;
            }
        }
    }

    private long followers() {
        int leader = leader();
        boolean leads = network.leaderOf(leader) == leader && network.isHonest(leader);
        return leads ? honest().filter(id -> network.leaderOf(id) == leader).count() : 0;
    }

    @Override
    void terminate() {
        await(() -> false, SETTLING);
        Property.TERMINATION.require(followers() == honest().count(), () -> "not all nodes follow one leader");
        Property.VALIDITY.require(
                !algorithm.isSynchronous() || leader() == honest().max().orElseThrow(),
                () -> name(leader()) + " leads although a higher node runs");
        settled = true;
        await(() -> false, KEEPING);
    }

    @Override
    Liar liar(List<Integer> liars) {
        Liar liar = new Agreeable(n, Problem.ELECTION);
        if (algorithm == Algorithm.LEASE) {
            network.lie(n, liar);
            note(n, "lies");
        }
        return liar;
    }

    @Override
    String result() {
        if (followers() == 0) {
            return "no leader";
        }
        return (newLeaders == 0 ? "same leader" : timeOf(followers())) + (stale ? "; stale" : "");
    }

    @Override
    String failure(Property violated) {
        return "TWO LEADERS";
    }
}
