package io.murmuration.membership.internal.record;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files with the record of one node: for each core a ring of parts, {@code CORE-N.rec}. A part
 * with an incident, and the one before it, are kept longer, as {@code CORE-N.incident.rec}.
 *
 * <p>One thread writes. Nobody waits for it: what it cannot take is dropped and counted, and the
 * core concerned begins a new part. Thread-safe.
 */
public final class RecordFolder {

    /** The first bytes of each file. The last one is the version of the format. */
    static final byte[] MAGIC = {'M', 'U', 'R', 'M', 'R', 'E', 'C', 1};

    /** The share of a part in the limit of a ring. */
    static final int PARTS = 8;

    /** Limit of files. A process that starts again and again leaves many small ones. */
    static final int MAX_FILES = 256;

    private static final int MAX_WAITING = 256;
    private static final int DIGITS = 6;
    private static final Pattern NAME = Pattern.compile("(.+)-(\\d{6,18})(\\.incident)?\\.rec");
    private static final Logger LOG = LoggerFactory.getLogger(RecordFolder.class);

    private final Path folder;
    private final boolean shared;
    private final long ringBytes;
    private final RecordClock clock;
    private final AtomicLong dropped = new AtomicLong();
    private final @Nullable ThreadPoolExecutor writer;
    /** The open files; only the writer uses them. */
    private final Map<RecordHead.Core, Part> open = new HashMap<>();

    /** The cores that have had a part; only the writer uses them. */
    private final Set<RecordHead.Core> begun = new HashSet<>();

    /** The cores whose present part could not be written to its end. */
    private final Set<RecordHead.Core> failed = ConcurrentHashMap.newKeySet();

    private Creation creation = RecordFolder::create;
    private boolean warned;

    /** Creates a file. */
    @FunctionalInterface
    interface Creation {

        OutputStream create(Path file) throws IOException;
    }

    private record Part(long number, Path file, OutputStream out) {}

    private RecordFolder(
            Path folder, boolean shared, long ringBytes, RecordClock clock, @Nullable ThreadPoolExecutor writer) {
        this.folder = folder;
        this.shared = shared;
        this.clock = clock;
        this.ringBytes = ringBytes;
        this.writer = writer;
    }

    /**
     * Returns a folder with a thread of its own. It is created when the first part is written.
     *
     * @param shared whether other nodes may use it, too: then each has a folder of its name in it
     * @param ringBytes limit of the files of one core
     */
    public static RecordFolder at(Path folder, boolean shared, long ringBytes, RecordClock clock) {
        ThreadPoolExecutor writer =
                new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), task -> {
                    Thread thread = new Thread(task, "murmuration-record");
                    thread.setDaemon(true);
                    return thread;
                });
        writer.allowCoreThreadTimeOut(true);
        return new RecordFolder(folder, shared, ringBytes, clock, writer);
    }

    /** Returns a folder that callers write by themselves, for simulations: nothing is dropped. */
    public static RecordFolder written(Path folder, long ringBytes, RecordClock clock) {
        return written(folder, false, ringBytes, clock);
    }

    static RecordFolder written(Path folder, boolean shared, long ringBytes, RecordClock clock) {
        return new RecordFolder(folder, shared, ringBytes, clock, null);
    }

    /** Creates files in another way, for tests. */
    void createBy(Creation other) {
        creation = other;
    }

    /**
     * Returns the size from which on a part is full.
     *
     * @param stateBytes size of the state at its beginning; at least as much follows
     */
    long partBytes(long stateBytes) {
        return Math.max(ringBytes / PARTS, 2 * stateBytes);
    }

    /** Returns the largest state that a part can begin with. */
    long mostStateBytes() {
        return ringBytes / 4;
    }

    RecordClock clock() {
        return clock;
    }

    /** Returns how many blocks were not written, because the disk was full or too slow. */
    public long dropped() {
        return dropped.get();
    }

    /** Begins a part of the record of {@code core}. Returns false if that fails. */
    boolean begin(RecordHead.Core core, byte[] first) {
        failed.remove(core);
        return offer(core, () -> {
            close(core);
            Path own = folderOf(core);
            Files.createDirectories(own);
            NavigableMap<Long, Path> parts = partsOf(core);
            // The process before this one may have ended by an incident.
            if (begun.add(core) && !parts.isEmpty()) {
                keep(parts.lastEntry().getValue());
            }
            // A part ends with a whole block, and may be a little larger than it should be.
            removeOld(core, ringBytes - partBytes(first.length) * 5 / 4);
            long number = parts.isEmpty() ? 1 : parts.lastKey() + 1;
            Path file = own.resolve(name(core, number));
            OutputStream out = creation.create(file);
            try {
                out.write(MAGIC);
                block(out, first);
            } catch (IOException e) {
                out.close();
                Files.delete(file);
                throw e;
            }
            open.put(core, new Part(number, file, out));
        });
    }

    /** Creates a file that only its owner can read: it has the state of random generators. */
    private static OutputStream create(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(file);
        }
        return Files.newOutputStream(file);
    }

    /**
     * Adds a block to the present part of {@code core}. Returns false if that fails, or has failed
     * before: then the part has ended.
     */
    boolean add(RecordHead.Core core, byte[] block) {
        return !failed.contains(core)
                && offer(core, () -> {
                    Part part = open.get(core);
                    if (part == null || failed.contains(core)) {
                        return;
                    }
                    if (Files.notExists(part.file) && Files.notExists(kept(part.file))) {
                        // It was moved, as by a recovery. The next part makes a new file.
                        failed.add(core);
                        dropped.incrementAndGet();
                    } else {
                        block(part.out, block);
                    }
                });
    }

    /** Keeps the present part of {@code core}, and the one before it, longer than others. */
    void incident(RecordHead.Core core) {
        offer(core, () -> {
            Part part = open.get(core);
            if (part != null) {
                NavigableMap<Long, Path> parts = partsOf(core);
                for (Path each : parts.subMap(part.number - 1, part.number + 1).values()) {
                    keep(each);
                }
            }
        });
    }

    /** Writes everything that waits and closes the files, for at most a second. */
    public void close() {
        if (writer == null) {
            List.copyOf(open.keySet()).forEach(this::close);
            return;
        }
        try {
            writer.execute(() -> List.copyOf(open.keySet()).forEach(this::close));
        } catch (RejectedExecutionException full) {
            dropped.incrementAndGet();
        }
        writer.shutdown();
        try {
            if (!writer.awaitTermination(1, TimeUnit.SECONDS)) {
                LOG.debug("record not complete: folder={}", folder);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private boolean offer(RecordHead.Core core, Task task) {
        if (writer == null) {
            run(core, task);
            return true;
        }
        try {
            writer.execute(() -> run(core, task));
            return true;
        } catch (RejectedExecutionException full) {
            dropped.incrementAndGet();
            return false;
        }
    }

    private void run(RecordHead.Core core, Task task) {
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            failed.add(core);
            dropped.incrementAndGet();
            if (!warned) {
                warned = true;
                LOG.warn("record not written, the node is not affected: folder={} reason={}", folder, e.toString());
            }
        }
    }

    private void close(RecordHead.Core core) {
        Part part = open.remove(core);
        if (part != null) {
            try {
                part.out.close();
            } catch (IOException e) {
                LOG.debug("record not closed: folder={} reason={}", folder, e.toString());
            }
        }
    }

    private static void block(OutputStream out, byte[] content) throws IOException {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        ByteBuffer framed = ByteBuffer.allocate(2 * Integer.BYTES + content.length);
        out.write(framed.putInt(content.length)
                .putInt((int) checksum.getValue())
                .put(content)
                .array());
    }

    private Path folderOf(RecordHead.Core core) {
        if (!shared) {
            return folder;
        }
        String name = URLEncoder.encode(core.node(), StandardCharsets.UTF_8).replace("*", "%2A");
        return folder.resolve(name.startsWith(".") ? "%2E" + name.substring(1) : name);
    }

    private static String name(RecordHead.Core core, long number) {
        String digits = Long.toString(number);
        return core.name() + "-" + "0".repeat(Math.max(0, DIGITS - digits.length())) + digits + ".rec";
    }

    private NavigableMap<Long, Path> partsOf(RecordHead.Core core) throws IOException {
        TreeMap<Long, Path> parts = new TreeMap<>();
        try (Stream<Path> files = Files.list(folderOf(core))) {
            files.forEach(file -> {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                if (name.matches() && name.group(1).equals(core.name())) {
                    parts.put(Long.parseLong(name.group(2)), file);
                }
            });
        }
        return parts;
    }

    /** Returns the number of a part; 0 if the file has another name. */
    static long numberOf(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        return name.matches() ? Long.parseLong(name.group(2)) : 0;
    }

    private static boolean isKept(Path part) {
        return part.toString().endsWith(".incident.rec");
    }

    /** Returns the name of a part with an incident. */
    static Path kept(Path part) {
        return part.resolveSibling(String.valueOf(part.getFileName()).replaceFirst("\\.rec$", ".incident.rec"));
    }

    private static void keep(Path part) throws IOException {
        if (!isKept(part)) {
            Files.move(part, kept(part));
        }
    }

    /**
     * Removes the oldest parts, so that the others have {@code most} bytes at most. Those without
     * an incident go as soon as newer ones have the size of a part.
     */
    private void removeOld(RecordHead.Core core, long most) throws IOException {
        long bytes = 0;
        int files = 1;
        for (Path part : partsOf(core).descendingMap().values()) {
            boolean isNew = bytes < ringBytes / PARTS;
            long size = Files.size(part);
            if ((isKept(part) || isNew) && bytes + size <= most && files < MAX_FILES) {
                bytes += size;
                files++;
            } else {
                Files.deleteIfExists(part);
            }
        }
    }
}
