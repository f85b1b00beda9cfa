package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The messages of this node for one id that have not ended, in order. All that are sent have gone
 * to one region under one token: the others wait until each of those has ended or is returned.
 */
final class Lane<C> {

    final int slot;
    final String id;
    final ArrayDeque<Message<C>> waiting = new ArrayDeque<>(2);

    /** Older than those that wait. Those that have ended are removed when they come first. */
    final ArrayDeque<Message<C>> sent = new ArrayDeque<>(2);

    /** The number of sent messages that have neither ended nor been returned. */
    int open;

    long openBytes;

    /** The number of its places in the buffer. */
    int counted;

    // How the sent messages have left.
    @Nullable
    Peer<C> peer;

    long token;
    boolean urgent;
    boolean hasReturned;

    /** The token under which an urgent message was returned. */
    long refusedToken;

    /** The peer in whose queue it waits for its turn. */
    @Nullable
    Peer<C> queuedAt;

    boolean packing;

    /** The ticks without news of sent messages whose token is over. */
    int staleTicks;

    Lane(int slot, String id) {
        this.slot = slot;
        this.id = id;
    }

    /** Lets the returned messages wait again, before the others. None is open. */
    void takeBack() {
        for (Message<C> last = sent.pollLast(); last != null; last = sent.pollLast()) {
            if (last.state == Message.State.RETURNED) {
                last.state = Message.State.WAITING;
                waiting.addFirst(last);
            }
        }
        hasReturned = false;
    }
}
