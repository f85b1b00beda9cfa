/**
 * The store and locks of this project under load. The client process has a node with {@code role =
 * client}. What this package is for this project, the small projects below {@code peers} are for
 * other stores.
 *
 * <p>Start with {@link io.murmuration.benchmarks.coordination.CoordinationLoad}.
 */
@NullMarked
package io.murmuration.benchmarks.coordination;

import org.jspecify.annotations.NullMarked;
