/** Puts the parts of the port together, starts them and ends them. */
@NullMarked
package io.murmuration.consul.internal.port;

import org.jspecify.annotations.NullMarked;
