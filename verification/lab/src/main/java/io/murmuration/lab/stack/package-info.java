/**
 * Runs the product's whole stack in virtual time: replicas with log, store, sessions and watches,
 * and their clients. Every packet is encoded and decoded. Disks, processes, clocks and connections
 * have faults that depend on a seed. The package injects the faults and checks the guarantees that
 * must hold nevertheless ({@link io.murmuration.lab.stack.Invariant}). {@link
 * io.murmuration.lab.raft} checks those of Raft itself.
 *
 * <p>{@code Oracle} observes and compares what every replica applies. {@link
 * io.murmuration.testkit.history.RevisionOrder} checks the clients' histories. Then faults end, and
 * the cluster must recover within a limit of virtual time.
 *
 * <p>A run is single-threaded and depends only on its seed. {@link
 * io.murmuration.lab.stack.StackSeeds} runs many at once. Start there, then read {@code
 * StackCluster}, {@code StackNode} and {@code StackClient}.
 */
@NullMarked
package io.murmuration.lab.stack;

import org.jspecify.annotations.NullMarked;
