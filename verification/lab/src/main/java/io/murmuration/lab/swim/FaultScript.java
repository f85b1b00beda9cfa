package io.murmuration.lab.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A schedule of faults. Times count from the start of the script:
 *
 * <pre>{@code
 * FaultScript.start()
 *         .at(seconds(60)).crash("n7")
 *         .at(seconds(65)).restart("n7", Memory.LOST)
 *         .at(seconds(80)).partition(List.of("n1", "n2"))
 *         .after(minutes(1)).heal()
 *         .play(cluster);
 * }</pre>
 */
public final class FaultScript {

    private record Step(Duration at, Fault fault) {}

    private final List<Step> steps = new ArrayList<>();
    private Duration at = Duration.ZERO;

    private FaultScript() {}

    /** Returns an empty script. */
    public static FaultScript start() {
        return new FaultScript();
    }

    /** Sets the time of the next steps, from the start of the script. */
    public FaultScript at(Duration fromStart) {
        at = fromStart;
        return this;
    }

    /** Sets the time of the next steps, from the step before. */
    public FaultScript after(Duration later) {
        at = at.plus(later);
        return this;
    }

    /** Adds a fault. */
    public FaultScript then(Fault fault) {
        steps.add(new Step(at, fault));
        return this;
    }

    /** Kills a node. */
    public FaultScript crash(String node) {
        return then(new Fault.Crash(SwimCluster.index(node)));
    }

    /** Restarts a node, unless it runs. */
    public FaultScript restart(String node, SwimCluster.Memory memory) {
        return then(new Fault.Restart(SwimCluster.index(node), memory));
    }

    /** Shuts a node down: it leaves the cluster. */
    public FaultScript leave(String node) {
        return then(new Fault.Leave(SwimCluster.index(node)));
    }

    /** Pauses a node for {@code length}. */
    public FaultScript pause(String node, Duration length) {
        return then(new Fault.Pause(SwimCluster.index(node), length));
    }

    /** Separates these nodes from all others. */
    public FaultScript partition(List<String> island) {
        return then(new Fault.Partition(island.stream().map(SwimCluster::index).toList()));
    }

    /** Loses everything that {@code from} sends to {@code to}. */
    public FaultScript oneWayCut(String from, String to) {
        return then(new Fault.OneWayCut(SwimCluster.index(from), SwimCluster.index(to)));
    }

    /** Delays everything that the node sends and receives by {@code delay}. */
    public FaultScript slow(String node, Duration delay) {
        return then(new Fault.Slow(SwimCluster.index(node), delay));
    }

    /** Loses this share of all packets. */
    public FaultScript loss(double share) {
        return then(new Fault.Loss(share));
    }

    /** Duplicates this share of all packets, and delays as many by up to a second. */
    public FaultScript disorder(double share) {
        return then(new Fault.Disorder(share));
    }

    /** Ends all partitions, cuts and delays. */
    public FaultScript heal() {
        return then(new Fault.Heal());
    }

    /** Schedules all steps, counted from now. */
    public void play(SwimCluster cluster) {
        for (Step step : steps) {
            cluster.simulation().after(step.at, () -> step.fault.happen(cluster));
        }
    }

    /**
     * Draws a script of {@code steps} faults on {@code nodes} nodes, all of them before {@code
     * length}.
     */
    public static FaultScript random(RandomGenerator random, int nodes, int steps, Duration length) {
        FaultScript script = start();
        for (int i = 0; i < steps; i++) {
            script.at(length.dividedBy(steps).multipliedBy(i)).then(Fault.draw(random, nodes));
        }
        return script;
    }

    /** Returns the script, one step per line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        steps.forEach(
                step -> text.append(step.at).append(' ').append(step.fault).append('\n'));
        return text.toString();
    }
}
