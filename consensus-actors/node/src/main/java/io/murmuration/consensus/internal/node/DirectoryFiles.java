package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.life.NodeFiles;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a node, for its life. Long work runs on another thread.
 *
 * @param storage does that work
 * @param endpoint of the node
 */
record DirectoryFiles(CoordinationActor node, NodeDirectory directory, TransientStorage storage, String endpoint)
        implements NodeFiles {

    private static final Duration SLOW = Duration.ofSeconds(5);

    @Override
    public Standing standing() {
        return directory.standing();
    }

    @Override
    public @Nullable GenerationNote note() {
        return directory.note();
    }

    @Override
    public void note(@Nullable GenerationNote note) {
        directory.note(note);
    }

    @Override
    public long crashedHolder() {
        return directory.crashedHolder();
    }

    @Override
    public List<String> soundLogs(long cluster) {
        return storage.logs().soundLogs(cluster);
    }

    @Override
    public boolean isHalfReplaced() {
        return directory.isHalfReplaced();
    }

    @Override
    public boolean mayPass(Exception error) {
        return FileErrors.isFull(error) || GroupLogs.isReadError(error);
    }

    @Override
    public void accept(Acceptance acceptance) {
        if (node.settings.isTransient()) {
            storage.accept(acceptance);
        } else {
            directory.storeAcceptance(acceptance);
        }
    }

    @Override
    public void prepare(Consumer<Origin> then, Consumer<Exception> failed) {
        long wallMicros = node.runtime.wallMicros().getAsLong();
        node.aside(() -> storage.origin(wallMicros), then, failed);
    }

    @Override
    public void found(Acceptance acceptance, Runnable then, Consumer<Exception> failed) {
        String name = node.membership.self().name();
        node.aside(
                () -> {
                    storage.found(acceptance, name);
                    return then;
                },
                Runnable::run,
                failed);
    }

    @Override
    public void build(Claim claim, BooleanSupplier isOvertaken, Consumer<Built> then, Consumer<Exception> failed) {
        long replica = new SplittableRandom(node.runtime.seeds().getAsLong()).nextLong(1, Long.MAX_VALUE);
        ReplicaAddress self = new ReplicaAddress(replica, node.membership.self().name(), endpoint, FeatureLevel.NEWEST);
        long wallMicros = node.runtime.wallMicros().getAsLong();
        AtomicBoolean isFetched = new AtomicBoolean();
        node.after(
                SLOW,
                () -> node.aside(
                        () -> directory.whileOpen(() -> {
                            // After the build, a replica may have the log again.
                            if (!isFetched.get()) {
                                storage.leaveStore(claim, self.node());
                            }
                            return true;
                        }),
                        done -> {},
                        closed -> {}));
        node.aside(
                () -> {
                    storage.leaveIdleGroups(claim, self.node());
                    return storage.clustersWithLogs(claim);
                },
                clusters -> node.recovery.fetchLogs(clusters, TransientStorage.storeOf(claim), isOvertaken, fetched -> {
                    isFetched.set(true);
                    if (isOvertaken.getAsBoolean()) {
                        fetched.groups().clear();
                        // The log of the store is open until it is saved.
                        node.aside(
                                () -> directory.whileOpen(() -> new IOException("the record has changed meanwhile")),
                                failed::accept,
                                failed);
                        return;
                    }
                    long nowNanos = node.runtime.nowNanos();
                    node.aside(() -> storage.build(claim, self, fetched, wallMicros, nowNanos), then, failed);
                }),
                failed);
    }

    @Override
    public void becomeClient() {
        directory.becomeClient();
    }

    @Override
    public void setAside(String why) {
        storage.setAside(why);
    }

    @Override
    public void takeBack(long cluster) {
        storage.takeBack(cluster);
    }

    @Override
    public String setAsideAndRejoin(String why) {
        directory.setAside(why);
        return directory.setAsideBecause();
    }

    @Override
    public void discard() {
        storage.discard();
    }
}
