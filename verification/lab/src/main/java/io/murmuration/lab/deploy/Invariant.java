package io.murmuration.lab.deploy;

import io.murmuration.lab.simulation.Guarantee;

/** The guarantees of a deployment. */
public enum Invariant implements Guarantee {
    WRITES_KEPT("no acknowledged write is lost while a majority or one of two voters lives, or after a final backup"),
    ONE_CLUSTER("only the cluster of the record answers; without one, only the newest, after the end of the others"),
    ONE_HOLDER("no lock has two holders, each by its own clock"),
    ORIGIN_NAMED("the first record of a cluster from a backup names that backup, and lets it wait for its voters"),
    CHOICE_SAVED(
            "a cluster that may have gone back acknowledges no write before it has a backup, or three have failed"),
    RESTORE_STANDS("no write that a restore has given up comes back once the record has named the restored cluster"),
    BACKUP_FOUND("the record names only backups that lie beside it"),
    MOUNT_POINT_LEFT("no instance writes a record under the mount point of a volume that is away, or fills it up"),
    STORE_OUTLASTS_MOUNT("no instance leaves the current cluster for a record under the mount point"),
    BACKUP_FIRST("the last backup of a node waits for no log to close, whose disk may hang"),
    FINAL_BACKUP_REPEATED("a voter waits with its last backup for an arbiter that is away as long as for an heir"),
    HEIR_CAN_SAVE("an instance that stops leaves a backup or its files, unless another has reached the arbiter since"),
    LOG_KEPT("a cluster from a backup has all of the log of each voter that has left a backup"),
    TOKENS_RISE("a write gets a higher revision than all that were acknowledged before it began"),
    VOTERS_KEPT("without an arbiter, a crash never lowers the number of voters"),
    HANDED_OVER("a voter that stops in order and reaches a majority is no voter when it ends"),
    GRACE("an instance that stops in order ends within its grace period, unless its handover still advances"),
    PROGRESS(
            "with a lease, or while a majority lives, instances get ready, and the cluster gets its voters and spares"),
    NO_FALSE_ALARM("no instance reports that the record is missing, has gone back or names a foreign cluster"),
    SOUND("nothing throws an exception");

    private final String rule;

    Invariant(String rule) {
        this.rule = rule;
    }

    @Override
    public String rule() {
        return rule;
    }
}
