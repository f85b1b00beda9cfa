/** Small helpers that the modules above this one share. They are not API. */
@NullMarked
package io.murmuration.security.internal;

import org.jspecify.annotations.NullMarked;
