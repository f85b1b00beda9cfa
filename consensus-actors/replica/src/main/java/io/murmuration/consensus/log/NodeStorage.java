package io.murmuration.consensus.log;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The folders with the durable state of a node. */
interface NodeStorage {

    String ASIDE = "aside-";

    /** Returns the top folder, with the lock and the marker files. */
    Disk top();

    /** Returns a folder, such as {@code groups/store}; creates it durably if it is missing. */
    Disk folder(String name) throws IOException;

    boolean has(String folder) throws IOException;

    /** Returns the names of the folders in the top folder, and possibly of its files. */
    List<String> names() throws IOException;

    /** Returns the names of what is in the folder, sorted. */
    List<String> namesIn(String folder) throws IOException;

    /**
     * Moves a folder, with its whole name, into another one, durably. Creates that one if it is
     * missing.
     */
    void move(String folder, String into) throws IOException;

    /** Moves a folder out of another one, and removes that one if it is empty then. */
    void moveOut(String folder, String from) throws IOException;

    /** Removes a folder if it is empty, and then its parents that are. */
    void removeEmpty(String folder) throws IOException;

    /** Deletes a folder, and all that is in it. */
    void delete(String folder) throws IOException;

    /** Returns the folders of files that were set aside, oldest first. Numbers may be missing. */
    default List<String> asides() throws IOException {
        return names().stream()
                .filter(name -> name.matches(ASIDE + "[1-9][0-9]*"))
                .sorted(Comparator.comparing(NodeStorage::numberOf))
                .toList();
    }

    /** Returns the last of them, which need not exist. */
    default String lastAside() throws IOException {
        return asides().stream().reduce(ASIDE + 1, (older, newer) -> newer);
    }

    default String nextAside() throws IOException {
        return ASIDE + (asides().isEmpty() ? BigInteger.ZERO : numberOf(lastAside())).add(BigInteger.ONE);
    }

    private static BigInteger numberOf(String aside) {
        return new BigInteger(aside.substring(ASIDE.length()));
    }

    /** A directory of the file system. */
    final class Real implements NodeStorage {
        final Path directory;
        private final RealDisk top;

        Real(Path directory) throws IOException {
            this.directory = directory;
            top = RealDisk.create(directory);
        }

        @Override
        public Disk top() {
            return top;
        }

        @Override
        public Disk folder(String name) throws IOException {
            return RealDisk.create(directory.resolve(name));
        }

        @Override
        public boolean has(String folder) throws IOException {
            try {
                // Files.exists would take a read error for a missing folder.
                Files.readAttributes(directory.resolve(folder), BasicFileAttributes.class);
                return true;
            } catch (NoSuchFileException e) {
                return false;
            } catch (IOException e) {
                // An operator may have packed an old folder into a file, or taken it over.
                Path outer = directory.resolve(folder.split("/", 2)[0]);
                if (folder.contains("/") && (e instanceof AccessDeniedException || Files.isRegularFile(outer))) {
                    return false;
                }
                throw e;
            }
        }

        @Override
        public List<String> names() throws IOException {
            return top.list();
        }

        @Override
        public List<String> namesIn(String folder) throws IOException {
            return new RealDisk(directory.resolve(folder)).list();
        }

        @Override
        public void move(String folder, String into) throws IOException {
            move(directory.resolve(folder), directory.resolve(into).resolve(folder));
        }

        @Override
        public void moveOut(String folder, String from) throws IOException {
            move(directory.resolve(from).resolve(folder), directory.resolve(folder));
            removeEmpty(from);
        }

        @Override
        public void removeEmpty(String folder) throws IOException {
            Path left = directory.resolve(folder);
            while (!left.equals(directory) && new RealDisk(left).list().isEmpty()) {
                Files.delete(left);
                left = Objects.requireNonNull(left.getParent());
            }
        }

        @Override
        public void delete(String folder) throws IOException {
            try (Stream<Path> all = Files.walk(directory.resolve(folder))) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }

        private static void move(Path from, Path to) throws IOException {
            RealDisk target = RealDisk.create(Objects.requireNonNull(to.getParent()));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            target.syncDirectory();
            new RealDisk(Objects.requireNonNull(from.getParent())).syncDirectory();
        }
    }

    /** Folders in memory. */
    final class Memory implements NodeStorage {
        private final String name;
        private final boolean isInHeap;
        private final MemoryDisk top;
        private final Map<String, MemoryDisk> folders = new TreeMap<>();
        private boolean full;

        /** @param isInHeap see {@link Disk#isInHeap} */
        Memory(String name, boolean isInHeap) {
            this(name, isInHeap, new MemoryDisk(name, isInHeap));
        }

        private Memory(String name, boolean isInHeap, MemoryDisk top) {
            this.name = name;
            this.isInHeap = isInHeap;
            this.top = top;
        }

        /** Sets whether every write fails. */
        synchronized void setFull(boolean fromNowOn) {
            full = fromNowOn;
            top.setFull(full);
            folders.values().forEach(each -> each.setFull(fromNowOn));
        }

        /** Returns a copy of the files, not open, with free space. */
        Memory copy() {
            Memory copy = new Memory(name, isInHeap, top.copy());
            folders.forEach((folder, disk) -> copy.folders.put(folder, disk.copy()));
            return copy;
        }

        @Override
        public Disk top() {
            return top;
        }

        @Override
        public synchronized MemoryDisk folder(String folder) {
            MemoryDisk disk = folders.computeIfAbsent(folder, key -> new MemoryDisk(name + "/" + key, isInHeap));
            if (full) {
                disk.setFull(true);
            }
            return disk;
        }

        @Override
        public boolean has(String folder) {
            return folders.keySet().stream().anyMatch(key -> isIn(key, folder));
        }

        @Override
        public synchronized List<String> names() {
            return folders.keySet().stream()
                    .map(key -> key.split("/", 2)[0])
                    .distinct()
                    .toList();
        }

        @Override
        public List<String> namesIn(String folder) {
            return folders.keySet().stream()
                    .filter(key -> key.startsWith(folder + "/"))
                    .map(key -> key.substring(folder.length() + 1))
                    .toList();
        }

        @Override
        public void move(String folder, String into) {
            for (String key : List.copyOf(folders.keySet())) {
                if (isIn(key, folder)) {
                    folders.put(into + "/" + key, folder(key));
                    folders.remove(key);
                }
            }
        }

        @Override
        public void moveOut(String folder, String from) {
            for (String key : List.copyOf(folders.keySet())) {
                if (isIn(key, from + "/" + folder)) {
                    folders.put(key.substring(from.length() + 1), folder(key));
                    folders.remove(key);
                }
            }
        }

        @Override
        public void removeEmpty(String folder) {
            folders.computeIfPresent(folder, (key, disk) -> disk.list().isEmpty() ? null : disk);
        }

        @Override
        public void delete(String folder) {
            folders.keySet().removeIf(key -> isIn(key, folder));
        }

        private static boolean isIn(String key, String folder) {
            return key.equals(folder) || key.startsWith(folder + "/");
        }
    }
}
