/**
 * Virtual time, and runs over many seeds. The same seed gives exactly the same run.
 *
 * <p>A {@link io.murmuration.lab.simulation.Simulation} and everything in it belong to one thread;
 * {@link io.murmuration.lab.simulation.SeedSimulator} runs many of them at once.
 */
@NullMarked
package io.murmuration.lab.simulation;

import org.jspecify.annotations.NullMarked;
