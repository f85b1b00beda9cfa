package io.murmuration.consensus.group;

import io.murmuration.consensus.machine.Chunks;
import java.util.List;

/**
 * A snapshot of a group.
 *
 * @param group its name
 * @param index of the last entry applied
 * @param term of that entry
 * @param version of the state machine; the store's version is its revision
 * @param content can be read once, by any one thread
 */
public record FrozenGroup(String group, long index, long term, long version, Chunks content) {

    public FrozenGroup with(List<byte[]> parts) {
        return new FrozenGroup(group, index, term, version, GroupImage.chunks(parts));
    }
}
