package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import io.murmuration.security.ClientAccess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that select the node to which a command sends its requests. */
final class NodeAddress {

    /**
     * Selects the node if no option does: its name, or the URL of its management endpoint. Programs
     * that {@code lock}, {@code elect campaign} and {@code queue take} run find the node of that
     * command in it.
     */
    static final String VARIABLE = "MURMURATION_NODE";

    /** Names the keys if no option does. */
    static final String KEYS_VARIABLE = "MURMURATION_KEYS";

    /** Why a command may not find a node that runs. */
    static final String OF_APPLICATIONS = "A node in an application answers commands only with the module "
            + "murmuration-management and murmuration.management.enabled = on";

    /** A node that takes longer to list its members is passed over. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    /** The commands in advice that go to the node that has given it. */
    private static final Pattern ADVISED = Pattern.compile("`murmuration raft (status|end-quiet|recover --force)(?=`)");

    @ArgGroup(multiplicity = "0..*")
    private List<Choice> choices = new ArrayList<>();

    @Option(
            names = "--run-dir",
            paramLabel = "DIR",
            description = "Directory of the nodes' run files (default: $MURMURATION_RUN, else "
                    + "$XDG_RUNTIME_DIR/murmuration, else murmuration-USER in the directory for temporary files; "
                    + "and /run/murmuration, where the node is that systemd runs).")
    private @Nullable Path runDir;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description =
                    "Keys of a user, for a node that has keys (default: $MURMURATION_KEYS, else those of the node "
                            + "on this machine).")
    private @Nullable Path keys;

    /** Either by name or by address. */
    private static final class Choice {

        @Option(
                names = "--node",
                paramLabel = "NAME",
                description = "Use the node of this name on this machine (default: $MURMURATION_NODE, a name or a URL; "
                        + "else any, if all belong to one cluster).")
        private @Nullable String name;

        @Option(
                names = "--http",
                paramLabel = "URL",
                description = "Use the management endpoint at this URL or host:port.")
        private @Nullable String http;
    }

    /** Returns a client of the node. */
    NodeClient connect(Map<String, String> environment) {
        return client(locate(environment, hasKeys(environment)), environment);
    }

    /**
     * Returns clients of the nodes that are chosen and run; without a choice, of all on this
     * machine.
     *
     * @throws CommandFailure if there is none
     */
    List<NodeClient> connectAny(Map<String, String> environment) {
        List<RunFile> found = new ArrayList<>();
        @Nullable CommandFailure missing = null;
        if (choices.isEmpty() && environment.getOrDefault(VARIABLE, "").isEmpty()) {
            found.addAll(running(directories(environment), null));
        }
        for (Choice each : choices) {
            try {
                found.add(locate(each, environment, hasKeys(environment)));
            } catch (CommandFailure gone) {
                missing = gone;
            }
        }
        if (found.isEmpty() && missing != null) {
            throw missing;
        }
        return found.isEmpty()
                ? List.of(connect(environment))
                : found.stream().map(run -> client(run, environment)).toList();
    }

    /** Adds the user's choice of a node to the commands that a line of advice names. */
    String inAdvice(String line) {
        if (choices.size() != 1) {
            return line;
        }
        Choice choice = choices.get(0);
        String option = choice.http == null ? " --node " + choice.name : " --http " + choice.http;
        return ADVISED.matcher(line).replaceAll(found -> Matcher.quoteReplacement(found.group() + option));
    }

    private boolean hasKeys(Map<String, String> environment) {
        return keys != null || !environment.getOrDefault(KEYS_VARIABLE, "").isEmpty();
    }

    private NodeClient client(RunFile run, Map<String, String> environment) {
        String given = keys == null ? environment.getOrDefault(KEYS_VARIABLE, "") : keys.toString();
        String where = given.isEmpty() ? run.keys() : given;
        if (where.isEmpty()) {
            if (run.http().startsWith("https://")) {
                throw new CommandFailure(
                        ExitCode.USAGE, "the node at " + run.http() + " speaks HTTPS: give your keys with --keys FILE");
            }
            return new NodeClient(URI.create(run.http()));
        }
        try {
            return new NodeClient(URI.create(run.http()), ClientAccess.read(Path.of(where)));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the base URL of the management endpoint, without a trailing slash. */
    URI find(Map<String, String> environment) {
        return URI.create(locate(environment, false).http());
    }

    /** Returns the run file of the node, or one that has an address only. */
    private RunFile locate(Map<String, String> environment, boolean hasKeys) {
        if (choices.size() > 1) {
            throw new CommandFailure(ExitCode.USAGE, "give one --node or --http: only `service run` takes several");
        }
        return locate(choices.isEmpty() ? null : choices.get(0), environment, hasKeys);
    }

    private RunFile locate(@Nullable Choice choice, Map<String, String> environment, boolean hasKeys) {
        if (choice != null && choice.http != null) {
            URI http = parse(choice.http, hasKeys);
            return hasKeys ? at(http) : known(http, environment);
        }
        String usual = environment.getOrDefault(VARIABLE, "");
        if (choice == null && (usual.startsWith("http://") || usual.startsWith("https://"))) {
            return at(parse(usual, hasKeys));
        }
        @Nullable String name = choice != null ? choice.name : usual.isEmpty() ? null : usual;
        List<RunFile> running = name == null ? running(directories(environment), null) : List.of();
        return running.size() > 1
                ? ofOneCluster(
                                running,
                                run -> client(run, environment).within(LOOK).get("/members"))
                        .orElseGet(() -> find(directories(environment), null))
                : find(directories(environment), name);
    }

    /**
     * Returns the first node that answers, if it has all the others as members, and these have one
     * store. Nodes with a port for consensus come first.
     */
    static Optional<RunFile> ofOneCluster(List<RunFile> running, Function<RunFile, JsonNode> members) {
        List<RunFile> preferred = new ArrayList<>(running);
        preferred.sort(Comparator.comparing(run -> run.raft().isEmpty()));
        for (RunFile run : preferred) {
            try {
                return isOneCluster(running, members.apply(run).path("members")) ? Optional.of(run) : Optional.empty();
            } catch (CommandFailure silent) {
                // The next one may answer.
            }
        }
        return Optional.empty();
    }

    private static boolean isOneCluster(List<RunFile> running, JsonNode members) {
        Set<List<String>> missing = new HashSet<>();
        running.forEach(run -> missing.add(List.of(run.name(), run.gossip())));
        Set<Long> stores = new HashSet<>();
        for (JsonNode member : members) {
            String advertised =
                    member.path("endpoints").path(NodeAdvertisement.ENDPOINT).asText();
            if (missing.remove(List.of(
                            member.path("name").asText(), member.path("address").asText()))
                    && !advertised.isEmpty()) {
                stores.add(NodeAdvertisement.parse(advertised).clusterId());
            }
        }
        stores.remove(0L);
        return missing.isEmpty() && stores.size() <= 1;
    }

    private List<RunDirectory> directories(Map<String, String> environment) {
        RunDirectory own = RunDirectory.find(runDir, environment);
        return RunDirectory.isChosen(runDir, environment)
                ? List.of(own)
                : List.of(own, new RunDirectory(RunDirectory.OF_SERVICE));
    }

    /** Returns the node that fits, from the first directory that has one. */
    static RunFile find(List<RunDirectory> directories, @Nullable String name) {
        String folders = directories.stream()
                .map(directory -> directory.folder().toString())
                .collect(Collectors.joining(" or "));
        return choose(running(directories, name), name, folders);
    }

    /** Returns the nodes that run, up to the first directory that has one that fits. */
    private static List<RunFile> running(List<RunDirectory> directories, @Nullable String name) {
        List<RunFile> running = new ArrayList<>();
        for (RunDirectory directory : directories) {
            try {
                running.addAll(directory.running());
            } catch (AccessDeniedException e) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE,
                        "the run files in " + directory.folder() + " belong to another user: use sudo, or give --http "
                                + "URL and --keys FILE",
                        e);
            } catch (IOException e) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE,
                        "cannot read the run files in " + directory.folder() + ": " + FileErrors.text(e),
                        e);
            }
            if (running.stream().anyMatch(run -> name == null || run.name().equals(name))) {
                break;
            }
        }
        return running;
    }

    /** Returns the run file of a node on this machine at this address, since it names its keys. */
    private RunFile known(URI http, Map<String, String> environment) {
        for (RunDirectory directory : directories(environment)) {
            try {
                Optional<RunFile> known = directory.running().stream()
                        .filter(run -> !run.keys().isEmpty()
                                && http.getAuthority()
                                        .equals(URI.create(run.http()).getAuthority())
                                && Files.isReadable(Path.of(run.keys())))
                        .findFirst();
                if (known.isPresent()) {
                    return known.get();
                }
            } catch (IOException e) {
                // The node is asked without keys, and says what it needs.
            }
        }
        return at(http);
    }

    private static RunFile at(URI http) {
        return new RunFile("", 0, http.toString(), "", "", "", "");
    }

    static RunFile choose(List<RunFile> running, @Nullable String name, String folder) {
        String names = String.join(", ", running.stream().map(RunFile::name).toList());
        if (running.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "no node is running on this machine (no run file of a running process in " + folder
                            + "): start one with `murmuration node`, or give --http URL. " + OF_APPLICATIONS);
        }
        if (name == null) {
            if (running.size() > 1) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        running.size() + " nodes are running on this machine, and are not known to be one cluster:"
                                + " choose one with --node (" + names + ")");
            }
            return running.get(0);
        }
        return running.stream()
                .filter(run -> run.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.UNREACHABLE,
                        "no node named '" + name + "' is running on this machine; running: " + names + " (in " + folder
                                + "). " + OF_APPLICATIONS));
    }

    static URI parse(String text) {
        return parse(text, false);
    }

    private static URI parse(String text, boolean hasKeys) {
        String url = text.contains("://") ? text : (hasKeys ? "https://" : "http://") + text;
        // A URL has brackets around IPv6 addresses only, an address of Murmuration around any.
        String full = url.replaceFirst("://\\[([^:\\]]+)]", "://$1");
        try {
            URI uri = URI.create(full.endsWith("/") ? full.substring(0, full.length() - 1) : full);
            if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() > 0) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--http '" + text + "' is not a URL: " + e.getMessage(), e);
        }
        throw new CommandFailure(
                ExitCode.USAGE, "--http '" + text + "' is not of the form http://host:port or host:port");
    }
}
