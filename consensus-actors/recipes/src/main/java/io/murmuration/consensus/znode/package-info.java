/**
 * ZooKeeper's tree in the keys of the store. Its nodes are called znodes, as a node is a process of
 * the cluster. {@link io.murmuration.consensus.znode.ZnodeTable} has the rules; the module {@code
 * zookeeper} has the protocol.
 */
@NullMarked
package io.murmuration.consensus.znode;

import org.jspecify.annotations.NullMarked;
