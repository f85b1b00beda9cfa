package io.murmuration.lab.deploy;

import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.backup.TransientBackups;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An arbiter that all instances share. It never fails; {@link ArbiterLink} does. */
final class MemoryArbiter implements Arbiter {

    static final String RECORD = "record";

    final TransientBackups backups = newBackups();

    /** What the record says now; null while there is none. */
    @Nullable
    ClusterRecord record;

    private final Consumer<ClusterRecord> swapped;
    private final Map<String, byte[]> files = new TreeMap<>();
    private final LongSupplier clock;
    private final NavigableMap<Long, Stored> history = new TreeMap<>();
    private Optional<Stored> stored = Optional.empty();
    private long versions;

    MemoryArbiter(Consumer<ClusterRecord> swapped, LongSupplier clock) {
        this.swapped = swapped;
        this.clock = clock;
    }

    /** Returns the backups for one node, which keeps what it knows of the record there. */
    TransientBackups newBackups() {
        return new TransientBackups(this, "simulated", 3);
    }

    /** Takes the record and the files of another arbiter. No two arbiters share a version. */
    void copy(MemoryArbiter other) {
        stored = other.stored.map(each -> new Stored("copy of " + each.version(), each.bytes()));
        record = other.record;
        files.putAll(other.files);
    }

    /** Returns the record as a copy shows it that lags by this time. */
    Optional<Stored> before(long nanos) {
        return Optional.ofNullable(history.floorEntry(clock.getAsLong() - nanos))
                .map(Map.Entry::getValue);
    }

    @Override
    public Optional<Stored> read(String name) {
        return stored;
    }

    @Override
    public Optional<String> swap(String name, @Nullable String expected, byte[] bytes) {
        if (!Objects.equals(expected, stored.map(Stored::version).orElse(null))) {
            return Optional.empty();
        }
        stored = Optional.of(new Stored("v" + ++versions, bytes));
        history.put(clock.getAsLong(), stored.orElseThrow());
        record = ClusterRecord.decode(bytes);
        swapped.accept(record);
        return stored.map(Stored::version);
    }

    @Override
    public void put(String file, Content content) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        content.writeTo(out);
        files.put(file, out.toByteArray());
    }

    byte[] bytesOf(String file) {
        return Objects.requireNonNull(files.get(file));
    }

    void importBackup(byte[] backup) {
        files.put(backups.prefix() + "import.backup", backup);
    }

    @Override
    public InputStream get(String file) throws IOException {
        byte[] bytes = files.get(file);
        if (bytes == null) {
            throw new NoSuchFileException(file);
        }
        return new ByteArrayInputStream(bytes);
    }

    @Override
    public void delete(String file) {
        files.remove(file);
    }

    @Override
    public List<String> list(String prefix) {
        return files.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    @Override
    public String locate(String file) {
        return file;
    }

    @Override
    public void close() {
        // It outlives its clients.
    }

    @Override
    public String toString() {
        return "memory";
    }
}
