/**
 * Examples of the manual with their tests: a leader for each key, and the calls that take
 * the place of those of other products. They use the public API and the testkit only.
 */
@NullMarked
package io.murmuration.lab.examples;

import org.jspecify.annotations.NullMarked;
