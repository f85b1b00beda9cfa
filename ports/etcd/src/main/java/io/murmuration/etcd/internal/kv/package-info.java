/** etcd's KV service: requests become steps of the store, and their results responses. */
@NullMarked
package io.murmuration.etcd.internal.kv;

import org.jspecify.annotations.NullMarked;
