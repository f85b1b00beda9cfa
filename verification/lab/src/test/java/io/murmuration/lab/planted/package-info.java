/**
 * Plants known bugs one by one into a copy of the product or of the simulators, and checks that the
 * simulators find each of them. {@link io.murmuration.lab.planted.PlantedBugs} lists the bugs.
 * Start with {@link io.murmuration.lab.planted.PlantedBugTest}.
 */
@NullMarked
package io.murmuration.lab.planted;

import org.jspecify.annotations.NullMarked;
