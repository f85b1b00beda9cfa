/** The v3 API of etcd on a port of a node. {@link io.murmuration.etcd.EtcdPort} is the entry. */
@NullMarked
package io.murmuration.etcd;

import org.jspecify.annotations.NullMarked;
