package io.murmuration.services.catalog;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a link names, or what a copy has.
 *
 * @param services their names, whose case does not count; {@code *} stands for all
 * @param prefixes of keys
 */
public record SiteScope(Set<String> services, Set<String> prefixes) {

    public static final SiteScope NOTHING = new SiteScope(new TreeSet<>(), new TreeSet<>());

    private static final String ALL = "*";

    /** What a read asks for. */
    @FunctionalInterface
    public interface Wanted {

        /** Says whether the first scope has a part of it that the second one lacks. */
        boolean isLacking(SiteScope named, SiteScope copied);

        /** Returns the instances of a service; for an empty name, of all. */
        static Wanted service(String name) {
            return (named, copied) -> name.isEmpty()
                    ? !named.services.stream().allMatch(copied::hasService)
                    : named.hasService(name) && !copied.hasService(name);
        }

        /** Returns the copies in a range of this store's keys that lie below {@code root}. */
        static Wanted copies(Bytes root, KeyRange range) {
            Bytes start = range.isSingle() ? range.from() : commonPrefix(range);
            if (!start.startsWith(root) && !root.startsWith(start)) {
                return (named, copied) -> false;
            }
            String key = start.startsWith(root) ? start.utf8().substring(root.size()) : "";
            if (key.startsWith(InstanceCodec.ROOT)) {
                String[] parts = key.substring(InstanceCodec.ROOT.length()).split("/", 2);
                return service(parts.length == 2 ? parts[0] : "");
            }
            Wanted keys = keys(Bytes.of(key), !range.isSingle());
            boolean hasServices = !range.isSingle() && InstanceCodec.ROOT.startsWith(key);
            return (named, copied) ->
                    keys.isLacking(named, copied) || (hasServices && service("").isLacking(named, copied));
        }

        /** Returns the longest prefix that all keys of a range have. */
        private static Bytes commonPrefix(KeyRange range) {
            byte[] from = range.from().toArray();
            Bytes to = range.to();
            if (to == null) {
                return Bytes.EMPTY;
            }
            int same = Math.max(0, Arrays.mismatch(from, to.toArray()));
            Bytes longer = Bytes.wrap(Arrays.copyOf(from, Math.min(from.length, same + 1)));
            return Objects.equals(to, KeyRange.prefix(longer).to()) ? longer : Bytes.wrap(Arrays.copyOf(from, same));
        }

        /** Returns one key, or all that begin with it. */
        static Wanted keys(Bytes key, boolean isPrefix) {
            String text = key.utf8();
            return (named, copied) -> !copied.hasKeys(text)
                    && (named.hasKeys(text)
                            || (isPrefix
                                    && named.prefixes.stream()
                                            .anyMatch(prefix -> prefix.startsWith(text) && !copied.hasKeys(prefix))));
        }
    }

    public SiteScope {
        services = sorted(services.stream().map(name -> name.toLowerCase(Locale.ROOT)));
        prefixes = sorted(prefixes.stream());
    }

    private static Set<String> sorted(Stream<String> texts) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(texts.toList()));
    }

    public boolean hasService(String name) {
        return services.contains(ALL) || services.contains(name.toLowerCase(Locale.ROOT));
    }

    private boolean hasKeys(String prefix) {
        return prefixes.stream().anyMatch(prefix::startsWith);
    }

    /** Returns the services and prefixes of this scope that the other one does not have in full. */
    public SiteScope without(SiteScope other) {
        return only(name -> !other.hasService(name), prefix -> !other.hasKeys(prefix));
    }

    /** Returns what both scopes have. */
    public SiteScope sharedWith(SiteScope other) {
        SiteScope mine = only(other::hasService, other::hasKeys);
        SiteScope theirs = other.only(this::hasService, this::hasKeys);
        return new SiteScope(
                sorted(Stream.concat(mine.services.stream(), theirs.services.stream())),
                sorted(Stream.concat(mine.prefixes.stream(), theirs.prefixes.stream())));
    }

    private SiteScope only(Predicate<String> service, Predicate<String> prefix) {
        return new SiteScope(
                sorted(services.stream().filter(service)),
                sorted(prefixes.stream().filter(prefix)));
    }

    /** Returns a word for each service and prefix, which begins with {@code s} or {@code p}. */
    public String encode() {
        return Stream.concat(
                        services.stream().map(name -> "s" + name),
                        prefixes.stream().map(prefix -> "p" + prefix))
                .map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
    }

    static SiteScope decode(String line) {
        return new SiteScope(words(line, "s"), words(line, "p"));
    }

    private static Set<String> words(String line, String kind) {
        return sorted(Stream.of(line.split(" ", -1))
                .filter(word -> word.startsWith(kind))
                .map(word -> URLDecoder.decode(word.substring(1), StandardCharsets.UTF_8)));
    }

    /** Names its first services and prefixes for people. */
    String describe() {
        return Stream.concat(
                        services.stream().map(name -> "service " + name),
                        prefixes.stream().map(prefix -> "prefix '" + prefix + "'"))
                .limit(5)
                .collect(Collectors.joining(", ", "", services.size() + prefixes.size() > 5 ? " and more" : ""));
    }
}
