/**
 * Tests the product as a whole: {@code simulation} has virtual time and runs over many seeds,
 * {@code swim}, {@code raft} and {@code stack} simulate clusters, {@code scenario} replays papers
 * and outages, {@code algorithms} has Paxos and others on a common {@code model}, which {@code
 * compare} runs, {@code faults} breaks real processes, and {@code cli} has the commands for all of
 * them. No module depends on this one. Start with {@link io.murmuration.lab.LabMain}.
 */
@NullMarked
package io.murmuration.lab;

import org.jspecify.annotations.NullMarked;
