package io.murmuration.gossip.channel;

/**
 * One process of a member.
 *
 * @param name name of the node
 * @param uid distinguishes the processes of a node; a restarted node has a higher one
 */
public record Peer(String name, long uid) implements Comparable<Peer> {

    @Override
    public int compareTo(Peer other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(uid, other.uid);
    }

    @Override
    public String toString() {
        return name + "#" + uid;
    }
}
