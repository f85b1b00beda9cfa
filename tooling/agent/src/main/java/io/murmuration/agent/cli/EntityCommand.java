package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.consensus.internal.worker.WorkerNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and deletes what entities have stored. */
@Command(
        name = "entity",
        description = "Lists, prints and deletes the states of durable entities, and their dead messages.",
        mixinStandardHelpOptions = true)
@Subcommands({
    EntityCommand.Show.class,
    EntityCommand.Get.class,
    EntityCommand.Delete.class,
    EntityCommand.Skip.class,
    EntityCommand.Dead.class
})
final class EntityCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration entity --help` lists them");
    }

    /** A command about one type. */
    abstract static class OfType extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the type of entities.")
        String type = "";

        @Override
        void check() {
            allow(() -> WorkerNames.check(type));
        }

        RequestPath path(String route) {
            return new RequestPath(route).with("name", type);
        }

        void checkLimit(@Nullable Integer limit) {
            if (limit != null && limit < 1) {
                throw usage("--limit must be above 0");
            }
        }

        void noteOthers(int shown, long all) {
            if (all > shown) {
                note(shown + " of " + all + " are shown: --limit " + all + " shows all");
            }
        }
    }

    /** Lists ids. */
    @Command(name = "list", description = "Lists the ids that have a state, and what the type has stored in all.")
    static final class Show extends OfType {

        @Option(names = "--prefix", paramLabel = "TEXT", description = "Only ids that begin with this.")
        private @Nullable String prefix;

        @Option(names = "--limit", paramLabel = "N", description = "How many ids to print (default: 100).")
        private @Nullable Integer limit;

        @Override
        void check() {
            super.check();
            checkLimit(limit);
        }

        @Override
        int ask(NodeClient client) {
            RequestPath path = path("/entities/states").with("prefix", prefix).with("limit", limit == null ? 0 : limit);
            JsonNode answer = client.ask("GET", path.toString());
            print(answer, Show::lines);
            noteOthers(answer.path("entities").size(), answer.path("count").asLong());
            return ExitCode.OK;
        }

        private static List<String> lines(JsonNode answer) {
            List<String> lines = new ArrayList<>(TextTable.of(answer.path("entities"), "ID", "REVISION>"));
            lines.add("");
            lines.add("states: " + answer.path("states") + ", reminders and messages: " + answer.path("pending")
                    + ", dead messages: " + answer.path("dead") + ", bytes: " + answer.path("bytes"));
            return lines;
        }
    }

    /** Prints a state. */
    @Command(
            name = "get",
            description = "Prints the state of an entity as JSON, without starting it.",
            footer = {"", "Exit code 1 if it has no state."})
    static final class Get extends OfType {

        @Parameters(index = "1", paramLabel = "ID", description = "The entity.")
        private String id = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer =
                    client.ask("GET", path("/entities/state").with("id", id).toString());
            boolean exists = answer.path("state").isTextual();
            print(answer, found -> exists ? List.of(found.path("state").asText()) : List.of());
            if (!exists) {
                note("entity '" + id + "' of " + type + " has no state");
            }
            return exists ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Deletes a state. */
    @Command(
            name = "delete",
            description = "Deletes the state and the reminders of an entity, also while it runs.",
            footer = {"", "Its durable messages stay. Exit code 1 if it has no state and no reminder."})
    static final class Delete extends OfType {

        @Parameters(index = "1", paramLabel = "ID", description = "The entity.")
        private String id = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer =
                    client.ask("DELETE", path("/entities/state").with("id", id).toString());
            boolean deleted = answer.path("deleted").asBoolean();
            String entity = "entity '" + id + "' of " + type;
            print(answer, done -> List.of(entity + (deleted ? " is deleted" : " has no state and no reminders")));
            return deleted ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Sets a message aside. */
    @Command(
            name = "skip",
            description = "Sets the first durable message aside that waits for an entity, so that the others pass it.",
            footer = {"", "Exit code 1 if none waits."})
    static final class Skip extends OfType {

        @Parameters(index = "1", paramLabel = "ID", description = "The entity.")
        private String id = "";

        @Override
        int ask(NodeClient client) {
            JsonNode answer =
                    client.ask("POST", path("/entities/skip").with("id", id).toString());
            boolean skipped = answer.path("skipped").asBoolean();
            String entity = " for entity '" + id + "' of " + type;
            print(
                    answer,
                    done -> List.of(skipped ? "a message" + entity + " is set aside" : "no message waits" + entity));
            return skipped ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Shows dead messages, or moves them. */
    @Command(name = "dead", description = "Prints the oldest reminders and messages that have failed too often.")
    static final class Dead extends OfType {

        @Option(names = "--limit", paramLabel = "N", description = "How many to print (default: 100).")
        private @Nullable Integer limit;

        @Option(names = "--retry", description = "Store all of them again, behind the other messages.")
        private boolean retry;

        @Option(names = "--delete", description = "Delete all of them.")
        private boolean delete;

        @Option(names = "--message", paramLabel = "N", description = "With --retry or --delete: only this number.")
        private @Nullable Long message;

        @Override
        void check() {
            super.check();
            checkLimit(limit);
            if (retry && delete) {
                throw usage("--retry and --delete exclude each other");
            } else if (limit != null && (retry || delete)) {
                throw usage("--limit is only for printing");
            } else if (message != null && !retry && !delete) {
                throw usage("--message needs --retry or --delete");
            }
        }

        @Override
        int ask(NodeClient client) {
            String list = path("/entities/dead")
                    .with("limit", retry || delete ? 1 : limit == null ? 0 : limit)
                    .toString();
            JsonNode answer = client.ask("GET", list);
            if (retry || delete) {
                change(client, answer.path("count").asLong());
            } else {
                print(answer, all -> TextTable.of(all.path("messages"), "NUMBER>", "ID", "TYPE", "ERROR"));
                noteOthers(answer.path("messages").size(), answer.path("count").asLong());
            }
            return ExitCode.OK;
        }

        /** It ends with as many as there were, since those that it retries may come back. */
        private void change(NodeClient client, long count) {
            String path = path("/entities/dead")
                    .with("number", message == null ? null : message.toString())
                    .toString();
            String field = retry ? "retried" : "deleted";
            long all = 0;
            long some;
            do {
                some = client.ask(retry ? "POST" : "DELETE", path).path(field).asLong();
                all += some;
            } while (some > 0 && all < count && message == null);
            if (message != null && all == 0) {
                throw new CommandFailure(ExitCode.FAILED, type + " has no dead message " + message);
            }
            print(
                    JsonNodeFactory.instance.objectNode().put(field, all),
                    done -> List.of(field + ": " + done.path(field)));
        }
    }
}
