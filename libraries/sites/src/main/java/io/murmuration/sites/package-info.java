/** Links to other clusters, whose services and keys this one copies. */
@NullMarked
package io.murmuration.sites;

import org.jspecify.annotations.NullMarked;
