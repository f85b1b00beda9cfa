/**
 * The commands {@code murmuration simulate} and {@code murmuration faults}, and the formatting of
 * their output. Start with {@link io.murmuration.lab.cli.SimulateCommand}.
 */
@NullMarked
package io.murmuration.lab.cli;

import org.jspecify.annotations.NullMarked;
