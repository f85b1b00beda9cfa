/** The places that hold the record of a transient cluster and its backups, and the calls to them. */
@NullMarked
package io.murmuration.consensus.internal.arbiter;

import org.jspecify.annotations.NullMarked;
