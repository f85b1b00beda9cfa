/**
 * Who sends a call, and etcd's Auth service. Users, roles and logins are in the store, which checks
 * the rights with each request.
 */
@NullMarked
package io.murmuration.etcd.internal.auth;

import org.jspecify.annotations.NullMarked;
