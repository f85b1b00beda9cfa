package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.Backup.Group;
import io.murmuration.consensus.Backup.Restored;
import io.murmuration.consensus.Backup.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the content of a backup, and the result of a restore. */
final class BackupText {

    private BackupText() {}

    static List<String> of(Summary summary) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + Long.toHexString(summary.head().clusterId()) + ", from "
                + summary.head().node() + " at " + summary.head().taken());
        for (Group group : summary.groups()) {
            lines.add("group " + group.name() + " up to entry " + group.index() + " of term " + group.term() + ", "
                    + (group.name().equals("store") ? "revision " : "version ") + group.version());
        }
        lines.addAll(missing(summary));
        if (!summary.head().current()) {
            boolean isExplained = summary.head().missing().stream().anyMatch(group -> has(summary, group));
            lines.add((isExplained ? "" : "no majority answered: ") + "the latest writes may be missing");
        }
        lines.add(String.format(Locale.ROOT, "whole: %,d bytes, SHA-256 %s", summary.bytes(), summary.sha256()));
        return lines;
    }

    private static List<String> missing(Summary summary) {
        return summary.head().missing().stream()
                .map(group -> "group " + group
                        + (has(summary, group)
                                ? " may be outdated: no leader has confirmed it"
                                : " is missing: the node had no state of it"))
                .toList();
    }

    private static boolean has(Summary summary, String group) {
        return summary.groups().stream().anyMatch(each -> each.name().equals(group));
    }

    static JsonNode json(Summary summary) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("cluster", Long.toHexString(summary.head().clusterId()))
                .put("node", summary.head().node())
                .put("taken", summary.head().taken().toString())
                .put("current", summary.head().current())
                .put("bytes", summary.bytes())
                .put("sha256", summary.sha256());
        ArrayNode groups = json.putArray("groups");
        for (Group group : summary.groups()) {
            groups.addObject()
                    .put("name", group.name())
                    .put("term", group.term())
                    .put("index", group.index())
                    .put("version", group.version());
        }
        ArrayNode missing = json.putArray("missing");
        summary.head().missing().forEach(missing::add);
        return json;
    }

    static List<String> of(Restored restored) {
        List<String> lines = new ArrayList<>(missing(restored.from()));
        lines.addAll(List.of(
                "cluster " + Long.toHexString(restored.from().head().clusterId()) + " as of "
                        + restored.from().head().taken() + " continues here as cluster "
                        + Long.toHexString(restored.clusterId()),
                "revisions continue from " + restored.revision()
                        + "; versions and the numbers of sequential keys also skip ahead",
                RaftText.SESSIONS_ENDED,
                "next: start a node with this directory, then others with empty ones"));
        return lines;
    }
}
