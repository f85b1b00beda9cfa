/** One contract for all arbiters, and the servers on which it runs. */
@NullMarked
package io.murmuration.lab.arbiter;

import org.jspecify.annotations.NullMarked;
