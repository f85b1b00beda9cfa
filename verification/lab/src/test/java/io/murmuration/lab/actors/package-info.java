/** Tests of the simulator of workers and entities. */
@NullMarked
package io.murmuration.lab.actors;

import org.jspecify.annotations.NullMarked;
