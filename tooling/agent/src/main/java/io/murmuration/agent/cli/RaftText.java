package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.ClusterRecovery.Recovered;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the status of the Raft group as text. */
final class RaftText {

    static final String SESSIONS_ENDED = "sessions and leases have ended; locks and elections wait for their former "
            + "holders, and `murmuration raft status` shows for how long";

    private RaftText() {}

    static List<String> status(JsonNode status) {
        List<String> lines = new ArrayList<>();
        if (!status.has("cluster")) {
            String waiting = status.path("waiting").asText();
            lines.add("no replica answers " + status.path("asked").asText()
                    + (waiting.isEmpty() ? "" : ", which is waiting: " + waiting));
            lines.addAll(troubles(status));
            lines.addAll(ports(status));
            return lines;
        }
        String leader = status.path("leader").asText();
        lines.add("cluster " + status.path("cluster").asText() + ", "
                + (leader.isEmpty() ? "no leader" : leader + " leads") + " in term "
                + status.path("term").asText() + ", feature level "
                + status.path("level").asText() + (status.path("quorum").asBoolean() ? "" : ", no majority answers"));
        TextTable table = new TextTable("NODE", "REPLICA", "ROLE", "TERM>", "COMMIT>", "APPLIED>", "LAG>", "ACTIVE");
        for (JsonNode replica : status.path("replicas")) {
            table.add(
                    replica.path("node").asText(),
                    replica.path("replica").asText(),
                    replica.path("role").asText(),
                    figure(replica, "term"),
                    figure(replica, "commit"),
                    figure(replica, "applied"),
                    figure(replica, "lag"),
                    active(replica));
        }
        lines.addAll(table.lines());
        lines.addAll(troubles(status));
        if (status.has("quiet")) {
            lines.add(status.path("quiet").path("text").asText());
        }
        if (status.has("autopilot")) {
            lines.addAll(autopilot(status.path("autopilot")));
        }
        lines.addAll(ports(status));
        return lines;
    }

    /** @param left of each quiet time when it was ended */
    static List<String> quietEnded(JsonNode left) {
        long most = 0;
        for (JsonNode millis : left) {
            most = Math.max(most, millis.asLong());
        }
        return List.of(
                most == 0
                        ? "the cluster waits for no former holder"
                        : "the wait for former holders has ended " + (most + 999) / 1_000 + " s early");
    }

    private static List<String> ports(JsonNode status) {
        List<String> lines = new ArrayList<>();
        lines.addAll(port(status, "ZooKeeper", List.of("connections", "watches", "outstanding_writes")));
        lines.addAll(port(status, "Consul", List.of("connections", "waiting_queries", "instances")));
        return lines;
    }

    private static List<String> port(JsonNode status, String store, List<String> figures) {
        JsonNode port = status.path(store.toLowerCase(Locale.ROOT));
        if (port.isMissingNode()) {
            return List.of();
        }
        String what = port.path("serving").asBoolean()
                ? figures.stream()
                        .map(name ->
                                name.replace('_', ' ') + " " + port.path(name).asText())
                        .collect(Collectors.joining(", ", " serves: ", ""))
                : " does not serve: " + port.path("reason").asText();
        return List.of(store + "'s port of " + status.path("asked").asText() + what);
    }

    private static List<String> troubles(JsonNode status) {
        List<String> lines = new ArrayList<>();
        if (status.has("lost_majority")) {
            lines.add(status.path("lost_majority").asText());
        }
        JsonNode arbiter = status.path("arbiter");
        if (!arbiter.path("problem").asText().isEmpty()) {
            lines.add("the arbiter " + arbiter.path("place").asText() + " does not work: "
                    + arbiter.path("problem").asText());
        }
        if (!arbiter.path("loss").asText().isEmpty()) {
            lines.add("acknowledged writes may be lost: this cluster continues from "
                    + arbiter.path("loss").asText());
        }
        return lines;
    }

    /** Lists what was recovered at running nodes, and which nodes have followed. */
    static List<String> recoveredRunning(JsonNode done) {
        List<String> lines = new ArrayList<>();
        String clusters = "cluster " + done.path("former_cluster").asText() + " continues as cluster "
                + done.path("cluster").asText();
        if (done.has("node")) {
            lines.add(clusters + ", from the log of " + done.path("node").asText());
            lines.add("last entry: term " + done.path("term").asText() + ", index "
                    + done.path("last").asText());
            if (done.has("backup")) {
                lines.add("a backup has more, and continues in its place: "
                        + done.path("backup").asText());
            }
            lines.add("later writes are missing, although the lost voters may have acknowledged them");
            lines.add(SESSIONS_ENDED);
        } else {
            lines.add(clusters + ", which an earlier recovery has made");
        }
        lines.add("in the new cluster: " + names(done.path("nodes")) + "; each keeps its former files in aside-N");
        if (!done.path("behind").isEmpty()) {
            lines.add("not followed: " + names(done.path("behind"))
                    + "; repeat the command there, or start them with empty directories");
        }
        return lines;
    }

    private static String names(JsonNode array) {
        List<String> names = new ArrayList<>();
        array.forEach(name -> names.add(name.asText()));
        return String.join(", ", names);
    }

    /** Lists what was recovered, and what may be missing. */
    static List<String> recovered(Recovered done) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + Long.toHexString(done.formerClusterId()) + " of " + String.join(", ", done.formerNodes())
                + " continues here as cluster " + Long.toHexString(done.clusterId())
                + ", with this node as its only voter");
        lines.add("last entry: term " + done.term() + ", index " + done.lastIndex()
                + (done.newest().equals(Instant.EPOCH) ? "" : ", written at " + done.newest()));
        lines.add("later writes are missing, although the other nodes may have acknowledged them");
        if (done.committed() < done.lastIndex()) {
            lines.add("entries after " + done.committed()
                    + " are kept, although this node does not know whether they were committed");
        }
        lines.add("revisions continue from " + done.revision() + ", the newest was " + done.newestRevision()
                + "; versions and the numbers of sequential keys also skip ahead");
        lines.add(SESSIONS_ENDED);
        if (!done.groups().isEmpty()) {
            lines.add("groups taken over: " + String.join(", ", done.groups()));
        }
        lines.add("the former files are in " + done.keptIn());
        lines.add("no backup was read: if `murmuration backup verify FILE` shows a later entry of the former cluster,"
                + " restore that file instead");
        lines.add("next: start this node, then the others with empty directories");
        return lines;
    }

    /** Formats the status of the autopilot, with its name in each line. */
    static List<String> autopilot(JsonNode report) {
        List<String> lines = new ArrayList<>();
        if (report.path("wanted").asInt() == 0) {
            lines.add("autopilot: no check yet");
            return lines;
        }
        lines.add("autopilot: " + report.path("word").asText());
        String last = report.path("last_step").asText();
        if (!last.isEmpty()) {
            lines.add("autopilot's last step: " + last);
        }
        report.path("warnings").forEach(warning -> lines.add("autopilot warns: " + warning.asText()));
        return lines;
    }

    private static String figure(JsonNode replica, String name) {
        return replica.has(name) ? replica.path(name).asText() : "-";
    }

    private static String active(JsonNode replica) {
        if (!replica.path("active").asBoolean()) {
            String endpoint = replica.path("endpoint").asText();
            return endpoint.isEmpty() ? "no" : "no, silent at " + endpoint;
        }
        return replica.path("answers").asBoolean() ? "yes" : "yes, but does not answer here";
    }

    /** Returns whether the group can commit. */
    static boolean works(JsonNode status) {
        return status.path("quorum").asBoolean()
                && !status.path("leader").asText().isEmpty();
    }
}
