/**
 * Rules of this project as tests: which packages may use which ({@link
 * io.murmuration.lab.rules.LayerRules}), and how source is written ({@link
 * io.murmuration.lab.rules.Tidy}).
 *
 * <p>A message names the place and says what to do. For each rule a test shows that a breach is
 * found. Start with {@code LayersTest}.
 */
@NullMarked
package io.murmuration.lab.rules;

import org.jspecify.annotations.NullMarked;
