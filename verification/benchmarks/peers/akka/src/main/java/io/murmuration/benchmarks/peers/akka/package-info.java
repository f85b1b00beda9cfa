/**
 * Members of Akka Cluster, to measure how soon they learn of each other, and their idle traffic.
 * {@link io.murmuration.benchmarks.peers.akka.AkkaEntities} adds sharding and a singleton.
 *
 * <p>Threads: those of Akka Cluster.
 *
 * <p>Start reading at {@link io.murmuration.benchmarks.peers.akka.AkkaMember}.
 */
@NullMarked
package io.murmuration.benchmarks.peers.akka;

import org.jspecify.annotations.NullMarked;
