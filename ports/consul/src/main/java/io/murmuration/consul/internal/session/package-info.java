/** The sessions of Consul's clients: their routes, and how they end with a node or a check. */
@NullMarked
package io.murmuration.consul.internal.session;

import org.jspecify.annotations.NullMarked;
