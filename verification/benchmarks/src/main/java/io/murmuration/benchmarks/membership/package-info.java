/**
 * Clusters of this project and of others, side by side: how soon their members learn that a node
 * has joined, crashed, fallen silent or left, and what they send while nothing happens.
 *
 * <p>Threads: one for each cluster, and one that reads the output of each process.
 *
 * <p>Start with {@link io.murmuration.benchmarks.membership.MembershipRounds}.
 */
@NullMarked
package io.murmuration.benchmarks.membership;

import org.jspecify.annotations.NullMarked;
