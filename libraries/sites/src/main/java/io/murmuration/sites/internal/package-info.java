/** The links to other sites. Not for applications. */
@NullMarked
package io.murmuration.sites.internal;

import org.jspecify.annotations.NullMarked;
