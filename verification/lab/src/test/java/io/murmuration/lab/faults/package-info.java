/** Tests of {@code lab.faults}: runs with real processes, and unit tests. */
@NullMarked
package io.murmuration.lab.faults;

import org.jspecify.annotations.NullMarked;
