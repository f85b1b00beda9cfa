package io.murmuration.lab.detectors;

import java.util.ArrayList;
import java.util.List;

/**
 * Plays a scenario with Murmuration, and with each model twice: with its default time-out, and with
 * the time-out at which it detects a crash as quickly as Murmuration does in this scenario.
 */
public final class Comparison {

    /** The smallest cluster: each measured crash needs a node of its own. */
    public static final int MIN_NODES = 50;

    /** The largest cluster. Memory grows with the square of the nodes. */
    public static final int MAX_NODES = 2_000;

    /** The shortest faults: one round fits. */
    public static final int MIN_MINUTES = 3;

    /** The longest faults. */
    public static final int MAX_MINUTES = 1_440;

    /** A tuned model may be slower by so many seconds, and never faster. */
    private static final double TOLERANCE = 0.3;

    private static final int MAX_ATTEMPTS = 7;
    private static final double MIN_TIMEOUT = 0.1;

    /** How many nodes run, how long the faults last, and what they are drawn from. */
    public record Plan(int nodes, int minutes, long seed) {

        public Plan {
            if (nodes < MIN_NODES || nodes > MAX_NODES) {
                throw new IllegalArgumentException(
                        "nodes must be from " + MIN_NODES + " to " + MAX_NODES + ": " + nodes);
            }
            if (minutes < MIN_MINUTES || minutes > MAX_MINUTES) {
                throw new IllegalArgumentException(
                        "minutes must be from " + MIN_MINUTES + " to " + MAX_MINUTES + ": " + minutes);
            }
        }
    }

    /**
     * One line of the table.
     *
     * @param tuned whether the time-out was fitted to Murmuration's detection time
     */
    public record Row(int nodes, Scenario scenario, Detector detector, boolean tuned, Outcome outcome) {

        /** Returns the name of the detector, and whether it is tuned. */
        public String title() {
            return detector.title() + (tuned ? ", tuned" : "");
        }
    }

    private Comparison() {}

    /** Returns Murmuration's row, and then the tuned and the default row of each model. */
    public static List<Row> play(Plan plan, Scenario scenario) {
        List<Row> rows = new ArrayList<>();
        Outcome own = new Trial(plan, Detector.MURMURATION, Double.NaN).play(scenario);
        rows.add(new Row(plan.nodes, scenario, Detector.MURMURATION, false, own));
        for (Detector model : List.of(Detector.MEMBERLIST, Detector.AKKA)) {
            Outcome standard = new Trial(plan, model, model.defaultTimeout(plan.nodes)).play(scenario);
            rows.add(
                    new Row(plan.nodes, scenario, model, true, tune(plan, scenario, model, standard, own.detection())));
            rows.add(new Row(plan.nodes, scenario, model, false, standard));
        }
        return rows;
    }

    /** Returns what a node sends in a cluster without faults, loss or pauses. */
    public static Outcome.Traffic idle(Plan plan, Detector detector) {
        return new Trial(plan, detector, detector.defaultTimeout(plan.nodes)).idle();
    }

    /**
     * A second more of either time-out is about a second more of detection time. If no attempt is
     * within the tolerance, the result is the nearest that is not faster than wanted.
     */
    private static Outcome tune(Plan plan, Scenario scenario, Detector model, Outcome standard, double wanted) {
        Outcome best = standard;
        Outcome last = standard;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && distance(best, wanted) > TOLERANCE; attempt++) {
            double step = wanted + TOLERANCE / 2 - last.detection();
            double timeout = Math.max(MIN_TIMEOUT, Double.isFinite(step) ? last.timeout() + step : last.timeout() / 2);
            if (timeout == last.timeout() || !Double.isFinite(wanted)) {
                break;
            }
            last = new Trial(plan, model, timeout).play(scenario);
            best = distance(last, wanted) < distance(best, wanted) ? last : best;
        }
        return best;
    }

    private static double distance(Outcome outcome, double wanted) {
        return outcome.detection() >= wanted ? outcome.detection() - wanted : Double.POSITIVE_INFINITY;
    }
}
