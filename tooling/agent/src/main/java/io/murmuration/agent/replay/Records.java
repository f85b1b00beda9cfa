package io.murmuration.agent.replay;

import io.murmuration.consensus.internal.record.RaftReplay;
import io.murmuration.membership.internal.record.BadRecordException;
import io.murmuration.membership.internal.record.RecordHead;
import io.murmuration.membership.internal.record.RecordPart;
import io.murmuration.membership.internal.replay.SwimReplay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the records of several nodes, and runs their cores again. */
public final class Records {

    private static final long MILLI = 1_000_000;

    /** Between two parts of the same process is less time. */
    private static final long MAX_GAP_NANOS = 10_000 * MILLI;

    /** The wall clock time at the monotonic time 0, and the time of the last step. */
    private record Clock(long offset, long untilNanos) {}

    /** A part whose content is read again when it is replayed: all together may be large. */
    private record Found(Path file, RecordHead head, long number, int length) {}

    private final Replicas replicas = new Replicas();
    private final Timeline timeline = new Timeline(replicas);
    private final Processes processes = new Processes(timeline);
    private final Elections elections = new Elections(replicas, processes);
    private final Verdicts verdicts = new Verdicts(processes);
    private final LostLocks losses = new LostLocks(processes);
    private final List<String> problems = new ArrayList<>();
    private final Map<RecordHead.Core, ElectionStory> groups = new LinkedHashMap<>();
    private final Map<RecordHead.Core, LockStory> held = new HashMap<>();
    private final Map<String, VerdictStory> members = new HashMap<>();
    private final Map<RecordHead.Core, Clock> clocks = new HashMap<>();
    private long steps;
    private int parts;

    /** Returns the steps and incidents. */
    public Timeline timeline() {
        return timeline;
    }

    /** Returns what could not be read or replayed, a line for each file. */
    public List<String> problems() {
        return problems;
    }

    /** Returns the number of steps that were replayed. */
    public long steps() {
        return steps;
    }

    /** Returns the number of files that were replayed, at least in part. */
    public int parts() {
        return parts;
    }

    /** Returns the records in these files and folders; a folder may be a node's data directory. */
    public static List<Path> in(List<Path> places) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path place : places) {
            if (!Files.isDirectory(place)) {
                files.add(place);
                continue;
            }
            Path ofNode = place.resolve("node").resolve("record");
            try (Stream<Path> found = Files.walk(Files.isDirectory(ofNode) ? ofNode : place)) {
                found.filter(file -> file.toString().endsWith(".rec")).sorted().forEach(files::add);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return files;
    }

    /** Returns what to do about a file that this user may not read. */
    public static String denied(AccessDeniedException e) {
        return e.getFile() + ": permission denied: run this as the user that runs the node";
    }

    /** Reads and replays all files. */
    public void replay(List<Path> files) {
        for (Found found : inOrder(find(files))) {
            RecordPart part = read(found.file);
            if (part == null) {
                continue;
            }
            try {
                replay(part);
                if (!part.problem().isEmpty()) {
                    problems.add(part.file() + ": " + part.problem() + "; what is before was replayed");
                }
            } catch (BadRecordException e) {
                problems.add(part.file() + ": " + e.getMessage());
            } catch (RuntimeException e) {
                problems.add(part.file() + ": it is damaged, or was written by another release: " + e);
            }
        }
        problems.addAll(elections.mixedClusters());
        elections.finish(timeline);
        verdicts.finish(timeline);
        losses.finish(timeline);
    }

    /**
     * Looks for the parts in files. Of those with the same part it returns the longest one: a
     * folder that was copied twice has a part under the name before an incident, and under that
     * after it.
     */
    private Collection<Found> find(List<Path> files) {
        Map<RecordHead, Found> all = new LinkedHashMap<>();
        for (Path file : files) {
            RecordPart part = read(file);
            if (part != null) {
                Found found = new Found(
                        file, part.head(), part.number(), part.content().left());
                all.merge(part.head(), found, (one, other) -> one.length < other.length ? other : one);
            }
        }
        return all.values();
    }

    private @Nullable RecordPart read(Path file) {
        try {
            return RecordPart.read(file);
        } catch (BadRecordException e) {
            problems.add(file + ": " + e.getMessage());
        } catch (AccessDeniedException e) {
            problems.add(denied(e));
        } catch (IOException e) {
            problems.add(file + " cannot be read: " + e);
        }
        return null;
    }

    private static List<Found> inOrder(Collection<Found> parts) {
        return parts.stream()
                .sorted(Comparator.comparing((Found part) -> part.head.core().node())
                        .thenComparing(part -> part.head.core().name())
                        .thenComparingLong(part -> part.number)
                        .thenComparingLong(part -> part.head.wallMillis()))
                .toList();
    }

    /** Returns by how much the wall clock was set since the last step of the same process. */
    private long clockMoved(RecordHead.Core core, long wallNanos, long nanos) {
        long offset = wallNanos - nanos;
        Clock before = clocks.put(core, new Clock(offset, nanos));
        return before == null ? 0 : offset - before.offset;
    }

    private void replay(RecordPart part) {
        RecordHead head = part.head();
        Clock before = clocks.get(head.core());
        if (before != null && Math.abs(head.nanos() - before.untilNanos) >= MAX_GAP_NANOS) {
            clocks.remove(head.core());
        }
        if (head.core().kind() == RecordHead.Kind.MEMBERSHIP) {
            replayMembership(part, head.core());
        } else {
            replayGroup(part, head.core());
        }
    }

    private void replayMembership(RecordPart part, RecordHead.Core core) {
        VerdictStory story =
                members.computeIfAbsent(core.node(), name -> new VerdictStory(timeline, verdicts, processes, name));
        SwimReplay replay = new SwimReplay(part);
        parts++;
        long begun = replay.wallNanos();
        while (replay.next()) {
            steps++;
            long now = replay.wallNanos();
            long moved = clockMoved(core, now, replay.nowNanos());
            if (moved != 0) {
                story.clockMoved(moved);
            }
            story.step(replay, now);
            timeline.recorded(core.node(), now);
        }
        processes.recorded(replay.core().self(), part.number(), begun, replay.wallNanos());
    }

    private void replayGroup(RecordPart part, RecordHead.Core core) {
        String group = core.name().replaceFirst("^group-", "");
        ElectionStory story =
                groups.computeIfAbsent(core, key -> new ElectionStory(timeline, elections, core.node(), group));
        LockStory locks = held.computeIfAbsent(core, key -> new LockStory(timeline, losses, core.node()));
        RaftReplay replay = new RaftReplay(part);
        parts++;
        replicas.add(Map.of(replay.core().id(), core.node()));
        try {
            long moved = clockMoved(core, replay.wallNanos(), replay.nowNanos());
            story.clockMoved(moved);
            locks.clockMoved(moved);
            story.begin(replay);
            while (replay.next()) {
                steps++;
                long now = replay.wallNanos();
                moved = clockMoved(core, now, replay.nowNanos());
                if (moved != 0) {
                    story.clockMoved(moved);
                    locks.clockMoved(moved);
                }
                story.step(replay, now);
                locks.step(replay, now);
                timeline.recorded(core.node(), now);
            }
        } finally {
            replicas.add(replay.nodes());
        }
    }
}
