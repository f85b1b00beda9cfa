package io.murmuration.testkit.cluster;

import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.MemoryDisk;
import java.lang.reflect.Field;
import java.util.Map;

/** A fault of a disk that {@link MemoryDirectory} does not offer to its users. */
final class ReadErrors {

    private ReadErrors() {}

    /** Keeps the identity of a log listed, but fails to open it. Returns the repair. */
    static Runnable in(MemoryDirectory directory, String group) throws ReflectiveOperationException {
        return hide((Map<?, ?>) field(logOf(directory, group), "files"));
    }

    static MemoryDisk logOf(MemoryDirectory directory, String group) throws ReflectiveOperationException {
        return (MemoryDisk) folders(directory).get("groups/" + group);
    }

    /** Returns a live view of the folders, by their names. */
    static Map<?, ?> folders(MemoryDirectory directory) throws ReflectiveOperationException {
        return (Map<?, ?>) field(field(directory, "place"), "folders");
    }

    private static <K, V> Runnable hide(Map<K, V> files) {
        K name = files.keySet().stream().filter("identity"::equals).findAny().orElseThrow();
        V body = files.put(name, null);
        return () -> files.put(name, body);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
