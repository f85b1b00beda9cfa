/** Tests of {@code lab.cli} and of the script that starts it. */
@NullMarked
package io.murmuration.lab.cli;

import org.jspecify.annotations.NullMarked;
