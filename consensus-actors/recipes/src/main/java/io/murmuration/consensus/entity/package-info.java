/**
 * Workers and entities: how a message reaches its actor while slots move, what becomes of it, and
 * when an actor starts and stops. Which node runs a slot is decided by {@link
 * io.murmuration.consensus.worker}.
 *
 * <p>Single-threaded, no clock. Start with {@link io.murmuration.consensus.entity.Region}.
 */
@NullMarked
package io.murmuration.consensus.entity;

import org.jspecify.annotations.NullMarked;
