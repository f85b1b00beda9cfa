package io.murmuration.services.api;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An instance of a service, as the catalogue has it.
 *
 * @param service name of the service
 * @param id unique among the instances of the service
 * @param address host name or IP address
 * @param port 1 to 65535; 0 = it has none
 * @param metadata sorted by key
 * @param node name of the member on whose machine it runs; empty = on none
 * @param uid of the member's process, if the instance lives in that process; else 0
 * @param health as the last change left it
 * @param reason why its health has changed last, at most {@value #REASON_CHARACTERS} characters
 * @param maintenance why an operator keeps it out of rotation; empty = no maintenance
 * @param tags in the order in which they were registered
 */
public record ServiceInstance(
        String service,
        String id,
        String address,
        int port,
        Map<String, String> metadata,
        String node,
        long uid,
        Health health,
        String reason,
        String maintenance,
        List<String> tags) {

    /** The most characters of a reason. */
    public static final int REASON_CHARACTERS = 256;

    public ServiceInstance {
        metadata = Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
        reason = shortened(reason);
        maintenance = shortened(maintenance);
        tags = List.copyOf(tags);
    }

    /** Makes an instance without tags. */
    public ServiceInstance(
            String service,
            String id,
            String address,
            int port,
            Map<String, String> metadata,
            String node,
            long uid,
            Health health,
            String reason,
            String maintenance) {
        this(service, id, address, port, metadata, node, uid, health, reason, maintenance, List.of());
    }

    /** Makes an instance without tags that is not in maintenance. */
    public ServiceInstance(
            String service,
            String id,
            String address,
            int port,
            Map<String, String> metadata,
            String node,
            long uid,
            Health health,
            String reason) {
        this(service, id, address, port, metadata, node, uid, health, reason, "");
    }

    /** Returns {@code text} in one line, without what is beyond the limit. */
    private static String shortened(String text) {
        StringBuilder line = new StringBuilder();
        int at = 0;
        while (at < text.length() && line.length() < REASON_CHARACTERS - 1) {
            int next = text.codePointAt(at);
            boolean hidden = Character.isISOControl(next) || (next >= 0xd800 && next <= 0xdfff);
            line.appendCodePoint(hidden ? ' ' : next);
            at += Character.charCount(next);
        }
        return line.toString().strip();
    }

    /** Returns its zone: {@code zone} of the metadata, or an empty text. */
    public String zone() {
        return metadata.getOrDefault("zone", "");
    }

    /**
     * Returns whether clients may use it, as far as its checks and operators say: it is neither
     * critical nor in maintenance.
     */
    public boolean isUsable() {
        return health != Health.CRITICAL && maintenance.isEmpty();
    }

    /** Returns this instance with another health. */
    public ServiceInstance with(Health newHealth, String newReason) {
        return new ServiceInstance(
                service, id, address, port, metadata, node, uid, newHealth, newReason, maintenance, tags);
    }

    /** Returns this instance in maintenance; for an empty reason, without. */
    public ServiceInstance inMaintenance(String why) {
        return new ServiceInstance(service, id, address, port, metadata, node, uid, health, reason, why, tags);
    }
}
