package io.murmuration.agent.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the reports of chat nodes as text. */
final class ReportWords {

    private ReportWords() {}

    /** Returns the text for a report of {@code node}; empty for reports that are not shown. */
    static String of(String node, JsonNode report) {
        String who = report.path("node").asText();
        boolean own = who.equals(node);
        return switch (report.path("type").asText()) {
            case "Ready" -> "is up at " + report.path("address").asText() + ", uid " + uidOf(report);
            case "MemberUp" ->
                own ? "" : who + " is up at " + report.path("address").asText();
            case "MemberRestarted" -> own ? "" : who + " has restarted, uid " + uidOf(report);
            case "MemberSuspected" -> who + " is suspected: " + evidence(report);
            case "MemberRecovered" -> who + " is alive again";
            case "MemberFailed" -> who + " is dead: " + evidence(report);
            case "MemberLeft" -> own ? "" : who + " has left";
            case "Unconfirmed" -> "not confirmed: " + report.path("text").asText();
            case "Charter" -> "the topic is: " + report.path("topic").asText();
            case "Host" ->
                "the host runs on " + who + " with token "
                        + report.path("token").asText();
            case "QuorumLost" -> "no majority of the nodes with the rooms answers";
            case "QuorumRegained" -> "a majority of the nodes with the rooms answers again";
            case "ViewIsolated" -> "receives nothing from other nodes";
            case "ViewConnected" -> "receives packets from other nodes again";
            default -> "";
        };
    }

    static String message(JsonNode report) {
        return report.path("nick").asText() + ": " + report.path("text").asText();
    }

    /** Returns the evidence for a suspicion or a death as text. */
    static String evidence(JsonNode report) {
        List<String> observers = new ArrayList<>();
        report.path("observers").forEach(observer -> observers.add(observer.asText()));
        String who = observers.isEmpty() ? "no known node" : String.join(" and ", observers);
        if (report.path("refused").asBoolean()) {
            return "its port refuses " + who;
        }
        return String.format(
                Locale.ROOT,
                "%s had not heard from it for %.1f s (phi %.1f)",
                who,
                report.path("silence_ms").asDouble() / 1_000,
                report.path("phi").asDouble());
    }

    /** Returns the last digits of the uid, which differ between two processes of a node. */
    private static String uidOf(JsonNode report) {
        String uid = report.path("uid").asText();
        return ".." + uid.substring(Math.max(0, uid.length() - 6));
    }
}
