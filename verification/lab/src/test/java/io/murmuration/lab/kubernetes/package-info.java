/**
 * The manifests of Kubernetes, run on one machine: network namespaces are the pods. Seeds from the
 * DNS.
 */
@NullMarked
package io.murmuration.lab.kubernetes;

import org.jspecify.annotations.NullMarked;
