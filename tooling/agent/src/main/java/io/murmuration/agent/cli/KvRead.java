package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read the store. */
final class KvRead {

    private KvRead() {}

    /** The consistency of a read. */
    enum Mode {
        LINEARIZABLE,
        LEASE,
        STALE
    }

    /** Reads keys. */
    @Command(
            name = "get",
            description = "Prints the value of one key, or KEY = VALUE for each of several.",
            footer = {"", "Exit code 1 if the key does not exist."})
    static final class Get extends NodeCommandOptions {

        @Mixin
        private final KeyChoice keys = new KeyChoice();

        @Option(names = "--revision", paramLabel = "R", description = "Read at this revision (default: the newest).")
        private long revision;

        @Option(names = "--limit", paramLabel = "N", description = "Maximum number of entries (default: no limit).")
        private int limit;

        @Option(names = "--keys-only", description = "Print keys without values.")
        private boolean keysOnly;

        @Option(names = "--count", description = "Print only the number of keys.")
        private boolean count;

        @Option(names = "--descending", description = "Print the keys in descending order.")
        private boolean descending;

        @Option(
                names = "--mode",
                description = "Consistency: linearizable (default), lease or stale. Any replica answers stale reads, "
                        + "also without a quorum. With the setting lease-reads, the leader answers lease reads alone.")
        private @Nullable Mode mode;

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                converter = TimeSpan.class,
                description = "Maximum age of a stale result, such as 500ms or 10s (default: 5s).")
        private @Nullable Duration maxAge;

        @Option(
                names = "--at-least",
                paramLabel = "R",
                description = "Read from any replica that has this revision; instead of --mode.")
        private @Nullable Long atLeast;

        @Override
        void check() {
            if (!keys.problem().isEmpty()) {
                throw usage(keys.problem());
            } else if (atLeast != null && mode != null) {
                throw usage("--at-least and --mode exclude each other");
            } else if (maxAge != null && mode != Mode.STALE) {
                throw usage("--max-age needs --mode stale");
            } else if (revision < 0 || limit < 0 || (atLeast != null && atLeast < 0)) {
                throw usage("--revision, --limit and --at-least must not be negative");
            }
        }

        @Override
        int ask(NodeClient client) {
            JsonNode page = page(client, revision, limit, null);
            boolean missing = keys.isSingle() && page.path("count").asLong() == 0;
            if (keys.isSingle() && !keysOnly && !count && !json() && !missing) {
                printValue(KvText.bytes(page.path("entries").get(0), "value"));
                return ExitCode.OK;
            }
            if (missing && !count) {
                String why = "no key '" + keys.name() + "' at revision "
                        + (revision == 0 ? page.path("revision").asText() : Long.toString(revision));
                if (page instanceof ObjectNode fields) {
                    fields.put("error", why).put("exit_code", ExitCode.FAILED);
                }
                print(page, this::lines);
                note(why);
                return ExitCode.FAILED;
            }
            print(page, this::lines);
            String all = page.path("count").asText();
            int shown = page.path("entries").size();
            while (isCut(page) && (limit == 0 || shown < limit)) {
                // All pages are read at the revision of the first.
                JsonNode last = page.path("entries").get(page.path("entries").size() - 1);
                page = page(client, page.path("revision").asLong(), limit == 0 ? 0 : limit - shown, last);
                print(page, this::lines);
                shown += page.path("entries").size();
            }
            if (isCut(page) && !json()) {
                note(shown + " shown of " + all);
            }
            return ExitCode.OK;
        }

        private boolean isCut(JsonNode page) {
            return page.path("more").asBoolean()
                    && !count
                    && !page.path("entries").isEmpty();
        }

        private JsonNode page(NodeClient client, long at, int most, @Nullable JsonNode last) {
            RequestPath path = keys.addTo(new RequestPath("/kv"))
                    .with("revision", at)
                    .with("limit", most)
                    .with("keys_only", keysOnly)
                    .with("count_only", count)
                    .with("descending", descending);
            if (atLeast != null) {
                path.with("mode", "at_least").with("at_least", atLeast);
            } else if (mode != null) {
                path.with("mode", mode.name().toLowerCase(Locale.ROOT));
            }
            if (maxAge != null) {
                path.with("max_age_ms", Long.toString(maxAge.toMillis()));
            }
            if (last != null) {
                path.with("after_base64", Base64.getEncoder().encodeToString(KvText.bytes(last, "key")));
            }
            return client.ask("GET", path.toString());
        }

        private List<String> lines(JsonNode reading) {
            if (count) {
                return List.of(reading.path("count").asText());
            }
            return KvText.entries(reading, keysOnly);
        }
    }

    /** Reads the children of a path. */
    @Command(
            name = "children",
            description = "Lists the direct children of a path, with keys read as paths. A child that has children "
                    + "ends with a slash.")
    static final class Below extends NodeCommandOptions {

        @Parameters(paramLabel = "PATH", description = "The path, without a trailing slash.")
        private String path = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer = client.ask(
                    "GET", new RequestPath("/kv/children").with("path", path).toString());
            print(answer, KvText::children);
            if (answer.path("more").asBoolean()) {
                note("there are more children, which do not fit the response: `kv get --prefix --keys-only` lists"
                        + " all keys");
            }
            return ExitCode.OK;
        }
    }

    /** Reads how full the store is. */
    @Command(name = "status", description = "Prints the newest revision and how full the store is.")
    static final class Status extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/kv/status"), KvText::status);
            return ExitCode.OK;
        }
    }
}
