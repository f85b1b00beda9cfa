/**
 * Simulates durable entities: the real store, lives and couriers, with a model of their nodes. A
 * node that has lost a slot goes on as if it had not, so only the store's checks protect the data.
 */
@NullMarked
package io.murmuration.lab.durable;

import org.jspecify.annotations.NullMarked;
