/**
 * The protocol of ZooKeeper on a port of a node. {@link io.murmuration.zookeeper.ZooKeeperPort} is
 * the entry.
 */
@NullMarked
package io.murmuration.zookeeper;

import org.jspecify.annotations.NullMarked;
