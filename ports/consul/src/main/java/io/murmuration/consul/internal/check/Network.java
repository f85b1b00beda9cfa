package io.murmuration.consul.internal.check;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;

/** The addresses that begin with the same bits. */
public record Network(InetAddress address, int bits) {

    /**
     * Reads a network such as {@code 10.0.0.0/8}, or a single address.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static Network parse(String text) {
        String[] parts = text.split("/", 2);
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
        int all = address == null ? 0 : address.getAddress().length * Byte.SIZE;
        int bits = parts.length == 1 ? all : Integer.parseInt(parts[1]);
        if (address == null || bits < 0 || bits > all) {
            throw new IllegalArgumentException("'" + text + "' is no network");
        }
        return new Network(address, bits);
    }

    boolean contains(InetAddress other) {
        byte[] own = address.getAddress();
        byte[] others = other.getAddress();
        return own.length == others.length
                && new BigInteger(1, own).xor(new BigInteger(1, others)).bitLength() <= own.length * Byte.SIZE - bits;
    }
}
