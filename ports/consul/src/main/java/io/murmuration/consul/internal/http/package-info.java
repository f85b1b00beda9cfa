/** The socket of the port, and HTTP/1 on its connections. */
@NullMarked
package io.murmuration.consul.internal.http;

import org.jspecify.annotations.NullMarked;
