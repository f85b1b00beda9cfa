package io.murmuration.lab.stack;

import io.murmuration.config.rollout.ActiveDocuments;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.config.rollout.Rollout.Prepared;
import io.murmuration.config.rollout.RolloutCodec;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A client between two restarts that publishes two documents together, tries new contents on some
 * clients, promotes and aborts these rollouts, and uses the documents. The product's {@link
 * ActiveDocuments} decides which ones.
 */
final class ConfigWorkload implements RecipeWorkload {

    /** Two documents that always have the same content. */
    static final List<String> DOCUMENTS = List.of("limits", "prices");

    private static final KeyRange ALL = ActiveDocuments.watch().range();

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final SplittableRandom random;
    private final OwnSession session;
    private final ActiveDocuments active = new ActiveDocuments();
    private @Nullable CoreRequests follower;
    private int made;

    ConfigWorkload(StackCluster cluster, ClientWorkload clientWorkload) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        random = cluster.simulation().random("config/" + clientWorkload.clientName());
        session = new OwnSession(clientWorkload);
        active.identify(clientWorkload.client().name(), Map.of());
    }

    @Override
    public void run() {
        if (!cluster.plan().has(StackPlan.Feature.CONFIG)) {
            return;
        }
        if (follower == null) {
            follower = new CoreRequests(clientWorkload.lockRequests(), 0);
            follow(follower);
        }
        if (cluster.workIsDone()) {
            return;
        } else if (session.id() == 0) {
            session.open(300L + random.nextInt(1_200), () -> {});
            return;
        }
        switch (random.nextInt(16)) {
            case 0, 1 -> publish(ConfigEdit.ANY, ConfigEdit.ANY, content());
            case 2, 3, 4 -> requests().read(ALL, this::changeRollout);
            default -> {
                // It only uses the documents.
            }
        }
    }

    private CoreRequests requests() {
        return new CoreRequests(clientWorkload.lockRequests(), session.id());
    }

    private Bytes content() {
        return Bytes.of(clientWorkload.clientName() + "/" + ++made);
    }

    private void publish(long first, long second, Bytes content) {
        Publication both = Publication.by(
                clientWorkload.clientName(),
                new ConfigEdit.Set(DOCUMENTS.get(0), first, content),
                new ConfigEdit.Set(DOCUMENTS.get(1), second, content));
        requests()
                .send(
                        ConfigCodec.encode(both),
                        ConfigCodec::decodePublished,
                        done -> cluster.tally().add(Count.CONFIG_PUBLISHED),
                        refused -> {});
    }

    /**
     * Starts a rollout if there is none. Otherwise it reaches more clients, is promoted or aborted.
     */
    private void changeRollout(RangeResult found) {
        List<KeyValue> keys = within(Rollout.keys(), found);
        List<KeyValue> documents = within(ConfigKeys.documents(""), found);
        List<Rollout> running = ActiveDocuments.running(keys, documents);
        if (running.isEmpty()) {
            Bytes content = content();
            List<Prepared> prepared = DOCUMENTS.stream()
                    .map(name -> new Prepared(name, version(name, documents), content))
                    .toList();
            write(new Rollout(DOCUMENTS.get(0), target(), prepared, "", Instant.EPOCH), found);
            return;
        }
        Rollout rollout = running.get(0);
        switch (random.nextInt(4)) {
            case 0 -> {
                List<Prepared> prepared = rollout.documents();
                publish(
                        prepared.get(0).base(),
                        prepared.get(1).base(),
                        prepared.get(0).content());
            }
            case 1 -> {
                List<Op> deletes = DOCUMENTS.stream()
                        .<Op>map(name -> new Op.Delete(KeyRange.single(Rollout.key(name)), false))
                        .toList();
                commit(found, deletes);
            }
            default -> write(rollout.to(target()), found);
        }
    }

    private Target target() {
        return random.nextBoolean()
                ? Target.percent(1 + random.nextInt(100))
                : Target.nodes(
                        cluster.client(random.nextInt(cluster.plan().clients())).name());
    }

    private static List<KeyValue> within(KeyRange range, RangeResult found) {
        return found.entries().stream()
                .filter(entry -> range.contains(entry.key()))
                .toList();
    }

    private static long version(String name, List<KeyValue> documents) {
        KeyValue entry = ClientWorkload.entry(documents, ConfigKeys.document(name));
        return entry == null ? 0 : StoredVersion.summary(entry.value()).version();
    }

    private void write(Rollout rollout, RangeResult found) {
        commit(
                found,
                List.of(
                        Op.put(Rollout.key(DOCUMENTS.get(0)), RolloutCodec.encode(rollout)),
                        Op.put(Rollout.key(DOCUMENTS.get(1)), RolloutCodec.encodeName(rollout.name()))));
    }

    /** Changes keys of the rollout if neither it nor its documents have changed. */
    private void commit(RangeResult found, List<Op> ops) {
        if (session.id() == 0) {
            return;
        }
        List<Compare> unchanged = new ArrayList<>();
        for (String name : DOCUMENTS) {
            for (Bytes key : List.of(ConfigKeys.document(name), Rollout.key(name))) {
                KeyValue entry = ClientWorkload.entry(found.entries(), key);
                unchanged.add(Compare.unchangedSince(key, entry == null ? 0 : entry.modRevision()));
            }
        }
        requests()
                .send(
                        StoreCodec.encodeRecipe(new Txn(unchanged, ops, List.of())),
                        StoreCodec::decodeTxnResult,
                        done -> cluster.tally().add(Count.CONFIG_ROLLOUTS, done.succeeded() ? 1 : 0),
                        refused -> {});
    }

    /** Reads all at one revision, then follows the changes. */
    private void follow(CoreRequests requests) {
        requests.read(ALL, found -> {
            active.read(
                    found.revision(),
                    new TreeSet<>(DOCUMENTS),
                    within(ConfigKeys.documents(""), found),
                    within(Rollout.keys(), found));
            requests.watch(ActiveDocuments.watch().from(found.revision() + 1), this::changed, () -> follow(requests));
            uses();
        });
    }

    private void changed(WatchEvent.Changed changed) {
        if (active.take(changed)) {
            uses();
        }
    }

    private void uses() {
        cluster.oracle().config().uses(clientWorkload.client().name(), active.revision(), active.active());
    }

    @Override
    public void lost(long ended) {
        session.lost(ended);
    }

    @Override
    public @Nullable String inProgress() {
        long newest = cluster.oracle().config().newest();
        return active.revision() >= newest
                ? null
                : clientWorkload.client() + " uses the configuration of revision " + active.revision() + ", not "
                        + newest;
    }
}
