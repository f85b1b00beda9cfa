/**
 * Decides which replicas are voters: the configured number, on members that may vote, distributed
 * over zones, none of them absent for too long. Pure: a decision depends only on the replicas,
 * their absence, and the configured goal.
 *
 * <p>{@code JoinRetry} and {@code DecommissionPlan} handle how a replica joins its group and leaves
 * it. A node that stops is expected back, so its voter stays a voter for the configured absence. A
 * dead voter is removed only when its replacement has caught up.
 *
 * <p>{@code AutopilotCore}, {@code HandoverCore} and {@code SpareCore} turn these decisions into
 * effects. The actors of a node and the simulator of deployments run the same three.
 *
 * <p>The autopilot proposes one step at a time and does not carry it out. The leader checks again
 * whether the step is safe when it is taken ({@code group}). With or without an autopilot, the
 * leader adds new replicas as learners, and replaces the former replica of a node that lost its
 * data by the new one.
 *
 * <p>Sources: Raft thesis, §4; Consul's autopilot.
 *
 * <p>Start with {@link io.murmuration.consensus.autopilot.Autopilot}.
 */
@NullMarked
package io.murmuration.consensus.autopilot;

import org.jspecify.annotations.NullMarked;
