/** etcd's services for locks and elections, on the same keys as the recipes of etcd's clients. */
@NullMarked
package io.murmuration.etcd.internal.lock;

import org.jspecify.annotations.NullMarked;
