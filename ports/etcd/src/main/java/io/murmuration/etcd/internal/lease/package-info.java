/** The Lease service. */
@NullMarked
package io.murmuration.etcd.internal.lease;

import org.jspecify.annotations.NullMarked;
