/**
 * The load on a replicated store, the same for every store: loop, clock and histogram are here, and
 * only {@link io.murmuration.benchmarks.load.LoadTarget} and {@link
 * io.murmuration.benchmarks.load.LockTarget} differ. {@code store} starts the processes.
 *
 * <p>{@link io.murmuration.benchmarks.load.TinyService} is a service that embeds one of the
 * libraries, to measure what that costs. {@link io.murmuration.benchmarks.load.MemberHost} runs
 * members of a cluster, and reports what they learn.
 *
 * <p>This package needs only the JDK and HdrHistogram, which has no dependencies. It runs in one
 * process with a peer's client, and must not change the libraries of that client.
 *
 * <p>An operation is started by the thread that completed the one before. Start with {@link
 * io.murmuration.benchmarks.load.LoadClient}.
 */
@NullMarked
package io.murmuration.benchmarks.load;

import org.jspecify.annotations.NullMarked;
