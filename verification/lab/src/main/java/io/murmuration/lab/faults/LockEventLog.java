package io.murmuration.lab.faults;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The log of a lock client. Actions are logged before they are done, and notifications when they
 * arrive. Each line is written at once, so it survives a kill of the process. Thread-safe.
 */
final class LockEventLog implements AutoCloseable {

    private final OutputStream out;
    private boolean closed;

    /** Appends to the file. */
    LockEventLog(Path file) throws IOException {
        out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        // A killed process may have left an incomplete line.
        out.write('\n');
    }

    void note(LockEvent.What what, String queue, long session, long token, long number) {
        write(new LockEvent(System.nanoTime(), what, queue, session, token, number));
    }

    private synchronized void write(LockEvent lockEvent) {
        if (closed) {
            return;
        }
        try {
            out.write((lockEvent.line() + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("a lock client cannot write its log", e);
        }
    }

    /** Ignores all further events. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        out.close();
    }

    /** Returns all events in a file; none if it does not exist. */
    static List<LockEvent> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(file, StandardCharsets.UTF_8)) {
            return lines.flatMap(line -> LockEvent.of(line).stream()).toList();
        }
    }
}
