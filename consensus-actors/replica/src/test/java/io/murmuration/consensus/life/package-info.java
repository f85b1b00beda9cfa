@NullMarked
package io.murmuration.consensus.life;

import org.jspecify.annotations.NullMarked;
