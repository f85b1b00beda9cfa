/** Tells the build for Akka from the build for Pekko, on the class path and in addresses. */
@NullMarked
package io.murmuration.membership.internal.variant;

import org.jspecify.annotations.NullMarked;
