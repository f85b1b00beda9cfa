package io.murmuration.lab.model;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Speaks for a node. It sends anything, but under that node's name, and has no stamps except those
 * that it has received. Nodes that share one liar work together.
 */
public interface Liar {

    /** Returns what arrives in place of a message of the honest node, or null for nothing. */
    @Nullable
    Message instead(int to, Message honest);

    /** Sees a message to the node, and may send messages of its own. */
    void hear(Stamped in, BiConsumer<Integer, Message> send);
}
