/** The sockets of the port, on the thread of the replica. */
@NullMarked
package io.murmuration.zookeeper.internal.port;

import org.jspecify.annotations.NullMarked;
