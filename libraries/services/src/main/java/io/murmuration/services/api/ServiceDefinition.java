package io.murmuration.services.api;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is registered: where a program offers a service, and how its health is checked.
 *
 * @param service name of the service: 1 to 128 characters, without slashes and control
 *     characters. DNS finds names of up to 63 letters, digits and hyphens
 * @param id distinguishes instances of the service, 1 to 128 visible ASCII characters; empty = made
 *     of the node's name, or of the address, and the port
 * @param address a host name or IP address; empty = that of the node which registers it
 * @param port 1 to 65535; 0 = it has none
 * @param metadata what clients need to know besides, such as a version; at most {@value
 *     #METADATA_BYTES} bytes. {@code zone} has a meaning for balancing
 * @param checks at most {@value #CHECKS}; without any, the instance is passing
 * @param tags texts by which tools such as Prometheus and Traefik select and configure instances;
 *     at most {@value #TAGS}, of {@value #TAG_BYTES} bytes together
 */
public record ServiceDefinition(
        String service,
        String id,
        String address,
        int port,
        Map<String, String> metadata,
        List<Check> checks,
        List<String> tags) {

    /** The most bytes of all keys and values of the metadata, in UTF-8. */
    public static final int METADATA_BYTES = 4_096;

    /** The most checks of an instance. */
    public static final int CHECKS = 16;

    /** The most tags of an instance. */
    public static final int TAGS = 256;

    /** The most bytes of all tags of an instance, in UTF-8. */
    public static final int TAG_BYTES = 16_384;

    private static final int TEXT_CHARACTERS = 128;

    public ServiceDefinition {
        checkedName(service);
        require(isVisible(id), "the id of an instance has up to 128 visible ASCII characters: '" + id + "'");
        require(
                isVisible(address) && address.chars().noneMatch(c -> c == '/' || c == '[' || c == ']'),
                "the address of an instance must be a host name or an IP address without a port: '" + address + "'");
        require(
                port >= 0 && port <= 65_535,
                "the port of an instance must be from 1 to 65535, or 0 for none, not " + port);
        require(
                port != 0 || checks.stream().noneMatch(ServiceDefinition::connects),
                "an instance without a port cannot have an HTTP or TCP check");
        SortedMap<String, String> sorted = new TreeMap<>(metadata);
        int bytes = 0;
        for (Map.Entry<String, String> entry : sorted.entrySet()) {
            String both = entry.getKey() + entry.getValue();
            require(!entry.getKey().isEmpty(), "a key of the metadata is empty");
            require(
                    StandardCharsets.UTF_8.newEncoder().canEncode(both),
                    "the metadata '" + entry.getKey() + "' contains an unpaired surrogate");
            bytes += both.getBytes(StandardCharsets.UTF_8).length;
        }
        require(
                bytes <= METADATA_BYTES,
                "the metadata takes " + bytes + " bytes, at most " + METADATA_BYTES + " are allowed");
        require(checks.size() <= CHECKS, "an instance has at most " + CHECKS + " checks, not " + checks.size());
        metadata = Collections.unmodifiableSortedMap(sorted);
        checks = List.copyOf(checks);
        tags = checkedTags(tags);
    }

    /** Makes a definition without tags. */
    public ServiceDefinition(
            String service, String id, String address, int port, Map<String, String> metadata, List<Check> checks) {
        this(service, id, address, port, metadata, checks, List.of());
    }

    private static boolean connects(Check check) {
        return check.kind() == Check.Kind.HTTP || check.kind() == Check.Kind.TCP;
    }

    private static List<String> checkedTags(List<String> tags) {
        require(tags.size() <= TAGS, "an instance has at most " + TAGS + " tags, not " + tags.size());
        long bytes = 0;
        for (String tag : tags) {
            require(StandardCharsets.UTF_8.newEncoder().canEncode(tag), "a tag contains an unpaired surrogate");
            bytes += tag.getBytes(StandardCharsets.UTF_8).length;
        }
        require(bytes <= TAG_BYTES, "the tags take " + bytes + " bytes, at most " + TAG_BYTES + " are allowed");
        return List.copyOf(tags);
    }

    /** Returns an instance of {@code service} at this port of this node's address. */
    public static ServiceDefinition of(String service, int port) {
        return new ServiceDefinition(service, "", "", port, Collections.emptyMap(), List.of());
    }

    /** Returns this definition with an id. */
    public ServiceDefinition as(String newId) {
        return new ServiceDefinition(service, newId, address, port, metadata, checks, tags);
    }

    /** Returns this definition with a host name or IP address. */
    public ServiceDefinition at(String newAddress) {
        return new ServiceDefinition(service, id, newAddress, port, metadata, checks, tags);
    }

    /** Returns this definition with {@code key} set in the metadata. */
    public ServiceDefinition with(String key, String value) {
        Map<String, String> more = new TreeMap<>(metadata);
        more.put(key, value);
        return new ServiceDefinition(service, id, address, port, more, checks, tags);
    }

    /** Returns this definition with one more check. */
    public ServiceDefinition with(Check check) {
        List<Check> more = new ArrayList<>(checks);
        more.add(check);
        return new ServiceDefinition(service, id, address, port, metadata, more, tags);
    }

    /** Returns this definition with more tags. */
    public ServiceDefinition tagged(String... moreTags) {
        List<String> more = new ArrayList<>(tags);
        more.addAll(List.of(moreTags));
        return new ServiceDefinition(service, id, address, port, metadata, checks, more);
    }

    /**
     * Returns {@code service}.
     *
     * @throws IllegalArgumentException if no service can have this name
     */
    public static String checkedName(String service) {
        boolean allowed = service.codePoints()
                .noneMatch(c -> c == '/' || Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
        require(
                allowed && !service.isBlank() && service.length() <= TEXT_CHARACTERS,
                "the name of a service has 1 to 128 characters, without slashes and control characters: '" + service
                        + "'");
        return service;
    }

    private static boolean isVisible(String text) {
        return text.length() <= TEXT_CHARACTERS && text.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
