package io.murmuration.services;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.health.Damping;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The settings of the catalogue on one node. {@code reference.conf} explains each value.
 *
 * @param sessionTtl how long its instances outlive it in the store
 * @param writeInterval the least time between two writes of changed health
 * @param parallelChecks the most checks that run at once
 * @param scripts the programs that checks may run, by name, each with its arguments
 * @param damping how long instances that flap are held back
 * @param instances that this node registers when it joins
 * @param dns the DNS server of this node
 * @param failover the linked sites to which a service fails over, in their order, by its name;
 *     {@code *} stands for all other services
 */
public record ServicesSettings(
        Duration sessionTtl,
        Duration writeInterval,
        int parallelChecks,
        Map<String, List<String>> scripts,
        Damping damping,
        List<ServiceDefinition> instances,
        Dns dns,
        Map<String, List<String>> failover) {

    /**
     * The DNS server of this node.
     *
     * @param enabled whether it starts with the actor system
     * @param host the local address at which it listens
     * @param port of UDP and TCP; 0 for any free port
     * @param insecure whether it may be reachable from other machines
     * @param ttl how long others may keep an answer
     */
    public record Dns(boolean enabled, String host, int port, boolean insecure, Duration ttl) {

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException naming the key
         */
        public Dns {
            require(port >= 0 && port <= 65_535, "dns.bind.port must be from 0 to 65535, not " + port);
            require(
                    insecure || Address.isLoopback(host),
                    "dns.bind.host = '" + host
                            + "': is reachable from other machines, and any of them could read where "
                            + "services run: set dns.insecure = on if the network is trusted");
            require(
                    !ttl.isNegative() && ttl.compareTo(Duration.ofHours(1)) <= 0,
                    "dns.ttl must be from 0 to 1 h, not " + ttl);
        }
    }

    /** The configuration path of the settings. */
    public static final String ROOT = "murmuration.services";

    private static final SortedSet<String> KEYS = SettingsReader.keys(
            "session-ttl",
            "write-interval",
            "checks.parallel",
            "checks.scripts",
            "damping.first",
            "damping.longest",
            "instances",
            "failover",
            "dns.enabled",
            "dns.bind.host",
            "dns.bind.port",
            "dns.insecure",
            "dns.ttl");

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException naming the key
     */
    public ServicesSettings {
        require(sessionTtl.toMillis() >= 1_000, "session-ttl must be 1 s or more, not " + sessionTtl);
        require(
                writeInterval.toMillis() >= 10 && writeInterval.toMillis() <= 5_000,
                "write-interval must be from 10 ms to 5 s, not " + writeInterval);
        require(
                parallelChecks >= 1 && parallelChecks <= 64,
                "checks.parallel must be from 1 to 64, not " + parallelChecks);
        require(
                !damping.first().isNegative() && damping.longest().compareTo(damping.first()) >= 0,
                "damping.first must be from 0 to damping.longest, not " + damping.first());
        Map<String, List<String>> copy = new TreeMap<>();
        scripts.forEach((name, command) -> {
            require(
                    !command.isEmpty() && !command.get(0).isEmpty(),
                    "checks.scripts." + name
                            + " must be a program with its arguments, such as [\"/bin/check\", \"all\"]");
            copy.put(name, List.copyOf(command));
        });
        scripts = Collections.unmodifiableMap(copy);
        failover = checked(failover);
        instances = List.copyOf(instances);
        for (ServiceDefinition instance : instances) {
            for (Check check : instance.checks()) {
                require(
                        check.kind() != Check.Kind.SCRIPT || copy.containsKey(check.target()),
                        "instances." + instance.service() + ".checks: checks.scripts has no '" + check.target() + "'");
            }
        }
    }

    /** Makes settings without a failover. */
    public ServicesSettings(
            Duration sessionTtl,
            Duration writeInterval,
            int parallelChecks,
            Map<String, List<String>> scripts,
            Damping damping,
            List<ServiceDefinition> instances,
            Dns dns) {
        this(sessionTtl, writeInterval, parallelChecks, scripts, damping, instances, dns, Map.of());
    }

    /** Returns the sites to which a service fails over, in their order. */
    List<String> failoverOf(String service) {
        List<String> exact = failover.get(service);
        return exact != null
                ? exact
                : failover.entrySet().stream()
                        .filter(other -> other.getKey().equalsIgnoreCase(service))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(failover.getOrDefault("*", List.of()));
    }

    private static Map<String, List<String>> checked(Map<String, List<String>> failover) {
        Map<String, List<String>> copy = new TreeMap<>();
        failover.forEach((service, sites) -> {
            try {
                copy.put(
                        ServiceDefinition.checkedName(service),
                        sites.stream().map(SiteKeys::checkedName).toList());
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("failover." + service + ": " + e.getMessage(), e);
            }
        });
        return Collections.unmodifiableMap(copy);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /**
     * Reads the settings from an application's configuration.
     *
     * @throws IllegalArgumentException naming the key, its value and what is allowed
     */
    public static ServicesSettings from(Config application) {
        SettingsReader read = new SettingsReader(ROOT, SettingsReader.block(application, ROOT));
        read.refuseUnknown(KEYS);
        return read.made(() -> new ServicesSettings(
                read.duration("session-ttl"),
                read.duration("write-interval"),
                read.wholeNumber("checks.parallel"),
                scripts(read, application.getConfig(ROOT)),
                new Damping(read.duration("damping.first"), read.duration("damping.longest")),
                DefinedInstances.read(ROOT + ".instances", application.getConfig(ROOT + ".instances")),
                new Dns(
                        read.onOff("dns.enabled"),
                        read.text("dns.bind.host"),
                        read.wholeNumber("dns.bind.port"),
                        read.onOff("dns.insecure"),
                        read.duration("dns.ttl")),
                failover(read, application.getConfig(ROOT))));
    }

    private static Map<String, List<String>> failover(SettingsReader read, Config settings) {
        Map<String, List<String>> failover = new TreeMap<>();
        try {
            for (String service : settings.getObject("failover").keySet()) {
                String key = ConfigUtil.joinPath("failover", service);
                if (service.endsWith("*") && !service.equals("*")) {
                    throw read.bad(key, "set for a whole name, or for \"*\" alone: there are no patterns");
                }
                failover.put(service, read.textsOrOne(key));
            }
        } catch (ConfigException e) {
            throw read.bad("failover", "a block of service = [sites]");
        }
        return failover;
    }

    private static Map<String, List<String>> scripts(SettingsReader read, Config settings) {
        Map<String, List<String>> scripts = new TreeMap<>();
        try {
            for (String name : settings.getObject("checks.scripts").keySet()) {
                String key = ConfigUtil.joinPath("checks", "scripts", name);
                if (read.isText(key)) {
                    throw read.bad("checks.scripts", "a block of name = [program, arguments]");
                }
                scripts.put(name, read.texts(key));
            }
        } catch (ConfigException e) {
            throw read.bad("checks.scripts", "a block of name = [program, arguments]");
        }
        return scripts;
    }
}
