/** Tests of the network on which the models of other algorithms run. */
@NullMarked
package io.murmuration.lab.model;

import org.jspecify.annotations.NullMarked;
