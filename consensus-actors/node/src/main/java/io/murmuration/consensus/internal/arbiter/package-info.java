/** The places that hold the record and the backups of a transient cluster, and calls to them. */
@NullMarked
package io.murmuration.consensus.internal.arbiter;

import org.jspecify.annotations.NullMarked;
