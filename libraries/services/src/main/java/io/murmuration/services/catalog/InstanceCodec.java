package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How the store keeps an instance: under the key {@code /_services/NAME/ID}. The value is
 * big-endian: format number (1 byte), health (1 byte), port (2 bytes), uid (8 bytes), node,
 * address, reason, the number of metadata entries (2 bytes), and each with key and value. Texts are
 * UTF-8 behind their length in 2 bytes. If there are tags or details, the number of tags (2 bytes),
 * the tags and the details follow. Releases without tags do not read that far.
 */
public final class InstanceCodec {

    /** The prefix of the keys of all instances. */
    public static final String ROOT = "/_services/";

    private static final int FORM = 1;
    private static final List<Health> HEALTH = List.of(Health.values());

    /**
     * What a value holds.
     *
     * @param details what Consul's port keeps beside an instance, such as its single checks;
     *     usually empty
     */
    public record Stored(ServiceInstance instance, Bytes details) {}

    private InstanceCodec() {}

    /** Returns the prefix of the keys of one service; of all services for an empty name. */
    public static Bytes prefix(String service) {
        return Bytes.of(service.isEmpty() ? ROOT : ROOT + service + "/");
    }

    /** Returns the key of an instance. */
    public static Bytes key(String service, String id) {
        return Bytes.of(ROOT + service + "/" + id);
    }

    /** Encodes everything except what the key says. */
    public static Bytes encode(ServiceInstance instance) {
        return encode(instance, Bytes.EMPTY);
    }

    /** Does the same, and adds {@link Stored#details}. */
    public static Bytes encode(ServiceInstance instance, Bytes details) {
        List<String> entries = new ArrayList<>();
        instance.metadata().forEach((key, value) -> entries.addAll(List.of(key, value)));
        byte[] head = texts(List.of(instance.node(), instance.address(), instance.reason()));
        byte[] metadata = texts(entries);
        byte[] tags = texts(instance.tags());
        boolean more = !instance.tags().isEmpty() || !details.isEmpty();
        ByteBuffer out =
                ByteBuffer.allocate(14 + head.length + metadata.length + (more ? 2 + tags.length + details.size() : 0));
        out.put((byte) FORM).put((byte) HEALTH.indexOf(instance.health()));
        out.putShort((short) instance.port()).putLong(instance.uid()).put(head);
        out.putShort((short) instance.metadata().size()).put(metadata);
        if (more) {
            out.putShort((short) instance.tags().size()).put(tags).put(details.toArray());
        }
        return Bytes.wrap(out.array());
    }

    private static byte[] texts(List<String> texts) {
        List<byte[]> encoded = texts.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
        ByteBuffer out = ByteBuffer.allocate(
                encoded.stream().mapToInt(text -> 2 + text.length).sum());
        encoded.forEach(text -> out.putShort((short) text.length).put(text));
        return out.array();
    }

    /**
     * Decodes an entry of the store.
     *
     * @throws IllegalArgumentException if it is damaged or from a newer release
     */
    public static ServiceInstance decode(Bytes key, Bytes value) {
        return stored(key, value).instance();
    }

    /** Does the same, with the details. */
    public static Stored stored(Bytes key, Bytes value) {
        String path = key.utf8();
        int slash = path.indexOf('/', ROOT.length());
        if (!path.startsWith(ROOT) || slash < 0) {
            throw new IllegalArgumentException("not the key of an instance: '" + path + "'");
        }
        try {
            return read(
                    path.substring(ROOT.length(), slash), path.substring(slash + 1), ByteBuffer.wrap(value.toArray()));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the instance '" + path + "' is damaged", e);
        }
    }

    private static Stored read(String service, String id, ByteBuffer in) {
        int form = in.get();
        if (form != FORM) {
            throw new IllegalArgumentException("the instance '" + id + "' of '" + service + "' has format " + form
                    + ": this release reads format " + FORM);
        }
        Health health = HEALTH.get(in.get());
        int port = in.getShort() & 0xffff;
        long uid = in.getLong();
        String node = text(in);
        String address = text(in);
        String reason = text(in);
        Map<String, String> metadata = new TreeMap<>();
        for (int left = in.getShort() & 0xffff; left > 0; left--) {
            metadata.put(text(in), text(in));
        }
        List<String> tags = new ArrayList<>();
        for (int left = in.hasRemaining() ? in.getShort() & 0xffff : 0; left > 0; left--) {
            tags.add(text(in));
        }
        byte[] details = new byte[in.remaining()];
        in.get(details);
        return new Stored(
                new ServiceInstance(service, id, address, port, metadata, node, uid, health, reason, "", tags),
                Bytes.wrap(details));
    }

    private static String text(ByteBuffer in) {
        int length = in.getShort() & 0xffff;
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
