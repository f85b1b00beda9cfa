package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.config.ConfigCodec;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Configuration that all nodes share: named documents with versions. Several documents can be
 * published atomically. A history records who has published what and when, and allows a rollback.
 * Thread-safe; fails as {@link Kv} does.
 *
 * <p>A name has 1 to 256 bytes of UTF-8, without {@code #} and control characters. A document has
 * at most 1,047,552 bytes (1 MiB less 1 KiB), a publication at most 64 documents and 1.5 MiB. The
 * versions of a name only grow, even if the document was removed in between.
 *
 * <p>Rejected without any change: an edit that expects a version other than the current one ({@link
 * io.murmuration.consensus.api.Reason#STALE_VERSION}), and a rollback to a version that is no
 * longer kept ({@link io.murmuration.consensus.api.Reason#NOT_KEPT}).
 */
public final class Config {

    private final GroupClient groupClient;
    private final String publisher;
    private final int keep;

    Config(GroupClient groupClient, String publisher, int keep) {
        this.groupClient = groupClient;
        this.publisher = publisher;
        this.keep = keep;
    }

    /** Returns this configuration with another deadline for each request. */
    public Config within(Duration deadline) {
        return new Config(groupClient.within(deadline), publisher, keep);
    }

    /**
     * Returns this configuration with another publisher.
     *
     * @param publisher shown in histories, at most 256 bytes; the default is this node's name
     */
    public Config as(String publisher) {
        return new Config(groupClient, publisher, keep);
    }

    /**
     * Returns this configuration with another number of versions to keep.
     *
     * @param versions kept of each document that is published through it, the newest included: 1 to
     *     100. The default is {@code murmuration.consensus.config.kept-versions}
     */
    public Config keeping(int versions) {
        return new Config(groupClient, publisher, versions);
    }

    /** Returns how many versions are kept of each document that is published through this. */
    public int keeps() {
        return keep;
    }

    /** Reads a document, linearizably. Empty if it does not exist. */
    public CompletionStage<Optional<ConfigDocument>> get(String name) {
        return get(name, ReadMode.LINEARIZABLE);
    }

    /** Reads a document. Empty if it does not exist. */
    public CompletionStage<Optional<ConfigDocument>> get(String name, ReadMode mode) {
        return checked(
                name,
                () -> kv().find(Op.Range.of(ConfigKeys.document(name)), mode)
                        .thenApply(found -> found.first().map(Config::document)));
    }

    /** Reads a kept version of a document. Empty if it is no longer kept, or is a removal. */
    public CompletionStage<Optional<ConfigDocument>> get(String name, long version) {
        return get(name).thenCompose(live -> {
            if (live.isPresent() && live.get().version() <= version) {
                return CompletableFuture.completedFuture(live.filter(newest -> newest.version() == version));
            }
            return kv().find(Op.Range.of(ConfigKeys.past(name, version)), ReadMode.LINEARIZABLE)
                    .thenApply(found -> found.first()
                            .map(past -> StoredVersion.decode(past.value()))
                            .filter(storedVersion -> !storedVersion.removed())
                            .map(storedVersion -> storedVersion.under(name)));
        });
    }

    /**
     * Reads all documents whose names start with {@code prefix}, sorted by name, as of one
     * revision.
     */
    public CompletionStage<List<ConfigDocument>> list(String prefix) {
        return PagedRead.read(kv(), ConfigKeys.documents(prefix)).thenApply(Config::documents);
    }

    private static List<ConfigDocument> documents(Reading found) {
        return found.entries().stream().map(Config::document).toList();
    }

    private static ConfigDocument document(KeyValue entry) {
        return StoredVersion.decode(entry.value()).under(ConfigKeys.nameOf(entry.key()));
    }

    /** Publishes a document, whatever its current version is; returns the new version. */
    public CompletionStage<Long> publish(String name, String content) {
        return publish(ConfigEdit.set(name, content)).thenApply(Published::version);
    }

    /**
     * Publishes a document if its current version is {@code expected}; returns the new version.
     *
     * @param expected 0 for a document that does not exist
     */
    public CompletionStage<Long> compareAndSet(String name, long expected, String content) {
        return publish(ConfigEdit.set(name, content).expecting(expected)).thenApply(Published::version);
    }

    /** Publishes all edits at one revision, or none. */
    public CompletionStage<Published> publish(ConfigEdit... edits) {
        return publish(new Publication(List.of(edits), publisher, keep));
    }

    /** Publishes all edits at one revision, or none. */
    public CompletionStage<Published> publish(Publication publication) {
        return groupClient.command(() -> ConfigCodec.encode(publication), ConfigCodec::decodePublished);
    }

    /**
     * Does the same, but fails with {@link Reason#STALE_VERSION} if one of these documents exists.
     * While a replica of an older release cannot check that, it is published without the condition.
     */
    @InternalApi
    public CompletionStage<Published> publishUnlessAnyExists(Publication publication, List<String> absent) {
        return groupClient
                .command(() -> ConfigCodec.encode(publication, absent), ConfigCodec::decodePublished)
                .exceptionallyCompose(failure -> !absent.isEmpty() && isNotUnderstood(failure)
                        ? publish(publication)
                        : CompletableFuture.failedStage(GroupClient.causeOf(failure)));
    }

    private static boolean isNotUnderstood(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refused
                && refused.outcome() == Outcome.NOT_DONE
                && (refused.reason() == Reason.UNSUPPORTED || refused.reason() == Reason.MALFORMED);
    }

    /** Publishes the content of a kept version again; returns the new version. */
    public CompletionStage<Long> rollback(String name, long toVersion) {
        return publish(ConfigEdit.restore(name, toVersion)).thenApply(Published::version);
    }

    /** Removes an existing document; its history is kept. Returns the version of the removal. */
    public CompletionStage<Long> remove(String name) {
        return publish(ConfigEdit.remove(name)).thenApply(Published::version);
    }

    /** Reads the metadata of all kept versions, oldest first. */
    public CompletionStage<List<ConfigVersion>> history(String name) {
        return groupClient.query(
                ReadMode.LINEARIZABLE, () -> ConfigCodec.encodeHistory(name), ConfigCodec::decodeHistory);
    }

    /**
     * Calls {@code reader} with the current document, and again with each new version; with an
     * empty one while there is none. The reader is called on this node's client thread and must not
     * block there.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public ConfigWatch follow(String name, Consumer<Optional<ConfigDocument>> reader) {
        return watch(name, event -> {
            if (event instanceof ConfigEvent.Current current) {
                tell(reader, name, current.documents());
            } else if (event instanceof ConfigEvent.Changed changed) {
                tell(reader, name, changed.published());
            }
        });
    }

    private static void tell(Consumer<Optional<ConfigDocument>> reader, String name, List<ConfigDocument> documents) {
        ListenerCalls.run(() -> reader.accept(documents.stream().findFirst()), "configuration document '" + name + "'");
    }

    /**
     * Sends the current document to {@code watcher}, and then each change once and in order, until
     * the watch is closed. Lost connections and compaction do not interrupt it. The watcher is
     * called on this node's client thread and must not block there.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public ConfigWatch watch(String name, Consumer<ConfigEvent> watcher) {
        ConfigValidation.checkName(name);
        return watch(KeyRange.single(ConfigKeys.document(name)), watcher);
    }

    /**
     * Watches all documents whose names start with {@code prefix}, as {@link #watch} does with one.
     */
    public ConfigWatch watchAll(String prefix, Consumer<ConfigEvent> watcher) {
        return watch(ConfigKeys.documents(prefix), watcher);
    }

    /** Does the same with watches of keys that the caller opens. */
    @InternalApi
    public ConfigWatch watchAll(String prefix, Consumer<ConfigEvent> watcher, RangeFollower.Watches watches) {
        return new ConfigWatch(kv(), ConfigKeys.documents(prefix), watcher, watches).begin();
    }

    private ConfigWatch watch(KeyRange range, Consumer<ConfigEvent> watcher) {
        return new ConfigWatch(kv(), range, watcher).begin();
    }

    private Kv kv() {
        return new Kv(groupClient);
    }

    private static <T> CompletionStage<T> checked(String name, Supplier<CompletionStage<T>> ask) {
        try {
            ConfigValidation.checkName(name);
        } catch (CoordinationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return ask.get();
    }
}
