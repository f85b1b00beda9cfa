package io.murmuration.arbiter.jdbc;

import io.murmuration.arbiter.jdbc.Database.Session;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.arbiter.Leftover;
import io.murmuration.consensus.internal.arbiter.Parts;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An arbiter in three tables. A record is a row. A file is a row and rows of chunks, and is whole
 * once its row has their number. No transaction outlasts a statement, so a node that stalls holds
 * no lock.
 *
 * <p>Records have a connection that stays open, so that a busy pool delays no renewal. Files have
 * another if there is a data source. Each node takes that early, as it may write the final backup.
 */
final class JdbcArbiter implements Arbiter {

    /** What one statement writes or reads of a file. */
    private static final int PART_BYTES = 256 << 10;

    /** A database frees the space of deleted rows in the background. A write waits this long. */
    private static final int PAUSES_FOR_SPACE = 20;

    private static final long PAUSE_MILLIS = 250;
    private static final int READ_WAIT_SECONDS = 1;

    private final Database database;
    private final Session records;
    private final ReentrantLock turn = new ReentrantLock(true);
    private volatile boolean closed;

    JdbcArbiter(Database database) {
        this.database = database;
        this.records = database.session(Database.RECORD_SECONDS);
    }

    @Override
    public Optional<Stored> read(String record) throws IOException {
        database.note(Arbiters.checkName(record));
        if (!takesTurn(READ_WAIT_SECONDS)) {
            // An earlier call holds the shared connection, whose server may have gone.
            try (Session own = database.session(Database.RECORD_SECONDS)) {
                return read(own, record);
            }
        }
        try {
            Optional<Stored> found = read(records, record);
            database.prepareForFiles();
            return found;
        } finally {
            endTurn();
        }
    }

    private static Optional<Stored> read(Session session, String record) throws IOException {
        String sql = "SELECT version, content FROM murmuration_records WHERE name = ?";
        return session.query(sql, row -> new Stored(row.getString(1), row.getBytes(2)), record).stream()
                .findFirst();
    }

    @Override
    public Optional<String> swap(String record, @Nullable String expected, byte[] bytes) throws IOException {
        Arbiters.checkRecord(record, bytes);
        database.note(record);
        String version = UUID.randomUUID().toString();
        if (!takesTurn(Database.RECORD_SECONDS)) {
            throw database.failure("an earlier call still waits for its answer");
        }
        try {
            boolean done = expected == null
                    ? records.insert(
                            "INTO murmuration_records (name, version, content) VALUES (?, ?, ?)",
                            record,
                            version,
                            bytes)
                    : records.update(
                            "UPDATE murmuration_records SET version = ?, content = ? WHERE name = ? AND version = ?",
                            version,
                            bytes,
                            record,
                            expected);
            database.prepareForFiles();
            return done ? Optional.of(version) : Optional.empty();
        } finally {
            endTurn();
        }
    }

    private boolean takesTurn(int seconds) throws IOException {
        try {
            return turn.tryLock(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the arbiter " + database);
        }
    }

    private void endTurn() {
        turn.unlock();
        if (closed) {
            close();
        }
    }

    @Override
    public void hurry() {
        database.hurry();
    }

    /** A call that is under way closes the connection when it ends. */
    @Override
    public void close() {
        closed = true;
        database.close();
        if (turn.tryLock()) {
            try {
                records.close();
            } finally {
                turn.unlock();
            }
        }
    }

    @Override
    public void put(String file, Content content) throws IOException {
        database.note(Arbiters.checkName(file));
        try (Session session = database.session(Database.FILE_SECONDS)) {
            new Upload(session, file, content).store();
        }
    }

    /** A statement, which returns whether a row has changed. */
    @FunctionalInterface
    private interface Write {
        boolean run() throws IOException;
    }

    /** Writes one file. In a full database it makes room, and goes on with the same row. */
    private final class Upload {

        /**
         * Ids ascend, so that InnoDB appends each file. It would otherwise mix their pages, and
         * deleting old files would free no whole extent, without which it writes nothing.
         */
        private final String id =
                new UUID(System.currentTimeMillis(), UUID.randomUUID().getLeastSignificantBits()).toString();

        private final Session session;
        private final String file;
        private final Content content;
        private int chunks;

        /** Halves when a deletion frees too little, as a node that stops cannot wait long. */
        private int pausesPerFile = PAUSES_FOR_SPACE;

        Upload(Session session, String file, Content content) {
            this.session = session;
            this.file = file;
            this.content = content;
        }

        void store() throws IOException {
            deleteLeftovers(Leftover.FILES_KEPT);
            String row = "INTO murmuration_files (id, name, changed) VALUES (?, ?, ?)";
            write(() -> session.stage(session.dialect().insert(row), id, file, System.currentTimeMillis()));
            try {
                Parts.split(content, PART_BYTES, (place, bytes, length, last) -> add(place, bytes, length));
                if (!write(() -> session.update("UPDATE murmuration_files SET chunks = ? WHERE id = ?", chunks, id))) {
                    throw new IOException(locate(file) + " was deleted before it was whole: write it again");
                }
            } catch (IOException | RuntimeException e) {
                try {
                    deleteUnfinished(id);
                    if (e instanceof Database.Full) {
                        session.vacuum();
                    }
                } catch (IOException stays) {
                    e.addSuppressed(stays);
                }
                throw e;
            }
        }

        private void add(int part, byte[] bytes, int length) throws IOException {
            int rowBytes = session.dialect().rowBytes();
            StringJoiner rows = new StringJoiner(", ", "INTO murmuration_chunks (id, place, content) VALUES ", "");
            List<Object> values = new ArrayList<>();
            for (int from = 0; from == 0 || from < length; from += rowBytes) {
                rows.add("(?, ?, ?)");
                values.addAll(
                        List.of(id, chunks++, Arrays.copyOfRange(bytes, from, Math.min(length, from + rowBytes))));
            }
            write(() -> session.stage(session.dialect().insert(rows.toString()), values.toArray()));
            write(() -> session.stage(
                    "UPDATE murmuration_files SET changed = ? WHERE id = ?", System.currentTimeMillis(), id));
            if (part == 0) {
                session.prepareVacuum();
            }
        }

        private boolean write(Write write) throws IOException {
            try {
                return write.run();
            } catch (Database.Full full) {
                // What nobody can read goes before a whole file does.
                Optional<Boolean> result = repeat(write, deleteLeftovers(0) ? PAUSES_FOR_SPACE : 1);
                // One file may be too little: InnoDB counts its free space in whole megabytes.
                while (result.isEmpty() && content.makeRoom()) {
                    result = repeat(write, pausesPerFile);
                    pausesPerFile = result.isEmpty() ? Math.max(1, pausesPerFile / 2) : pausesPerFile;
                }
                if (result.isEmpty() && pausesPerFile < PAUSES_FOR_SPACE) {
                    result = repeat(write, PAUSES_FOR_SPACE);
                }
                return result.orElseThrow(() -> full);
            }
        }

        /** Returns empty if the database stays full. */
        private Optional<Boolean> repeat(Write write, int pauses) throws IOException {
            session.vacuum();
            for (int left = pauses; left > 0; left--) {
                pause();
                try {
                    return Optional.of(write.run());
                } catch (Database.Full still) {
                    // The caller reports the first failure.
                }
            }
            return Optional.empty();
        }

        private void pause() throws InterruptedIOException {
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for space in the arbiter " + database);
            }
        }

        /** Returns whether there were any. */
        private boolean deleteLeftovers(int kept) throws IOException {
            List<Leftover<String>> unfinished = session.query(
                    "SELECT id, name, changed FROM murmuration_files WHERE chunks IS NULL AND id <> ?",
                    row -> new Leftover<>(row.getString(1), row.getString(2), row.getLong(3)),
                    id);
            List<String> abandoned = Leftover.abandoned(unfinished, file, kept);
            for (String each : abandoned) {
                deleteUnfinished(each);
            }
            return !abandoned.isEmpty();
        }

        private void deleteUnfinished(String which) throws IOException {
            session.update(session.dialect().deleteFiles("id = ? AND chunks IS NULL"), which);
        }
    }

    private record Whole(String id, int chunks) {}

    @Override
    public InputStream get(String file) throws IOException {
        database.note(Arbiters.checkName(file));
        List<Whole> found;
        try (Session session = database.session(Database.FILE_SECONDS)) {
            found = session.query(
                    "SELECT id, chunks FROM murmuration_files WHERE name = ? AND chunks IS NOT NULL"
                            + " ORDER BY changed DESC",
                    row -> new Whole(row.getString(1), row.getInt(2)),
                    file);
        }
        if (found.isEmpty()) {
            throw new NoSuchFileException(locate(file));
        }
        return new Download(file, found.get(0));
    }

    private final class Download extends InputStream {

        private final Session session = database.session(Database.FILE_SECONDS);
        private final String file;
        private final Whole whole;
        private final ArrayDeque<byte[]> ahead = new ArrayDeque<>();
        private byte[] chunk = new byte[0];
        private int position;
        private int next;

        Download(String file, Whole whole) {
            this.file = file;
            this.whole = whole;
        }

        private boolean hasMore() throws IOException {
            while (position == chunk.length && next < whole.chunks()) {
                if (ahead.isEmpty()) {
                    readAhead();
                }
                chunk = ahead.remove();
                position = 0;
                next++;
            }
            return position < chunk.length;
        }

        private void readAhead() throws IOException {
            int rows = Math.min(
                    whole.chunks() - next, PART_BYTES / session.dialect().rowBytes());
            List<byte[]> found = session.query(
                    "SELECT content FROM murmuration_chunks WHERE id = ? AND place >= ? AND place < ? ORDER BY place",
                    row -> row.getBytes(1),
                    whole.id(),
                    next,
                    next + rows);
            if (found.size() < rows) {
                throw new IOException(locate(file) + " was deleted while it was read: use a newer backup");
            }
            ahead.addAll(found);
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? chunk[position++] & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (length > 0 && !hasMore()) {
                return -1;
            }
            int taken = Math.min(length, chunk.length - position);
            System.arraycopy(chunk, position, into, offset, taken);
            position += taken;
            return taken;
        }

        @Override
        public void close() {
            session.close();
        }
    }

    @Override
    public void delete(String file) throws IOException {
        database.note(Arbiters.checkName(file));
        try (Session session = database.session(Database.FILE_SECONDS)) {
            session.update(session.dialect().deleteFiles("name = ? AND chunks IS NOT NULL"), file);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        database.note(prefix);
        try (Session session = database.session(Database.FILE_SECONDS)) {
            String sql = "SELECT DISTINCT name FROM murmuration_files WHERE chunks IS NOT NULL";
            return session.query(sql, row -> row.getString(1)).stream()
                    .filter(name -> name.startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public String locate(String file) {
        return file + " in " + database;
    }

    @Override
    public String toString() {
        return database.toString();
    }
}
