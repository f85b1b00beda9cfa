package io.murmuration.config;

import io.murmuration.config.rollout.Rollout;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.ConfigValidation;
import io.murmuration.consensus.config.StoredVersion;
import io.murmuration.security.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a publication against schemas and validators, and returns one that fails if a schema has
 * changed meanwhile.
 *
 * <p>A publication can depend on versions only of documents that it edits. So each new schema
 * publishes its document again, unchanged, as a new version: whoever has checked against the old
 * schema expects the version before, and fails. All is read at once; a schema that was read at an
 * earlier revision than that of the document's version may be outdated, and fails the check. The
 * first version of a document publishes the schema again instead. If the other of the two does not
 * exist either, the publication requires that it is still {@link #absent}.
 */
final class PublicationCheck {

    private final Config config;
    private final Kv kv;
    private final Executor blocking;
    private final Function<String, List<ConfigValidator>> validators;
    private final Publication publication;
    private final Map<String, ConfigEdit> edits = new TreeMap<>();

    /** What exists among the documents that matter; null = it does not. */
    private final Map<String, Optional<ConfigDocument>> current = new TreeMap<>();

    /** The revisions at which these were read. */
    private final Map<String, Long> readAt = new TreeMap<>();

    /** The content that each edit leads to; empty = the document is removed. */
    private final Map<String, Optional<Bytes>> next = new TreeMap<>();

    PublicationCheck(
            Config config,
            Kv kv,
            Executor blocking,
            Function<String, List<ConfigValidator>> validators,
            Publication publication) {
        this.config = config;
        this.kv = kv;
        this.blocking = blocking;
        this.validators = validators;
        this.publication = publication;
        ConfigValidation.check(publication);
        publication.edits().forEach(edit -> edits.put(edit.name(), edit));
    }

    /**
     * Reads what is needed and checks the contents.
     *
     * @param refuseRollouts whether documents of running rollouts are refused
     * @return the publication to send: its first edits are the given ones, with expected versions
     */
    CompletionStage<Publication> check(boolean refuseRollouts) {
        TreeSet<String> documents = new TreeSet<>(edits.keySet());
        edits.keySet().forEach(name -> {
            ConfigService.documentOf(name).ifPresent(documents::add);
            documents.add(ConfigService.schemaOf(name));
        });
        CompletionStage<Void> free = refuseRollouts ? rollouts() : CompletableFuture.completedStage(null);
        return CompletableFuture.allOf(
                        read(documents).toCompletableFuture(),
                        contents().toCompletableFuture(),
                        free.toCompletableFuture())
                .thenApplyAsync(known -> checked(), blocking);
    }

    /** Says whether the documents had the versions that the caller expects, when they were read. */
    boolean isExpected() {
        return publication.edits().stream()
                .allMatch(edit -> edit.expected() == ConfigEdit.ANY || edit.expected() == version(edit.name()));
    }

    /** Returns the documents that must still not exist, after the check has completed. */
    List<String> absent() {
        TreeSet<String> others = new TreeSet<>();
        next.forEach((name, content) -> {
            if (content.isPresent()) {
                ConfigService.documentOf(name).ifPresent(others::add);
                if (version(name) == 0) {
                    others.add(ConfigService.schemaOf(name));
                }
            }
        });
        return others.stream()
                .filter(name -> version(name) == 0 && !edits.containsKey(name))
                .filter(name -> Bytes.of(name).size() <= ConfigValidation.NAME_BYTES)
                .toList();
    }

    private CompletionStage<Void> read(Iterable<String> names) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (String name : names) {
            if (Bytes.of(name).size() > ConfigValidation.NAME_BYTES) {
                current.put(name, Optional.empty());
                continue;
            }
            all.add(kv.find(Op.Range.of(ConfigKeys.document(name)), ReadMode.LINEARIZABLE)
                    .thenAccept(found -> put(name, found))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    private void put(String name, Reading found) {
        synchronized (current) {
            readAt.put(name, found.revision());
            current.put(
                    name,
                    found.first()
                            .map(entry -> StoredVersion.decode(entry.value()).under(name)));
        }
    }

    /** Refuses documents of running rollouts, whose new versions would end these. */
    private CompletionStage<Void> rollouts() {
        TreeSet<String> changed = new TreeSet<>(edits.keySet());
        edits.keySet().forEach(name -> ConfigService.documentOf(name).ifPresent(changed::add));
        List<CompletableFuture<Boolean>> keys = changed.stream()
                .map(name -> kv.get(Rollout.key(name).utf8())
                        .thenApply(Optional::isPresent)
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(keys.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> keys.stream().noneMatch(CompletableFuture::join)
                        ? CompletableFuture.completedFuture(List.<Rollout>of())
                        : Rollouts.running(kv))
                .thenAccept(running -> running.forEach(rollout -> refuse(rollout, changed)));
    }

    private static void refuse(Rollout rollout, Set<String> changed) {
        for (Rollout.Prepared each : rollout.documents()) {
            if (changed.contains(each.name())) {
                throw refused("document '" + each.name() + "' is in the rollout '" + rollout.name()
                        + "': promote or abort that first");
            }
        }
    }

    /** Finds out which content each edit leads to. */
    private CompletionStage<Void> contents() {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (ConfigEdit edit : publication.edits()) {
            if (edit instanceof ConfigEdit.Set set) {
                put(edit.name(), Optional.of(set.content()));
            } else if (edit instanceof ConfigEdit.Restore restore) {
                // A version that is not kept is refused by the store, with its own error.
                all.add(config.get(edit.name(), restore.version())
                        .thenAccept(found -> put(edit.name(), found.map(ConfigDocument::content)))
                        .toCompletableFuture());
            } else {
                put(edit.name(), Optional.empty());
            }
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    private void put(String name, Optional<Bytes> content) {
        synchronized (next) {
            next.put(name, content);
        }
    }

    private Publication checked() {
        edits.keySet().forEach(this::checkRevision);
        List<ConfigEdit> expecting = new ArrayList<>();
        List<ConfigEdit> added = new ArrayList<>();
        for (ConfigEdit edit : publication.edits().stream().map(this::decoded).toList()) {
            String name = edit.name();
            Optional<Bytes> content = next.getOrDefault(name, Optional.empty());
            content.ifPresent(bytes -> check(name, bytes));
            long version = version(name);
            boolean removesNothing = edit instanceof ConfigEdit.Remove && version == 0;
            expecting.add(edit.expected() == ConfigEdit.ANY && !removesNothing ? edit.expecting(version) : edit);
            String schema = ConfigService.schemaOf(name);
            if (version == 0 && content.isPresent() && version(schema) != 0 && !edits.containsKey(schema)) {
                added.add(ConfigEdit.restore(schema, version(schema)).expecting(version(schema)));
            }
            ConfigService.documentOf(name)
                    .filter(document -> content.isPresent() && !edits.containsKey(document) && version(document) != 0)
                    .ifPresent(document -> added.add(
                            ConfigEdit.restore(document, version(document)).expecting(version(document))));
        }
        expecting.addAll(added);
        return new Publication(expecting, publication.who(), publication.keep());
    }

    /** Returns the edit in UTF-8 if its name or a schema promises text. Others stay as they are. */
    private ConfigEdit decoded(ConfigEdit edit) {
        if (!(edit instanceof ConfigEdit.Set set)) {
            return edit;
        }
        String name = edit.name();
        boolean text = JsonText.isText(name) || after(ConfigService.schemaOf(name)) != null;
        if (!text) {
            return edit;
        }
        try {
            Bytes content = Bytes.of(SavedText.decode(set.content().toArray()));
            put(name, Optional.of(content));
            return new ConfigEdit.Set(name, set.expected(), content);
        } catch (IllegalArgumentException e) {
            throw refused("document '" + name + "' is not published: " + e.getMessage());
        }
    }

    private void checkRevision(String name) {
        String schema = ConfigService.schemaOf(name);
        long changed = current.getOrDefault(name, Optional.empty())
                .map(document -> document.origin().revision())
                .orElse(0L);
        if (changed > readAt.getOrDefault(schema, Long.MAX_VALUE)) {
            throw CoordinationException.refused(
                    Reason.STALE_VERSION, "document '" + name + "' was changed while it was checked: try again");
        }
    }

    private long version(String name) {
        return current.getOrDefault(name, Optional.empty())
                .map(ConfigDocument::version)
                .orElse(0L);
    }

    /** Checks a new content, as a document and as the schema of another. */
    private void check(String name, Bytes content) {
        try {
            for (ConfigValidator validator : validators.apply(name)) {
                validator.check(content);
            }
            @Nullable Bytes schema = after(ConfigService.schemaOf(name));
            if (schema != null) {
                checkAgainst(schema, name, content);
            }
        } catch (IllegalArgumentException e) {
            throw refused("document '" + name + "' is not published: " + e.getMessage());
        }
        Optional<String> document = ConfigService.documentOf(name);
        if (document.isPresent()) {
            checkSchema(name, content, document.get());
        }
    }

    private static void checkAgainst(Bytes schema, String name, Bytes content) {
        try {
            JsonSchema.parse(text(schema)).check(name, text(content));
        } catch (IllegalArgumentException e) {
            try {
                SavedText.decode(schema.toArray());
            } catch (IllegalArgumentException misread) {
                throw new IllegalArgumentException(
                        e.getMessage() + ". Its schema may be the cause, publish that again: " + misread.getMessage(),
                        e);
            }
            throw e;
        }
    }

    private void checkSchema(String name, Bytes content, String document) {
        JsonSchema schema;
        try {
            schema = JsonSchema.parse(text(content));
        } catch (IllegalArgumentException e) {
            throw refused("schema '" + name + "' is not published: " + e.getMessage());
        }
        @Nullable Bytes described = edits.containsKey(document) ? null : after(document);
        if (described != null) {
            try {
                schema.check(document, text(described));
            } catch (IllegalArgumentException e) {
                throw refused("schema '" + name + "' is not published, since document '" + document + "' does not fit: "
                        + e.getMessage() + ". Publish both together");
            }
        }
    }

    /** Returns the content of a document after the publication; null if there is none. */
    private @Nullable Bytes after(String name) {
        if (edits.containsKey(name)) {
            return next.getOrDefault(name, Optional.empty()).orElse(null);
        }
        return current.getOrDefault(name, Optional.empty())
                .map(ConfigDocument::content)
                .orElse(null);
    }

    private static String text(Bytes content) {
        return SavedText.stored(content.toArray());
    }

    private static CoordinationException refused(String message) {
        return CoordinationException.refused(Reason.MALFORMED, message);
    }
}
