/**
 * Runs the product's Raft core in virtual time: a group of replicas with disks, clocks and a
 * network whose faults depend on a seed. The package injects the faults and checks the guarantees
 * that must hold nevertheless ({@link io.murmuration.lab.raft.Invariant}). It has no Raft rules
 * itself.
 *
 * <p>{@code Oracle} observes all replicas and disks and checks safety at every step. Then faults
 * end, and the group must recover within a limit of virtual time. The method is that of
 * FoundationDB (Zhou et al., SIGMOD 2021) and TigerBeetle. The invariants are those of Raft §5.2 to
 * §5.4 and of Ongaro's thesis §3, §4 and §6.
 *
 * <p>A run is single-threaded and depends only on its seed. {@link
 * io.murmuration.lab.raft.RaftSeeds} runs many at once. Start there, then read {@code
 * RaftCluster}, {@code SimulatedReplica} and {@code Oracle}. {@link
 * io.murmuration.lab.raft.ScriptedGroup} is a group for {@link io.murmuration.lab.scenario}.
 */
@NullMarked
package io.murmuration.lab.raft;

import org.jspecify.annotations.NullMarked;
