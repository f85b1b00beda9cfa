package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.security.text.SavedText;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages users, in a cluster with keys. */
@Command(
        name = "user",
        description = "Manages users: their roles, passwords and tokens. For a cluster with keys.",
        mixinStandardHelpOptions = true)
@Subcommands({
    UserCommand.Show.class,
    UserCommand.Grant.class,
    UserCommand.Revoke.class,
    UserCommand.Password.class,
    UserCommand.NewToken.class,
    UserCommand.EndToken.class,
    UserCommand.Login.class,
    UserCommand.Logout.class,
    UserCommand.Delete.class
})
final class UserCommand implements Runnable {

    private static final int MAX_PASSWORD_BYTES = 2_048;
    private static final String TOKEN = "# Token of user ";
    private static final String LOGIN = "# Login of user ";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration user --help` lists them");
    }

    /** A command about one user. */
    abstract static class OfUser extends NodeCommandOptions {

        @Parameters(index = "0", paramLabel = "USER", description = "The user.")
        private String user = "";

        final String user() {
            return user;
        }

        /**
         * Returns whether the cluster knows nothing of the user yet: then the name may be mistyped.
         * To be asked before a change.
         */
        final boolean isNew(NodeClient client) {
            for (JsonNode known : client.ask("GET", "/users").path("users")) {
                if (known.path("name").asText().equals(user)) {
                    return false;
                }
            }
            return !user.equals(Caller.ADMIN);
        }

        /** Returns the user, and whether it is new. To be asked before a change. */
        final String introduced(NodeClient client) {
            return "user " + user + (isNew(client) ? " is new here, and" : "");
        }
    }

    /** A command that makes a token. */
    abstract static class Tokens extends OfUser {

        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "Write the token to a file that only you can read, instead of printing it.")
        private @Nullable Path target;

        /**
         * Refuses to replace a file that has another token: that token would be lost.
         *
         * @param kept begins the files that may be replaced; empty for none
         */
        final void refuseExisting(String kept) {
            if (target != null && Files.exists(target) && (kept.isEmpty() || !beginsWith(target, kept))) {
                throw new CommandFailure(ExitCode.USAGE, target + " exists, no token was made: choose another file");
            }
        }

        private static boolean beginsWith(Path file, String text) {
            try {
                return SavedText.orLatin1(SavedText.firstBytes(file, 64 << 10)).startsWith(text);
            } catch (IOException e) {
                return false;
            }
        }

        final void give(NodeClient client, String what, String who, JsonNode made) {
            List<String> lines = file(client, what + who, made);
            if (target == null) {
                print(made, done -> lines);
                return;
            }
            try {
                SecretFile.write(target.toAbsolutePath(), String.join("\n", lines) + "\n");
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED, "the token was not written: " + FileErrors.text(e), e);
            }
            out().println(target + "  token of user " + who);
        }
    }

    /** Lists users. */
    @Command(name = "list", description = "Lists users with their roles and the ids of their tokens.")
    static final class Show extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", "/users"), Show::table);
            return ExitCode.OK;
        }

        private static List<String> table(JsonNode answer) {
            TextTable table = new TextTable("USER", "ROLES", "PASSWORD", "TOKENS");
            for (JsonNode user : answer.path("users")) {
                table.add(
                        user.path("name").asText(),
                        joined(user.path("roles")),
                        user.path("password").asBoolean() ? "yes" : "no",
                        joined(user.path("tokens")));
            }
            return table.lines();
        }

        private static String joined(JsonNode texts) {
            List<String> all = new ArrayList<>();
            texts.forEach(text -> all.add(text.asText()));
            return String.join(", ", all);
        }
    }

    /** Gives a user a role. */
    @Command(name = "grant", description = "Gives a user a role. `murmuration role` says what a role allows.")
    static final class Grant extends OfUser {

        @Parameters(index = "1", paramLabel = "ROLE", description = "The role; root allows everything.")
        private String role = "";

        @Override
        int ask(NodeClient client) {
            RequestPath path = new RequestPath("/users").with("name", user()).with("role", role);
            String who = introduced(client);
            print(client.ask("POST", path.toString()), done -> List.of(who + " has role " + role));
            return ExitCode.OK;
        }
    }

    /** Takes a role from a user. */
    @Command(name = "revoke", description = "Takes a role from a user, at once.")
    static final class Revoke extends OfUser {

        @Parameters(index = "1", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Override
        int ask(NodeClient client) {
            RequestPath path = new RequestPath("/users").with("name", user()).with("role", role);
            print(
                    client.ask("DELETE", path.toString()),
                    done -> List.of("user " + user() + " no longer has role " + role));
            return ExitCode.OK;
        }
    }

    /** Deletes a user. */
    @Command(
            name = "delete",
            description = "Deletes a user with its roles, password and tokens. Its certificate stays valid, without "
                    + "rights: `murmuration keys --revoke` ends that.")
    static final class Delete extends OfUser {

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask(
                            "DELETE",
                            new RequestPath("/users").with("name", user()).toString()),
                    done -> List.of("user " + user() + " is deleted"));
            return ExitCode.OK;
        }
    }

    /** Sets a password. */
    @Command(
            name = "password",
            description = "Sets the password of a user, for `murmuration user login` and POST /login. Asks for it, or "
                    + "reads it from the standard input.")
    static final class Password extends OfUser {

        @Option(
                names = "--own",
                description = "Change your own password: asks for the present one, too, and needs no role. Here "
                        + "--keys needs no more than the CA's certificate.")
        private boolean own;

        @Override
        int ask(NodeClient client) {
            String path =
                    new RequestPath("/users/password").with("name", user()).toString();
            String next = "New password of " + user() + ": ";
            if (own) {
                List<String> both = typedBoth("Present password of " + user() + ": ", next);
                ObjectNode body = JsonNodeFactory.instance
                        .objectNode()
                        .put("present", both.get(0))
                        .put("next", both.get(1));
                print(
                        client.send("POST", path, body.toString().getBytes(StandardCharsets.UTF_8)),
                        done -> List.of("user " + user() + " has a new password"));
                return ExitCode.OK;
            }
            String who = introduced(client);
            print(client.send("PUT", path, typed(next)), done -> List.of(who + " has a new password"));
            return ExitCode.OK;
        }
    }

    /** Makes a token. */
    @Command(
            name = "token",
            description =
                    "Makes a token for a program, which --keys takes as a file. It is valid until " + "`end-token`.")
    static final class NewToken extends Tokens {

        @Override
        void check() {
            refuseExisting("");
        }

        @Override
        int ask(NodeClient client) {
            String who = user() + (isNew(client) ? ", who is new here" : "");
            JsonNode made = client.ask(
                    "POST",
                    new RequestPath("/users/tokens").with("name", user()).toString());
            give(client, TOKEN, who, made);
            return ExitCode.OK;
        }
    }

    /** Revokes a token. */
    @Command(name = "end-token", description = "Revokes a token, at once.")
    static final class EndToken extends NodeCommandOptions {

        @Parameters(paramLabel = "ID", description = "Its id, which `murmuration user list` shows.")
        private String id = "";

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask(
                            "DELETE",
                            new RequestPath("/users/tokens").with("id", id).toString()),
                    done -> List.of("token " + id + " is revoked"));
            return ExitCode.OK;
        }
    }

    /** Logs in with a password. */
    @Command(
            name = "login",
            description = "Asks for a password, and makes a token that is valid for 12 h. --keys takes it as a "
                    + "file. Here --keys needs no more than the CA's certificate.")
    static final class Login extends Tokens {

        /** A file of a former login of this user may be replaced. */
        @Override
        void check() {
            refuseExisting(LOGIN + user() + ".");
        }

        @Override
        int ask(NodeClient client) {
            JsonNode made = client.send(
                    "POST",
                    new RequestPath("/login").with("name", user()).toString(),
                    typed("Password of " + user() + ": "));
            give(client, LOGIN, user(), made);
            return ExitCode.OK;
        }
    }

    /** Ends a login. */
    @Command(name = "logout", description = "Ends the token that --keys names.")
    static final class Logout extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(
                    client.ask("DELETE", "/login"),
                    done -> List.of("user " + done.path("name").asText() + " is logged out"));
            return ExitCode.OK;
        }
    }

    /** Returns the lines of a file that {@code --keys} takes. */
    private static List<String> file(NodeClient client, String whose, JsonNode made) {
        List<String> lines = new ArrayList<>();
        lines.add(whose + ". Whoever has it can act as this user.");
        lines.addAll(client.trustLines());
        lines.add(1, "token: " + made.path("token").asText());
        return lines;
    }

    /** Asks for a password on a terminal, or returns the first line of the standard input. */
    private static byte[] typed(String question) {
        @Nullable Console console = console();
        if (console != null) {
            return answer(console, question).getBytes(StandardCharsets.UTF_8);
        }
        // The node finds out the encoding, since it knows how the password was stored.
        byte[] given = input(MAX_PASSWORD_BYTES);
        int end = 0;
        while (end < given.length && given[end] != '\n' && given[end] != '\r') {
            end++;
        }
        return Arrays.copyOf(given, end);
    }

    /** Asks for two passwords, or returns the first two lines of the standard input. */
    private static List<String> typedBoth(String question, String next) {
        @Nullable Console console = console();
        if (console != null) {
            return List.of(answer(console, question), answer(console, next));
        }
        byte[] given = input(MAX_PASSWORD_BYTES * 2);
        String utf8 = new String(given, StandardCharsets.UTF_8);
        try {
            // The node knows whether a byte-order mark belongs to the first one.
            String text = utf8.startsWith("\ufeff") ? utf8 : SavedText.decode(given);
            return Stream.concat(text.lines(), Stream.of("", "")).limit(2).toList();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "the passwords cannot be read: " + e.getMessage(), e);
        }
    }

    private static @Nullable Console console() {
        return Boolean.getBoolean("murmuration.terminal") ? System.console() : null;
    }

    private static String answer(Console console, String question) {
        char @Nullable [] typed = console.readPassword("%s", question);
        return typed == null ? "" : new String(typed);
    }

    private static byte[] input(int most) {
        try {
            return SavedText.input(most);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "the password cannot be read: " + e.getMessage(), e);
        }
    }
}
