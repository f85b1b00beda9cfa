/** The checks that clients register with an instance, and what runs them. */
@NullMarked
package io.murmuration.consul.internal.check;

import org.jspecify.annotations.NullMarked;
