package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/**
 * The list of clusters that milestone 4 keeps in a backup folder. It tells the files of a cluster
 * without a record that they are outdated. Anybody overwrites it, so it proves nothing else.
 */
public record ClusterList(Arbiter arbiter, String file) {

    /** Stands for the end of the cluster before it. */
    private static final String ENDED = "0";

    private static final int KEPT = 1_000;

    /** Notes that a cluster began, unless that is known. Those before it are over. */
    public void began(long cluster) throws IOException {
        began(cluster, () -> true);
    }

    /** @param isItsFolder is asked once the unfinished file exists, as for a backup */
    void began(long cluster, FolderArbiter.Condition isItsFolder) throws IOException {
        List<String> ids = read();
        if (!ids.contains(familyOf(cluster))) {
            ids.add(familyOf(cluster));
            write(ids, isItsFolder);
        }
    }

    /** Notes that a cluster is over, unless a later one is known. */
    public void ended(long cluster) throws IOException {
        began(cluster);
        List<String> ids = read();
        if (ids.indexOf(familyOf(cluster)) == ids.size() - 1) {
            ids.add(ENDED);
            write(ids, () -> true);
        }
    }

    public boolean isOver(long cluster) throws IOException {
        List<String> ids = read();
        int place = ids.indexOf(familyOf(cluster));
        return place >= 0 && place < ids.size() - 1;
    }

    boolean names(long cluster) throws IOException {
        return read().contains(familyOf(cluster));
    }

    /** Returns whether both are listed, and the first has begun after the second. */
    public boolean follows(long cluster, long former) throws IOException {
        return after(former).contains(familyOf(cluster));
    }

    /** Returns whether any cluster has begun after this one. */
    public boolean isFollowed(long cluster) throws IOException {
        return after(cluster).stream().anyMatch(other -> !other.equals(ENDED));
    }

    private List<String> after(long cluster) throws IOException {
        List<String> ids = read();
        int place = ids.indexOf(familyOf(cluster));
        return place < 0 ? List.of() : ids.subList(place + 1, ids.size());
    }

    private List<String> read() throws IOException {
        if (!(arbiter instanceof FolderArbiter)) {
            return new ArrayList<>();
        }
        try (InputStream in = arbiter.get(file)) {
            byte[] bytes = new byte[16 * KEPT];
            String text = new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.US_ASCII);
            return new ArrayList<>(
                    text.lines().filter(line -> line.matches("[0-9a-f]{1,8}")).toList());
        } catch (NoSuchFileException none) {
            return new ArrayList<>();
        }
    }

    private void write(List<String> ids, FolderArbiter.Condition isItsFolder) throws IOException {
        if (arbiter instanceof FolderArbiter) {
            String text = String.join("\n", ids.subList(Math.max(0, ids.size() - KEPT), ids.size())) + "\n";
            arbiter.put(file, out -> {
                if (!isItsFolder.holds()) {
                    throw new IOException("its record names another cluster, or none");
                }
                out.write(text.getBytes(StandardCharsets.US_ASCII));
            });
        }
    }

    /** A recovery at running nodes keeps the high half of the id. */
    static String familyOf(long cluster) {
        return Long.toHexString(cluster >>> Integer.SIZE);
    }
}
