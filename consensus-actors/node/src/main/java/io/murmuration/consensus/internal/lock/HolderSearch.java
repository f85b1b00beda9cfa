package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.store.QuietMessages;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads who holds a lock, for the message to somebody who did not get it. */
public final class HolderSearch {

    /** The caller waits for this in addition to its own limit. */
    static final Duration PATIENCE = Duration.ofMillis(300);

    private static final int HOLDERS_MAX = 3;
    private static final int BELOW_MAX = 100;

    private static final String SAME_SESSION = "; another owner in this same session has it: each thread and each "
            + "Locks object is an owner of its own, so use Locks.as(name) if they are meant to be one";

    private HolderSearch() {}

    /**
     * Returns a sentence such as {@code 'seats' is held by alpha (token 17)}; empty if nobody holds
     * any of the locks. It says so if a holder has the session of {@code wanted}, or if the store
     * waits for former holders. Fails if the store does not answer at once.
     */
    public static CompletionStage<String> holders(GroupClient client, Acquire wanted) {
        // An older release does not know the query.
        CompletionStage<QuietTimes> quiet = client.within(PATIENCE)
                .query(ReadMode.LINEARIZABLE, QuietMessages::encodeQuery, QuietMessages::decode)
                .exceptionally(failure -> QuietTimes.NONE);
        return present(client, wanted)
                .thenCombine(quiet, (holders, left) -> left.locks() > 0 ? QuietMessages.describe(left) : holders);
    }

    private static CompletionStage<String> present(GroupClient client, Acquire wanted) {
        if (wanted.space() == LockSpace.TREES) {
            return inTree(client, wanted);
        }
        CompletionStage<String> all = CompletableFuture.completedStage("");
        for (String name : wanted.names()) {
            CompletionStage<String> one = holders(client, wanted, name);
            all = all.thenCombine(one, (first, second) -> first.isEmpty() ? second : first);
        }
        return all;
    }

    private static CompletionStage<String> holders(GroupClient client, Acquire wanted, String name) {
        return requests(
                        client,
                        wanted,
                        Op.Range.of(LockKey.requests(wanted.space(), name)).withLimit(HOLDERS_MAX))
                .thenApply(found -> describe(
                        wanted, name, found.stream().filter(LockEntry::isHeld).toList()));
    }

    /** Looks at each path above the wanted one, and at the first keys from it down. */
    private static CompletionStage<String> inTree(GroupClient client, Acquire wanted) {
        String path = wanted.names().get(0);
        KeyRange below = KeyRange.prefix(LockSpace.LOCKS.queue(LockSpace.TREES.listed(path)));
        CompletionStage<List<LockEntry>> all =
                requests(client, wanted, Op.Range.of(below).withLimit(BELOW_MAX));
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            KeyRange above = LockKey.requests(LockSpace.TREES, path.substring(0, slash));
            // The user may have no right to it.
            CompletionStage<List<LockEntry>> one = requests(
                            client, wanted, Op.Range.of(above).withLimit(HOLDERS_MAX))
                    .exceptionally(refused -> List.of());
            all = all.thenCombine(
                    one,
                    (first, second) ->
                            Stream.concat(first.stream(), second.stream()).toList());
        }
        return all.thenApply(found -> found.stream()
                .filter(other -> wanted.mode() == LockMode.EXCLUSIVE || other.mode() == LockMode.EXCLUSIVE)
                .filter(other ->
                        other.session() != wanted.session() || !other.owner().equals(wanted.owner()))
                .min(Comparator.comparing((LockEntry other) -> !other.isHeld()).thenComparingLong(LockEntry::ticket))
                .map(other -> other.isHeld()
                        ? describe(wanted, other.names().get(0), List.of(other))
                        : nodeOf(other) + " waits for '" + other.names().get(0)
                                + "', and later requests queue behind it")
                .orElse(""));
    }

    private static CompletionStage<List<LockEntry>> requests(GroupClient client, Acquire wanted, Op.Range keys) {
        return client.within(PATIENCE)
                .query(ReadMode.LINEARIZABLE, () -> StoreCodec.encode(keys), StoreCodec::decodeRange)
                .thenApply(found -> found.entries().stream()
                        .filter(entry -> LockKey.of(entry.key()) != null)
                        .map(LockEntry::of)
                        .filter(entry -> entry.space() == wanted.space())
                        .toList());
    }

    private static String nodeOf(LockEntry entry) {
        return entry.node().isEmpty() ? "session " + Long.toHexString(entry.session()) : entry.node();
    }

    private static String describe(Acquire wanted, String name, List<LockEntry> held) {
        if (held.isEmpty()) {
            return "";
        }
        // Permits have no owner that a caller can name.
        boolean ours = wanted.mode() != LockMode.PERMITS
                && held.stream().anyMatch(entry -> entry.session() == wanted.session());
        return "'" + name + "' is held by "
                + held.stream()
                        .map(entry -> nodeOf(entry) + " (token " + entry.token() + ")")
                        .collect(Collectors.joining(", "))
                + (ours ? SAME_SESSION : "");
    }
}
