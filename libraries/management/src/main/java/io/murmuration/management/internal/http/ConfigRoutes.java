package io.murmuration.management.internal.http;

import io.murmuration.consensus.Config;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.config.ConfigKeys;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The routes of the shared configuration. */
final class ConfigRoutes {

    private ConfigRoutes() {}

    /**
     * The documents of a watch: one by its name, or all whose names have a prefix.
     *
     * @param active whether the document is wanted as this node uses it, rollouts included
     */
    record Watched(String name, boolean prefix, boolean active) {

        static Watched of(Parameters query) {
            Optional<String> prefix = prefixOf(query);
            Watched watched = prefix.isPresent()
                    ? new Watched(prefix.get(), true, false)
                    : new Watched(query.required("name"), false, query.flag("active"));
            query.refuseOthers();
            return watched;
        }
    }

    /** Returns a document or a version of it, or all documents whose names have a prefix. */
    static Reply get(ClusterStore store, Parameters query) throws InterruptedException {
        Optional<String> prefix = prefixOf(query);
        if (prefix.isPresent()) {
            return list(store, prefix.get(), query);
        }
        String name = query.required("name");
        long version = query.number("version");
        query.refuseOthers();
        Config config = store.config();
        Optional<ConfigDocument> found = StoreRoutes.await(version == 0 ? config.get(name) : config.get(name, version));
        return Answer.json(200, ConfigJson.documents(found.map(List::of).orElse(List.of())));
    }

    static Answer diff(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        long from = query.number("from");
        long to = query.number("to");
        query.refuseOthers();
        return Answer.json(
                200,
                ConfigJson.diff(name, StoreRoutes.await(store.configService().diff(name, from, to))));
    }

    static Answer history(ClusterStore store, Parameters query) throws InterruptedException {
        String name = query.required("name");
        query.refuseOthers();
        return Answer.json(
                200, ConfigJson.history(StoreRoutes.await(store.config().history(name))));
    }

    private static Listing list(ClusterStore store, String prefix, Parameters query) throws InterruptedException {
        KeyRange range = ConfigKeys.documents(prefix);
        Optional<String> after = query.text("after");
        if (after.isPresent()) {
            range = Pages.behind(range, ConfigKeys.document(after.get()));
        }
        int limit = query.limit("limit");
        boolean contents = !query.flag("no_content");
        query.refuseOthers();
        Pages pages = Pages.of(store, new Op.Range(range, 0, limit, false, false, false));
        return new Listing(pages, json -> {
            Listing.array(json, "documents", pages, entry -> Optional.of(ConfigJson.document(entry, contents)));
            if (limit > 0) {
                json.writeNumberField("count", pages.count());
                json.writeBooleanField("more", pages.isCut());
            }
        });
    }

    /**
     * Returns the prefix of the wanted names, if it is not a single name: {@code prefix=PREFIX}, or
     * as for keys {@code prefix} beside a name, or alone for all.
     */
    private static Optional<String> prefixOf(Parameters query) {
        Optional<String> name = query.text("name");
        if (name.isPresent()) {
            return query.flag("prefix") ? name : Optional.empty();
        }
        return query.isBare("prefix") ? Optional.of("") : query.text("prefix");
    }

    static Answer publish(ClusterStore store, Request request) throws IOException, InterruptedException {
        request.refuseConditions();
        Config config = store.config();
        Publication publication = ConfigJson.publication(WrittenJson.read("the body", request.body()), config.keeps());
        List<KeyRange> documents = publication.edits().stream()
                .map(edit -> KeyRange.single(ConfigKeys.document(edit.name())))
                .toList();
        StoreRoutes.await(store.require(true, documents));
        String who = store.publisher(publication.who());
        Published published = changed(
                store,
                "publish configuration",
                documents,
                store.configService().publish(new Publication(publication.edits(), who, publication.keep())));
        return Answer.json(200, ConfigJson.published(publication, published));
    }

    /** Waits for a change that this node makes for a user, and notes it. */
    static <T> T changed(ClusterStore store, String action, List<KeyRange> ranges, CompletionStage<T> change)
            throws InterruptedException {
        return StoreRoutes.await(change.thenApply(done -> {
            store.changed(action, ranges);
            return done;
        }));
    }
}
