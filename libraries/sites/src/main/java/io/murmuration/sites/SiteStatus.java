package io.murmuration.sites;

import java.time.Duration;

/**
 * How the copy of a linked site stands.
 *
 * @param name of the site
 * @param age for how long at most the copy has missed changes: some seconds while all is well. If
 *     the site has never been copied, the time since it was linked
 * @param fresh whether the site has been copied, and the age is within {@code max-age}. Only then
 *     do its instances take part in a failover
 * @param node that copies it, or has done so last
 * @param problem why the copy is not kept current, and which additions to the link it lacks; empty
 *     if none is known
 */
public record SiteStatus(String name, Duration age, boolean fresh, String node, String problem) {}
