/** The requests and answers of the port in HTTP/1, and the memory that they take. */
@NullMarked
package io.murmuration.consul.internal.http;

import org.jspecify.annotations.NullMarked;
