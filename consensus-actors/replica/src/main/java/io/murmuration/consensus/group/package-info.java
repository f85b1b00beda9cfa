/**
 * One replica of a group: the Raft core, the state machine it replicates, client sessions, reads
 * and watches. {@code RaftActor} owns it in production; the simulator runs the same object.
 *
 * <p>Start with {@link io.murmuration.consensus.group.GroupReplica}, which takes all inputs and
 * turns them into effects; its method {@code work} shows the order of a turn. {@code GroupState} is
 * the state that the log changes, the same on every replica, and {@code EntryApplier} applies
 * entries to it. Requests go to {@code CommandHandler} (through the log), {@code ReadIndexHandler}
 * (confirmed by a majority), {@code LocalReads} (answered by any replica), {@code SessionHandler},
 * {@code ReconfigurationHandler} and {@code LeadershipTransfer}. {@code Envelope} and
 * {@code GroupSnapshot} define the bytes in the log and in snapshots.
 *
 * <p>Heartbeats and votes are handled between two turns, so long work is divided: {@code
 * EntryApplier}, {@code QueryExecutor} and {@code SnapshotInstaller} each do a bounded amount in a
 * turn.
 *
 * <p>Not here: files, sockets, clocks and threads ({@code GroupEffects}), what commands mean
 * ({@code machine}), how clients retry ({@code client}).
 *
 * <p>Pure and single-threaded.
 *
 * <p>"Thesis" in a comment means Diego Ongaro, "Consensus: Bridging Theory and Practice", Stanford
 * University, 2014. This package follows its chapters 4 (configuration changes), 5 (snapshots) and
 * 6 (sessions and reads). The rules S-1 to S-12 are in {@code docs/internals/store.md}.
 */
@NullMarked
package io.murmuration.consensus.group;

import org.jspecify.annotations.NullMarked;
