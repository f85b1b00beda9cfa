/** A request, its answer, and the thread on which the port handles both. */
@NullMarked
package io.murmuration.consul.internal.call;

import org.jspecify.annotations.NullMarked;
