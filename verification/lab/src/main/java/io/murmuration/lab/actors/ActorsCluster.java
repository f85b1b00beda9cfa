package io.murmuration.lab.actors;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Nodes that run one worker or type of entities, and send to it. */
final class ActorsCluster extends PlannedCluster<ActorsPlan> {

    private static final long RECOVERY_NANOS = 150 * ActorsPlan.SECOND;

    final List<Host> hosts = new ArrayList<>();
    final Store store = new Store(this);
    final Network network = new Network(this);
    final Judge judge = new Judge(this);
    private final SplittableRandom random = simulation().random("actors");
    private final Map<String, Node> places = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private long numbered;
    private boolean isCalm;

    ActorsCluster(ActorsPlan plan, Timeline timeline) {
        super(plan, timeline);
        for (int number = 0; number < plan.hosts(); number++) {
            hosts.add(new Host(number));
        }
    }

    @Override
    protected void run() {
        try {
            tally().add(Count.ORDERLY_RUNS, judge.isOrderly ? 1 : 0);
            hosts.forEach(this::start);
            send();
            simulation().runUntil(ActorsPlan.SECOND);
            Troubles troubles = new Troubles(this);
            long lastNanos = ActorsPlan.FAULTS_NANOS;
            for (Fault<Trouble> fault : plan().faults()) {
                after(fault.atNanos(), () -> troubles.strike(fault));
                lastNanos = Math.max(lastNanos, fault.atNanos() + fault.lengthNanos());
            }
            simulation().runUntil(nowNanos() + lastNanos);
            isCalm = true;
            note("all", "faults have ended");
            recover();
            judge.finish();
        } finally {
            tally().add(Tally.Common.EVENTS, simulation().events());
        }
    }

    /** Each node then gets an answer. It asks again if a late move has cost it the ask. */
    private void recover() {
        await(this::isSettled);
        long endNanos = nowNanos() + RECOVERY_NANOS;
        for (Node node : List.copyOf(nodes)) {
            int id = random.nextInt(plan().ids());
            while (!isAnswered(node.actors.send(id, true, null))) {
                Invariant.PROGRESS.require(nowNanos() < endNanos, this::describe);
                simulation().runUntil(nowNanos() + ActorsPlan.SECOND);
            }
        }
        await(() -> isSettled() && nodes.stream().allMatch(this::isEmpty));
    }

    private boolean isAnswered(Letter ask) {
        await(() -> ask.isAnswered || ask.loss != null);
        return ask.isAnswered;
    }

    private void await(BooleanSupplier condition) {
        long endNanos = nowNanos() + RECOVERY_NANOS;
        for (long step = 20 * ActorsPlan.MILLI;
                !condition.getAsBoolean();
                step = Math.min(2 * step, ActorsPlan.SECOND)) {
            Invariant.PROGRESS.require(nowNanos() < endNanos, this::describe);
            simulation().runUntil(nowNanos() + step);
        }
    }

    private boolean isSettled() {
        int slots = 0;
        for (Node node : nodes) {
            int share = node.mayRun() ? plan().slots() / plan().candidates() : 0;
            if (node.isLeaving()
                    || node.host.has(Trouble.TAG_LOST)
                    || node.region.waiting() > 0
                    || node.region.unplacedSlots() > 0
                    || node.actors.slots() < share) {
                return false;
            }
            slots += node.actors.slots();
        }
        return nodes.size() == hosts.size() && slots == plan().slots();
    }

    /** Returns whether only workers live on a node, and its links have delivered everything. */
    private boolean isEmpty(Node node) {
        int lives = 0;
        for (int slot = 0; slot < plan().slots(); slot++) {
            lives += node.region.lives(slot).size();
        }
        int workers = plan().areWorkers() ? node.actors.slots() : 0;
        return lives == workers && node.region.active() == workers && node.region.undrained() == 0;
    }

    private String describe() {
        return nodes.stream()
                .map(node -> node + (node.isLeaving() ? " stops and" : "") + " has " + node.actors.slots() + " slots, "
                        + node.region.active() + " actors, " + node.region.waiting() + " messages and "
                        + node.region.unplacedSlots() + " slots out of reach")
                .collect(Collectors.joining("; "));
    }

    /** A node sends a few messages, again and again. Long faults get fewer of them. */
    private void send() {
        if (isCalm) {
            return;
        }
        after(upTo((nowNanos() < 2 * ActorsPlan.FAULTS_NANOS ? 150 : 3_000) * ActorsPlan.MILLI), this::send);
        Node node = hosts.get(random.nextInt(hosts.size())).node;
        if (node != null && node.sends()) {
            int id = random.nextInt(plan().ids());
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                node.actors.send(id, oneIn(3), null);
            }
        }
    }

    void askAll(Node node) {
        for (int id = 0; id < plan().ids(); id++) {
            node.actors.send(id, true, null);
        }
    }

    void start(Host host) {
        Node node = new Node(this, host);
        host.node = node;
        host.silentSinceNanos = -1;
        places.put(node.place, node);
        nodes.add(node);
        note(node.place, "starts");
        node.after(0, node::start);
    }

    void end(Host host, String how) {
        nodes.remove(host.node);
        note(String.valueOf(host.node), how);
        host.node = null;
        host.silentSinceNanos = nowNanos();
    }

    /** Returns those that run. */
    List<Node> nodes() {
        return nodes;
    }

    Node nodeAt(String place) {
        return Objects.requireNonNull(places.get(place));
    }

    boolean isCalm() {
        return isCalm;
    }

    void after(long nanos, Runnable task) {
        simulation().at(nowNanos() + nanos, (kind, value) -> task.run(), 0, 0);
    }

    long nextNumber() {
        return ++numbered;
    }

    long upTo(long bound) {
        return random.nextLong(bound);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    void count(Count what) {
        tally().add(what);
    }
}
