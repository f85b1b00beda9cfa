package io.murmuration.lab.simulation;

import java.time.Duration;

/**
 * An event of a scripted run.
 *
 * @param at virtual time since the start of the run
 * @param who subject of the event, such as {@code n3}
 */
public record Moment(Duration at, String who, String what) {}
