package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * How the store keeps that an operator has taken an instance out of rotation: as a mark under a key
 * of its own, which no session removes, directly behind that of the instance. It is encoded like a
 * critical instance of another process. So releases that do not know marks never use one, and
 * refuse to change it.
 */
public final class Maintenance {

    /** Ends the id of a mark. The id of an instance contains no space. */
    private static final String END = " maintenance";

    private static final String ABSENT = "not registered";

    /** The process in a mark. Earlier releases write no lasting marks, and read both alike. */
    private static final long PLAIN = 1;

    private static final long LASTING = 2;

    private Maintenance() {}

    /** Returns the key of the mark of an instance. */
    public static Bytes key(String service, String id) {
        return InstanceCodec.key(service, id + END);
    }

    /** Returns whether a key is that of a mark. */
    public static boolean isMark(Bytes key) {
        return key.utf8().endsWith(END);
    }

    /** Returns the key of the instance that a key or its mark is for. */
    public static Bytes instanceOf(Bytes key) {
        String text = key.utf8();
        return text.endsWith(END) ? Bytes.of(text.substring(0, text.length() - END.length())) : key;
    }

    /** Returns whether a mark stays when its instance leaves Consul's port. */
    public static boolean isLasting(Bytes mark, Bytes value) {
        return InstanceCodec.decode(mark, value).uid() == LASTING;
    }

    /** Returns the value of an operator's mark, which lasts until it is ended. */
    public static Bytes encodeLasting(ServiceInstance instance, String reason) {
        return encode(instance, reason, LASTING);
    }

    /** Returns the value of a mark that Consul's port ends with its instance. */
    public static Bytes encode(ServiceInstance instance, String reason) {
        return encode(instance, reason, PLAIN);
    }

    /** Returns a reason in one line, as a mark keeps it. */
    public static String line(String reason) {
        return reason.replaceAll("[\\p{Cc}\\p{Cs}]", " ").strip();
    }

    private static Bytes encode(ServiceInstance instance, String reason, long process) {
        return InstanceCodec.encode(new ServiceInstance(
                instance.service(),
                instance.id(),
                instance.address(),
                instance.port(),
                Collections.emptyMap(),
                "maintenance",
                process,
                Health.CRITICAL,
                line(reason).isEmpty() ? "no reason given" : line(reason)));
    }

    /**
     * Returns the instances with what their marks say. An instance that is in maintenance and not
     * registered now is critical.
     *
     * @param decoded instances and marks in the order of their keys
     */
    public static List<ServiceInstance> joined(Iterable<ServiceInstance> decoded) {
        List<ServiceInstance> joined = new ArrayList<>();
        for (ServiceInstance next : decoded) {
            if (!next.id().endsWith(END)) {
                joined.add(next);
                continue;
            }
            String id = next.id().substring(0, next.id().length() - END.length());
            int last = joined.size() - 1;
            boolean present = last >= 0
                    && joined.get(last).id().equals(id)
                    && joined.get(last).service().equals(next.service());
            ServiceInstance of = present
                    ? joined.remove(last)
                    : new ServiceInstance(
                            next.service(),
                            id,
                            next.address(),
                            next.port(),
                            next.metadata(),
                            "",
                            0,
                            Health.CRITICAL,
                            ABSENT);
            joined.add(of.inMaintenance(next.reason()));
        }
        return joined;
    }
}
