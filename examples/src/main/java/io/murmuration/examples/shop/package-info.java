/** A shop of durable entities, which needs no database. */
@NullMarked
package io.murmuration.examples.shop;

import org.jspecify.annotations.NullMarked;
