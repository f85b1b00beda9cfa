package io.murmuration.lab.stack;

import io.murmuration.config.rollout.ActiveDocument;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.config.rollout.RolloutCodec;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.StoredVersion;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The documents and the rollout at each revision, and so what each client should use. All contents
 * that are published or prepared together are the same text.
 */
final class ConfigOracle implements RecipeOracle {

    /**
     * The state at a revision.
     *
     * @param documents the contents, by name
     * @param rollout the one that applies; null if there is none
     */
    private record State(
            Map<String, StoredVersion> documents, @Nullable Rollout rollout) {

        private boolean applies() {
            return rollout != null
                    && rollout.documents().stream().allMatch(each -> each.base() == version(each.name()));
        }

        private long version(String name) {
            StoredVersion stored = documents.get(name);
            return stored == null ? 0 : stored.version();
        }

        /** Returns the content that a client should use; null if there is none. */
        @Nullable
        Bytes content(String client) {
            if (rollout != null && applies() && rollout.target().includes(rollout.name(), client, Map.of())) {
                return rollout.documents().get(0).content();
            }
            StoredVersion stored = documents.get(ConfigWorkload.DOCUMENTS.get(0));
            return stored == null ? null : stored.content();
        }
    }

    private final StackCluster cluster;
    private final TreeMap<Long, State> states = new TreeMap<>();

    ConfigOracle(StackCluster cluster) {
        this.cluster = cluster;
        states.put(0L, new State(Map.of(), null));
    }

    @Override
    public void applied(byte[] command, byte[] answer, @Nullable Changed made) {
        if (made == null) {
            return;
        }
        State before = states.lastEntry().getValue();
        Map<String, StoredVersion> documents = new TreeMap<>(before.documents);
        Rollout rollout = before.rollout;
        boolean concerned = false;
        for (Change change : made.changes()) {
            KeyValue entry = change.entry();
            if (ConfigKeys.documents("").contains(entry.key())) {
                concerned = true;
                documents.put(ConfigKeys.nameOf(entry.key()), StoredVersion.decode(entry.value()));
            } else if (entry.key().equals(Rollout.key(ConfigWorkload.DOCUMENTS.get(0)))) {
                concerned = true;
                rollout = change.isDelete()
                        ? null
                        : RolloutCodec.decode(entry.value()).orElse(null);
            }
        }
        if (concerned) {
            states.put(made.revision(), new State(documents, rollout));
        }
    }

    /** Returns the newest revision that clients should know. */
    long newest() {
        return states.lastKey();
    }

    /** Called when a client uses these documents as of a revision. */
    void uses(String client, long revision, Map<String, ActiveDocument> active) {
        Bytes expected = states.floorEntry(revision).getValue().content(client);
        for (String name : ConfigWorkload.DOCUMENTS) {
            ActiveDocument used = active.get(name);
            Bytes content = used == null ? null : used.content();
            Invariant.CONFIG.require(
                    Objects.equals(expected, content),
                    () -> client + " uses " + content + " as '" + name + "' at revision " + revision + ", not "
                            + expected);
            if (used != null && !used.rollout().isEmpty()) {
                cluster.tally().add(Count.CONFIG_SEEN_BY_ROLLOUT);
            }
        }
        cluster.tally().add(Count.CONFIG_SEEN);
    }
}
