/**
 * Benchmarks, started by {@code ./verification/benchmarks/run}. Each states its limits, and its
 * command fails if a limit does not hold. The tests of this module run the same code once and
 * assert nothing about time.
 *
 * <p>Start with {@link io.murmuration.benchmarks.ThreeCores}.
 */
@NullMarked
package io.murmuration.benchmarks;

import org.jspecify.annotations.NullMarked;
