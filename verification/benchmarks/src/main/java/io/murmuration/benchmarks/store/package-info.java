/**
 * Compares replicated stores: three server processes and a client process for each contender in
 * turn, all new for each measurement. {@code load} has the load itself, the package above the
 * evaluation, and small projects below {@code peers} the clients of other stores.
 *
 * <p>Start with {@link io.murmuration.benchmarks.store.Rounds}.
 */
@NullMarked
package io.murmuration.benchmarks.store;

import org.jspecify.annotations.NullMarked;
