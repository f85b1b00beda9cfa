/** Forms Akka's cluster from records in the store. It has no API: a setting switches it on. */
@NullMarked
package io.murmuration.lease.internal;

import org.jspecify.annotations.NullMarked;
