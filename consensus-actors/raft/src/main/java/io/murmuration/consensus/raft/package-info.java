/**
 * Raft: a log that a majority agrees on.
 *
 * <p>Pure and single-threaded: takes inputs and the time, and returns one {@link
 * io.murmuration.consensus.raft.Ready} a turn. It sends, stores and applies nothing, and reads no
 * clock. Storage is asynchronous: writes are handed out, their acknowledgements come back as
 * messages, and messages that need a durable write are handed out with it. Replicas are known by
 * their ids only, which never change; callers know their addresses, and the state machine knows
 * what commands mean.
 *
 * <p>Start with {@link io.murmuration.consensus.raft.Raft}, which passes each input to one of these
 * parts: {@code Election}; {@code Replication} and {@code SnapshotInstall}; {@code Reads} and
 * {@code Lease} (reads without log entries); {@code Reconfiguration} (configuration changes);
 * {@code Transfer} (of leadership). They share {@code RaftLog}, and {@link
 * io.murmuration.consensus.raft.Tracker} (what the leader knows about the others). {@code
 * ReadyBuilder} collects the output of a turn.
 *
 * <p>Comments cite these sources:
 *
 * <ul>
 * <li>"Raft", or a section alone: Diego Ongaro and John Ousterhout, "In Search of an Understandable
 * Consensus Algorithm", 2014.
 * <li>"thesis": Diego Ongaro, "Consensus: Bridging Theory and Practice", Stanford University, 2014.
 * It is also the source of pre-vote, check-quorum, reads, leases and the transfer of leadership.
 * <li>Names such as etcd#7331: reports in the issue tracker of that project.
 * The lab's {@code PlantedBugs} lists the known bugs that tests plant into this package.
 * </ul>
 */
@NullMarked
package io.murmuration.consensus.raft;

import org.jspecify.annotations.NullMarked;
