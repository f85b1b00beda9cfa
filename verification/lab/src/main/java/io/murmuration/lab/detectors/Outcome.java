package io.murmuration.lab.detectors;

/**
 * What one detector did in one scenario. Times are medians in seconds: NaN if there was nothing to
 * measure, infinite if it mostly did not happen in time.
 *
 * @param timeout the time-out of a model, see {@link Detector}
 * @param falseSuspicions how often a running member was suspected
 * @param falseDeaths how often a running member was held dead by any node
 * @param heldDead the sum of the lengths of the false deaths
 * @param suspected from a crash until the first node suspects the member, or holds it dead
 * @param detection from a crash until the first node holds the member dead
 * @param knownToAll from a crash until all do
 * @param agreement from a mass start or the end of a cut until all know all
 * @param traffic what was sent during the faults
 */
public record Outcome(
        double timeout,
        long falseSuspicions,
        long falseDeaths,
        double heldDead,
        double suspected,
        double detection,
        double knownToAll,
        double agreement,
        Traffic traffic) {

    /** What a node sends in a second, on average, with headers. */
    public record Traffic(double packets, double bytes) {}
}
