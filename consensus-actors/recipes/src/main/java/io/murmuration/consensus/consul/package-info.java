/**
 * Sessions, locks and transactions for Consul's clients. {@link
 * io.murmuration.consensus.consul.ConsulTable} keeps them in keys of the store.
 */
@NullMarked
package io.murmuration.consensus.consul;

import org.jspecify.annotations.NullMarked;
