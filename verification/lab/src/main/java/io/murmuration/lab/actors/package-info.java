/**
 * Simulates workers and entities: nodes run the cores of link, region and placement, and a judge
 * follows every message to its end. {@link io.murmuration.lab.actors.ActorsSeeds} runs the seeds.
 */
@NullMarked
package io.murmuration.lab.actors;

import org.jspecify.annotations.NullMarked;
