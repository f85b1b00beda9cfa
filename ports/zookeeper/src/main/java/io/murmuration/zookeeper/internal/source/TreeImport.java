package io.murmuration.zookeeper.internal.source;

import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.consensus.znode.ZnodeError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies the tree of a source into a cluster. A first walk finds what cannot be copied, and a
 * second one copies. If the zxid of the source has grown meanwhile, which any new session causes, a
 * third walk looks for changes.
 */
public final class TreeImport {

    /** The cluster that gets the tree. Its methods throw if it refuses or fails. */
    public interface Target {

        /** Applies a step, and returns whether znodes of an unfinished import are left. */
        boolean apply(ImportStep step);

        /** Returns how many more bytes the store takes, as its quota counts them. */
        long freeBytes();

        /** Returns the feature level of the store. */
        int level();
    }

    /**
     * What was copied.
     *
     * @param bytes as the quota counts them
     * @param zxid below all later ones
     */
    public record Summary(long znodes, long bytes, long zxid) {}

    /** The source cannot be copied as it is. The message says what to do. */
    public static final class Refused extends RuntimeException {

        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }

    /** Of one step, unless it has a single znode. */
    private static final int STEP_BYTES = 512 << 10;

    /** The lower half of a zxid of ZooKeeper, which counts within an epoch. */
    private static final long WITHIN_EPOCH = 0xffff_ffffL;

    private final SourceClient source;
    private final Target target;
    private final List<ImportStep.Copy> unsent = new ArrayList<>();
    private long unsentBytes;

    private TreeImport(SourceClient source, Target target) {
        this.source = source;
        this.target = target;
    }

    /**
     * Copies the znode {@code chroot} and all below it, so that it becomes the root.
     *
     * @throws Refused if the source has changed, has what cannot be copied, or is too large
     */
    public static Summary run(SourceClient source, String chroot, Target target) throws IOException {
        try {
            return new TreeImport(source, target).copy(chroot);
        } catch (ZnodeError.Thrown e) {
            throw new IOException("the server has sent a malformed answer", e);
        }
    }

    private Summary copy(String chroot) throws IOException {
        boolean areLeft = target.apply(new ImportStep.Check());
        long zxid = source.sync();
        TreeWalk.Totals totals = new TreeWalk(source, zxid, null).walk(chroot);
        if (totals.longPaths() > 0 && target.level() < FeatureLevel.TREE_LIMITS) {
            throw new Refused("the source has znodes whose path is longer than 4,000 bytes (" + totals.longPaths()
                    + "). These need feature level " + FeatureLevel.TREE_LIMITS + ": update the nodes below it");
        }
        if (areLeft) {
            // What an earlier import has left would count as used space.
            begin();
        }
        checkRoom(totals.bytes());
        begin();
        new TreeWalk(source, zxid, this::add).walk(chroot);
        send();
        long last = source.sync();
        if (last != zxid && new TreeWalk(source, zxid, null).walk(chroot).aversions() != totals.aversions()) {
            throw changed("in an access list");
        }
        // Sessions still take zxids of the source, so the rest of its epoch is left to it.
        long above = last | WITHIN_EPOCH;
        target.apply(new ImportStep.Finish(above));
        return new Summary(totals.znodes(), totals.bytes(), above);
    }

    private void checkRoom(long bytes) {
        long free = target.freeBytes();
        if (bytes > free) {
            throw new Refused("the tree needs " + bytes + " bytes of the store, which has room for " + free
                    + ": give the voters more heap or disk, or raise murmuration.consensus.store.quota");
        }
    }

    private void begin() throws IOException {
        while (target.apply(new ImportStep.Begin())) {
            // The session at the source lives by its requests.
            source.sync();
        }
    }

    private void add(ImportStep.Copy copy) {
        long bytes = copy.sizeBytes();
        if (unsentBytes + bytes > STEP_BYTES) {
            send();
        }
        unsent.add(copy);
        unsentBytes += bytes;
    }

    private void send() {
        if (!unsent.isEmpty()) {
            target.apply(new ImportStep.Put(List.copyOf(unsent)));
        }
        unsent.clear();
        unsentBytes = 0;
    }

    static Refused changed(String where) {
        return new Refused("the source has changed during the import, " + where
                + ": stop its clients, and give it a minute to delete its empty containers");
    }
}
