package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;

/** Who a client has shown to be, or whom an entry of an access list means. */
public record Identity(String scheme, String id) {

    public static final String IP = "ip";

    /** The id is a user's name, a colon, and the hash of name and password. */
    public static final String DIGEST = "digest";

    public static final Identity ANYONE = new Identity("world", "anyone");

    /** Of a client that passes every access list. */
    public static final Identity SUPER = new Identity("super", "");

    /** Characters of an id. */
    public static final int MAX_LENGTH = 1_000;

    /** Returns whether an access list may name it. */
    public boolean isValid() {
        int colon = id.indexOf(':');
        return id.length() <= MAX_LENGTH
                && switch (scheme) {
                    case IP -> IpRange.of(id) != null;
                    case DIGEST -> colon >= 0 && colon == id.lastIndexOf(':') && colon < id.length() - 1;
                    default -> equals(ANYONE);
                };
    }

    /** Returns whether this id of an access list means a client that has shown {@code shown}. */
    boolean includes(Identity shown) {
        if (!scheme.equals(IP) || !shown.scheme.equals(IP)) {
            return equals(shown);
        }
        IpRange range = IpRange.of(id);
        IpRange address = IpRange.of(shown.id);
        return range != null && address != null && range.contains(address);
    }

    void write(Output out) {
        out.key(Bytes.of(scheme)).key(Bytes.of(id));
    }

    static Identity read(Input in) {
        return new Identity(in.key().utf8(), in.key().utf8());
    }
}
