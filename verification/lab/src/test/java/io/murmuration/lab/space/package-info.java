/** Tests of the simulation of finite disks and heaps. */
@NullMarked
package io.murmuration.lab.space;

import org.jspecify.annotations.NullMarked;
