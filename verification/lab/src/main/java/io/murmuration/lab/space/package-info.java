/**
 * Simulates finite disks and heaps: clients fill the store and other programs the disks, and the
 * group must work again by itself when there is space. {@link io.murmuration.lab.space.SpaceSeeds}
 * runs the seeds.
 */
@NullMarked
package io.murmuration.lab.space;

import org.jspecify.annotations.NullMarked;
