/**
 * Runs up to thousands of membership cores in virtual time. This package provides network, pauses
 * and faults, and no protocol rules. Single cores are tested in their own module; behaviour of many
 * nodes is tested here.
 *
 * <p>Start with {@link io.murmuration.lab.swim.SwimCluster} (nodes), then {@link
 * io.murmuration.lab.swim.VirtualNetwork} (packets), {@link io.murmuration.lab.swim.FaultScript}
 * (faults) and {@link io.murmuration.lab.swim.SwimScenario}, which {@code murmuration simulate}
 * runs. All of it is single-threaded.
 */
@NullMarked
package io.murmuration.lab.swim;

import org.jspecify.annotations.NullMarked;
