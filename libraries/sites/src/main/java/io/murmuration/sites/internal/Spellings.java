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
        Op.Range all = new Op.Range(KeyRange.prefix(SERVICES), 0, 1, true, true, false);
        return site.get()
                .find(all, ReadMode.LINEARIZABLE)
                .thenApply(allowed -> widened(link))
                .exceptionallyCompose(failure -> GroupClient.causeOf(failure) instanceof CoordinationException refused
                                && refused.reason() == Reason.PERMISSION_DENIED
                        ? CompletableFuture.completedStage(link.ranges())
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
        return !key.startsWith(SERVICES)
                || link.scope().hasService(key.utf8().substring(SERVICES.size()).split("/", 2)[0]);
    }
}
