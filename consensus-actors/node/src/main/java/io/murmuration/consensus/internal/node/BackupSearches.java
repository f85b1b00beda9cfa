package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import io.murmuration.consensus.log.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Looks for offered logs in the backups. A search reads whole backups, on a thread that the lease
 * needs too. So one runs at a time, for all logs that wait. Only the node's actor uses it.
 */
final class BackupSearches {

    /** The logs of one search are in the heap at once if the disk is full. */
    private static final int MOST_LOGS = 64;

    private record Waiting(BackupPlace.Wanted log, CompletableFuture<Optional<Copy>> found) {}

    private final GroupLogs logs;
    private final Executor actor;
    private final Executor aside;
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean isSearching;

    BackupSearches(GroupLogs logs, Executor actor, Executor aside) {
        this.logs = logs;
        this.actor = actor;
        this.aside = aside;
    }

    CompletionStage<Optional<Copy>> find(BackupPlace backups, BackupPlace.Wanted log) {
        Waiting added = new Waiting(log, new CompletableFuture<>());
        waiting.add(added);
        search(backups);
        return added.found();
    }

    private void search(BackupPlace backups) {
        if (isSearching || waiting.isEmpty()) {
            return;
        }
        isSearching = true;
        Map<String, Waiting> taken = new LinkedHashMap<>();
        waiting.removeIf(
                each -> taken.size() < MOST_LOGS && taken.putIfAbsent(each.log().group(), each) == null);
        List<BackupPlace.Wanted> wanted =
                taken.values().stream().map(Waiting::log).toList();
        var _ = CompletableFuture.supplyAsync(() -> read(backups, wanted), aside)
                .whenCompleteAsync(
                        (copies, failure) -> {
                            taken.forEach((name, each) -> {
                                if (copies == null) {
                                    each.found().completeExceptionally(failure);
                                } else {
                                    each.found()
                                            .complete(copies.stream()
                                                    .filter(copy -> copy.name().equals(name))
                                                    .findAny());
                                }
                            });
                            isSearching = false;
                            search(backups);
                        },
                        actor);
    }

    private List<Copy> read(BackupPlace backups, List<BackupPlace.Wanted> wanted) {
        try {
            return backups.find(wanted, logs.directory().folder());
        } catch (IOException e) {
            throw new UncheckedIOException(FileErrors.text(e), e);
        }
    }
}
