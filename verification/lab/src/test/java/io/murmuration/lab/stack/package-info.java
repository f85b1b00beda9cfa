/** The whole-stack simulator, and that it finds what it should. */
@NullMarked
package io.murmuration.lab.stack;

import org.jspecify.annotations.NullMarked;
