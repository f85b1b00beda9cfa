package io.murmuration.consensus.log;

import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes the content of a snapshot in order, in parts of any size. The snapshot exists after {@link
 * #finish}. After a crash before that, the next opening removes the file. One owner.
 */
public final class SnapshotWriter implements AutoCloseable {

    private final SnapshotFiles files;
    private final SnapshotMeta meta;
    private final Disk.File file;
    private final byte[] chunk = new byte[SnapshotFormat.CHUNK_BYTES];
    private final ByteBuffer framed =
            ByteBuffer.allocate(SnapshotFormat.CHUNK_HEADER_BYTES + SnapshotFormat.CHUNK_BYTES);
    private long position;
    private long chunks;
    private int inChunk;
    private long writtenBytes;
    private boolean closed;

    SnapshotWriter(SnapshotFiles files, SnapshotMeta meta, Disk.File file, ByteBuffer header) throws IOException {
        this.files = files;
        this.meta = meta;
        this.file = file;
        position = header.remaining();
        file.write(0, header);
    }

    public SnapshotMeta meta() {
        return meta;
    }

    /** Returns how much content was written: the offset of the next part. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Writes the next part. */
    public void write(byte[] bytes) {
        write(bytes, bytes.length);
    }

    /** Writes the first bytes of an array as the next part. */
    public void write(byte[] bytes, int length) {
        check();
        int done = 0;
        try {
            while (done < length) {
                int now = Math.min(length - done, chunk.length - inChunk);
                System.arraycopy(bytes, done, chunk, inChunk, now);
                inChunk += now;
                done += now;
                if (inChunk == chunk.length) {
                    writeChunk();
                }
            }
        } catch (IOException e) {
            throw failed(e);
        }
        writtenBytes += length;
    }

    /** Makes the snapshot durable and, atomically, available to readers. */
    public void finish() {
        check();
        try {
            if (inChunk > 0) {
                writeChunk();
            }
            file.write(position, SnapshotFormat.end(writtenBytes));
            file.force();
            file.close();
            files.adopt(meta);
            closed = true;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Deletes the snapshot if it is not finished. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            files.giveUp(meta, file);
        }
    }

    private void writeChunk() throws IOException {
        framed.clear().putInt(SnapshotFormat.chunkCrc(chunks, chunk, inChunk)).putInt(inChunk);
        framed.put(chunk, 0, inChunk).flip();
        position += framed.remaining();
        file.write(position - framed.remaining(), framed);
        chunks++;
        inChunk = 0;
    }

    private void check() {
        if (closed) {
            throw new IllegalStateException("the snapshot at index " + meta.index() + " is finished or abandoned");
        }
    }

    private LogException failed(IOException cause) {
        close();
        return new LogException(
                "writing the snapshot at index " + meta.index() + " in " + files.place()
                        + " failed, earlier snapshots are unchanged: " + cause.getMessage(),
                cause);
    }
}
