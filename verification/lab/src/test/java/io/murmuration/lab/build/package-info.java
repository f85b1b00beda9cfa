/** What a build installs, and what applications get from it. */
@NullMarked
package io.murmuration.lab.build;

import org.jspecify.annotations.NullMarked;
