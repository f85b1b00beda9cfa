/**
 * Compares the failure detection of Murmuration with models of memberlist and Akka Cluster, under
 * the same faults in virtual time.
 *
 * <p>Start with {@link io.murmuration.lab.detectors.Scenario} (the faults), then {@code Trial} (one
 * run) and {@link io.murmuration.lab.detectors.Comparison} (equal detection times). All of it is
 * single-threaded.
 */
@NullMarked
package io.murmuration.lab.detectors;

import org.jspecify.annotations.NullMarked;
