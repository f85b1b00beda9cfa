/** Who sends a request, and what that user may do. */
@NullMarked
package io.murmuration.consul.internal.rights;

import org.jspecify.annotations.NullMarked;
