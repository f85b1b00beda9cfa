package io.murmuration.management.internal.node;

import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.LockStats;
import io.murmuration.consensus.RateLimiter;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Metric.Kind;
import io.murmuration.management.internal.http.Metric.Sample;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipStats;
import io.murmuration.membership.Recording;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.swim.SwimStats;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.services.ServiceStats;
import io.murmuration.services.internal.ConsulFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Converts the counters of a node to metrics. */
final class NodeMetrics {

    private NodeMetrics() {}

    static List<Metric> of(MembershipView view, MembershipStats stats) {
        List<Metric> metrics = new ArrayList<>();
        metrics.add(buildInfo());
        metrics.add(members(view));
        metrics.add(Metric.gauge("murmuration_view_version", "Number of changes of the member view", view.version()));
        metrics.add(Metric.gauge(
                "murmuration_view_isolated",
                "1 while the node receives nothing from other nodes, else 0",
                view.isolated() ? 1 : 0));
        addProtocol(metrics, stats.swim());
        addTraffic(metrics, stats.traffic());
        List<Sample> phi = new ArrayList<>();
        stats.phi().forEach((name, value) -> phi.add(new Sample(Map.of("member", name), value)));
        metrics.add(new Metric(
                "murmuration_phi",
                Kind.GAUGE,
                "Phi, the suspicion level of the members that this node observes, by member",
                phi));
        metrics.add(new Metric(
                "murmuration_phi_max",
                Kind.GAUGE,
                "The highest phi of all observed members",
                List.of(new Sample(
                        Map.of(),
                        stats.phi().values().stream()
                                .mapToDouble(Double::doubleValue)
                                .max()
                                .orElse(0)))));
        return metrics;
    }

    private static Metric buildInfo() {
        String built = NodeMetrics.class.getPackage().getImplementationVersion();
        Map<String, String> labels =
                Map.of("version", built == null ? "unknown" : built, "level", Integer.toString(FeatureLevel.NEWEST));
        return new Metric(
                "murmuration_build_info",
                Kind.GAUGE,
                "Always 1, by version and level: the release, and the newest feature level that it knows",
                List.of(new Sample(labels, 1)));
    }

    private static Metric members(MembershipView view) {
        List<Sample> samples = new ArrayList<>();
        for (MemberState state : MemberState.values()) {
            long count = view.members().stream()
                    .map(Member::state)
                    .filter(state::equals)
                    .count();
            samples.add(new Sample(Map.of("state", state.name().toLowerCase(Locale.ROOT)), (double) count));
        }
        return new Metric("murmuration_members", Kind.GAUGE, "Members in the view, by state", samples);
    }

    private static void addProtocol(List<Metric> to, SwimStats swim) {
        to.add(Metric.counter("murmuration_probes_total", "Probes sent, without indirect ones", swim.probes()));
        to.add(Metric.counter("murmuration_probes_missed_total", "Probes not answered in time", swim.probesMissed()));
        to.add(Metric.counter(
                "murmuration_indirect_probes_total",
                "Requests to other members for an indirect probe",
                swim.indirectAsked()));
        to.add(Metric.counter(
                "murmuration_suspicions_total", "Members that this node was the first to suspect", swim.suspicions()));
        to.add(Metric.counter(
                "murmuration_deaths_total", "Members declared dead with this node as an observer", swim.deaths()));
        to.add(Metric.counter(
                "murmuration_refutations_total",
                "Times that this node was suspected and proved that it lives",
                swim.refutations()));
        to.add(Metric.counter("murmuration_pauses_total", "Detected pauses of this process", swim.pauses()));
        to.add(Metric.counter(
                "murmuration_syncs_total",
                "Times that this node began to compare its members with those of another node",
                swim.syncs()));
        to.add(Metric.counter(
                "murmuration_packets_refused_total", "Packets refused because of their header", swim.packetsRefused()));
        to.add(Metric.counter(
                "murmuration_packets_ignored_total",
                "Packets from or for unknown or former processes",
                swim.packetsIgnored()));
        to.add(Metric.counter(
                "murmuration_rumours_dropped_total",
                "Updates dropped because the gossip queue was full",
                swim.rumoursDropped()));
        to.add(Metric.gauge(
                "murmuration_rumours_waiting", "Updates about members that wait to be sent", swim.rumoursWaiting()));
        to.add(Metric.gauge(
                "murmuration_local_health",
                "Local health score of Lifeguard, from 0 (healthy) to 8",
                swim.localHealth()));
    }

    private static void addTraffic(List<Metric> to, MembershipStats.Traffic traffic) {
        to.add(Metric.counter("murmuration_packets_sent_total", "Packets sent", traffic.packetsOut()));
        to.add(Metric.counter("murmuration_bytes_sent_total", "Bytes of payload sent", traffic.bytesOut()));
        to.add(Metric.counter(
                "murmuration_packets_received_total", "Packets received, dropped ones included", traffic.packetsIn()));
        to.add(Metric.counter("murmuration_bytes_received_total", "Bytes of payload received", traffic.bytesIn()));
        List<Sample> drops = new ArrayList<>();
        traffic.drops().forEach((cause, count) -> drops.add(new Sample(Map.of("cause", cause), (double) count)));
        to.add(new Metric("murmuration_packets_dropped_total", Kind.COUNTER, "Packets dropped, by cause", drops));
    }

    /** Returns the metrics of the clocks and of shared state. */
    static List<Metric> ofClocksAndSharedState(Membership membership) {
        return List.of(
                seconds(
                        Kind.GAUGE,
                        "murmuration_clock_skew_seconds",
                        "By how much this node's wall clock differs at least from that of a checked member",
                        membership.clocks().largestSkew()),
                seconds(
                        Kind.GAUGE,
                        "murmuration_clock_skew_bound_seconds",
                        "The skew beyond which a warning is logged: the setting max-clock-skew",
                        membership.settings().maxClockSkew()),
                Metric.gauge(
                        "murmuration_shared_state_bytes",
                        "Size of this node's copy of shared state, as its limit counts it",
                        membership.shared().stats().bytes()));
    }

    /** Returns the metrics of this node's rate limiters. */
    static List<Metric> ofRateLimits(Map<String, RateLimiter.Stats> limits) {
        return List.of(
                WorkMetrics.counter(
                        "murmuration_rate_limit_granted_total",
                        "Calls that got their permits, by name; limits after the first 99 share an empty name",
                        "name",
                        limits,
                        RateLimiter.Stats::granted),
                WorkMetrics.counter(
                        "murmuration_rate_limit_refused_total",
                        "Calls that did not get their permits, by name",
                        "name",
                        limits,
                        RateLimiter.Stats::refused));
    }

    /** Returns the metric of the records for replays. */
    static Metric of(Recording recording) {
        return Metric.counter(
                "murmuration_record_blocks_dropped_total",
                "Blocks of the records for replays that the disk did not take in time",
                recording.dropped());
    }

    /** Returns the metric of the backups on schedule that the settings ask for. */
    static Metric ofBackups(CoordinationSettings settings) {
        return seconds(
                Kind.GAUGE,
                "murmuration_backup_interval_seconds",
                "Time between two backups on schedule; 0 if there are none",
                settings.backupInterval());
    }

    static List<Metric> of(ArbiterWatch.Status arbiter) {
        return List.of(
                Metric.gauge(
                        "murmuration_arbiter_works",
                        "1 if this node reaches the arbiter and finds the record of its cluster",
                        arbiter.problem().isEmpty() ? 1 : 0),
                Metric.gauge(
                        "murmuration_arbiter_generation",
                        "Clusters that have been claimed in the record so far",
                        arbiter.generation()),
                Metric.gauge(
                        "murmuration_arbiter_writes_may_be_lost",
                        "1 if this cluster continues from a state that may lack acknowledged writes",
                        arbiter.loss().isEmpty() ? 0 : 1));
    }

    /** Returns the metrics of a node with keys. */
    static List<Metric> of(LiveKeys keys) {
        List<Sample> refused = new ArrayList<>();
        PeerCheck.refusals().forEach((cause, count) -> refused.add(new Sample(Map.of("cause", cause), (double) count)));
        return List.of(
                new Metric(
                        "murmuration_certificates_refused_total",
                        Kind.COUNTER,
                        "Certificates of other nodes and users that this node refused, by cause",
                        refused),
                Metric.gauge(
                        "murmuration_certificate_end_timestamp_seconds",
                        "When this node's certificate expires",
                        keys.current().keys().end().getEpochSecond()),
                Metric.counter(
                        "murmuration_keys_unusable_total",
                        "Times that changed keys could not be used, so that the former ones stayed in use",
                        keys.failures()));
    }

    /** Returns the metrics of the port for clients of ZooKeeper. */
    static List<Metric> of(PortFigures port) {
        List<Sample> closed = new ArrayList<>();
        port.closed().forEach((cause, count) -> closed.add(new Sample(Map.of("cause", cause), (double) count)));
        return List.of(
                Metric.gauge(
                        "murmuration_zookeeper_serving",
                        "1 while the port takes clients, else 0",
                        port.serves() ? 1 : 0),
                Metric.gauge("murmuration_zookeeper_connections", "Open connections", port.connections()),
                Metric.gauge("murmuration_zookeeper_watches", "Watches of the open connections", port.watches()),
                Metric.gauge(
                        "murmuration_zookeeper_outstanding_writes",
                        "Writes that are not answered yet",
                        port.outstanding()),
                Metric.gauge(
                        "murmuration_zookeeper_buffer_bytes",
                        "Heap that requests and answers take",
                        port.bufferBytes()),
                Metric.counter("murmuration_zookeeper_requests_total", "Requests received", port.requests()),
                new Metric(
                        "murmuration_zookeeper_connections_closed_total",
                        Kind.COUNTER,
                        "Connections closed, by cause; done, session-ended, session-moved and stopping are ordinary",
                        closed));
    }

    /** Returns the metrics of the port for clients of Consul. */
    static List<Metric> of(ConsulFigures port) {
        return List.of(
                Metric.gauge(
                        "murmuration_consul_serving",
                        "1 while the port has its registrations and is in contact with the store, else 0",
                        port.serves() ? 1 : 0),
                Metric.gauge("murmuration_consul_connections", "Open connections", port.connections()),
                Metric.gauge("murmuration_consul_waiting_queries", "Queries that wait for a change", port.waiting()),
                Metric.gauge("murmuration_consul_instances", "Instances registered at this port", port.instances()),
                Metric.gauge("murmuration_consul_late_checks", "Checks that wait, as too many run", port.lateChecks()),
                Metric.counter("murmuration_consul_requests_total", "Requests received", port.requests()),
                Metric.counter(
                        "murmuration_consul_requests_failed_total",
                        "Requests answered with status 500, such as those that found no leader",
                        port.failed()));
    }

    /** Returns the metrics of the instances that this node has registered. */
    static List<Metric> of(ServiceStats services) {
        return List.of(
                Metric.gauge(
                        "murmuration_services_registered", "Instances this node has registered", services.registered()),
                Metric.counter(
                        "murmuration_services_changes_total",
                        "Changes of the health of an instance",
                        services.changes()),
                Metric.counter(
                        "murmuration_services_writes_total", "Transactions written for instances", services.writes()),
                Metric.counter("murmuration_services_checks_total", "Health checks run", services.checks()),
                Metric.gauge(
                        "murmuration_services_checks_late",
                        "Health checks that wait because too many run",
                        services.late()));
    }

    /** Returns the metrics of the node's own lock requests. */
    static List<Metric> of(LockStats locks) {
        return List.of(
                Metric.gauge("murmuration_locks_waiting", "Locks this node waits for", locks.waiting()),
                Metric.gauge("murmuration_locks_held", "Locks this node holds", locks.holding()),
                Metric.counter("murmuration_locks_granted_total", "Locks this node was granted", locks.granted()),
                Metric.counter(
                        "murmuration_locks_not_granted_total",
                        "Lock requests that timed out, were withdrawn or were refused",
                        locks.notGranted()),
                Metric.counter("murmuration_locks_lost_total", "Locks lost while they were held", locks.lost()),
                seconds(
                        Kind.COUNTER,
                        "murmuration_lock_wait_seconds_total",
                        "Time waited for locks that were granted",
                        locks.waited()),
                seconds(
                        Kind.GAUGE,
                        "murmuration_lock_wait_seconds_max",
                        "The longest wait for a lock",
                        locks.longestWait()),
                seconds(
                        Kind.COUNTER,
                        "murmuration_lock_hold_seconds_total",
                        "Time for which locks were held",
                        locks.held()),
                seconds(
                        Kind.GAUGE,
                        "murmuration_lock_hold_seconds_max",
                        "The longest time a lock was held",
                        locks.longestHold()));
    }

    private static Metric seconds(Kind kind, String name, String help, Duration time) {
        return new Metric(name, kind, help, List.of(new Sample(Map.of(), TimeUnit.NANOSECONDS.convert(time) / 1e9)));
    }
}
