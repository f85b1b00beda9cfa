package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.Pbft;
import io.murmuration.lab.algorithms.RaftAdapter;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import io.murmuration.lab.raft.MessageText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The messages and events of one scenario, as text or as a Mermaid diagram. Heartbeats are left
 * out, and a message that is lost again and again is shown once.
 */
public final class Trace {

    /** Mermaid draws no text of more than 50,000 characters. */
    private static final int MAX_MESSAGES = 400;

    private static final int MAX_LINES = 500;

    /** An event has no receiver. */
    private record Line(long millis, int from, int to, String text, boolean arrived) {}

    private final List<Line> lines = new ArrayList<>();
    private final Set<Line> lost = new HashSet<>();
    private final List<String> names;
    private int messages;
    private int dropped;
    private String verdict = "";

    Trace(List<String> names) {
        this.names = names;
    }

    void message(long millis, Stamped stamped, int to, boolean arrived) {
        if (stamped.message().isHeartbeat()) {
            return;
        }
        String text = describe(stamped.message());
        if (!arrived && !lost.add(new Line(0, stamped.from(), to, text, false))) {
            return;
        }
        if (messages++ < MAX_MESSAGES && lines.size() < MAX_LINES) {
            lines.add(new Line(millis, stamped.from(), to, text, arrived));
        } else {
            dropped++;
        }
    }

    void note(long millis, int id, String what) {
        if (lines.size() < MAX_LINES) {
            lines.add(new Line(millis, id, Node.NONE, what, true));
        } else {
            dropped++;
        }
    }

    /** Sets the last line, which is never left out. */
    void end(String why) {
        verdict = why;
    }

    /** Describes a message in one line. Proofs are counted, not shown. */
    static String describe(Message message) {
        return switch (message) {
            case RaftAdapter.Wrapped wrapped ->
                "term " + wrapped.raft().term() + ", " + MessageText.content(wrapped.raft());
            case Pbft.ViewChange change ->
                "ViewChange[view=" + change.view() + ", proofs="
                        + change.prepared().size() + "]";
            case Pbft.NewView view ->
                "NewView[view=" + view.view() + ", viewChanges="
                        + view.viewChanges().size() + "]";
            default ->
                message.toString().replaceAll("(, )?isHeartbeat=false", "").replace("[]", "");
        };
    }

    /** Returns a line for each event, with the time at which a message arrives or would have. */
    public List<String> text() {
        List<String> text = new ArrayList<>();
        for (Line line : lines) {
            String who = names.get(line.from) + (line.to == Node.NONE ? "" : " > " + names.get(line.to) + " ");
            text.add(String.format(
                    Locale.ROOT, "%5d ms  %s %s%s", line.millis, who, line.text, line.arrived ? "" : "  (lost)"));
        }
        text.addAll(lastLines());
        return text;
    }

    /** Returns a sequence diagram. A lost message ends in a cross. */
    public List<String> mermaid() {
        List<String> text = new ArrayList<>(List.of("sequenceDiagram"));
        TreeSet<Integer> nodes = new TreeSet<>();
        lines.forEach(line -> nodes.addAll(List.of(line.from, line.to)));
        nodes.remove(Node.NONE);
        nodes.forEach(id -> text.add("    participant " + names.get(id)));
        for (Line line : lines) {
            String from = names.get(line.from);
            // A semicolon would end the statement.
            String what = line.text.replace(';', ',');
            text.add(
                    line.to == Node.NONE
                            ? "    Note over " + from + ": " + line.millis + " ms, " + what
                            : "    " + from + (line.arrived ? "->>" : "--x") + names.get(line.to) + ": " + what);
        }
        String all = names.get(nodes.first()) + (nodes.size() == 1 ? "" : "," + names.get(nodes.last()));
        lastLines().forEach(line -> text.add("    Note over " + all + ": " + line));
        return text;
    }

    private List<String> lastLines() {
        String omitted = String.format(Locale.ROOT, "(%,d later messages and events are left out)", dropped);
        return Stream.of(dropped == 0 ? "" : omitted, verdict)
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
