package io.murmuration.consul.internal.catalog;

import io.murmuration.consensus.api.Bytes;
import java.util.Arrays;

/** What the port keeps in the store beside the catalogue. */
public final class ConsulKeys {
    /** Before the name of a node that is in maintenance. The value is the reason. */
    public static final Bytes MAINTENANCE = Bytes.of("/_consul/maintenance/");

    /** Before the name of a node, a slash, and the id of an instance that was registered there. */
    public static final Bytes REGISTRATIONS = Bytes.of("/_consul/registrations/");

    /** Before the name of a node that has such keys and is no member. The value says since when. */
    public static final Bytes ABSENT = Bytes.of("/_consul/absent/");

    /** Before the name of a node that has registrations. The value says when it last ran. */
    public static final Bytes RUNNING = Bytes.of("/_consul/running/");

    private ConsulKeys() {}

    public static Bytes maintenance(String node) {
        return MAINTENANCE.concat(Bytes.of(node));
    }

    public static Bytes running(String node) {
        return RUNNING.concat(Bytes.of(node));
    }

    /** Returns the key of a registration; for an empty id, the prefix of all of the node. */
    public static Bytes registration(String node, String id) {
        return REGISTRATIONS.concat(Bytes.of(node + "/" + id));
    }

    /** Returns a key without its prefix. */
    public static Bytes after(Bytes prefix, Bytes key) {
        return prefix.isEmpty() ? key : Bytes.wrap(Arrays.copyOfRange(key.toArray(), prefix.size(), key.size()));
    }
}
