package io.murmuration.lab.space;

/** The events that runs count, besides their faults. */
enum Count {
    WRITES,
    WRITES_REFUSED,
    LOCKS,
    ITEMS_WORKED_OFF,
    LOG_WAITS,
    TORN_WRITES,
    DISKS_FULL,
    STARTS_ON_FULL_DISK,
    CRASHES_IN_SNAPSHOT,
    SNAPSHOTS_TAKEN,
    SNAPSHOTS_FAILED,
    SNAPSHOTS_RECEIVED,
    HEAPS_OUTGROWN
}
