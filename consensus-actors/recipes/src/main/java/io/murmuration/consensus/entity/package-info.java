/**
 * Entities, which are actors by id: where a message goes while slots move, and when an entity
 * starts and stops. Which node runs a slot is decided by {@link io.murmuration.consensus.worker}.
 *
 * <p>Single-threaded, no clock. Start with {@link io.murmuration.consensus.entity.Region}.
 */
@NullMarked
package io.murmuration.consensus.entity;

import org.jspecify.annotations.NullMarked;
