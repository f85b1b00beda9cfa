/** The services of etcd, each in a package, and what connects them. */
@NullMarked
package io.murmuration.etcd.internal;

import org.jspecify.annotations.NullMarked;
