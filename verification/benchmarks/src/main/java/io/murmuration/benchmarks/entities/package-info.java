/**
 * The load on entities and on a singleton, the same for this project and for Akka Cluster: actors,
 * messages and loops are here, and only {@link io.murmuration.benchmarks.entities.EntityHost.Node}
 * differs. {@code store} starts the processes.
 *
 * <p>This package needs only the JDK and Akka Typed, because it also runs in the peer's processes.
 *
 * <p>An ask is started by the thread that completed the one before. Start with {@link
 * io.murmuration.benchmarks.entities.EntityHost}.
 */
@NullMarked
package io.murmuration.benchmarks.entities;

import org.jspecify.annotations.NullMarked;
