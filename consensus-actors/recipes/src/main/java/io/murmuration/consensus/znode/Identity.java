package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.util.List;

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

    /** Returns whether this id of an access list means a client that has shown these. */
    boolean includesOneOf(List<Identity> shown) {
        IpRange range = scheme.equals(IP) ? IpRange.of(id) : null;
        for (Identity each : shown) {
            IpRange address = range != null && each.scheme.equals(IP) ? IpRange.of(each.id) : null;
            if (equals(each) || (range != null && address != null && range.contains(address))) {
                return true;
            }
        }
        return false;
    }

    void write(Output out) {
        out.key(Bytes.of(scheme)).key(Bytes.of(id));
    }

    static Identity read(Input in) {
        return new Identity(in.key().utf8(), in.key().utf8());
    }
}
