/** The services Cluster, Maintenance and Health, and the pages for monitoring. */
@NullMarked
package io.murmuration.etcd.internal.cluster;

import org.jspecify.annotations.NullMarked;
