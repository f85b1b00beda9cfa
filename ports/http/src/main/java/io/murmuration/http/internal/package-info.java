/**
 * The socket, TLS and HTTP/1 of the ports for etcd and Consul, on one thread of Netty. The jar of
 * each port contains this package and Netty under other names.
 */
@NullMarked
package io.murmuration.http.internal;

import org.jspecify.annotations.NullMarked;
