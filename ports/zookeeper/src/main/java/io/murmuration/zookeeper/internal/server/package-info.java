/**
 * What a server of ZooKeeper does with the bytes of its connections. It has no sockets and no clock
 * of its own, so tests run it in virtual time. {@link
 * io.murmuration.zookeeper.internal.server.Server} is the entry.
 */
@NullMarked
package io.murmuration.zookeeper.internal.server;

import org.jspecify.annotations.NullMarked;
