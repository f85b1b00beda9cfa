package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the closed logs that a node has of the groups of a cluster, also those that it has set
 * aside. One that cannot be read costs no other. All methods block.
 */
public record FormerLogs(GroupLogs logs, long cluster) {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /** A read that takes longer may hang, so the next one begins beside it. */
    private static final int ALONE_SECONDS = 5;

    private static final int MOST_READS = 4;

    /** A log, or a folder that may have some and cannot be listed. Opening that one throws. */
    private record Found(String group, boolean isAside, Supplier<Disk> disk) {}

    /**
     * Reads them for this node.
     *
     * @param isFatal whether to throw a failure. Damage in a log that was set aside never is
     */
    public void offerTo(FormerGroups groups, Predicate<RuntimeException> isFatal) {
        for (Found each : find()) {
            try {
                read(each, any -> false, (key, copy) -> groups.offer(copy));
            } catch (RuntimeException e) {
                if (!(each.isAside() && e instanceof DamagedLogException) && isFatal.test(e)) {
                    throw e;
                }
                log(e);
            }
        }
    }

    /** Adds those that are missing. Returns a failure that a repair may end; empty if none. */
    String addTo(ReadLogs read) {
        Semaphore threads = new Semaphore(MOST_READS);
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (Found each : find()) {
            threads.acquireUninterruptibly();
            CompletableFuture<String> one = CompletableFuture.supplyAsync(() -> add(each, read), FormerLogs::start);
            all.add(one);
            one.whenComplete((problem, failure) -> threads.release())
                    .exceptionally(thrownBelow -> "")
                    .completeOnTimeout("", ALONE_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)).join();
        return all.stream()
                .map(CompletableFuture::join)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** A read that hangs would take one of the few threads of a dispatcher. */
    private static void start(Runnable work) {
        Thread thread = new Thread(work, "murmuration-log-reader");
        thread.setDaemon(true);
        thread.start();
    }

    private String add(Found found, ReadLogs read) {
        try {
            read(found, read::has, read::add);
            return "";
        } catch (RuntimeException e) {
            log(e);
            return e instanceof DamagedLogException ? "" : String.valueOf(e.getMessage());
        }
    }

    private static void log(RuntimeException failure) {
        LOG.error("a log cannot be read for the next cluster: reason={}", failure.getMessage());
    }

    private List<Found> find() {
        NodeDirectory directory = logs.directory();
        List<Found> found = new ArrayList<>();
        try {
            if (directory.standing() instanceof Standing.Initialised own && own.clusterId() == cluster) {
                directory.groups().forEach(group -> found.add(new Found(group, false, () -> directory.logDisk(group))));
            }
        } catch (LogException e) {
            found.add(unlisted(e));
        }
        try {
            directory.forEachLogAside((group, disk) -> found.add(new Found(group, true, disk)));
        } catch (LogException e) {
            found.add(unlisted(e));
        }
        found.removeIf(each -> each.group().equals(Coordination.STORE));
        return found;
    }

    private static Found unlisted(LogException failure) {
        return new Found("", false, () -> {
            throw failure;
        });
    }

    private void read(Found found, Predicate<String> isRead, BiConsumer<String, FormerGroups.Copy> then) {
        Disk disk = found.disk().get();
        if (!GroupLogs.hasLog(disk)) {
            return;
        }
        ReplicaIdentity identity = SegmentedLog.identity(disk);
        String key = disk.place() + " " + identity;
        if (identity.clusterId() != cluster || isRead.test(key)) {
            return;
        }
        try (SegmentedLog log = SegmentedLog.open(disk, identity, logs.settings(), new SecureRandom())) {
            SnapshotMeta snapshot = log.snapshot();
            if (snapshot != null) {
                FormerGroups one = new FormerGroups(List.of(), logs.directory().folder());
                one.offer(
                        GroupLogs.freeze(found.group(), log, snapshot),
                        cluster,
                        identity.replicaId(),
                        "the log of this node");
                then.accept(key, one.all().get(0));
            }
        }
    }
}
