package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.FormerLeases;
import io.murmuration.consensus.store.RevisionContinuation;
import io.murmuration.consensus.store.Store;
import java.util.List;

/** The store from which a new cluster continues. It is empty until a backup is read. */
public final class FormerStore {

    /**
     * The store of the new cluster. Sessions have ended.
     *
     * @param revision with which it continues
     */
    public record Continued(InitialSnapshot snapshot, long revision) {}

    private final SessionTable sessions = new SessionTable();
    private final Store store = new Store(sessions);
    private final GroupReplay replay = new GroupReplay(store, sessions);
    private long term = 1;

    /**
     * Reads the store of a backup.
     *
     * @param mostBytes of state that the heap holds
     * @throws IllegalArgumentException if it is damaged, of a newer release or too large
     */
    void read(Backup.Group group, Chunks content, long mostBytes) {
        if (!replay.readWithin(mostBytes, content, group.index(), group.term())) {
            throw new IllegalArgumentException("the store in the backup takes more than the " + mostBytes
                    + " bytes that the heap of this process holds: start the instances with a heap as large as"
                    + " that of the former ones");
        }
        term = group.term();
    }

    void register(FormerGroups groups, long founder) {
        groups.registerIn(store, replay.end(), founder);
    }

    /** Returns the store of a cluster with these voters. Call it once. */
    Continued continued(List<ReplicaAddress> voters, RevisionContinuation succession) {
        return continued(replay, store, term, voters, succession);
    }

    /** Returns the store of a cluster with these voters that continues a replayed log. */
    public static Continued continued(
            GroupReplay replay, Store store, long term, List<ReplicaAddress> voters, RevisionContinuation succession) {
        FormerLeases.await(store, replay.end(), replay.leases(), replay::ttlNanos);
        Store.Anew anew = store.beginAnew(replay.end(), replay.sessions(), replay::ttlNanos, succession);
        long[] ids = voters.stream().mapToLong(ReplicaAddress::replica).toArray();
        SnapshotMeta start = new SnapshotMeta(Math.max(1, replay.end().index()), term, Configuration.of(ids));
        return new Continued(new InitialSnapshot(start, replay.beginning(voters, anew.content())), anew.revision());
    }
}
