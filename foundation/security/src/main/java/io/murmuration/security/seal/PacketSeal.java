package io.murmuration.security.seal;

import io.murmuration.security.internal.BoundedMap;
import io.murmuration.security.key.GossipKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Seals the packets of one node, and opens those of others. A sealed packet is {@value
 * #EXTRA_BYTES} bytes larger:
 *
 * <pre>
 * 1   0xB1
 * 1   id of the shared key
 * 9   salt: random, drawn by the sender
 * 6   number: microseconds since the salt was drawn, and at least one more than the last
 * n   by AES-128-GCM: id of the sender's newest key, then the packet from its third byte on
 * 16  tag, which covers the bytes before, too
 * </pre>
 *
 * <p>Each salt has a key of its own, so the number can be the nonce: two packets never share both.
 * The receiver takes the number for the packet's age, too, and so finds old ones.
 *
 * <p>Takes the time from the caller. For one thread at a time.
 */
public final class PacketSeal {

    /** How much larger a sealed packet is. */
    public static final int EXTRA_BYTES = 32;

    private record Salt(int keyId, long high, int low) {}

    private static final String CIPHER = "AES/GCM/NoPadding";
    private static final byte FORMAT = (byte) 0xB1;
    private static final int SALT_AT = 2;
    private static final int SALT_BYTES = 9;
    private static final int NUMBER_AT = SALT_AT + SALT_BYTES;
    private static final int HEAD_BYTES = NUMBER_AT + 6;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int MAX_SENDERS = 8_192;

    /** A salt is used for a day. */
    private static final long SALT_NANOS = 86_400_000_000_000L;

    /**
     * A new salt is drawn after a pause of this length, or if the clocks have moved apart by it:
     * the process may be a copy that was made earlier, and would repeat its numbers.
     */
    private static final long PAUSE_NANOS = 5_000_000_000L;

    private final String cluster;
    private final RandomGenerator random;
    private final KeyChoice keys;
    private final Map<Salt, Sender> senders = BoundedMap.leastRecentlyUsed(MAX_SENDERS);
    private final Cipher sealing = newCipher();
    private final Cipher opening = newCipher();
    private final byte[] salt = new byte[SALT_BYTES];
    private @Nullable GossipKey shared;
    private @Nullable SecretKey own;
    private long drawnNanos;
    private long apartNanos;
    private long lastNanos;
    private long lastNumber;

    /**
     * Creates the state of a node.
     *
     * @param random source of salts, which must not be predictable
     */
    public PacketSeal(String cluster, List<GossipKey> keys, RandomGenerator random) {
        this.cluster = cluster;
        this.keys = new KeyChoice(keys);
        this.random = random;
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance(CIPHER);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not know " + CIPHER, e);
        }
    }

    /** Uses these keys from now on, the newest first. */
    public void replaceKeys(List<GossipKey> next, long nowNanos) {
        keys.replace(next, nowNanos);
    }

    /**
     * Returns the sealed packet.
     *
     * @param packet not sealed, from position to limit
     * @param nowNanos monotonic time
     * @param wallNanos time of day
     */
    public byte[] seal(ByteBuffer packet, long nowNanos, long wallNanos) {
        GossipKey chosen = keys.choose(nowNanos);
        SecretKey key = own;
        if (key == null || !chosen.equals(shared) || isWorn(nowNanos, wallNanos)) {
            key = drawSalt(chosen, nowNanos, wallNanos);
        }
        lastNanos = nowNanos;
        lastNumber = Math.max(lastNumber + 1, (nowNanos - drawnNanos) / 1_000);
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES)
                .put(FORMAT)
                .put((byte) chosen.id())
                .put(salt)
                .putShort((short) (lastNumber >> 32))
                .putInt((int) lastNumber)
                .flip();
        byte[] sealed = new byte[packet.remaining() + EXTRA_BYTES];
        ByteBuffer out = ByteBuffer.wrap(sealed).put(head.duplicate());
        try {
            sealing.init(Cipher.ENCRYPT_MODE, key, nonce(lastNumber));
            sealing.updateAAD(head);
            sealing.update(ByteBuffer.wrap(new byte[] {(byte) keys.newestId()}), out);
            sealing.doFinal(packet.position(packet.position() + SALT_AT), out);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a packet cannot be sealed", e);
        }
        return sealed;
    }

    /**
     * Returns the id of the key that the last packet was sealed with; 0 before this node knows
     * which one others have.
     */
    public int keyInUse() {
        return shared == null || !keys.hasHeard() ? 0 : shared.id();
    }

    private boolean isWorn(long nowNanos, long wallNanos) {
        return nowNanos - drawnNanos > SALT_NANOS
                || nowNanos - lastNanos > PAUSE_NANOS
                || Math.abs(wallNanos - nowNanos - apartNanos) > PAUSE_NANOS;
    }

    private SecretKey drawSalt(GossipKey chosen, long nowNanos, long wallNanos) {
        random.nextBytes(salt);
        SecretKey key = SealingKey.derive(chosen, salt, cluster);
        shared = chosen;
        own = key;
        drawnNanos = nowNanos;
        apartNanos = wallNanos - nowNanos;
        lastNumber = 0;
        return key;
    }

    private static GCMParameterSpec nonce(long number) {
        return new GCMParameterSpec(
                8 * TAG_BYTES,
                ByteBuffer.allocate(NONCE_BYTES)
                        .putLong(NONCE_BYTES - Long.BYTES, number)
                        .array());
    }

    /**
     * Opens a received packet. Never throws, and keeps nothing of a packet that it drops.
     *
     * @param nowNanos monotonic time
     */
    public Unsealed open(ByteBuffer in, long nowNanos) {
        if (in.remaining() < SALT_AT || in.get(in.position()) != FORMAT) {
            return Unsealed.Dropped.FORGED;
        }
        int keyId = in.get(in.position() + 1) & 0xff;
        if (keyId == 0) {
            return Unsealed.Dropped.OPEN;
        }
        if (in.remaining() <= HEAD_BYTES + TAG_BYTES) {
            return Unsealed.Dropped.FORGED;
        }
        byte[] head = new byte[HEAD_BYTES];
        in.get(head);
        ByteBuffer read = ByteBuffer.wrap(head);
        Salt name = new Salt(keyId, read.getLong(SALT_AT), read.get(SALT_AT + Long.BYTES));
        long number = ((read.getShort(NUMBER_AT) & 0xffffL) << 32) | (read.getInt(NUMBER_AT + 2) & 0xffffffffL);
        if (own != null && Arrays.equals(salt, 0, SALT_BYTES, head, SALT_AT, NUMBER_AT)) {
            return Unsealed.Dropped.REFLECTED;
        }
        GossipKey key = keys.find(keyId, nowNanos);
        if (key == null) {
            return Unsealed.Dropped.OTHER_KEY;
        }
        Sender known = senders.get(name);
        Sender sender = known != null
                ? known
                : new Sender(
                        SealingKey.derive(key, Arrays.copyOfRange(head, SALT_AT, NUMBER_AT), cluster),
                        number,
                        nowNanos / 1_000);
        ByteBuffer packet = decrypt(sender.key, head, number, in);
        if (packet == null) {
            return Unsealed.Dropped.FORGED;
        }
        if (!sender.accept(number, nowNanos / 1_000)) {
            return Unsealed.Dropped.REPLAYED;
        }
        senders.put(name, sender);
        int newest = packet.get(1) & 0xff;
        packet.put(0, FORMAT).put(1, (byte) 0);
        return new Unsealed.Packet(packet, newest);
    }

    /**
     * Notes which keys a member has. Keys that are newer are not used yet, so call this only for
     * those that shall get the newer ones.
     *
     * @param newestKey of the member
     */
    public void heard(int newestKey, long nowNanos) {
        keys.heard(newestKey, nowNanos);
    }

    /** Returns the content behind a free byte; null if it was changed. */
    private @Nullable ByteBuffer decrypt(SecretKey key, byte[] head, long number, ByteBuffer in) {
        ByteBuffer packet = ByteBuffer.allocate(1 + in.remaining() - TAG_BYTES);
        try {
            opening.init(Cipher.DECRYPT_MODE, key, nonce(number));
            opening.updateAAD(head);
            opening.doFinal(in, packet.position(1));
            return packet.flip();
        } catch (GeneralSecurityException forged) {
            return null;
        }
    }
}
