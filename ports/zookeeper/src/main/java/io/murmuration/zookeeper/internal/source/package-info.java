/** Reads the tree of a ZooKeeper for an import, with a client of its own. Not API. */
@NullMarked
package io.murmuration.zookeeper.internal.source;

import org.jspecify.annotations.NullMarked;
