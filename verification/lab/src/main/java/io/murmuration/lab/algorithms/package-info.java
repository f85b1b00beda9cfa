/**
 * Models of other algorithms, to compare with Raft: one file each, in the terms of its paper. They
 * have no checkpoints and no change of members, and are no part of the product. What they send and
 * decide with is in {@link io.murmuration.lab.model.Node}.
 */
@NullMarked
package io.murmuration.lab.algorithms;

import org.jspecify.annotations.NullMarked;
