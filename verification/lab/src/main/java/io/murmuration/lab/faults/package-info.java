/**
 * Tests the store with faults in real processes: nodes are killed, paused and disconnected, and
 * their disks are damaged, while clients work. At the end the histories of the clients are checked.
 *
 * <p>Lock clients compete for locks, leaderships and workers, and have faults, too. Their logs are
 * compared with the changes in the store.
 *
 * <p>Faults and work come from a seed, but their timing depends on the machine, so runs with the
 * same seed are similar, not equal. The checks themselves are in {@code testkit.history}. The
 * design follows Jepsen and the robustness tests of etcd.
 *
 * <p>Start with {@link io.murmuration.lab.faults.FaultRun}; docs/internals/testing.md.
 */
@NullMarked
package io.murmuration.lab.faults;

import org.jspecify.annotations.NullMarked;
