/** What a node does as Consul's agent: it keeps the instances that were registered at its port. */
@NullMarked
package io.murmuration.consul.internal.agent;

import org.jspecify.annotations.NullMarked;
