package io.murmuration.lab.faults;

import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/** Injects disk faults into one node at a time, and waits until the node is a voter again. */
final class DiskFaults {

    private static final long WHOLE_MILLIS = 120_000;
    private static final long NOTICE_MILLIS = 120_000;

    private final Voters voters;
    private final ClusterStatus clusterStatus;
    private final FaultTimeline timeline;
    private final RandomGenerator random;
    private final List<String> breaches;

    /**
     * @param breaches receives the violations
     */
    DiskFaults(
            Voters voters,
            ClusterStatus clusterStatus,
            FaultTimeline timeline,
            RandomGenerator random,
            List<String> breaches) {
        this.voters = voters;
        this.clusterStatus = clusterStatus;
        this.timeline = timeline;
        this.random = random;
        this.breaches = breaches;
    }

    /** Injects a fault of that kind; returns its name, or an empty text if that was impossible. */
    String commit(FaultKind kind, int node) throws IOException, InterruptedException {
        return switch (kind) {
            case DAMAGE -> damage(node);
            case COPY -> random.nextBoolean() ? copyBeside(node) : oldImage(node);
            case FULL -> fill(node);
            default -> throw new IllegalArgumentException(kind + " is not a disk fault");
        };
    }

    private String damage(int node) throws IOException, InterruptedException {
        StoreProcess process = voters.process(node);
        voters.kill(node);
        long before = process.setAside();
        String where = process.damage();
        timeline.tell(voters.name(node), where.isEmpty() ? "killed" : "killed, and a byte flipped in " + where);
        voters.start(node);
        if (where.isEmpty()) {
            return "";
        }
        awaitReplaced(node, before, "its disk was damaged");
        return "damage";
    }

    /** The copy must refuse to run, also if the original is stopped. */
    private String copyBeside(int node) throws IOException, InterruptedException {
        String name = voters.name(node);
        StoreProcess copy = voters.copy(node);
        try {
            timeline.tell(name, "a copy of its directory is started under another name");
            if (!timeline.await(NOTICE_MILLIS, () -> !copy.process().isAlive())) {
                breaches.add(copy.name() + " is running on a copy of the directory of " + name + "; see " + copy.log());
            } else if (copy.logged("raft adopt").isEmpty()) {
                breaches.add(copy.name() + " ended without naming `raft adopt`: " + copy.lastLine());
            }
        } finally {
            copy.process().kill();
        }
        copy.delete();
        return "copy";
    }

    /** The image lacks what the node has acknowledged since, so the node must not vote with it. */
    private String oldImage(int node) throws IOException, InterruptedException {
        String name = voters.name(node);
        StoreProcess process = voters.process(node);
        voters.kill(node);
        process.takeImage();
        timeline.tell(name, "killed, and its disk copied to an image");
        voters.start(node);
        // The other nodes see it as active for a moment after it was killed.
        boolean whole = answers(node) && clusterStatus.awaitWhole(WHOLE_MILLIS);
        timeline.pass(random.nextLong(1_000, 6_000));
        voters.kill(node);
        if (!whole) {
            timeline.tell(name, "has not caught up, so it keeps its disk");
            process.dropImage();
            voters.start(node);
            return "";
        }
        process.putBackImage();
        long before = process.setAside();
        timeline.tell(name, "killed, and the old image restored");
        voters.start(node);
        awaitReplaced(node, before, "an old image of its disk was restored");
        return "old-image";
    }

    private boolean answers(int node) throws InterruptedException {
        long until = timeline.nowMillis() + WHOLE_MILLIS;
        while (clusterStatus.status(node).isEmpty()) {
            if (timeline.nowMillis() > until) {
                return false;
            }
            timeline.pass(100);
        }
        return true;
    }

    private String fill(int node) throws IOException, InterruptedException {
        String name = voters.name(node);
        StoreProcess process = voters.process(node);
        if (!process.process().limitFiles(random.nextLong(64 << 10, 1 << 20))) {
            timeline.tell(name, "cannot have a full disk, as prlimit (of util-linux) is missing");
            return "";
        }
        long millis = random.nextLong(1_000, 10_000);
        timeline.tell(name, "its disk is full for " + millis + " ms");
        timeline.pass(millis);
        voters.kill(node);
        timeline.tell(name, "has disk space again, and is restarted");
        voters.start(node);
        if (!answers(node) || !clusterStatus.awaitWhole(WHOLE_MILLIS)) {
            breaches.add(name + " has not caught up " + WHOLE_MILLIS / 1_000 + " s after its disk was full: "
                    + clusterStatus.standing());
        }
        return "full";
    }

    private void awaitReplaced(int node, long before, String why) throws IOException, InterruptedException {
        StoreProcess process = voters.process(node);
        String name = voters.name(node);
        if (!timeline.await(NOTICE_MILLIS, () -> asideMore(process, before))) {
            breaches.add(name + " did not set its log aside after " + why + "; see " + process.log());
        } else if (clusterStatus.awaitWhole(WHOLE_MILLIS)) {
            timeline.tell(name, "is a voter again, as a new replica");
        } else {
            breaches.add(name + " is not a voter again " + WHOLE_MILLIS / 1_000 + " s after " + why + ": "
                    + clusterStatus.standing());
        }
    }

    private static boolean asideMore(StoreProcess process, long before) {
        try {
            return process.setAside() > before;
        } catch (IOException e) {
            return false;
        }
    }
}
