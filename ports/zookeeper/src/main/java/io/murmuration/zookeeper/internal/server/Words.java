package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.consensus.znode.ZnodeTable;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;

/** The answers to four-letter words, in the forms that monitors of ZooKeeper parse. */
record Words(
        LocalTree replica,
        ServerSettings settings,
        int port,
        Figures figures,
        Collection<Connection> connections,
        Watches watches,
        LongSummaryStatistics millis) {

    /** The release whose protocol the port has. Monitors read numbers and a date from this line. */
    private static final String VERSION = "3.9.5-murmuration, built on 1970-01-01 00:00 UTC";

    private static final List<String> ANSWERED =
            List.of("ruok", "isro", "srvr", "stat", "mntr", "conf", "cons", "dump", "wchs", "envi");

    private static final List<String> REFUSED = List.of("crst", "srst", "wchc", "wchp", "dirs", "gtmk", "stmk", "hash");

    /** A {@code dump} ends after so many characters. */
    private static final int DUMPED = 1 << 20;

    static boolean isWord(String word) {
        return ANSWERED.contains(word) || REFUSED.contains(word);
    }

    String answer(String word) {
        if (REFUSED.contains(word)) {
            return word + " is not executed because it is not in the whitelist.\n";
        } else if (word.equals("ruok")) {
            return "imok";
        } else if (word.equals("envi")) {
            return "Environment:\nzookeeper.version=" + VERSION + "\njava.version=" + Runtime.version() + "\n";
        } else if (!figures.notServing().isEmpty()) {
            return word.equals("isro") ? "null" : "This ZooKeeper instance is not currently serving requests\n";
        }
        return switch (word) {
            case "isro" -> "rw";
            case "srvr" -> "Zookeeper version: " + VERSION + "\n" + server();
            case "stat" -> "Zookeeper version: " + VERSION + "\nClients:\n" + clients(false) + "\n" + server();
            case "cons" -> clients(true) + "\n";
            case "mntr" -> monitored();
            case "conf" -> configuration();
            case "wchs" ->
                connections.stream().filter(each -> !each.watched.isEmpty()).count() + " connections watching "
                        + watches.countPaths() + " paths\nTotal watches:" + watches.count() + "\n";
            default -> dump();
        };
    }

    private String mode() {
        GroupStatus status = replica.status();
        if (status.role().equals("learner")) {
            return "observer";
        }
        return status.replicas().size() == 1 ? "standalone" : status.role().equals("leader") ? "leader" : "follower";
    }

    private long znodes() {
        return Math.max(ZnodePaths.FIXED.size(), replica.tree().countBelow(ZnodePaths.ROOT) + 1);
    }

    private String average() {
        return String.format(Locale.ROOT, "%.4f", millis.getAverage());
    }

    private long least() {
        return millis.getCount() == 0 ? 0 : millis.getMin();
    }

    private long most() {
        return Math.max(0, millis.getMax());
    }

    private String server() {
        return "Latency min/avg/max: " + least() + "/" + average() + "/" + most()
                + "\nReceived: " + figures.received()
                + "\nSent: " + figures.answered()
                + "\nConnections: " + figures.connections()
                + "\nOutstanding: " + figures.outstanding()
                + "\nZxid: 0x" + Long.toHexString(replica.tree().zxid())
                + "\nMode: " + mode()
                + "\nNode count: " + znodes() + "\n";
    }

    private String clients(boolean withSessions) {
        StringBuilder text = new StringBuilder();
        for (Connection each : connections) {
            text.append(' ').append(each.link.client()).append(each.isReading ? "[1]" : "[0]");
            text.append("(queued=").append(each.writes());
            text.append(",recved=").append(each.received).append(",sent=").append(each.answered);
            if (withSessions && each.stage == Connection.Stage.OPEN) {
                text.append(",sid=0x").append(Long.toHexString(each.session));
                text.append(",to=").append(each.timeoutMillis);
            }
            text.append(")\n");
        }
        return text.toString();
    }

    private String monitored() {
        ZnodeTable tree = replica.tree();
        List<Long> sessions = tree.sessions();
        return "zk_version\t" + VERSION
                + "\nzk_server_state\t" + mode()
                + "\nzk_avg_latency\t" + average()
                + "\nzk_max_latency\t" + most()
                + "\nzk_min_latency\t" + least()
                + "\nzk_packets_received\t" + figures.received()
                + "\nzk_packets_sent\t" + figures.answered()
                + "\nzk_num_alive_connections\t" + figures.connections()
                + "\nzk_outstanding_requests\t" + figures.outstanding()
                + "\nzk_znode_count\t" + znodes()
                + "\nzk_watch_count\t" + figures.watches()
                + "\nzk_ephemerals_count\t"
                + sessions.stream().mapToLong(tree::countEphemerals).sum()
                + "\nzk_global_sessions\t" + sessions.size()
                + "\nzk_approximate_data_size\t" + replica.storedBytes() + "\n" + followers();
    }

    /** Only a leader says this. Its learners are ZooKeeper's observers. */
    private String followers() {
        GroupStatus status = replica.status();
        if (!mode().equals("leader")) {
            return "";
        }
        List<GroupStatus.ReplicaStatus> others = status.replicas().stream()
                .filter(each -> each.active() && each.address().replica() != status.replica())
                .toList();
        long synced = others.stream()
                .filter(each -> each.role().equals("voter") && each.state().equals("replicate"))
                .count();
        return "zk_followers\t" + others.size() + "\nzk_learners\t" + others.size() + "\nzk_synced_followers\t" + synced
                + "\nzk_pending_syncs\t0\n";
    }

    private String configuration() {
        return "clientPort=" + port
                + "\ntickTime=" + settings.minTimeoutMillis() / 2
                + "\nmaxClientCnxns=" + settings.maxConnections()
                + "\nminSessionTimeout=" + settings.minTimeoutMillis()
                + "\nmaxSessionTimeout=" + settings.maxTimeoutMillis()
                + "\nserverId=" + (replica.status().replica() & Long.MAX_VALUE) + "\n";
    }

    private String dump() {
        ZnodeTable tree = replica.tree();
        List<Long> sessions = tree.sessions();
        List<Long> owners =
                sessions.stream().filter(each -> tree.countEphemerals(each) > 0).toList();
        StringBuilder text = new StringBuilder("SessionTracker dump:\nGlobal Sessions(" + sessions.size() + "):\n");
        for (int i = 0; i < sessions.size() && text.length() < DUMPED; i++) {
            text.append("0x").append(Long.toHexString(sessions.get(i))).append('\n');
        }
        text.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                .append(owners.size())
                .append("):\n");
        for (int i = 0; i < owners.size() && text.length() < DUMPED; i++) {
            text.append("0x").append(Long.toHexString(owners.get(i))).append(":\n");
            tree.ephemerals(owners.get(i)).stream()
                    .takeWhile(path -> text.length() < DUMPED)
                    .forEach(path -> text.append('\t').append(path).append('\n'));
        }
        return text.append(text.length() < DUMPED ? "" : "The rest is left out.\n")
                .toString();
    }
}
