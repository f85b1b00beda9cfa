/**
 * Runs the models of {@code algorithms}. A {@link io.murmuration.lab.compare.Trial} is one run; its
 * subclass for each problem makes the requests and judges the results. {@link
 * io.murmuration.lab.compare.Comparison} plays scripted scenarios, {@link
 * io.murmuration.lab.compare.AlgorithmSeeds} random faults.
 */
@NullMarked
package io.murmuration.lab.compare;

import org.jspecify.annotations.NullMarked;
