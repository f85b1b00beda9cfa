package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The links of a region. The region is a peer of itself, whose items pass through a queue. So a
 * message for this node follows the same rules as any other.
 */
final class Peers<C> {

    /** What an item takes in a frame at most, apart from its texts and content. */
    static final int ITEM_BYTES = 40;

    final Peer<C> self;
    final ArrayDeque<Item<C>> toSelf = new ArrayDeque<>();
    private final Region.Effects<C, ?> effects;
    private final int frameBytes;
    private final Map<String, Peer<C>> others = new LinkedHashMap<>();
    private final Set<Peer<C>> unflushed = new LinkedHashSet<>();
    private long links;
    private boolean isLeaving;

    /** The number of items since the last flush. */
    int collected;

    Peers(String place, int frameBytes, Region.Effects<C, ?> effects) {
        this.effects = effects;
        this.frameBytes = frameBytes;
        self = new Peer<>(place, new Link<>(++links, frameBytes, frame -> {}));
    }

    /** Returns the peer at a place, with a new link if it has none. */
    Peer<C> at(String place) {
        Peer<C> peer = place.equals(self.place) ? self : others.get(place);
        if (peer == null) {
            peer = new Peer<>(place, new Link<>(++links, frameBytes, frame -> effects.transmit(place, frame)));
            peer.isSuspected = effects.isSuspected(place);
            others.put(place, peer);
            if (isLeaving) {
                add(peer, new Item.Leaving<>(), 0);
            }
        }
        return peer;
    }

    @Nullable
    Peer<C> known(String place) {
        return others.get(place);
    }

    List<Peer<C>> others() {
        return List.copyOf(others.values());
    }

    void forget(Peer<C> peer) {
        peer.isForgotten = true;
        others.remove(peer.place);
        unflushed.remove(peer);
    }

    /** @param bytes of its texts and content */
    void add(Peer<C> peer, Item<C> item, int bytes) {
        if (peer == self) {
            toSelf.add(item);
        } else if (!peer.isForgotten) {
            if (item instanceof Item.Send) {
                peer.link.addOwn(item, ITEM_BYTES + bytes);
            } else {
                peer.link.add(item, ITEM_BYTES + bytes);
            }
            unflushed.add(peer);
            collected++;
        }
    }

    /** The link has something to send with the next flush. */
    void touch(Peer<C> peer) {
        unflushed.add(peer);
    }

    boolean needsFlush() {
        return !unflushed.isEmpty();
    }

    void flush() {
        unflushed.forEach(peer -> peer.link.flush());
        unflushed.clear();
        collected = 0;
    }

    boolean isLeaving() {
        return isLeaving;
    }

    /** Tells all peers, also future ones, that no slot will run here again. */
    void leave() {
        if (!isLeaving) {
            isLeaving = true;
            others.values().forEach(peer -> add(peer, new Item.Leaving<>(), 0));
        }
    }
}
