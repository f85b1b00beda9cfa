package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.machine.Chunks;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads backups that {@link BackupWriter} wrote. */
public final class BackupReader {

    /** Maximum size of a part. State machines write parts of at most 64 MiB. */
    private static final int MAX_PART_BYTES = 65 << 20;

    private static final int MAX_GROUPS = 10_000;
    private static final int DIGEST_BYTES = 32;
    private static final String TRUNCATED = "the backup is damaged: it is truncated";

    /** Receives a group. Content that it does not read is skipped. */
    @FunctionalInterface
    public interface Taker {
        void take(Backup.Group group, Chunks content) throws IOException;
    }

    private final DigestInputStream digesting;
    private final DataInputStream in;
    private long bytes;

    public BackupReader(InputStream raw) {
        digesting = new DigestInputStream(raw, BackupWriter.sha256());
        in = new DataInputStream(digesting);
    }

    /**
     * Reads a whole backup.
     *
     * @throws IOException if it is damaged or not a backup; the message says what is wrong
     */
    public Backup.Summary read(Taker taker) throws IOException {
        try {
            Backup.Head head = head();
            List<Backup.Group> groups = new ArrayList<>();
            for (int tag = in.readByte(); tag != BackupWriter.END; tag = in.readByte()) {
                check(tag == BackupWriter.GROUP && groups.size() < MAX_GROUPS, "it has an unknown section");
                Backup.Group group = new Backup.Group(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
                Parts parts = new Parts();
                taker.take(group, parts);
                parts.skip();
                groups.add(group);
            }
            byte[] digest = BackupWriter.soFar(digesting.getMessageDigest());
            byte[] expected = new byte[DIGEST_BYTES];
            in.readFully(expected);
            check(MessageDigest.isEqual(digest, expected), "its checksum does not match");
            checkPadding();
            return new Backup.Summary(head, groups, bytes, HexFormat.of().formatHex(digest));
        } catch (EOFException cut) {
            throw new IOException(TRUNCATED, cut);
        } catch (UncheckedIOException broken) {
            throw broken.getCause() instanceof EOFException cut ? new IOException(TRUNCATED, cut) : broken.getCause();
        }
    }

    /** Returns the store of a backup. */
    static Backup.Group storeOf(Backup.Summary backup) throws IOException {
        return backup.groups().stream()
                .filter(group -> group.name().equals(Coordination.STORE))
                .findFirst()
                .orElseThrow(() -> new IOException("the backup is damaged: it has no store"));
    }

    private void checkPadding() throws IOException {
        digesting.on(false);
        byte[] rest = in.readNBytes(BackupWriter.BLOCK_BYTES + DIGEST_BYTES);
        if (rest.length == 0) {
            return;
        }
        int zeros = rest.length - DIGEST_BYTES;
        check(zeros >= 0 && zeros < BackupWriter.BLOCK_BYTES, "data follows its end");
        MessageDigest all = digesting.getMessageDigest();
        all.update(rest, 0, zeros);
        check(
                MessageDigest.isEqual(all.digest(), Arrays.copyOfRange(rest, zeros, rest.length)),
                "data follows its end");
    }

    /** Reads only the beginning, which no checksum has confirmed then. */
    Backup.Head head() throws IOException {
        if (in.readLong() != BackupWriter.MAGIC) {
            throw new IOException("this is not a backup");
        }
        int format = in.readInt();
        if (format != BackupWriter.FORMAT) {
            throw new IOException("the backup has format " + format + ", and this release reads format "
                    + BackupWriter.FORMAT + ": use the release that wrote it");
        }
        long cluster = in.readLong();
        String node = in.readUTF();
        Instant taken = Instant.ofEpochMilli(in.readLong());
        boolean current = in.readBoolean();
        int count = in.readInt();
        check(count >= 0 && count <= MAX_GROUPS, "it lists " + count + " missing groups");
        List<String> missing = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            missing.add(in.readUTF());
        }
        return new Backup.Head(cluster, node, taken, current, missing);
    }

    private static void check(boolean holds, String why) throws IOException {
        if (!holds) {
            throw new IOException("the backup is damaged: " + why);
        }
    }

    private final class Parts implements Chunks {

        private boolean ended;

        void skip() {
            while (next() != null) {
                // Reading updates the digest.
            }
        }

        @Override
        public byte @Nullable [] next() {
            try {
                int length = ended ? 0 : in.readInt();
                ended |= length == 0;
                check(length >= 0 && length <= MAX_PART_BYTES, "it has a part with a length of " + length);
                bytes += length;
                byte[] part = in.readNBytes(length);
                if (part.length < length) {
                    throw new EOFException();
                }
                return ended ? null : part;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
