package io.murmuration.consul.internal.agent;

import io.murmuration.consul.internal.call.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the instances of this node take: places, and the ids of checks. A change takes its part
 * before it goes to the store, so that changes at the same time cannot take the same.
 */
final class Room {

    private static final int MOST = 20_000;

    /** The ids of the checks, by that of their instance. */
    private final Map<String, List<String>> checks = new HashMap<>();

    private final Map<String, String> owners = new HashMap<>();

    /** Takes what a registration needs, or refuses it. {@link #settle} must follow. */
    void claim(Kept kept) {
        String id = kept.description().id();
        if (!checks.containsKey(id) && checks.size() >= MOST) {
            throw new Refusal(
                    429, "this node has " + MOST + " instances, the limit: register further ones at other nodes");
        }
        for (String check : kept.checkIds()) {
            Refusal.require(
                    owners.getOrDefault(check, id).equals(id),
                    "Invalid check: another instance has a check with the id " + Refusal.quoted(check));
        }
        add(id, kept);
    }

    /** An id has this registration now, or none. Frees what else it has taken. */
    void settle(String id, @Nullable Kept kept) {
        checks.getOrDefault(id, List.of()).forEach(check -> owners.remove(check, id));
        checks.remove(id);
        if (kept != null) {
            add(id, kept);
        }
    }

    private void add(String id, Kept kept) {
        checks.merge(
                id,
                kept.checkIds(),
                (old, more) -> Stream.concat(old.stream(), more.stream()).toList());
        kept.checkIds().forEach(check -> owners.put(check, id));
    }
}
