/** The catalogue as Consul's clients see it, with an index for each answer. */
@NullMarked
package io.murmuration.consul.internal.catalog;

import org.jspecify.annotations.NullMarked;
