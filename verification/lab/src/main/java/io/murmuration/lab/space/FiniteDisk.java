package io.murmuration.lab.space;

import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.MemoryDisk;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.lab.simulation.Tally;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A directory in memory on a disk of a fixed size, which other programs can fill. A deleted file
 * keeps its space while it is open. A write that fails for lack of space may leave any part.
 */
final class FiniteDisk implements Disk {

    /** The space that a file takes. */
    private final class Extent {
        long bytes;

        /** Its name, and each handle. */
        int links = 1;

        void resize(long to) {
            takenBytes += to - bytes;
            hiddenBytes += deleted ? to - bytes : 0;
            bytes = to;
        }

        boolean deleted;

        void delete() {
            deleted = true;
            hiddenBytes += bytes;
            unlink();
        }

        void unlink() {
            if (--links == 0) {
                resize(0);
            }
        }
    }

    final long capacityBytes;

    private final MemoryDisk files = new MemoryDisk("space");
    private final Map<String, Extent> extents = new TreeMap<>();
    private final boolean copiesOnWrite;
    private final SplittableRandom random;
    private final Tally tally;
    private long takenBytes;
    private long hiddenBytes;
    private long foreignBytes;

    FiniteDisk(long capacityBytes, boolean copiesOnWrite, SplittableRandom random, Tally tally) {
        this.capacityBytes = capacityBytes;
        this.copiesOnWrite = copiesOnWrite;
        this.random = random;
        this.tally = tally;
    }

    /** Another program takes space, or frees it if {@code bytes} is negative. */
    void addForeign(long bytes) {
        foreignBytes += bytes;
    }

    /** The process has ended, which closes its files. */
    void crash() {
        extents.values().forEach(extent -> extent.links = 1);
        takenBytes -= hiddenBytes;
        hiddenBytes = 0;
        files.close();
    }

    /** Returns the size of the files whose names end like this. */
    long bytesOf(String ending) {
        return extents.entrySet().stream()
                .filter(file -> file.getKey().endsWith(ending))
                .mapToLong(file -> file.getValue().bytes)
                .sum();
    }

    @Override
    public long freeBytes() {
        return Math.max(0, capacityBytes - takenBytes - foreignBytes);
    }

    /** Returns the size of the files that are deleted and still open. */
    long hiddenBytes() {
        return hiddenBytes;
    }

    @Override
    public DiskSpace space() {
        return new DiskSpace(freeBytes(), takenBytes - hiddenBytes);
    }

    private static IOException full() {
        return new IOException("No space left on device");
    }

    @Override
    public File create(String name, long sizeBytes) throws IOException {
        if (freeBytes() < Math.max(1, sizeBytes)) {
            throw full();
        }
        Extent extent = new Extent();
        extent.resize(sizeBytes);
        link(name, extent);
        return new Handle(files.create(name, sizeBytes), extent);
    }

    private void link(String name, Extent extent) {
        Extent replaced = extents.put(name, extent);
        if (replaced != null) {
            replaced.delete();
        }
    }

    @Override
    public File open(String name, boolean forWriting) throws IOException {
        return new Handle(files.open(name, forWriting), Objects.requireNonNull(extents.get(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.rename(from, to);
        link(to, Objects.requireNonNull(extents.remove(from)));
    }

    @Override
    public void delete(String name) throws IOException {
        files.delete(name);
        Objects.requireNonNull(extents.remove(name)).delete();
    }

    @Override
    public String place() {
        return files.place();
    }

    @Override
    public List<String> list() {
        return files.list();
    }

    @Override
    public void syncDirectory() {
        files.syncDirectory();
    }

    @Override
    public boolean lock(String name) {
        return files.lock(name);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void close() {
        files.close();
    }

    @Override
    public String toString() {
        return "disk of " + capacityBytes + " bytes: " + bytesOf(".log") + " in segments, " + bytesOf(".snap")
                + " in snapshots, " + bytesOf(".tmp") + " unfinished, " + hiddenBytes + " deleted, " + freeBytes()
                + " free";
    }

    private final class Handle implements File {
        private final File file;
        private final Extent extent;
        private boolean closed;

        Handle(File file, Extent extent) {
            this.file = file;
            this.extent = extent;
            extent.links++;
        }

        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            long within = Math.min(bytes.remaining(), extent.bytes - position);
            boolean fits = bytes.remaining() - (copiesOnWrite ? 0 : within) <= freeBytes();
            if (!fits) {
                // All of it may be there, if it is the sync that fails.
                int most = (int) Math.max(0, Math.min(bytes.remaining(), extent.bytes + freeBytes() - position));
                bytes.limit(bytes.position() + (random.nextBoolean() ? most : random.nextInt(most + 1)));
                tally.add(Count.TORN_WRITES, within > 0 ? 1 : 0);
            }
            file.write(position, bytes);
            extent.resize(file.sizeBytes());
            if (!fits) {
                throw full();
            }
        }

        @Override
        public void writeDurably(long position, ByteBuffer bytes) throws IOException {
            write(position, bytes);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
            extent.resize(file.sizeBytes());
        }

        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long sizeBytes() {
            return extent.bytes;
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return file.read(position, into);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                extent.unlink();
            }
        }
    }
}
