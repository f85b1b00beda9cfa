/**
 * Scenarios from papers and outages, one class each. A scenario runs in virtual time and checks
 * whether the guarantees held. {@code murmuration simulate scenario} runs them.
 *
 * <p>Groups and clusters are those of the simulators with random faults ({@link
 * io.murmuration.lab.raft}, {@link io.murmuration.lab.stack}), with the same invariants. Here a
 * script takes the place of their faults and clients. Sources: Ongaro and Ousterhout, USENIX ATC
 * 2014 (the figures and sections), Ongaro's thesis (pre-vote, check-quorum), and the outages that
 * the classes name.
 *
 * <p>One group belongs to one thread. Scenarios with many runs use all processors; the result does
 * not depend on their number. Start with {@link io.murmuration.lab.scenario.Scenario} and {@link
 * io.murmuration.lab.raft.ScriptedGroup}.
 */
@NullMarked
package io.murmuration.lab.scenario;

import org.jspecify.annotations.NullMarked;
