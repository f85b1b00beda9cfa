package io.murmuration.management.internal.node;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.CoordinationStats.Backups;
import io.murmuration.consensus.CoordinationStats.Commands;
import io.murmuration.consensus.CoordinationStats.Replica;
import io.murmuration.consensus.CoordinationStats.Worker;
import io.murmuration.consensus.api.Histogram;
import io.murmuration.consensus.raft.DiskSpace;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Metric.Kind;
import io.murmuration.management.internal.http.Metric.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** Converts what consensus has counted on this node to metrics. */
final class ConsensusMetrics {

    private static final String GROUP = "group";

    private ConsensusMetrics() {}

    static List<Metric> of(CoordinationStats stats) {
        List<Metric> metrics = new ArrayList<>();
        addGroups(metrics, stats.replicas());
        addLogs(metrics, stats.replicas());
        addCommands(metrics, stats.commands());
        stats.replicas().stream()
                .filter(replica -> replica.usage().quotaBytes() > 0)
                .findFirst()
                .ifPresent(store -> addStore(metrics, store));
        metrics.add(Metric.durations(
                "murmuration_lock_acquire_seconds",
                "Time waited for each lock that was granted",
                "",
                Map.of("", stats.lockWaits())));
        metrics.add(Metric.counter(
                "murmuration_sessions_lost_total",
                "Sessions of this node that expired while it used them",
                stats.sessionsLost()));
        metrics.add(Metric.counter(
                "murmuration_transport_connections_lost_total",
                "Connections for consensus that were lost",
                stats.connectionsLost()));
        addClients(metrics, stats.clients());
        addWorkers(metrics, stats.workers());
        addBackups(metrics, stats.backups());
        return metrics;
    }

    private static void addClients(List<Metric> to, CoordinationStats.Clients clients) {
        to.add(Metric.gauge("murmuration_clients", "Connected clients that are not members", clients.connected()));
        to.add(Metric.gauge(
                "murmuration_clients_limit",
                "Clients that there is room for, beside those of the other ports",
                clients.limit()));
        to.add(Metric.counter(
                "murmuration_clients_refused_total",
                "Connections of clients that were refused for lack of room",
                clients.refused()));
    }

    private static void addGroups(List<Metric> to, List<Replica> replicas) {
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_group_has_leader",
                "1 if the group has a leader that a majority follows, else 0, by group",
                replicas,
                replica -> replica.hasLeader() ? 1 : 0));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_group_is_leader",
                "1 if this node leads the group, else 0, by group",
                replicas,
                replica -> replica.isLeader() ? 1 : 0));
        to.add(ofGroups(
                Kind.COUNTER,
                "murmuration_group_leader_changes_total",
                "Changes of the leader or its term that this node has seen, by group",
                replicas,
                Replica::leaderChanges));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_group_failures_tolerated",
                "Running voters that may still fail, by group; only at the leader",
                replicas.stream().filter(Replica::isLeader).toList(),
                replica -> replica.failuresTolerated().orElse(0)));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_group_lag_entries",
                "Committed entries not yet applied here, by group; at the leader, those the slowest replica lacks",
                replicas,
                Replica::lag));
    }

    private static void addLogs(List<Metric> to, List<Replica> replicas) {
        Map<String, Histogram> syncs = new TreeMap<>();
        replicas.forEach(
                replica -> syncs.put(replica.status().group(), replica.log().syncs()));
        to.add(Metric.durations(
                "murmuration_log_sync_seconds", "Time until an append to the log is on disk, by group", GROUP, syncs));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_log_queued_bytes",
                "Bytes that wait to be written to the log, by group",
                replicas,
                replica -> replica.log().queuedBytes()));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_log_snapshot_timestamp_seconds",
                "Time of the last snapshot, by group; 0 if there was none since the start",
                replicas,
                replica -> replica.log().snapshot().getEpochSecond()));
        addDisks(
                to,
                replicas.stream()
                        .filter(replica -> !replica.usage().disk().equals(DiskSpace.UNLIMITED))
                        .toList());
    }

    private static void addDisks(List<Metric> to, List<Replica> onDisk) {
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_log_disk_free_bytes",
                "Free space on the disk of the log, by group",
                onDisk,
                replica -> replica.usage().disk().freeBytes()));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_log_disk_used_bytes",
                "Size of the log's segments and snapshots, by group",
                onDisk,
                replica -> replica.usage().disk().takenBytes()));
        to.add(ofGroups(
                Kind.GAUGE,
                "murmuration_log_next_snapshot_bytes",
                "Disk space that the next snapshot takes at most, by group",
                onDisk,
                replica -> replica.usage().snapshotBytes()));
    }

    private static void addCommands(List<Metric> to, List<Commands> commands) {
        List<Sample> outcomes = new ArrayList<>();
        Map<String, Histogram> times = new TreeMap<>();
        for (Commands group : commands) {
            outcomes.add(outcome(group, "done", group.done()));
            outcomes.add(outcome(group, "not_done", group.notDone()));
            outcomes.add(outcome(group, "unknown", group.unknown()));
            times.put(group.group(), group.times());
        }
        to.add(new Metric(
                "murmuration_group_commands_total",
                Kind.COUNTER,
                "Writes and requests for locks and sessions that this node has sent, by group and outcome",
                outcomes));
        to.add(Metric.durations(
                "murmuration_group_command_seconds", "Time from a command to its result, by group", GROUP, times));
    }

    private static Sample outcome(Commands group, String outcome, long count) {
        return new Sample(Map.of(GROUP, group.group(), "outcome", outcome), (double) count);
    }

    private static void addStore(List<Metric> to, Replica store) {
        to.add(Metric.gauge(
                "murmuration_store_live_bytes",
                "Size of the keys that exist",
                store.usage().storedBytes()));
        to.add(Metric.gauge(
                "murmuration_store_quota_bytes",
                "Size of keys above which puts are refused",
                store.usage().quotaBytes()));
        to.add(Metric.gauge(
                "murmuration_store_used_bytes",
                "Memory that keys and sessions take",
                store.usage().takenBytes()));
        to.add(Metric.gauge(
                "murmuration_store_limit_bytes",
                "Used memory above which the leader refuses new data",
                store.usage().limitBytes()));
        to.add(new Metric(
                "murmuration_sessions",
                Kind.GAUGE,
                "Open sessions and leases of all nodes, by kind",
                List.of(
                        new Sample(Map.of("kind", "session"), store.usage().sessions()),
                        new Sample(Map.of("kind", "lease"), store.usage().leases()))));
        to.add(Metric.gauge(
                "murmuration_watches_stalled",
                "Watches at this node that read older changes or wait for their client",
                store.usage().watchesBehind()));
    }

    private static void addWorkers(List<Metric> to, List<Worker> workers) {
        to.add(new Metric(
                "murmuration_worker_running",
                Kind.GAUGE,
                "1 if the worker runs on this node, else 0, by worker; with slots, the number that run here",
                ofWorkers(workers, Worker::running)));
        to.add(new Metric(
                "murmuration_worker_restarts_total",
                Kind.COUNTER,
                "Times the worker was started again after it had ended by itself, by worker",
                ofWorkers(workers, Worker::restarts)));
        to.add(new Metric(
                "murmuration_worker_messages_waiting",
                Kind.GAUGE,
                "Messages that wait for a slot, another node or the worker, by worker",
                ofWorkers(workers, Worker::waiting)));
        to.add(new Metric(
                "murmuration_worker_messages_dropped_total",
                Kind.COUNTER,
                "Messages of this node that were dropped, by worker",
                ofWorkers(workers, Worker::dropped)));
        to.add(new Metric(
                "murmuration_worker_messages_unknown_total",
                Kind.COUNTER,
                "Messages of this node that may have been handled or not, by worker",
                ofWorkers(workers, Worker::unknown)));
    }

    private static List<Sample> ofWorkers(List<Worker> workers, ToDoubleFunction<Worker> value) {
        return workers.stream()
                .map(worker -> new Sample(Map.of("worker", worker.name()), value.applyAsDouble(worker)))
                .toList();
    }

    private static void addBackups(List<Metric> to, Backups backups) {
        to.add(Metric.counter(
                "murmuration_backups_written_total",
                "Backups written on schedule while this node led",
                backups.written()));
        to.add(Metric.counter(
                "murmuration_backups_failed_total", "Backups on schedule that could not be written", backups.failed()));
        to.add(Metric.gauge(
                "murmuration_backup_newest_timestamp_seconds",
                "When this node last wrote a backup, or found the newest one current; 0 if never",
                backups.newest().getEpochSecond()));
    }

    private static Metric ofGroups(
            Kind kind, String name, String help, List<Replica> replicas, ToDoubleFunction<Replica> value) {
        return new Metric(
                name,
                kind,
                help,
                replicas.stream()
                        .map(replica ->
                                new Sample(Map.of(GROUP, replica.status().group()), value.applyAsDouble(replica)))
                        .toList());
    }
}
