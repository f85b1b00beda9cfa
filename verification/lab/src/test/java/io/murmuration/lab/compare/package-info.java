/** Tests of the models of other algorithms: under random faults, and in their known failures. */
@NullMarked
package io.murmuration.lab.compare;

import org.jspecify.annotations.NullMarked;
