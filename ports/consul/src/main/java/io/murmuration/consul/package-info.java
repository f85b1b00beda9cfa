/** The port at which a node answers Consul's HTTP API. */
@NullMarked
package io.murmuration.consul;

import org.jspecify.annotations.NullMarked;
