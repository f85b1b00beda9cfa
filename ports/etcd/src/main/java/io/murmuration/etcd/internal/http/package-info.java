/** The port: gRPC and the JSON gateway, on one thread of Netty. */
@NullMarked
package io.murmuration.etcd.internal.http;

import org.jspecify.annotations.NullMarked;
