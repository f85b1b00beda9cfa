package io.murmuration.lab.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the tables of metrics from their help texts. It reads the sources, because no single node
 * has all metrics, and one without values shows no labels.
 */
final class MetricReference {

    private static final String SOURCES = "libraries/management/src/main/java";
    private static final String PREFIX = "murmuration_";

    private static final Pattern NAME = Pattern.compile("\"" + PREFIX + "(\\w+)\"");

    /** The type is the name of the method that is called, or an argument before the help. */
    private static final Pattern METRIC = Pattern.compile("(?<method>\\w+)\\(\\s*(?:Kind\\.(?<before>\\w+),\\s*)?\""
            + PREFIX + "(?<name>\\w+)\",\\s*(?:Kind\\.(?<after>\\w+),\\s*)?\"(?<help>[^\"]*)\""
            + "(?<most>\\s*\\+ (?:WorkMetrics\\.)?MOST)?,");

    private static final Pattern MOST = Pattern.compile("int MOST = (\\d+);");
    private static final Pattern LABELS = Pattern.compile(", by (\\w+)(?: and (\\w+))?(?=$|[;:])");

    private static final String SECTIONS = """
            Membership: (build|members|view|phi|.*probes|suspicions|deaths|refutations|pauses|local|syncs).*
            Packets and clocks: (packets|bytes|rumours|clock)_.*
            Shared state, topics and caches: (shared_state|topic|caches?)_.*
            Raft groups and the store: (answering|group|log|store|sessions|watches|clients|transport).*
            Backups and the arbiter: (backups?|arbiter)_.*
            Queues, jobs, durable topics and counters: (queue|job|durable|subscriber|counter|rate_limits|quiet).*
            Locks, workers, rate limiters and services: (locks?|worker|rate_limit|services)_.*
            Entities: entit.*
            Linked sites: site_.*
            ZooKeeper's port: zookeeper_.*
            Consul's port: consul_.*
            Certificates, records and HTTP: (certificates?|keys|record|http)_.*
            """;

    private MetricReference() {}

    static String of(Documents documents) throws IOException {
        Map<String, List<String>> rows = new TreeMap<>();
        String source = sources(documents.top().resolve(SOURCES));
        Matcher most =
                MOST.matcher(documents.read(SOURCES + "/io/murmuration/management/internal/node/WorkMetrics.java"));
        String bound = most.results().findFirst().orElseThrow().group(1);
        for (Matcher metric = METRIC.matcher(source); metric.find(); ) {
            rows.put(metric.group("name"), row(metric, metric.group("most") == null ? "" : bound));
        }
        for (Matcher name = NAME.matcher(source); name.find(); ) {
            if (!rows.containsKey(name.group(1))) {
                throw new AssertionError(name.group() + " needs its help as one literal after its name or its Kind");
            }
        }
        Markdown page = new Markdown();
        Markdown.sorted(SECTIONS, rows.entrySet(), Map.Entry::getKey).forEach((heading, own) -> {
            page.heading(2, heading);
            page.table(
                    List.of("metric", "type", "meaning"),
                    own.stream().map(Map.Entry::getValue).toList());
        });
        return page.toString();
    }

    private static String sources(Path folder) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }

    private static List<String> row(Matcher metric, String end) {
        String type = metric.group("before") != null ? metric.group("before") : metric.group("after");
        if (type == null) {
            type = metric.group("method").replace("durations", "histogram");
        }
        Matcher by = LABELS.matcher(metric.group("help") + end);
        String labels = by.find() ? "{" + by.group(1) + (by.group(2) == null ? "" : "," + by.group(2)) + "}" : "";
        return List.of(
                Markdown.code(PREFIX + metric.group("name") + labels),
                type.toLowerCase(Locale.ROOT),
                Markdown.text(by.replaceFirst("")));
    }
}
