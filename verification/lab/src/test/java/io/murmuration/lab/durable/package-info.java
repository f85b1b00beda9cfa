/** Tests of the simulator of durable entities. */
@NullMarked
package io.murmuration.lab.durable;

import org.jspecify.annotations.NullMarked;
