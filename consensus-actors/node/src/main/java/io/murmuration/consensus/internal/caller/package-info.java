/** What the HTTP endpoint and the ports remember of those who call them. */
@NullMarked
package io.murmuration.consensus.internal.caller;

import org.jspecify.annotations.NullMarked;
