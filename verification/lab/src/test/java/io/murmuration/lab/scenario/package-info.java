/** The scenarios. */
@NullMarked
package io.murmuration.lab.scenario;

import org.jspecify.annotations.NullMarked;
