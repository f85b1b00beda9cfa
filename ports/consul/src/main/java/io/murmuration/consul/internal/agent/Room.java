package io.murmuration.consul.internal.agent;

import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.check.CheckOutcome;
import io.murmuration.services.api.ServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the instances of this node take: places, heap, and the ids of checks. A change takes its
 * part before it goes to the store, so that changes at the same time cannot take the same.
 */
final class Room {

    private static final int MOST = 20_000;

    /** An output of so many characters always has room. */
    private static final int SHORT_OUTPUT = 128;

    /** Longer ones get a character for so many bytes of the limit. Each has about eight copies. */
    private static final int OUTPUT_PART = 32;

    private record Part(List<String> checks, long bytes) {}

    private final long mostBytes;

    /** By the id of the instance. */
    private final Map<String, Part> parts = new HashMap<>();

    /** The id of the instance, by that of the check. */
    private final Map<String, String> owners = new HashMap<>();

    /** The lengths of the long outputs, by the id of the check. */
    private final Map<String, Integer> outputs = new HashMap<>();

    private long bytes;
    private long characters;

    /** @param mostBytes of heap for the instances of all nodes */
    Room(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /**
     * Takes what a registration needs, or refuses it. {@link #settle} must follow.
     *
     * @param othersBytes the heap that the instances of other nodes take here
     */
    void claim(Kept kept, long othersBytes) {
        String id = kept.description().id();
        Part wanted = partOf(kept);
        Part old = parts.getOrDefault(id, new Part(List.of(), 0));
        if (!parts.containsKey(id) && parts.size() >= MOST) {
            throw new Refusal(
                    429, "this node has " + MOST + " instances, the limit: register further ones at other nodes");
        } else if (wanted.bytes > old.bytes && othersBytes + bytes - old.bytes + wanted.bytes > mostBytes) {
            throw new Refusal(
                    429,
                    "the instances of this cluster take the " + (mostBytes >> 20) + " MiB that this node has for"
                            + " them: deregister some, or give the nodes a larger heap");
        }
        for (String check : wanted.checks) {
            Refusal.require(
                    owners.getOrDefault(check, id).equals(id),
                    "Invalid check: another instance has a check with the id " + Refusal.quoted(check));
        }
        List<String> both =
                Stream.concat(old.checks.stream(), wanted.checks.stream()).toList();
        set(id, new Part(both, Math.max(old.bytes, wanted.bytes)));
    }

    /** An id has this registration now, or none. Frees what else it has taken. */
    void settle(String id, @Nullable Kept kept) {
        set(id, kept == null ? null : partOf(kept));
    }

    private void set(String id, @Nullable Part part) {
        Part old = part == null ? parts.remove(id) : parts.put(id, part);
        if (old != null) {
            bytes -= old.bytes;
            for (String check : old.checks) {
                if (part == null || !part.checks.contains(check)) {
                    owners.remove(check, id);
                    freeOutput(check);
                }
            }
        }
        if (part != null) {
            bytes += part.bytes;
            part.checks.forEach(check -> owners.put(check, id));
        }
    }

    private static Part partOf(Kept kept) {
        int stored = kept.encode().size();
        ServiceDefinition definition = kept.description().definition();
        long inView = InstanceEntry.heapBytes(
                stored,
                definition.tags(),
                definition.metadata().size(),
                kept.checks().size());
        return new Part(kept.checkIds(), inView + stored + 1_000);
    }

    /** Returns a report for a check, whose output is cut if other long ones fill their room. */
    CheckOutcome fit(String check, CheckOutcome reported) {
        freeOutput(check);
        String output = reported.output();
        if (output.length() <= SHORT_OUTPUT) {
            return reported;
        } else if (characters + output.length() > mostBytes / OUTPUT_PART) {
            return new CheckOutcome(
                    reported.health(), output.substring(0, output.offsetByCodePoints(SHORT_OUTPUT + 1, -1)) + "...");
        }
        outputs.put(check, output.length());
        characters += output.length();
        return reported;
    }

    private void freeOutput(String check) {
        characters -= outputs.getOrDefault(check, 0);
        outputs.remove(check);
    }
}
