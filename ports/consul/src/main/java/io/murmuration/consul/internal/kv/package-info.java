/** The keys of the store as Consul's clients see them. */
@NullMarked
package io.murmuration.consul.internal.kv;

import org.jspecify.annotations.NullMarked;
