/** Tests of {@code lab.simulation}. */
@NullMarked
package io.murmuration.lab.simulation;

import org.jspecify.annotations.NullMarked;
