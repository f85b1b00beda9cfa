/** What the ports for clients of etcd, ZooKeeper and Consul share: address, start and stop. */
@NullMarked
package io.murmuration.consensus.internal.port;

import org.jspecify.annotations.NullMarked;
