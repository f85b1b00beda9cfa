/** The routes of Consul's HTTP API. */
@NullMarked
package io.murmuration.consul.internal.api;

import org.jspecify.annotations.NullMarked;
