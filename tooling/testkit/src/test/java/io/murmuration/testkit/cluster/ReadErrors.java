package io.murmuration.testkit.cluster;

import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Faults of a disk that {@link MemoryDirectory} does not offer to its users. */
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

    /** Runs a fault as a folder is created. Work on files takes no time in which a test could. */
    static void atCreation(MemoryDirectory directory, String folder, Runnable fault)
            throws ReflectiveOperationException {
        @SuppressWarnings("serial") // never stored
        Map<Object, Object> watched = new TreeMap<>(folders(directory)) {
            @Override
            public Object computeIfAbsent(Object name, Function<? super Object, ?> create) {
                if (name.equals(folder) && !containsKey(name)) {
                    fault.run();
                }
                return super.computeIfAbsent(name, create);
            }
        };
        set(field(directory, "place"), "folders", watched);
    }

    /** Lets a log take entries, as into a prepared segment, but no further snapshot. */
    static void refuseSnapshots(MemoryDirectory directory, String group) throws ReflectiveOperationException {
        MemoryDisk log = logOf(directory, group);
        @SuppressWarnings("serial") // never stored
        Map<Object, Object> full = new TreeMap<>((Map<?, ?>) field(log, "files")) {
            @Override
            public Object put(Object name, Object body) {
                if (name.toString().startsWith("snapshot-")) {
                    throw new UncheckedIOException(new IOException("No space left on device"));
                }
                return super.put(name, body);
            }
        };
        set(log, "files", full);
    }

    private static void set(Object owner, String name, Object value) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        field.set(owner, value);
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
