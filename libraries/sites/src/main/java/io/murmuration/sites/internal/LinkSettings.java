package io.murmuration.sites.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.member.Address;
import io.murmuration.security.text.ShownText;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of one link. {@code reference.conf} explains each value.
 *
 * @param services the elements of that setting
 * @param ranges the keys that are copied, which do not overlap, with services as they are spelled
 */
public record LinkSettings(
        String site,
        List<String> addresses,
        boolean fixedAddresses,
        String keys,
        List<Names> services,
        List<KeyRange> ranges,
        SiteScope scope,
        Duration maxAge,
        long maxBytes) {

    /**
     * The services that one element of the settings may mean. A name may have blanks and commas,
     * which also separate names in one text. Where both may be meant, both are copied.
     *
     * @param readings one or two lists of names
     */
    public record Names(List<List<String>> readings) {}

    /** The configuration path of the settings. */
    public static final String ROOT = "murmuration.sites";

    /** The prefixes of the toolkit's own keys: locks, users, tokens, copies and the like. */
    public static final List<Bytes> INTERNAL = List.of(Bytes.of("/_"), Bytes.of("murmuration/"));

    private static final Logger LOG = LoggerFactory.getLogger(LinkSettings.class);
    private static final int MOST_SITES = 32;
    private static final int MOST_RANGES = 1_000;
    private static final Pattern SEPARATORS = Pattern.compile("[,;\\s]+");

    private static final String DEFAULTS = """
            addresses = [], fixed-addresses = off, keys = "", services = [], prefixes = []
            max-age = 1 minute, max-size = 32 MiB
            """;

    /**
     * Reads all links of an application's configuration.
     *
     * @throws IllegalArgumentException naming the key, its value and what is allowed
     */
    public static List<LinkSettings> from(Config application) {
        ConfigObject sites = SettingsReader.block(application, ROOT).root();
        if (sites.size() > MOST_SITES) {
            throw new IllegalArgumentException(ROOT + " has " + sites.size() + " sites: the limit is " + MOST_SITES);
        }
        List<LinkSettings> links = new ArrayList<>();
        for (String site : new TreeSet<>(sites.keySet())) {
            if (!(sites.get(site) instanceof ConfigObject block)) {
                throw new IllegalArgumentException(ROOT + "." + site + " must be a block { … } with addresses");
            }
            Config defaults = ConfigFactory.parseString(DEFAULTS);
            SettingsReader read =
                    new SettingsReader(ROOT + "." + site, block.toConfig().withFallback(defaults));
            read.refuseUnknown(new TreeSet<>(defaults.root().keySet()));
            links.add(of(explained(ROOT, () -> SiteKeys.checkedName(site)), read));
        }
        if (links.stream().map(LinkSettings::site).distinct().count() < links.size()) {
            throw new IllegalArgumentException(ROOT + " has a site twice: the case of its name does not count");
        }
        return links;
    }

    private static LinkSettings of(String site, SettingsReader read) {
        String root = ROOT + "." + site;
        List<String> addresses = read.textsOrOne("addresses");
        if (addresses.isEmpty()) {
            throw read.bad("addresses", "host:port of one or more voters of that site");
        }
        addresses.forEach(address -> explained(root + ".addresses", () -> Address.parse(address)));
        String keys = read.text("keys");
        explained(
                root + ".keys",
                () -> SecuritySettings.from(ConfigFactory.parseMap(
                        Map.of(SecuritySettings.ROOT + ".keys", keys, SecuritySettings.ROOT + ".accept-open", false))));
        Duration maxAge = read.duration("max-age");
        if (maxAge.compareTo(Duration.ofSeconds(2)) < 0 || maxAge.compareTo(Duration.ofDays(30)) > 0) {
            throw read.bad("max-age", "from 2 s to 30 days");
        }
        long maxBytes = read.bytes("max-size");
        if (maxBytes < 1_024) {
            throw read.bad("max-size", "1 KiB or more");
        }
        List<Names> services = services(root, read);
        List<String> names = services.stream()
                .flatMap(each -> each.readings().stream())
                .flatMap(List::stream)
                .distinct()
                .toList();
        List<String> prefixes = prefixes(root, read);
        if (services.size() + prefixes.size() > MOST_RANGES || (services.isEmpty() && prefixes.isEmpty())) {
            throw new IllegalArgumentException(root + " must name 1 to " + MOST_RANGES + " services and prefixes");
        }
        return new LinkSettings(
                site,
                addresses,
                read.onOff("fixed-addresses"),
                keys,
                services,
                ranges(names, prefixes),
                new SiteScope(Set.copyOf(names), Set.copyOf(prefixes)),
                maxAge,
                maxBytes);
    }

    private static <T> T explained(String key, Supplier<T> check) {
        try {
            return check.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
        }
    }

    private static List<String> prefixes(String root, SettingsReader read) {
        List<String> prefixes = read.texts("prefixes").stream().distinct().toList();
        for (String prefix : prefixes) {
            if (prefix.endsWith("*")) {
                throw read.bad("prefixes", "without * at the end: a prefix is no pattern, and [\"\"] means all keys");
            } else if (INTERNAL.stream().anyMatch(Bytes.of(prefix)::startsWith)) {
                throw read.bad("prefixes", "without /_ and murmuration/, as the toolkit's own keys are never copied");
            } else if (read.isText("prefixes") && SEPARATORS.matcher(prefix).find()) {
                throw read.bad("prefixes", "a list, or one text with commas and no blanks or semicolons in a prefix");
            } else if (prefix.matches("(?s).*/[,;\\s].*")) {
                LOG.warn(
                        "this is copied as one prefix: key={}.prefixes value={}"
                                + " advice=if several are meant, write a list with one in each element",
                        root,
                        ShownText.one(prefix));
            }
        }
        return prefixes;
    }

    /** Returns the keys of these services and prefixes, in ranges that do not overlap. */
    static List<KeyRange> ranges(Collection<String> services, Collection<String> prefixes) {
        List<KeyRange> ranges =
                widest(services.stream().map(name -> InstanceCodec.prefix(name.equals("*") ? "" : name)));
        for (KeyRange range : widest(prefixes.stream().map(Bytes::of))) {
            KeyRange rest = range;
            for (Bytes internal : INTERNAL) {
                if (rest.contains(internal)) {
                    ranges.add(new KeyRange(rest.from(), internal));
                    rest = new KeyRange(
                            Objects.requireNonNull(KeyRange.prefix(internal).to()), rest.to());
                }
            }
            ranges.add(rest);
        }
        return List.copyOf(ranges);
    }

    private static List<Names> services(String root, SettingsReader read) {
        List<Names> all = new ArrayList<>();
        for (String element : read.texts("services")) {
            String whole = element.strip();
            List<String> parts = SEPARATORS
                    .splitAsStream(whole)
                    .filter(part -> !part.isEmpty())
                    .toList();
            if (parts.stream().anyMatch(name -> name.matches(".+\\*|\\*.+"))) {
                throw read.bad("services", "whole names, or \"*\" alone for all: there are no patterns");
            }
            parts.forEach(name -> explained(root + ".services", () -> ServiceDefinition.checkedName(name)));
            List<String> lines = whole.lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (!lines.equals(parts) && lines.stream().allMatch(LinkSettings::isName)) {
                LOG.warn(
                        "this may be one service or several, and all are copied: key={}.services value={}"
                                + " advice=if several are meant, write a list with one name in each element",
                        root,
                        ShownText.one(whole));
                all.add(new Names(parts.isEmpty() ? List.of(lines) : List.of(lines, parts)));
            } else {
                parts.forEach(name -> all.add(new Names(List.of(List.of(name)))));
            }
        }
        return all.stream().distinct().toList();
    }

    private static boolean isName(String text) {
        try {
            return !ServiceDefinition.checkedName(text).endsWith("*");
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    /** Returns the ranges of those prefixes that do not begin with another one. */
    private static List<KeyRange> widest(Stream<Bytes> prefixes) {
        List<KeyRange> ranges = new ArrayList<>();
        for (Bytes prefix : prefixes.sorted().toList()) {
            if (ranges.isEmpty() || !ranges.get(ranges.size() - 1).contains(prefix)) {
                ranges.add(KeyRange.prefix(prefix));
            }
        }
        return ranges;
    }

    /** Returns how often the site is asked whether the copy is still current. */
    Duration beat() {
        return Duration.ofMillis(Math.min(5_000, maxAge.toMillis() / 4));
    }
}
