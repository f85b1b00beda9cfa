/** Calls and their methods, whichever way they come: what all services use. */
@NullMarked
package io.murmuration.etcd.internal.call;

import org.jspecify.annotations.NullMarked;
