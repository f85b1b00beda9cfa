/**
 * Nodes of an earlier release and nodes of this one in one cluster, as real processes.
 *
 * <p>{@link io.murmuration.lab.upgrade.EarlierRelease} builds the earlier program from the
 * history of the repository; what happens in the cluster is {@link
 * io.murmuration.lab.faults.UpgradeRun}.
 */
@NullMarked
package io.murmuration.lab.upgrade;

import org.jspecify.annotations.NullMarked;
