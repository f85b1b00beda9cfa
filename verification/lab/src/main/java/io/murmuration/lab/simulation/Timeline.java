package io.murmuration.lab.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

/**
 * Describes the last events of a run. Messages have a separate limit, so that they do not displace
 * faults, crashes and elections.
 */
public final class Timeline {

    /** Records nothing. */
    public static final Timeline NONE = new Timeline(0, 0);

    private final Lines notes;
    private final Lines messages;
    private long written;

    private record Line(long number, String text) {}

    /** Lines of one kind. The oldest are dropped. */
    private static final class Lines {

        private final int limit;
        private final Deque<Line> kept = new ArrayDeque<>();
        private long dropped;

        Lines(int limit) {
            this.limit = limit;
        }

        void add(Line line) {
            if (kept.size() == limit) {
                kept.removeFirst();
                dropped++;
            }
            kept.add(line);
        }
    }

    /** Keeps the newest lines, up to these numbers. */
    public Timeline(int mostNotes, int mostMessages) {
        notes = new Lines(mostNotes);
        messages = new Lines(mostMessages);
    }

    public boolean isKept() {
        return notes.limit > 0;
    }

    /** Adds a rare event. */
    public void note(long nanos, String line) {
        if (isKept()) {
            notes.add(line(nanos, line));
        }
    }

    /** Adds the arrival of a message. */
    public void message(long nanos, String line) {
        if (isKept()) {
            messages.add(line(nanos, line));
        }
    }

    private Line line(long nanos, String text) {
        return new Line(written++, String.format(Locale.ROOT, "%10.6f  %s", nanos / 1e9, text));
    }

    /** Returns the lines. If earlier ones were dropped, the first line has their number. */
    public List<String> lines() {
        List<Line> all = new ArrayList<>(notes.kept);
        all.addAll(messages.kept);
        all.sort(Comparator.comparingLong(Line::number));
        List<String> lines = new ArrayList<>();
        if (notes.dropped + messages.dropped > 0) {
            lines.add(String.format(
                    Locale.ROOT,
                    "(dropped: %,d earlier events, %,d earlier messages)",
                    notes.dropped,
                    messages.dropped));
        }
        all.forEach(line -> lines.add(line.text));
        return lines;
    }
}
