package io.murmuration.membership;

import io.murmuration.membership.member.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of endpoints on loopback that a node publishes although it has to do with other machines.
 * The parts of a node start in any order, and each is named once. Thread-safe.
 */
final class LoopbackWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(LoopbackWarnings.class);

    /** An endpoint on loopback. */
    private record Endpoint(String host, String advice, boolean logged) {}

    private final Map<String, Endpoint> onLoopback = new LinkedHashMap<>();
    private boolean beyondThisMachine;

    /** Notes the addresses of gossip or the store, whose settings are below {@code root}. */
    void published(String part, String root, String bindHost, String advertiseHost) {
        if (advertiseHost.isEmpty()) {
            note(part, bindHost, bindHost, "set murmuration.host, or " + root + ".bind.host, which overrides it");
        } else {
            note(part, bindHost, advertiseHost, "set " + root + ".advertise.host to an address that they reach");
        }
    }

    /** Notes the host of Akka's remoting. */
    void remoting(String host) {
        String plain = host.replaceAll("[\\[\\]]", "");
        note(
                "Akka's remoting",
                plain,
                plain,
                "set murmuration.host with keys or murmuration.insecure, and create an actor system of your own from"
                        + " HostSettings.withRemoting(config); or set akka.remote.artery.canonical.hostname, which"
                        + " overrides it; or set akka.actor.provider = local if actors of different nodes exchange no"
                        + " messages");
    }

    /** Notes the seeds. A name may be one of this machine, so only IP addresses count. */
    synchronized void seeds(List<Address> seeds) {
        beyondThisMachine |= seeds.stream()
                .map(Address::host)
                .anyMatch(host -> (host.indexOf(':') >= 0 || host.matches("[0-9.]+")) && !Address.isLoopback(host));
        warn();
    }

    private synchronized void note(String part, String bindHost, String publishedHost, String advice) {
        beyondThisMachine |= !Address.isLoopback(bindHost) || !Address.isLoopback(publishedHost);
        if (Address.isLoopback(publishedHost)) {
            onLoopback.putIfAbsent(part, new Endpoint(publishedHost, advice, false));
        }
        warn();
    }

    private void warn() {
        if (beyondThisMachine) {
            onLoopback.replaceAll((part, endpoint) -> {
                if (!endpoint.logged()) {
                    LOG.warn(
                            "this node publishes a loopback address, which nodes on other machines cannot reach:"
                                    + " of={} host={} advice={}",
                            part,
                            endpoint.host(),
                            endpoint.advice());
                }
                return new Endpoint(endpoint.host(), endpoint.advice(), true);
            });
        }
    }
}
