package io.murmuration.etcd.internal.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.api.Histogram;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The page {@code /metrics}, with etcd's names for what this node has too. */
public final class MetricsPage {

    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final Histogram NOTHING = new Histogram(List.of(), 0, 0);

    /** The bounds of buckets are powers of two nanoseconds: about 1 ms to 8.6 s. */
    private static final int FIRST_BITS = 20;

    private static final int LAST_BITS = 33;

    private final OwnNode node;
    private final Methods methods;
    private final Executor blocking;

    public MetricsPage(ActorSystem<?> system, OwnNode node, Methods methods) {
        this.node = node;
        this.methods = methods;
        blocking = system.dispatchers().lookup(Aside.WORK);
    }

    public void add() {
        methods.page(
                "/metrics",
                query -> node.stats().thenCompose(stats -> {
                    Optional<CoordinationStats.Replica> own = OwnNode.replicaOf(stats);
                    if (own.isPresent()) {
                        return node.store()
                                .thenApplyAsync(store -> page(stats, own.get().hasLeader(), store), blocking);
                    }
                    return node.view()
                            .handleAsync(
                                    (view, none) -> page(stats, none == null && view.leader() != 0, null), blocking);
                }));
    }

    /** @param store null on a node without a replica */
    private Methods.Page page(CoordinationStats stats, boolean hasLeader, @Nullable StoreStatus store) {
        StringBuilder out = new StringBuilder();
        out.append("# TYPE etcd_server_version gauge\netcd_server_version{server_version=\"")
                .append(MaintenanceService.VERSION)
                .append("\"} 1\n");
        gauge(out, "etcd_server_has_leader", hasLeader ? 1 : 0);
        counter(
                out,
                "etcd_server_proposals_failed_total",
                stats.commands().stream()
                        .filter(sent -> sent.group().equals(Coordination.STORE))
                        .mapToLong(sent -> sent.notDone() + sent.unknown())
                        .sum());
        OwnNode.replicaOf(stats).ifPresent(own -> replica(out, own));
        if (store != null) {
            store(out, store);
        }
        calls(out);
        process(out);
        return new Methods.Page(200, TYPE, out.toString());
    }

    private static void replica(StringBuilder out, CoordinationStats.Replica own) {
        GroupStatus group = own.status();
        gauge(out, "etcd_server_is_leader", own.isLeader() ? 1 : 0);
        gauge(out, "etcd_server_is_learner", group.role().equals("learner") ? 1 : 0);
        counter(out, "etcd_server_leader_changes_seen_total", own.leaderChanges());
        gauge(out, "etcd_server_proposals_committed_total", group.commitIndex());
        gauge(out, "etcd_server_proposals_applied_total", group.appliedIndex());
        gauge(out, "etcd_server_proposals_pending", Math.max(0, group.lastIndex() - group.appliedIndex()));
        histogram(out, "etcd_disk_wal_fsync_duration_seconds", own.log().syncs());
        // The store is in memory, and commits nothing to a disk.
        histogram(out, "etcd_disk_backend_commit_duration_seconds", NOTHING);
        gauge(out, "etcd_debugging_mvcc_slow_watcher_total", own.usage().watchesBehind());
    }

    private static void store(StringBuilder out, StoreStatus store) {
        gauge(out, "etcd_mvcc_db_total_size_in_bytes", MaintenanceService.sizeOf(store));
        gauge(out, "etcd_mvcc_db_total_size_in_use_in_bytes", MaintenanceService.sizeOf(store));
        gauge(out, "etcd_server_quota_backend_bytes", store.quotaBytes());
        gauge(out, "etcd_debugging_mvcc_keys_total", store.keys());
        gauge(out, "etcd_debugging_mvcc_current_revision", store.revision());
        gauge(out, "etcd_debugging_mvcc_compact_revision", store.oldestRevision());
    }

    private void calls(StringBuilder out) {
        counter(
                out,
                "etcd_network_client_grpc_received_bytes_total",
                methods.counts().receivedBytes());
        counter(
                out,
                "etcd_network_client_grpc_sent_bytes_total",
                methods.counts().sentBytes());
        out.append("# TYPE grpc_server_started_total counter\n");
        for (Method method : methods.all()) {
            sample(
                    out,
                    "grpc_server_started_total{" + labels(method) + "}",
                    method.counts().started());
        }
        out.append("# TYPE grpc_server_handled_total counter\n");
        for (Method method : methods.all()) {
            for (Code code : Code.values()) {
                long handled = method.counts().handled(code);
                if (handled > 0 || code == Code.OK) {
                    String labels = "grpc_code=\"" + nameOf(code) + "\"," + labels(method);
                    sample(out, "grpc_server_handled_total{" + labels + "}", handled);
                }
            }
        }
    }

    private static String labels(Method method) {
        int slash = method.name().indexOf('/');
        String type = method.manyRequests() ? "bidi_stream" : method.manyResponses() ? "server_stream" : "unary";
        return "grpc_method=\"" + method.name().substring(slash + 1) + "\",grpc_service=\""
                + method.name().substring(0, slash) + "\",grpc_type=\"" + type + "\"";
    }

    /** Returns the name that Go has for a code, such as {@code NotFound}. */
    private static String nameOf(Code code) {
        return code == Code.OK
                ? "OK"
                : Arrays.stream(code.name().split("_", -1))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
    }

    private static void process(StringBuilder out) {
        try (var files = Files.list(Path.of("/proc/self/fd"))) {
            gauge(out, "process_open_fds", files.count());
            for (String line : Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
                if (line.startsWith("VmRSS:")) {
                    gauge(out, "process_resident_memory_bytes", Long.parseLong(line.replaceAll("\\D", "")) << 10);
                }
            }
        } catch (IOException | UncheckedIOException notLinux) {
            // Only Linux tells these.
        }
    }

    private static void histogram(StringBuilder out, String name, Histogram nanos) {
        out.append("# TYPE ").append(name).append(" histogram\n");
        for (int bits = FIRST_BITS; bits <= LAST_BITS; bits++) {
            sample(out, name + "_bucket{le=\"" + (1L << bits) / 1e9 + "\"}", nanos.countBelow(bits));
        }
        sample(out, name + "_bucket{le=\"+Inf\"}", nanos.count());
        sample(out, name + "_sum", nanos.sum() / 1e9);
        sample(out, name + "_count", nanos.count());
    }

    private static void gauge(StringBuilder out, String name, long value) {
        sample(out.append("# TYPE ").append(name).append(" gauge\n"), name, value);
    }

    private static void counter(StringBuilder out, String name, long value) {
        sample(out.append("# TYPE ").append(name).append(" counter\n"), name, value);
    }

    private static void sample(StringBuilder out, String series, Number value) {
        out.append(series).append(' ').append(value).append('\n');
    }
}
