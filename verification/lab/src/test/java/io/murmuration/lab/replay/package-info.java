/** Replays incidents from records. */
@NullMarked
package io.murmuration.lab.replay;

import org.jspecify.annotations.NullMarked;
