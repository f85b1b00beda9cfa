package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The catalogue of services. */
@Command(
        name = "service",
        description = "Registers services, and shows where they run.",
        mixinStandardHelpOptions = true)
@Subcommands({
    ServiceRun.class,
    ServiceCommand.Listing.class,
    ServiceCommand.Show.class,
    ServiceWatch.class,
    ServiceCommand.Register.class,
    ServiceCommand.Report.class,
    ServiceCommand.Maintenance.class,
    ServiceCommand.Deregister.class
})
final class ServiceCommand {

    /** What an instance is registered with. */
    static final class Definition {

        @Option(names = "--port", required = true, paramLabel = "PORT", description = "Its port; 0 if it has none.")
        private int port;

        @Option(
                names = "--address",
                paramLabel = "HOST",
                description = "Its host name or IP address (default: that of the node).")
        private @Nullable String address;

        @Option(names = "--id", description = "Tells instances of one address apart (default: the port).")
        private @Nullable String id;

        @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata for clients. Repeatable.")
        private Map<String, String> metadata = new LinkedHashMap<>();

        @Option(names = "--tag", paramLabel = "TEXT", description = "A tag, by which tools select it. Repeatable.")
        private List<String> tags = new ArrayList<>();

        boolean hasPort() {
            return port != 0;
        }

        String port() {
            return Integer.toString(port);
        }

        String address() {
            return address == null ? "" : address;
        }

        RequestPath path(String name) {
            RequestPath path = new RequestPath("/services")
                    .with("name", name)
                    .with("port", port())
                    .with("address", address)
                    .with("id", id);
            metadata.forEach((key, value) -> path.with("meta", key + "=" + value));
            tags.forEach(tag -> path.with("tag", tag));
            return path;
        }
    }

    /** Lists all services. */
    @Command(name = "list", description = "Lists all services, with the number of their instances.")
    static final class Listing extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/services"), answer -> {
                TextTable table = new TextTable("SERVICE", "INSTANCES>");
                for (JsonNode service : answer.path("services")) {
                    table.add(
                            service.path("name").asText(),
                            service.path("instances").asText());
                }
                return new ArrayList<>(table.lines());
            });
            return ExitCode.OK;
        }
    }

    /** Shows the instances of a service. */
    @Command(
            name = "show",
            description = "Shows all instances of a service, with their health.",
            footer = {"", "Exit code 1 if no instance is in rotation."})
    static final class Show extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The service.")
        private String name = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer = client.ask(
                    "GET", new RequestPath("/services").with("name", name).toString());
            if (answer.path("instances").isEmpty() && !json()) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "service '" + name + "' has no instance: `murmuration service list` shows all services");
            }
            print(answer, ServiceCommand::table);
            for (JsonNode instance : answer.path("instances")) {
                if (instance.path("in_rotation").asBoolean()) {
                    return ExitCode.OK;
                }
            }
            return ExitCode.FAILED;
        }
    }

    private static List<String> table(JsonNode answer) {
        TextTable table = new TextTable("INSTANCE", "ADDRESS", "HEALTH", "ROTATION", "REASON", "METADATA", "TAGS");
        for (JsonNode instance : answer.path("instances")) {
            List<String> tags = new ArrayList<>();
            instance.path("tags").forEach(tag -> tags.add(tag.asText()));
            table.add(
                    instance.path("id").asText(),
                    address(instance),
                    instance.path("health").asText(),
                    instance.path("in_rotation").asBoolean() ? "in" : "out",
                    reason(instance),
                    MembersText.tags(instance.path("metadata")),
                    String.join(",", tags));
        }
        return new ArrayList<>(table.lines());
    }

    /** The operator's reason comes first. */
    private static String reason(JsonNode instance) {
        String reason = instance.path("reason").asText();
        String maintenance = instance.path("maintenance").asText();
        return maintenance.isEmpty()
                ? reason
                : "in maintenance: " + maintenance + (reason.isEmpty() ? "" : "; " + reason);
    }

    static String address(JsonNode instance) {
        String host = instance.path("address").asText();
        int port = instance.path("port").asInt();
        return port == 0 ? host : (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Registers an instance on behalf of a program. */
    @Command(
            name = "register",
            description = "Registers an instance on behalf of a program, until it is deregistered.",
            footer = {
                "",
                "Prints the id of the instance. Nobody checks it: `service report` changes its",
                "health. For a program on this machine, use `service run` instead."
            })
    static final class Register extends NodeCommandOptions {

        @Parameters(paramLabel = "NAME", description = "The service.")
        private String name = "";

        @Mixin
        private final Definition definition = new Definition();

        @Option(
                names = "--lease",
                paramLabel = "ID",
                description = "Remove the instance with this lease, see `lease grant`.")
        private @Nullable String lease;

        @Override
        int ask(NodeClient client) {
            String path = definition.path(name).with("lease", lease).toString();
            print(client.ask("POST", path), answer -> List.of(answer.path("id").asText()));
            return ExitCode.OK;
        }
    }

    /** Changes the health of an instance. */
    @Command(
            name = "report",
            description = "Changes the health of an instance that was registered on its behalf.",
            footer = {"", "Exit code 1 if there is no such instance."})
    static final class Report extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "NAME", description = "The service.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ID", description = "The instance.")
        private String id = "";

        @Parameters(index = "2", paramLabel = "HEALTH", description = "passing, warning or critical.")
        private String health = "";

        @Parameters(index = "3", arity = "0..1", paramLabel = "REASON", description = "Why, for people.")
        private @Nullable String reason;

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask("PUT", reported(name, id, health, reason)),
                    answer -> List.of("'" + id + "' of service '" + name + "' is " + health));
            return ExitCode.OK;
        }
    }

    /** Takes an instance out of rotation, or lets it back. */
    @Command(
            name = "maintenance",
            description = "Takes an instance out of rotation until --end, also if it restarts.",
            footer = {"", "Exit code 1 if there is no such instance, or if it was not in maintenance."})
    static final class Maintenance extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "NAME", description = "The service.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ID", description = "The instance.")
        private String id = "";

        @Parameters(index = "2", arity = "0..1", paramLabel = "REASON", description = "Why, for people.")
        private @Nullable String reason;

        @Option(names = "--end", description = "Let the instance back into rotation.")
        private boolean end;

        @Override
        void check() {
            if (end && reason != null) {
                throw usage("--end takes no reason");
            }
        }

        @Override
        int ask(NodeClient client) {
            String path = new RequestPath("/services/maintenance")
                    .with("name", name)
                    .with("id", id)
                    .with("reason", reason)
                    .toString();
            String done = end ? "no longer in maintenance" : "in maintenance";
            print(
                    client.ask(end ? "DELETE" : "PUT", path),
                    answer -> List.of("'" + id + "' of service '" + name + "' is " + done));
            return ExitCode.OK;
        }
    }

    static String reported(String name, String id, String health, @Nullable String reason) {
        return new RequestPath("/services")
                .with("name", name)
                .with("id", id)
                .with("health", health)
                .with("reason", reason)
                .toString();
    }

    /** Removes an instance. */
    @Command(
            name = "deregister",
            description = "Removes an instance that was registered on its behalf.",
            footer = {"", "Exit code 1 if there is no such instance."})
    static final class Deregister extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "NAME", description = "The service.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ID", description = "The instance.")
        private String id = "";

        @Override
        int ask(NodeClient client) {
            String path = new RequestPath("/services")
                    .with("name", name)
                    .with("id", id)
                    .toString();
            print(
                    client.ask("DELETE", path),
                    answer -> List.of("'" + id + "' of service '" + name + "' is deregistered"));
            return ExitCode.OK;
        }
    }
}
