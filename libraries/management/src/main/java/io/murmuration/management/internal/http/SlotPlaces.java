package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.store.StoreCodec;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the slots of one type of entities, or of one sharded worker, run according to the store.
 */
final class SlotPlaces {

    /** How the names of all elections of slots begin. */
    static final String ELECTIONS = "_slot/";

    private static final Bytes DESCRIPTIONS = StoreCodec.claimKey(Bytes.of("worker/"));
    private static final String OF_ENTITIES = "entities in";
    private static final Pattern DESCRIPTION =
            Pattern.compile("(" + OF_ENTITIES + "|a worker of) ([1-9]\\d{0,3}) slots of .*", Pattern.DOTALL);
    private static final Pattern ELECTION = Pattern.compile(ELECTIONS + "(.+)/(\\d{1,4})", Pattern.DOTALL);

    private final String name;
    private final boolean hasEntities;
    private final int slots;
    private final SortedMap<String, BitSet> nodes = new TreeMap<>();
    private final Map<OutlivedPlace, Integer> outlived = new LinkedHashMap<>();
    private boolean inUse;

    private SlotPlaces(String name, boolean hasEntities, int slots) {
        this.name = name;
        this.hasEntities = hasEntities;
        this.slots = slots;
    }

    /**
     * Reads the places, in the order of the names.
     *
     * @param user must have the right to the elections of the slots
     * @param node reads the descriptions, which that right does not cover
     * @param name of one type or worker; empty for all
     */
    static List<SlotPlaces> read(ClusterStore user, ClusterStore node, String name)
            throws IOException, InterruptedException {
        String start = name.isEmpty() ? ELECTIONS : WorkerNames.slots(name);
        Pages elections = Pages.of(user, KeyRange.prefix(LockKey.queue(LockSpace.ELECTIONS, start)));
        SortedMap<String, SlotPlaces> all = new TreeMap<>();
        Pages.of(node, KeyRange.prefix(DESCRIPTIONS.concat(Bytes.of(name)))).forEach(entry -> describe(entry, all));
        elections.forEach(entry -> place(entry, all));
        return all.values().stream()
                .filter(each -> name.isEmpty() || each.name.equals(name))
                .toList();
    }

    /**
     * After a description come the keys of the sessions that have it: its own, with # and an id.
     */
    private static void describe(KeyValue entry, Map<String, SlotPlaces> all) {
        String name = entry.key().utf8().substring(DESCRIPTIONS.size());
        int mark = name.indexOf('#');
        if (mark >= 0) {
            SlotPlaces used = all.get(name.substring(0, mark));
            if (used != null) {
                used.inUse = true;
            }
            return;
        }
        Matcher text = DESCRIPTION.matcher(entry.value().utf8());
        if (text.matches()) {
            all.put(name, new SlotPlaces(name, text.group(1).equals(OF_ENTITIES), Integer.parseInt(text.group(2))));
        }
    }

    private static void place(KeyValue entry, Map<String, SlotPlaces> all) {
        LockKey key = LockKey.of(entry.key());
        Matcher election = ELECTION.matcher(key == null ? "" : key.name());
        SlotPlaces places = election.matches() ? all.get(election.group(1)) : null;
        if (places != null) {
            // Older nodes show only as candidates.
            places.inUse = true;
            LockEntry candidate = LockEntry.of(entry);
            int slot = Integer.parseInt(election.group(2));
            if (candidate.isHeld() && slot < places.slots) {
                places.nodes
                        .computeIfAbsent(candidate.node(), none -> new BitSet())
                        .set(slot);
                OutlivedPlace.of(candidate).ifPresent(place -> places.outlived.merge(place, 1, Integer::sum));
            }
        }
    }

    String name() {
        return name;
    }

    /** Returns false for a sharded worker. */
    boolean hasEntities() {
        return hasEntities;
    }

    int slots() {
        return slots;
    }

    /** Returns whether a running node has described it. A description outlasts its last node. */
    boolean isInUse() {
        return inUse;
    }

    /** Returns the number of slots of each node that has some. */
    SortedMap<String, Integer> shares() {
        SortedMap<String, Integer> shares = new TreeMap<>();
        nodes.forEach((node, held) -> shares.put(node, held.cardinality()));
        return shares;
    }

    /** Returns how many slots are kept for the actors that have outlived each node. */
    Map<OutlivedPlace, Integer> outlived() {
        return outlived;
    }

    /** Returns the node that runs a slot; empty if none does. */
    String nodeOf(int slot) {
        return nodes.entrySet().stream()
                .filter(each -> each.getValue().get(slot))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    /** Returns the slots that run nowhere. */
    BitSet unplaced() {
        BitSet unplaced = new BitSet();
        unplaced.set(0, slots);
        nodes.values().forEach(unplaced::andNot);
        return unplaced;
    }
}
