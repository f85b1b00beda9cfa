package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Fault;
import java.util.List;

/** Strikes a cluster with the faults of its plan. */
final class Troubles {

    private static final long PATIENCE_NANOS = 60 * ActorsPlan.SECOND;
    private static final int LANE_WINDOW = 1_024;

    private final ActorsCluster cluster;
    private final List<Host> hosts;

    Troubles(ActorsCluster cluster) {
        this.cluster = cluster;
        hosts = cluster.hosts;
    }

    /** Half of the faults strike the node that has the most slots. */
    private Host victim(Fault<Trouble> fault) {
        Host victim = hosts.get((int) ((fault.choice() >>> 8) % hosts.size()));
        for (Host host : hosts) {
            victim = fault.isOfLeader() && slots(host) > slots(victim) ? host : victim;
        }
        return victim;
    }

    private static int slots(Host host) {
        return host.node == null ? 0 : host.node.actors.slots();
    }

    void strike(Fault<Trouble> fault) {
        Host host = victim(fault);
        cluster.tally().add(fault.kind());
        cluster.note(host.name, "gets " + fault);
        switch (fault.kind()) {
            case STOP -> stop(host, PATIENCE_NANOS, fault.lengthNanos(), () -> {});
            case HASTY_STOP -> stopInHaste(host, fault);
            case ROLLING_UPDATE -> update(0, fault.lengthNanos());
            case CRASH, QUICK_RESTART -> crash(host, fault.lengthNanos());
            case BURST -> burst(host, fault);
            case TAG_LOST -> {
                if (hasOtherCandidate(host)) {
                    last(host, fault);
                }
            }
            default -> last(host, fault);
        }
    }

    private boolean hasOtherCandidate(Host host) {
        return cluster.nodes().stream().anyMatch(node -> node.host != host && node.mayRun());
    }

    private void stop(Host host, long patienceNanos, long downNanos, Runnable then) {
        Node node = host.node;
        if (node == null || node.isLeaving() || host.has(Trouble.PAUSE) || !hasOtherCandidate(host)) {
            then.run();
            return;
        }
        node.stop(patienceNanos, () -> restart(host, downNanos, then));
    }

    /** Its last messages still wait at the next node, which is slow and gives its slots up. */
    private void stopInHaste(Host host, Fault<Trouble> fault) {
        Host next = hosts.get((host.number + 1) % hosts.size());
        last(next, as(Trouble.SLOW_ACTORS, fault));
        Node node = host.node;
        for (int round = 0; round < 5 && node != null && node.sends(); round++) {
            cluster.askAll(node);
        }
        stop(host, (long) (fault.strength() * ActorsPlan.SECOND / 2), fault.lengthNanos(), () -> {});
        cluster.after(cluster.upTo(ActorsPlan.SECOND), () -> last(next, as(Trouble.TAG_LOST, fault)));
    }

    private static Fault<Trouble> as(Trouble kind, Fault<Trouble> fault) {
        return new Fault<>(fault.number(), kind, fault.atNanos(), fault.lengthNanos(), fault.choice(), 0);
    }

    private void restart(Host host, long downNanos, Runnable then) {
        cluster.after(downNanos, () -> {
            cluster.start(host);
            then.run();
        });
    }

    private void update(int number, long stepNanos) {
        if (number < hosts.size() && !cluster.isCalm()) {
            Runnable next = () -> cluster.after(stepNanos, () -> update(number + 1, stepNanos));
            stop(hosts.get(number), PATIENCE_NANOS, stepNanos / 4, next);
        }
    }

    private void crash(Host host, long downNanos) {
        if (host.node != null) {
            cluster.end(host, "crashes");
            restart(host, downNanos, () -> {});
        }
    }

    private void burst(Host host, Fault<Trouble> fault) {
        Node node = host.node;
        if (node != null && node.sends()) {
            boolean isLarge = fault.strength() < 0.15;
            int id = (int) cluster.upTo(cluster.plan().ids());
            int count = isLarge ? LANE_WINDOW + 200 : (int) (200 * fault.strength());
            cluster.tally().add(Count.BURSTS_BEYOND_WINDOW, isLarge ? 1 : 0);
            for (int sent = 0; sent < count; sent++) {
                node.actors.send(id, cluster.oneIn(50), null);
            }
        }
    }

    /** Begins a fault that lasts for its length. */
    private void last(Host host, Fault<Trouble> fault) {
        boolean mustMove = fault.kind() == Trouble.REMOTING_BLOCKED
                && fault.lengthNanos() >= ActorsPlan.HANDOVER_NANOS
                && cluster.plan().faults().size() == 1
                && cluster.plan().candidates() >= 3
                && slots(host) > 0;
        change(host, fault, 1);
        if (mustMove) {
            // Only a sender finds a link that fails.
            cluster.nodes().forEach(cluster::askAll);
        }
        cluster.after(fault.lengthNanos(), () -> {
            if (mustMove) {
                cluster.count(Count.BLOCKED_NODES_EMPTIED);
                Invariant.HANDED_OVER.require(slots(host) == 0, () -> host.name + " runs " + slots(host) + " slots");
            }
            cluster.note(host.name, "is rid of #" + fault.number());
            change(host, fault, -1);
        });
    }

    private void change(Host host, Fault<Trouble> fault, int change) {
        Trouble kind = fault.kind();
        host.change(kind, change);
        boolean blocks = kind == Trouble.REMOTING_BLOCKED;
        for (Host other : hosts) {
            boolean isChosen = kind == Trouble.ONE_WAY_CUT && other.number == (host.number + 1) % hosts.size();
            boolean isCut = kind == Trouble.ISOLATION || blocks || isChosen;
            if (isCut && (kind == Trouble.ISOLATION || fault.strength() < (blocks ? 0.7 : 0.5))) {
                cluster.network.cut(host, other, change);
            }
            if (isCut && (kind == Trouble.ISOLATION || fault.strength() >= (blocks ? 0.3 : 0.5))) {
                cluster.network.cut(other, host, change);
            }
        }
        Node node = host.node;
        if (node != null) {
            boolean isSilent = host.has(Trouble.PAUSE) || host.has(Trouble.ISOLATION);
            if (isSilent != (host.silentSinceNanos >= 0)) {
                host.silentSinceNanos = isSilent ? cluster.nowNanos() : -1;
            }
            node.resume();
            node.after(0, node.placement::follow);
        }
    }
}
