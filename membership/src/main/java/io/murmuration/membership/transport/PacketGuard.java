package io.murmuration.membership.transport;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.RefuseReason;
import io.murmuration.membership.swim.SwimMessage;
import io.murmuration.membership.wire.Decoded;
import io.murmuration.security.internal.BoundedMap;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import io.murmuration.security.seal.PacketSeal;
import io.murmuration.security.seal.Unsealed;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Seals the packets of this node, and accepts only those that another node of the cluster has
 * sealed for this process. So nobody can use copies of packets, at this node or at another.
 */
final class PacketGuard {

    private static final String NO_KEYS =
            "this cluster seals its packets, and your node has no keys: start it with --keys";

    /** Where the flags are in a packet that is not sealed. Older nodes skip this one. */
    private static final int FLAGS_AT = 5;

    private static final int OPENS_SEALED = 8;
    private static final int MAX_PEERS = 8_192;
    private static final long MINUTE_NANOS = 60_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Sealing sealing;
    private final LongSupplier nanoClock;
    private final Logger log;
    private final PacketSeal seal;
    private final Map<Address, Boolean> opensSealed = BoundedMap.leastRecentlyUsed(MAX_PEERS);
    private Keys keys;
    private Packet.@Nullable Header own;
    private long loggedNanos;
    private boolean logged;
    private long warnedNanos;
    private boolean warned;

    PacketGuard(Sealing sealing, LongSupplier nanoClock, Logger log) {
        this.sealing = sealing;
        this.nanoClock = nanoClock;
        this.log = log;
        this.keys = sealing.keys().current().keys();
        this.seal = new PacketSeal(keys.subject().cluster(), keys.gossipKeys(), new SecureRandom());
    }

    /** Returns what is sent for an encoded packet. */
    byte[] close(Address to, Packet packet, byte[] encoded) {
        own = packet.header();
        long nowNanos = nanoClock.getAsLong();
        Keys newest = sealing.keys().current().keys();
        if (!newest.equals(keys)) {
            keys = newest;
            seal.replaceKeys(newest.gossipKeys(), nowNanos);
        }
        if (sealing.acceptOpen() && (!warned || nowNanos - warnedNanos >= MINUTE_NANOS)) {
            warned = true;
            warnedNanos = nowNanos;
            log.warn("nodes without keys may take part: set murmuration.security.accept-open = off once all have keys");
        }
        if (sealing.acceptOpen() && !opensSealed.containsKey(to)) {
            encoded[FLAGS_AT] |= OPENS_SEALED;
            return encoded;
        }
        int before = seal.keyInUse();
        byte[] sealed = seal.seal(ByteBuffer.wrap(encoded), nowNanos, System.currentTimeMillis() * NANOS_PER_MILLI);
        if (before != 0 && before != seal.keyInUse()) {
            log.info("another gossip key is in use: id={} former={}", seal.keyInUse(), before);
        }
        return sealed;
    }

    /** Returns the packet as it was encoded, or why it does not count. */
    Unsealed open(Address from, ByteBuffer bytes) {
        int flags = bytes.remaining() > FLAGS_AT ? bytes.get(bytes.position() + FLAGS_AT) : 0;
        Unsealed result = seal.open(bytes, nanoClock.getAsLong());
        if (sealing.acceptOpen()) {
            boolean open = result == Unsealed.Dropped.OPEN;
            if (result instanceof Unsealed.Packet || (open && (flags & OPENS_SEALED) != 0)) {
                opensSealed.put(from, true);
            } else if (open) {
                opensSealed.remove(from);
            }
            return open ? new Unsealed.Packet(bytes, 0) : result;
        }
        return result;
    }

    /**
     * Returns whether packets of this sender count, and notes which gossip key it has. A revoked
     * node never gets the new gossip key, so its packets must not keep others from using that one.
     */
    boolean accepts(Decoded decoded, Unsealed.Packet packet) {
        Packet.Header header;
        if (decoded instanceof Decoded.Read read) {
            header = read.packet().header();
        } else if (decoded instanceof Decoded.OtherVersion other) {
            header = other.header();
        } else {
            return true;
        }
        if (Subject.names(keys.revoked(), header.sender().name())) {
            return false;
        }
        if (packet.newestKey() != 0) {
            seal.heard(packet.newestKey(), nanoClock.getAsLong());
        }
        return true;
    }

    /**
     * Returns whether a packet is meant for this process. Requests to join do not say, as their
     * sender cannot know it.
     */
    boolean isForThis(Packet.Header header, boolean join) {
        Packet.Header known = own;
        return known == null || header.targetUid() == known.sender().uid() || (header.targetUid() == 0 && join);
    }

    /**
     * Returns whether a packet only says that the sender seals its packets. So a node that accepts
     * open ones learns how to talk to a node that does not, and asks it again.
     */
    boolean isAdviceToSeal(Address from, Packet packet) {
        boolean advice = packet.message() instanceof SwimMessage.Refuse refuse
                && refuse.detail().equals(NO_KEYS);
        if (advice) {
            opensSealed.put(from, true);
        }
        return advice;
    }

    /** Returns the answer to a request to join that was not sealed; it is not sealed either. */
    @Nullable
    Packet refusal(Packet request) {
        Packet.Header known = own;
        if (known == null || !(request.message() instanceof SwimMessage.Join join)) {
            return null;
        }
        Packet.Header header = new Packet.Header(
                request.header().version(),
                known.oldestVersion(),
                known.newestVersion(),
                request.header().cluster(),
                0,
                known.sender(),
                known.incarnation(),
                false,
                request.header().sender().uid(),
                null);
        return new Packet(header, new SwimMessage.Refuse(RefuseReason.NO_COMMON_VERSION, 0, NO_KEYS, join.request()));
    }

    /** Logs why packets do not count, once a minute. */
    void dropped(Address from, Unsealed.Dropped why) {
        long nowNanos = nanoClock.getAsLong();
        if (logged && nowNanos - loggedNanos < MINUTE_NANOS) {
            return;
        }
        logged = true;
        loggedNanos = nowNanos;
        log.warn(
                "packet ignored: from={} reason=\"{}\"",
                from,
                switch (why) {
                    case OPEN -> "it is not sealed: its sender has no keys";
                    case OTHER_KEY -> "it is sealed with a gossip key that this node does not have";
                    case REVOKED -> "its sender was revoked";
                    case FORGED -> "it is damaged, forged, or from another cluster";
                    case REPLAYED -> "it has arrived before, or was on its way for more than 2 s";
                    case REFLECTED -> "this node has sent it itself";
                });
    }
}
