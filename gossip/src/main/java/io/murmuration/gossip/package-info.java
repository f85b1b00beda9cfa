/**
 * Gossip. {@code rumour} decides which updates are sent to whom. {@code view} finds out in a few
 * bytes whether the views of two nodes are equal, and exchanges the parts that differ. Neither
 * knows what an update means. A {@code channel} is a protocol for applications in the packets of
 * membership, such as {@code topic}, whose messages also invalidate a {@code cache}, the shared
 * state of {@code crdt}, and {@code clock}. All packages are pure.
 */
@NullMarked
package io.murmuration.gossip;

import org.jspecify.annotations.NullMarked;
