package io.murmuration.sites.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.services.catalog.InstanceCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the services of a link whatever the case of their names, which counts in keys. A link reads
 * all services that begin with the same letters, and keeps those that it names.
 */
final class Spellings {

    private static final Bytes SERVICES = InstanceCodec.prefix("");

    private Spellings() {}

    static boolean isOfServices(KeyRange range) {
        return range.from().startsWith(SERVICES);
    }

    /**
     * Returns the ranges that a link reads at its site. Rights name services with their case, so a
     * link that may read only some gets them as it spells them.
     */
    static CompletionStage<List<KeyRange>> ranges(LinkSettings link, Supplier<Kv> site) {
        if (link.scope().services().isEmpty() || link.scope().hasService("*")) {
            return CompletableFuture.completedStage(link.ranges());
        }
        return mayRead(site, List.of("*"))
                .thenCompose(all -> all ? CompletableFuture.completedStage(widened(link)) : allowed(link, site));
    }

    /** Leaves out the reading of a name that the site refuses, unless it refuses both. */
    private static CompletionStage<List<KeyRange>> allowed(LinkSettings link, Supplier<Kv> site) {
        CompletionStage<List<String>> names = CompletableFuture.completedStage(List.of());
        for (LinkSettings.Names each : link.services()) {
            names = names.thenCompose(before -> allowed(each, site).thenApply(more -> both(before, more)));
        }
        return names.thenApply(all -> LinkSettings.ranges(all, link.scope().prefixes()));
    }

    private static CompletionStage<List<String>> allowed(LinkSettings.Names names, Supplier<Kv> site) {
        List<String> whole = names.readings().get(0);
        if (names.readings().size() == 1) {
            return CompletableFuture.completedStage(whole);
        }
        List<String> parts = names.readings().get(1);
        return mayRead(site, whole)
                .thenCombine(
                        mayRead(site, parts),
                        (one, several) -> one.equals(several) ? both(whole, parts) : one ? whole : parts);
    }

    private static List<String> both(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static CompletionStage<Boolean> mayRead(Supplier<Kv> site, List<String> services) {
        CompletionStage<?> reads = CompletableFuture.completedStage(List.of());
        for (KeyRange range : LinkSettings.ranges(services, List.of())) {
            Op.Range count = new Op.Range(range, 0, 1, true, true, false);
            reads = reads.thenCompose(before -> site.get().find(count, ReadMode.LINEARIZABLE));
        }
        return reads.thenApply(allowed -> true)
                .exceptionallyCompose(failure -> GroupClient.causeOf(failure) instanceof CoordinationException refused
                                && refused.reason() == Reason.PERMISSION_DENIED
                        ? CompletableFuture.completedStage(false)
                        : CompletableFuture.failedStage(failure));
    }

    private static List<KeyRange> widened(LinkSettings link) {
        Stream<KeyRange> letters = link.ranges().stream()
                .filter(Spellings::isOfServices)
                .mapToInt(range -> range.from().utf8().codePointAt(SERVICES.size()))
                .flatMap(first -> IntStream.of(first, Character.toLowerCase(first), Character.toUpperCase(first)))
                .distinct()
                .mapToObj(first -> KeyRange.prefix(SERVICES.concat(Bytes.of(Character.toString(first)))));
        return Stream.concat(letters, link.ranges().stream().filter(range -> !isOfServices(range)))
                .toList();
    }

    /** Says whether a link names a key that it has read. */
    static boolean isNamed(LinkSettings link, Bytes key) {
        return !key.startsWith(SERVICES) || link.scope().hasService(serviceOf(key));
    }

    /** Returns the service of the key of an instance; empty for other keys. */
    static String serviceOf(Bytes key) {
        return key.startsWith(SERVICES) ? key.utf8().substring(SERVICES.size()).split("/", 2)[0] : "";
    }
}
