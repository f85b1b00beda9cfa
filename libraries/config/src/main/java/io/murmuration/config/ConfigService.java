package io.murmuration.config;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.config.Settings.Reading;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Configuration for applications, on the documents of {@link Config}: typed values, checks before
 * anything is published, differences, and staged rollouts. There is one for each actor system.
 * Thread-safe. Futures fail with {@link CoordinationException}, whose outcome says whether anything
 * has changed.
 *
 * <pre>{@code
 * ConfigService config = ConfigService.get(system);
 * ConfigFormat<Limits> json = ConfigFormat.json(Limits.class);
 * Settings<Limits> limits = config.settings("limits", json, new Limits(3));
 * int max = limits.value().max(); // the newest version that this node has
 * }</pre>
 *
 * <p>The schema of document {@code NAME} is the document {@code NAME.schema.json}, a JSON Schema.
 */
public final class ConfigService implements Extension {

    private static final String ROOT = "murmuration.config";
    private static final String FILE = "last-good.config";
    private static final String SCHEMA = ".schema.json";

    /** How long a follower waits for the store. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** How often a publication without expected versions is tried while others publish the same. */
    private static final int ATTEMPTS = 20;

    private final ActorSystem<?> system;
    private final Coordination coordination;
    private final Executor blocking;
    private final DiskCache.Content disk;
    private final ActorRef<SettingsActor.Message> actor;
    private final ActorRef<ConfigCommand> manager;
    private final Map<String, List<ConfigValidator>> validators = new ConcurrentHashMap<>();
    private volatile ConfigSnapshot snapshot = ConfigSnapshot.EMPTY;

    private ConfigService(ActorSystem<?> system) {
        this.system = system;
        coordination = Coordination.get(system);
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        Optional<DiskCache> file = file(system, coordination).map(DiskCache::new);
        disk = file.map(DiskCache::load).orElse(DiskCache.Content.NONE);
        actor = system.systemActorOf(
                SettingsActor.create(this, file),
                "murmuration-config",
                OwnDispatcher.mailboxOn(DispatcherSelector.blocking()));
        manager = system.systemActorOf(
                ConfigManagerActor.create(this), "murmuration-config-manager", OwnDispatcher.callbackProps());
    }

    /** Consensus refuses unknown files in its directory, but not in the folder {@code node}. */
    private static Optional<Path> file(ActorSystem<?> system, Coordination coordination) {
        SettingsReader read =
                new SettingsReader(ROOT, SettingsReader.block(system.settings().config(), ROOT));
        read.refuseUnknown(SettingsReader.keys("cache-dir"));
        String folder = read.text("cache-dir");
        if (!folder.isEmpty()) {
            return Optional.of(Path.of(folder).resolve(FILE));
        }
        var storage = coordination.settings().storage();
        return storage.memory() || storage.dataDir().isEmpty()
                ? Optional.empty()
                : Optional.of(Path.of(storage.dataDir(), "node", FILE));
    }

    /**
     * Returns the instance of {@code system}. The first call reads the last good versions from
     * disk.
     *
     * @throws IllegalArgumentException if a setting is unknown or not allowed
     */
    public static ConfigService get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Returns the name of the document that has the schema of this one. */
    public static String schemaOf(String name) {
        return name + SCHEMA;
    }

    /** Returns the document whose schema has this name; empty if it is not the name of a schema. */
    static Optional<String> documentOf(String schema) {
        return schema.endsWith(SCHEMA) && schema.length() > SCHEMA.length()
                ? Optional.of(schema.substring(0, schema.length() - SCHEMA.length()))
                : Optional.empty();
    }

    /**
     * Returns the typed value of a document, which follows its changes. It does not wait for the
     * store: until that answers, the value is the one that this node uses already, the last good
     * one on disk, or the default.
     *
     * @param otherwise the value while the document does not exist
     * @throws CoordinationException if the name is not allowed
     */
    public <T> Settings<T> settings(String name, ConfigFormat<T> format, T otherwise) {
        ConfigValidation.checkName(name);
        Settings<T> settings = new Settings<>(this, name, format, otherwise);
        settings.begin(snapshot.ofDocument(name)
                .map(known -> SnapshotReader.first(settings, known.document(), known.stored()))
                .orElseGet(() -> SnapshotReader.first(settings, disk.documents().get(name), disk.when())));
        actor.tell(new SettingsActor.Begin(settings));
        return settings;
    }

    /**
     * Calls {@code reader} with a document as this node uses it, and again after each change, until
     * the result is closed. The first call comes as soon as the store has answered. If it does not
     * within 5 s, the call has what this node knows, in memory or on its disk; without that it
     * waits. Calls come one at a time; the reader must not block.
     *
     * @throws CoordinationException if the name is not allowed
     */
    public Settings<String> follow(String name, Consumer<FollowedDocument> reader) {
        Settings<String> settings = settings(name, ConfigFormat.text(), "");
        AtomicReference<@Nullable FollowedDocument> last = new AtomicReference<>();
        // A document on disk may be older than what a majority would answer in a moment.
        CompletableFuture<String> asked = settings.ready.copy();
        system.scheduler().scheduleOnce(PATIENCE, () -> asked.complete(""), OwnDispatcher.callbacks(system));
        Consumer<Object> tell = news -> {
            synchronized (last) {
                FollowedDocument now =
                        new FollowedDocument(name, settings.document(), settings.isFromDisk(), settings.age());
                FollowedDocument before = last.get();
                boolean known = settings.ready.isDone()
                        || (asked.isDone() && now.document().isPresent());
                if (known && (before == null || !before.isSame(now))) {
                    last.set(now);
                    reader.accept(now);
                }
            }
        };
        settings.follow(tell);
        asked.minimalCompletionStage().thenAccept(tell);
        return settings;
    }

    /**
     * Returns all values of this node as of one revision. Documents that were published together
     * are all new or all old in it.
     */
    public ConfigSnapshot snapshot() {
        return snapshot;
    }

    void adopt(ConfigSnapshot next) {
        snapshot = next;
    }

    <T> void follow(Settings<T> settings, Consumer<Reading<T>> reader) {
        actor.tell(new SettingsActor.Follow<>(settings, reader));
    }

    void end(Settings<?> settings) {
        actor.tell(new SettingsActor.Close(settings));
    }

    /**
     * Adds a check of a document. It applies to what is published through this node, also with its
     * HTTP endpoint and the command line; so add it on each node.
     */
    public void addValidator(String name, ConfigValidator validator) {
        ConfigValidation.checkName(name);
        validators.computeIfAbsent(name, first -> new CopyOnWriteArrayList<>()).add(validator);
    }

    /**
     * Publishes all edits at one revision, or none.
     *
     * @see #publish(Publication)
     */
    public CompletionStage<Published> publish(ConfigEdit... edits) {
        return publish(new Publication(List.of(edits), nodeName(), config().keeps()));
    }

    /**
     * Checks all new contents, then publishes all edits at one revision, or none. Nothing is sent
     * if a content does not fit its schema or a validator refuses it: the error ({@link
     * Reason#MALFORMED}) names the document and the path in it. If a schema is changed meanwhile,
     * the check is repeated.
     *
     * <p>A new schema publishes its document again, unchanged, and is refused if that does not fit.
     */
    public CompletionStage<Published> publish(Publication publication) {
        return publish(publication, true);
    }

    CompletionStage<Published> publish(Publication publication, boolean refuseRollouts) {
        return publish(publication, refuseRollouts, ATTEMPTS);
    }

    private CompletionStage<Published> publish(Publication publication, boolean refuseRollouts, int attempts) {
        PublicationCheck check;
        try {
            check = checkOf(publication);
        } catch (CoordinationException refused) {
            return CompletableFuture.failedStage(refused);
        }
        return check.check(refuseRollouts)
                .thenCompose(checked -> config().publishUnlessAnyExists(checked, check.absent()))
                .thenApply(published -> new Published(
                        published.revision(),
                        published.versions().subList(0, publication.edits().size())))
                .exceptionallyCompose(failure -> attempts > 1 && check.isExpected() && isStale(failure)
                        ? publish(publication, refuseRollouts, attempts - 1)
                        : CompletableFuture.failedStage(failure));
    }

    private static boolean isStale(Throwable failure) {
        return GroupClient.causeOf(failure) instanceof CoordinationException refused
                && refused.reason() == Reason.STALE_VERSION;
    }

    /** @throws CoordinationException if the publication is malformed */
    private PublicationCheck checkOf(Publication publication) {
        return new PublicationCheck(
                config(), coordination.kv(), blocking, name -> validators.getOrDefault(name, List.of()), publication);
    }

    CompletionStage<Publication> check(Publication publication) {
        try {
            return checkOf(publication).check(true);
        } catch (CoordinationException refused) {
            return CompletableFuture.failedStage(refused);
        }
    }

    /**
     * Compares two versions of a document. A removed document has no content.
     *
     * @param from the older version; 0 = the one before {@code to}
     * @param to the newer version; 0 = the newest
     * @return the difference; fails with {@link Reason#NOT_KEPT} if a version is not kept
     */
    public CompletionStage<ConfigDiff> diff(String name, long from, long to) {
        return config().history(name).thenCompose(kept -> {
            long newer = to == 0 && !kept.isEmpty() ? kept.get(kept.size() - 1).version() : to;
            long before = kept.stream()
                    .mapToLong(ConfigVersion::version)
                    .filter(version -> version < newer)
                    .max()
                    .orElse(0);
            long older = from == 0 ? before : from;
            return content(name, older, kept)
                    .thenCombine(
                            content(name, newer, kept),
                            (old, current) ->
                                    ConfigDiff.between(name, old, current).of(older, newer));
        });
    }

    private CompletionStage<Bytes> content(String name, long version, List<ConfigVersion> kept) {
        if (version == 0 && !kept.isEmpty()) {
            return CompletableFuture.completedStage(Bytes.EMPTY);
        } else if (kept.stream().noneMatch(each -> each.version() == version)) {
            String is = kept.isEmpty()
                    ? "there is no document '" + name + "'"
                    : "version " + version + " of document '" + name + "' is not kept: "
                            + kept.get(0).version() + " to "
                            + kept.get(kept.size() - 1).version() + " are";
            long oldest = kept.isEmpty() ? 0 : kept.get(0).version();
            return CompletableFuture.failedStage(
                    new CoordinationException(Outcome.NOT_DONE, Reason.NOT_KEPT, is, oldest));
        }
        return config().get(name, version)
                .thenApply(found -> found.map(ConfigDocument::content).orElse(Bytes.EMPTY));
    }

    /** Returns the actor that offers these operations as messages. */
    public ActorRef<ConfigCommand> manager() {
        return manager;
    }

    /** Returns the staged rollouts. */
    public Rollouts rollouts() {
        return new Rollouts(this);
    }

    Coordination coordination() {
        return coordination;
    }

    Config config() {
        return coordination.config();
    }

    Executor blocking() {
        return blocking;
    }

    /** Returns the live members; none if this process is not a member. */
    List<Member> members() {
        return Membership.get(system).view().live();
    }

    private String nodeName() {
        return Membership.get(system).settings().name();
    }

    private static final class Id extends ExtensionId<ConfigService> {

        private static final Id INSTANCE = new Id();

        @Override
        public ConfigService createExtension(ActorSystem<?> system) {
            return new ConfigService(system);
        }
    }
}
