/** Many simulated members: detection, convergence, upgrades, cost. */
@NullMarked
package io.murmuration.lab.swim;

import org.jspecify.annotations.NullMarked;
