package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The offers of logs that nodes have left at the arbiter as they stopped. All calls block.
 *
 * <pre>
 *   file    offer ...   4 CRC-32C
 *   offer   group, as by writeUTF   8 revision   4 length   a {@link Parking} with just that offer
 * </pre>
 */
public final class OfferFiles {

    /**
     * An offer that a node has left.
     *
     * @param revision of the key that the next start of this replica changes
     */
    public record Left(String group, long revision, Parking.Offer offer) {}

    /** A cluster reads only its own files, but a node cannot be sure that the others have ended. */
    static final int KEPT_OF_OTHERS = 64;

    private static final String ENDING = ".offers";
    private static final int MOST_BYTES = 16 << 20;

    private final Arbiter arbiter;
    private final String prefix;
    private final WatchedFiles watched;

    OfferFiles(Arbiter arbiter, String prefix, WatchedFiles watched) {
        this.arbiter = arbiter;
        this.prefix = prefix;
        this.watched = watched;
    }

    /** Stores the offers of one node, and deletes the oldest files of other clusters. */
    public void write(long cluster, long node, Instant now, List<Left> offers) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Left each : offers) {
            byte[] offer = Parking.NONE.with(each.offer()).encode();
            out.writeUTF(each.group());
            out.writeLong(each.revision());
            out.writeInt(offer.length);
            out.write(offer);
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        String name = prefix + BackupFolder.TIME.format(now) + ".n" + Long.toHexString(node) + endingOf(cluster);
        watched.await(() -> {
            arbiter.put(name, bytes::writeTo);
            return true;
        });
        try {
            List<String> others = watched.await(() -> list(ENDING)).stream()
                    .filter(each -> !each.endsWith(endingOf(cluster)))
                    .toList();
            for (String each : others.subList(0, Math.max(0, others.size() - KEPT_OF_OTHERS))) {
                delete(each);
            }
        } catch (IOException leftToTheNextWriter) {
            // The offers are stored.
        }
    }

    /** Leaves each offer only in the last file that has it. */
    public static Map<String, List<Left>> withoutRepeated(Map<String, List<Left>> files) {
        // The endpoint of a node may change with each start.
        record Same(long revision, Parking.Log log) {}
        Set<Same> later = new HashSet<>();
        NavigableMap<String, List<Left>> all = new TreeMap<>(files).descendingMap();
        for (Map.Entry<String, List<Left>> file : all.entrySet()) {
            List<Left> offers = new ArrayList<>(file.getValue());
            offers.removeIf(
                    each -> !later.add(new Same(each.revision(), each.offer().log())));
            file.setValue(offers);
        }
        return all;
    }

    /** Deletes a file that {@link #read(long, List)} has named. */
    public boolean delete(String name) throws IOException {
        return watched.await(() -> {
            arbiter.delete(name);
            return true;
        });
    }

    /**
     * Returns the offers of a cluster, by the names of their files.
     *
     * @param problems gets a line for each file that cannot be read
     */
    public Map<String, List<Left>> read(long cluster, List<String> problems) throws IOException {
        Map<String, List<Left>> all = new TreeMap<>();
        for (String name : watched.await(() -> list(endingOf(cluster)))) {
            try {
                all.put(name, watched.await(() -> read(name)));
            } catch (NoSuchFileException deletedMeanwhile) {
                // Its offers no longer count, or a later file has them.
            } catch (IOException e) {
                problems.add(arbiter.locate(name) + " cannot be read: " + e.getMessage());
            }
        }
        return all;
    }

    private List<Left> read(String name) throws IOException {
        byte[] bytes;
        try (InputStream file = arbiter.get(name)) {
            bytes = file.readNBytes(MOST_BYTES);
        }
        int length = bytes.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
            throw new IOException("its checksum is wrong");
        }
        List<Left> offers = new ArrayList<>();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
        while (in.available() > 0) {
            String group = in.readUTF();
            long revision = in.readLong();
            Parking.decode(in.readNBytes(in.readInt()))
                    .offers()
                    .forEach(offer -> offers.add(new Left(group, revision, offer)));
        }
        return offers;
    }

    private List<String> list(String ending) throws IOException {
        return arbiter.list(prefix).stream()
                .filter(name -> name.endsWith(ending))
                .sorted()
                .toList();
    }

    private static String endingOf(long cluster) {
        return ".c" + Long.toHexString(cluster) + ENDING;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, 0, length);
        return (int) sum.getValue();
    }
}
