/** Tests of the discovery that need a name server. */
@NullMarked
package io.murmuration.membership.discovery;

import org.jspecify.annotations.NullMarked;
