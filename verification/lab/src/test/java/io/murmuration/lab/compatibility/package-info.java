/**
 * What earlier releases offered must keep working: public API, command line, HTTP routes, settings,
 * the ports for etcd, ZooKeeper and Consul. Each test compares the product with a list in {@code
 * src/test/resources/compatibility}; start with {@link
 * io.murmuration.lab.compatibility.CompatibilityList}.
 */
@NullMarked
package io.murmuration.lab.compatibility;

import org.jspecify.annotations.NullMarked;
