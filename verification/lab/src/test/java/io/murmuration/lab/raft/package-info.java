/** The simulator of Raft groups. */
@NullMarked
package io.murmuration.lab.raft;

import org.jspecify.annotations.NullMarked;
