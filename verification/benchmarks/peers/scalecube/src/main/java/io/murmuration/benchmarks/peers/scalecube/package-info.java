/**
 * Members of scalecube-cluster, to measure how soon they learn of each other, and their idle
 * traffic.
 *
 * <p>Threads: those of scalecube-cluster.
 *
 * <p>Start reading at {@link io.murmuration.benchmarks.peers.scalecube.ScalecubeMember}.
 */
@NullMarked
package io.murmuration.benchmarks.peers.scalecube;

import org.jspecify.annotations.NullMarked;
