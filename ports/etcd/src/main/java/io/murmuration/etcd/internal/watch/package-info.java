/**
 * etcd's Watch service. Watches that select the same changes read them from one {@code Feed}, which
 * has one watch of the store. All state belongs to the port's thread.
 */
@NullMarked
package io.murmuration.etcd.internal.watch;

import org.jspecify.annotations.NullMarked;
