/**
 * Hazelcast in a small service, to measure what embedding it costs.
 *
 * <p>Threads: those of Hazelcast.
 *
 * <p>Start reading at {@link io.murmuration.benchmarks.peers.hazelcast.HazelcastInService}.
 */
@NullMarked
package io.murmuration.benchmarks.peers.hazelcast;

import org.jspecify.annotations.NullMarked;
