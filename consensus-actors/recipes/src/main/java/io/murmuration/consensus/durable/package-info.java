/**
 * What entities keep in the store: their states, their reminders and the messages for them. {@link
 * io.murmuration.consensus.durable.EntityTable} changes these in one step, {@link
 * io.murmuration.consensus.durable.DurableLife} runs the commands of one entity, and {@link
 * io.murmuration.consensus.durable.Courier} delivers what is stored for a slot.
 *
 * <p>Single-threaded, no clock.
 */
@NullMarked
package io.murmuration.consensus.durable;

import org.jspecify.annotations.NullMarked;
