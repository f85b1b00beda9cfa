/** The models of other detectors, and the rules of the comparison. */
@NullMarked
package io.murmuration.lab.detectors;

import org.jspecify.annotations.NullMarked;
