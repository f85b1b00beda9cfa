package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.management.internal.http.AdminNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages what roles allow, in a cluster with keys. */
@Command(
        name = "role",
        description = "Manages roles: what their users may read and write. For a cluster with keys.",
        mixinStandardHelpOptions = true)
@Subcommands({RoleCommand.Show.class, RoleCommand.Grant.class, RoleCommand.Revoke.class, RoleCommand.Delete.class})
final class RoleCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration role --help` lists them");
    }

    /** A command about one role. */
    abstract static class OfRole extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        final String role() {
            return role;
        }
    }

    /** A command about one permission of a role. */
    abstract static class OfPermission extends OfRole {

        @Parameters(
                index = "1",
                paramLabel = "WHAT",
                description = "key, lock, election, config, queue, topic, event, barrier, latch, service, job, rollout,"
                        + " counter, value, id, limit, entity, zookeeper or admin.")
        private String what = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "NAME",
                description =
                        "Its name. One that ends with a slash stands for all that start with it. Without it: all.")
        private @Nullable String name;

        /** Refuses a permission that no node would give. */
        final void refuseUnknown() {
            allow(() -> AdminNames.check(what, name == null ? "" : name));
        }

        final RequestPath path() {
            return new RequestPath("/roles")
                    .with("name", role())
                    .with("what", what)
                    .with("of", name);
        }

        final String shown() {
            return RightText.of(what + (name == null || name.isEmpty() ? "" : " " + name));
        }
    }

    /** Lists roles. */
    @Command(name = "list", description = "Lists roles with what they allow.")
    static final class Show extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/roles"), Show::table);
            return ExitCode.OK;
        }

        private static List<String> table(JsonNode answer) {
            TextTable table = new TextTable("ROLE", "MAY", "WHAT");
            for (JsonNode role : answer.path("roles")) {
                for (JsonNode each : role.path("permissions")) {
                    List<String> may = new ArrayList<>();
                    if (each.path("read").asBoolean()) {
                        may.add("read");
                    }
                    if (each.path("write").asBoolean()) {
                        may.add("write");
                    }
                    table.add(
                            role.path("name").asText(),
                            String.join(", ", may),
                            RightText.of(each.path("what").asText()));
                }
            }
            return table.lines();
        }
    }

    /** Adds a permission. */
    @Command(
            name = "grant",
            description = "Allows the users of a role to read and write something. A new role begins to exist.")
    static final class Grant extends OfPermission {

        @Option(names = "--read", description = "To read it only.")
        private boolean reads;

        @Option(names = "--write", description = "To write it only.")
        private boolean writes;

        @Override
        void check() {
            refuseUnknown();
        }

        @Override
        int ask(NodeClient client) {
            boolean both = reads == writes;
            RequestPath path = path().with("read", reads || both).with("write", writes || both);
            print(
                    client.ask("POST", path.toString()),
                    done -> List.of("role " + role() + " may " + (both ? "read and write" : reads ? "read" : "write")
                            + " " + shown()));
            return ExitCode.OK;
        }
    }

    /** Removes a permission. */
    @Command(name = "revoke", description = "Takes a permission from a role, at once.")
    static final class Revoke extends OfPermission {

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask("DELETE", path().toString()),
                    done -> List.of("role " + role() + " no longer has a permission for " + shown()));
            return ExitCode.OK;
        }
    }

    /** Deletes a role. */
    @Command(name = "delete", description = "Deletes a role. Its users lose what it allows.")
    static final class Delete extends OfRole {

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask(
                            "DELETE",
                            new RequestPath("/roles").with("name", role()).toString()),
                    done -> List.of("role " + role() + " is deleted"));
            return ExitCode.OK;
        }
    }
}
