/**
 * The life of a node that may host replicas, from its start to its last backup. Pure: the node's
 * actor and the simulator of deployments run the same object, and carry out its effects.
 *
 * <p>Start with {@link io.murmuration.consensus.life.NodeLife}.
 */
@NullMarked
package io.murmuration.consensus.life;

import org.jspecify.annotations.NullMarked;
