/**
 * Simulates deployments: instances with new names and empty disks found a cluster, replace each
 * other, scale and stop, while they crash and the network splits. {@link
 * io.murmuration.lab.deploy.DeploySeeds} runs the seeds.
 */
@NullMarked
package io.murmuration.lab.deploy;

import org.jspecify.annotations.NullMarked;
