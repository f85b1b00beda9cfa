/** Tests of the simulation of deployments. */
@NullMarked
package io.murmuration.lab.deploy;

import org.jspecify.annotations.NullMarked;
